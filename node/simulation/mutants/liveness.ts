/**
 * Mutants of the rules for busy and paused replicas. Most of them only cause or delay elections, which a run
 * with faults cannot tell from the effects of its faults.
 */
import type { Mutant } from './mutant.ts';

const PAXOS = 'src/paxos/paxos.ts';
const LEADER = 'src/paxos/leader.ts';
const MONITOR = 'src/link/liveness/activity-monitor.ts';
const STORIES = 'simulation/cluster/busy.test.ts';
const UNITS = 'src/paxos/busy-replicas.test.ts';

const NO_ELECTION = {
  file: STORIES,
  name: 'a busy cluster without faults has no election, and all its replicas stay ready',
};
const NO_LEASE = { file: UNITS, name: 'neither a pause nor pulses extend the lease of a leader' };

export const LIVENESS_MUTANTS: readonly Mutant[] = [
  {
    name: 'liveness: follower ignores pulses',
    file: PAXOS,
    replace: 'this.#leaderStickiness.heardPulse(this.#nowMs);',
    by: 'if (from > 0) return;',
    why: 'a busy leader is replaced',
    seenBy: NO_ELECTION,
  },
  {
    name: 'liveness: leader ignores pulses',
    file: LEADER,
    replace: 'if (progress !== undefined) progress.busyAtMs = nowMs;',
    by: '',
    why: 'a leader steps down while its followers are busy applying the same commands',
    seenBy: NO_ELECTION,
  },
  {
    name: 'liveness: pause of a leader counts against its peers',
    file: PAXOS,
    replace: 'this.leadership?.notePause(pausedMs);',
    by: '',
    why: 'a leader steps down when it has finished a long command',
    seenBy: {
      file: UNITS,
      name: 'a leader that was paused with a write on its way to the disk keeps leading',
    },
  },
  {
    name: 'liveness: pause of a follower counts against its leader',
    file: PAXOS,
    replace: 'this.#leaderStickiness.notePause(pausedMs);',
    by: '',
    why: 'a follower that has finished a long command helps to depose a live leader',
    seenBy: { file: UNITS, name: 'a follower does not count its own pause as silence of the leader' },
  },
  {
    name: 'liveness: pause extends the lease',
    file: LEADER,
    replace: 'progress.responsiveAtMs += pausedMs;',
    by: 'progress.responsiveAtMs += pausedMs; progress.leaseSentAtMs += pausedMs;',
    why: 'a leader that was replaced during its pause answers reads from old data',
    seenBy: NO_LEASE,
  },
  {
    name: 'liveness: pulse renews the lease',
    file: LEADER,
    replace: 'progress.busyAtMs = nowMs;',
    by: 'progress.busyAtMs = progress.leaseSentAtMs = nowMs;',
    why: 'a leader relies on a lease that nobody has granted',
    seenBy: NO_LEASE,
  },
  {
    name: 'liveness: hang counts as work',
    file: MONITOR,
    replace: "this.#stuckMs < HANG_MS ? 'busy' : 'hung'",
    by: "'busy'",
    why: 'a leader that hangs is never replaced',
    seenBy: { file: STORIES, name: 'a leader that hangs is replaced after ten seconds, and not before' },
  },
  {
    name: 'liveness: steps are no progress',
    file: MONITOR,
    replace: 'hasTicked || steps !== this.#steps',
    by: 'hasTicked',
    why: 'a command that takes more than ten seconds causes an election',
    seenBy: NO_ELECTION,
  },
  {
    name: 'liveness: sole voter skips a lease of another leader',
    file: PAXOS,
    replace: 'isSoleVoter && promised.replica === this.#self',
    by: 'isSoleVoter',
    why: 'it leads during the lease of the leader that has just been removed',
    seenBy: {
      file: UNITS,
      name: 'a sole voter that last promised another replica waits for the lease that it may have granted',
    },
  },
];
