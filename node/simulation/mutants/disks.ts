/**
 * Mutants of the rules for slow, hung and full disks. Most that name a test cause only needless elections,
 * delays or memory use, which a run with faults cannot tell from the effects of its faults.
 */
import type { Mutant } from './mutant.ts';

const TIMER = 'src/paxos/election-timer.ts';
const TRANSFER = 'src/replica/members/sick-disk-transfer.ts';
const MONITOR = 'src/replica/health/disk-monitor.ts';
const STORIES = 'simulation/cluster/sick-disks.test.ts';

export const DISK_MUTANTS: readonly Mutant[] = [
  {
    name: 'disks: chosen slots count as durable',
    file: 'src/paxos/acceptor.ts',
    replace: 'this.#chosen = through;',
    by: 'this.#chosen = through; this.#durableThrough = Math.max(this.#durableThrough, through);',
    why: 'a replica reports slots as durable that are only in its memory',
  },
  {
    name: 'disks: heartbeat reply counts as a confirmation',
    file: 'src/paxos/leader.ts',
    replace: 'progress.round = Math.max(progress.round, message.round);',
    by: 'progress.round = Math.max(progress.round, message.round); progress.durable = message.mark; progress.confirmations += 1;',
    why: 'a follower with a hung disk counts as caught up, so a healthy one may be stopped',
  },
  {
    name: 'disks: hung replica stays ready',
    file: 'src/replica/status/status.ts',
    replace: '...disk.unreadyReasons',
    by: '...[]',
    why: 'a rolling restart continues although one voter cannot vote',
  },
  {
    name: 'disks: idle disk is not probed',
    file: 'src/storage/write-ahead-log.ts',
    replace: 'probe(): void {',
    by: 'probe(): void { if (this.#end > 0) return;',
    why: 'a disk that hangs in an idle cluster looks healthy',
  },
  {
    name: 'disks: removal does not test the disks',
    file: 'src/replica/members/cluster-admin.ts',
    replace: 'this.#testDisks(test, leadership, view.caughtUp)',
    by: 'view.caughtUp',
    why: 'a healthy voter is removed just after the disk of another one has hung',
  },
  {
    name: 'disks: every election has the same timeout',
    file: TIMER,
    replace: '!this.#awaitsDisk && nowMs >= this.#atMs + this.#extraMs',
    by: 'nowMs >= this.#atMs',
    why: 'each attempt is abandoned before its promises are on disk',
  },
  {
    name: 'disks: failed attempts get no more time',
    file: TIMER,
    replace: 'this.#failedAttempts += 1;',
    by: 'this.#failedAttempts += 0;',
    why: 'a candidate with a fast disk never waits for the promise of a slow one',
  },
  {
    name: 'disks: slow rounds count as a stall',
    file: 'src/replica/flow-monitor.ts',
    replace: 'this.#slowRounds.isOnTime',
    by: 'false',
    why: 'every write times out, although it takes effect',
  },
  {
    // With the tiny segments of a run, a full log often stalls, and its leader steps down for that reason.
    name: 'disks: full leader stays',
    file: TRANSFER,
    replace: "peersMs < Infinity ? 'full' : undefined",
    by: 'undefined',
    why: 'one full disk stops all writes that add data',
    seenBy: {
      file: STORIES,
      name: 'a leader whose disk fills up transfers leadership before any write is refused',
    },
  },
  {
    name: 'disks: slow leader stays',
    file: TRANSFER,
    replace: 'slow: 5_000',
    by: 'slow: Infinity',
    why: 'one slow disk limits the throughput of the cluster',
  },
  {
    name: 'disks: hung leader does not transfer leadership',
    file: TRANSFER,
    replace: 'hung: 300',
    by: 'hung: Infinity',
    why: 'writes time out until the leader steps down',
    seenBy: {
      file: STORIES,
      name: 'a leader with a hung disk holds a bounded amount of unwritten entries until it is replaced',
    },
  },
  {
    name: 'disks: leader proposes without limit',
    file: MONITOR,
    replace: 'this.#options.log.exhausted || this.isBacklogged',
    by: 'this.#options.log.exhausted',
    why: 'a leader with a hung disk runs out of memory',
    seenBy: {
      file: STORIES,
      name: 'a leader with a hung disk holds a bounded amount of unwritten entries until it is replaced',
    },
  },
];
