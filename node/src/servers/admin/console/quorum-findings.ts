/**
 * Findings about the quorum, the leader and reachability. They reflect the view of the serving replica, which
 * may itself be cut off.
 */
import type { ClusterView } from './cluster-view.ts';
import type { ReplicaView } from './replica-view.ts';
import { groupedCount } from '../../../../lib/counted.ts';
import { type Finding, namesOf } from './finding.ts';

/** An election takes at most half of this. */
const ELECTION_MS_MAX = 5_000;

/** A replica that the kernel has killed for its memory is killed again after every restart. */
function silenceAdvice(silent: readonly ReplicaView[]): string {
  const [subject, object, disk] =
    silent.length === 1 ? ['it has', 'it', 'disk'] : ['they have', 'them', 'disks'];
  return (
    `find out whether and why ${subject} stopped: on Kubernetes with kubectl get paxoscluster and kubectl describe paxoscluster, elsewhere in the logs of the replica and the kernel. ` +
    `After an out-of-memory kill (OOMKilled), raise the memory limit: a restart alone does not help. Otherwise start ${object} again with the same ${disk}`
  );
}

export function lostQuorum({ here, voters, votersAlive, quorum, replicas }: ClusterView): Finding[] {
  if (here.role === 'stranger' || votersAlive >= quorum || voters === 0) return [];
  const away = replicas.filter(({ voter, alive }) => voter && !alive);
  const consoles = away.map(({ address }) => address).join(', ');
  return [
    {
      code: 'no-quorum',
      level: 'critical',
      sentence: `No quorum: this replica reaches ${votersAlive} of ${groupedCount(voters, 'voter')} (quorum: ${quorum}). It refuses writes and serves only stale reads.`,
      advice: `First look at the console of another replica (${consoles}): if it shows a quorum, only this replica is cut off. If ${namesOf(away)} ${away.length === 1 ? 'is' : 'are'} down, ${silenceAdvice(away)}; no data is lost in the meantime. Recover by force only if a majority is permanently lost.`,
      document: 'operate/recovery.md',
    },
  ];
}

export function noLeader({
  here,
  leader,
  leaderlessMs,
  votersAlive,
  quorum,
  voters,
}: ClusterView): Finding[] {
  if (here.role === 'stranger' || leader !== undefined || votersAlive < quorum || voters === 0) return [];
  if (leaderlessMs < ELECTION_MS_MAX) {
    return [
      {
        code: 'electing',
        level: 'warning',
        sentence: 'There is no leader: an election is in progress.',
        advice: 'Wait: an election takes a second or two. Requests wait for the new leader.',
        document: undefined,
      },
    ];
  }
  const elapsed = `${Math.round(leaderlessMs / 1000)} s`;
  return [
    {
      code: 'no-leader',
      level: 'critical',
      sentence:
        voters === 1
          ? `No leader for ${elapsed}, although the only voter is reachable.`
          : `No leader for ${elapsed}, although a quorum is reachable.`,
      advice:
        voters === 1
          ? 'A replica must write to its disk before it can become the leader. Check whether the disk hangs, and read the log messages of the replica.'
          : 'Check that the replicas can reach each other at their peer ports, and that no disk hangs: a vote counts only when it is on disk. The events below and the log messages of the replicas name the reason.',
      document: 'operate/troubleshooting.md#the-cluster-is-not-ready',
    },
  ];
}

export function blockedWrites(view: ClusterView): Finding[] {
  const { leader, blockedMs, voters } = view;
  if (leader === undefined || blockedMs < ELECTION_MS_MAX) return [];
  const elapsed = `${Math.round(blockedMs / 1000)} s`;
  return [
    {
      code: 'writes-stand-still',
      level: 'critical',
      sentence:
        voters === 1
          ? `No write has completed for ${elapsed}: the disk of ${leader.name}, the only voter, is not completing writes.`
          : `No write has completed for ${elapsed}: ${leader.name} leads, but no quorum accepts its proposals.`,
      advice: `${blockedReason(view, leader)} Writes continue when a quorum accepts them again.`,
      document: 'runbooks/PaxosKVWritesStandStill.md',
    },
  ];
}

function blockedReason({ voters, replicas }: ClusterView, leader: ReplicaView): string {
  if (voters === 1) return 'Check the disk, the fsync latency below, and the log messages of the replica.';
  const others = replicas.filter(({ voter, id }) => voter && id !== leader.id);
  const silent = others.filter(({ state }) => state !== 'answers');
  const cause =
    silent.length === 0
      ? 'The other voters are reachable, so their disks hang or the network drops large messages.'
      : silent.length === others.length
        ? `${namesOf(silent)} ${silent.length === 1 ? 'does' : 'do'} not respond. First ${silenceAdvice(silent)}.`
        : `${namesOf(silent)} ${silent.length === 1 ? 'does' : 'do'} not respond, and the disks of the other voters hang.`;
  return `${cause} Check the disk and the fsync latency of each replica.`;
}

export function silentMembers(view: ClusterView): Finding[] {
  const { replicas, votersAlive, quorum } = view;
  const silent = replicas.filter(({ state, alive }) => state === 'silent' && !alive);
  if (silent.length === 0 || votersAlive < quorum) return [];
  const spare = votersAlive - quorum;
  const rest =
    spare === 0
      ? 'The cluster still works, but does not tolerate the loss of another voter.'
      : `The cluster still works, and tolerates the loss of ${groupedCount(spare, 'more voter')}.`;
  return [
    {
      code: 'replica-down',
      level: 'warning',
      sentence: `${namesOf(silent)} ${silent.length === 1 ? 'does' : 'do'} not respond. ${rest}`,
      advice: `First ${silenceAdvice(silent)}: ${silent.length === 1 ? 'it catches' : 'they catch'} up.`,
      document: 'operate/operations.md#a-replica-is-down',
    },
  ];
}

/** Members that are linked to this replica, but whose admin port does not answer. */
export function unreachableAdminPorts({ replicas }: ClusterView): Finding[] {
  return replicas
    .filter(({ state, alive }) => state === 'silent' && alive)
    .map(({ id, name, why }) => ({
      code: 'admin-port-silent',
      level: 'warning',
      subject: id,
      sentence: `${name} is connected to this replica, but its admin port does not respond: ${why}.`,
      advice:
        'The replica works. Check that this replica can reach its admin port, which also serves its console and its metrics.',
      document: 'operate/troubleshooting.md#the-cluster-is-not-ready',
    }));
}

export function refusingMembers({ replicas }: ClusterView): Finding[] {
  return replicas
    .filter(({ state }) => state === 'refuses')
    .map(({ id, name, why }) => ({
      code: 'secret-refused',
      level: 'warning',
      subject: id,
      sentence: `${name} refuses the cluster secret of this replica: ${why}.`,
      advice: 'Give all replicas the same cluster secret file.',
      document: 'operate/security.md#replacing-things-step-by-step',
    }));
}
