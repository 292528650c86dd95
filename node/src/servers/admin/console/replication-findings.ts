/** Findings about the role of the cluster, and about how well a standby follows its primary. */
import { AWAITED_REMEDY, awaitedText } from '../../../../lib/admin-api/awaited-standbys.ts';
import { handoverAgeMsOf } from '../../../../lib/admin-api/handover-age.ts';
import {
  type FollowingStatus,
  type Handover,
  isInProgress,
  isSharded,
  type ReplicationStatus,
} from '../../../../lib/admin-api/replication.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Finding } from './finding.ts';

/** A standby that follows an archive is normally a few seconds behind. The alert has the same threshold. */
const LAG_MS_NOTABLE = 60_000;
/** A switchover normally finishes within seconds, and is aborted if it cannot begin within 30 s. */
const SWITCHOVER_MS_NOTABLE = 40_000;

export function replicationFindings({ leader, here }: ClusterView): Finding[] {
  const { replication } = leader?.status ?? here;
  if (replication === undefined || isSharded(replication)) return [];
  const { role, following, handover, awaitedStandbys } = replication;
  if (role === 'fenced') return [FENCED];
  if (awaitedStandbys !== undefined) return [awaited(awaitedStandbys)];
  const isSwitching = isInProgress(handover);
  return [
    ...(following === null ? [] : [standby(replication, following)]),
    ...(isSwitching ? [switchover(replication, handover)] : []),
  ];
}

const FENCED: Finding = {
  code: 'fenced',
  level: 'critical',
  sentence: 'This cluster refuses writes, because another cluster may have become the primary.',
  advice:
    'Connect clients to the primary. Back up this cluster if you need the writes that the primary lacks, and then seed it again as a standby.',
  document: 'runbooks/PaxosKVTwoPrimaries.md',
};

function awaited(standbys: readonly string[]): Finding {
  return {
    code: 'standby-awaited',
    level: 'critical',
    sentence: awaitedText(standbys),
    advice: `${AWAITED_REMEDY}.`,
    document: 'operate/standby.md',
  };
}

function standby({ problem }: ReplicationStatus, { primary, lagMs }: FollowingStatus): Finding {
  const lag = `${seconds(lagMs)} behind its primary, cluster ${primary.slice(0, 8)}`;
  if (problem !== null)
    return {
      code: 'standby-stopped',
      level: problem.cause === 'digest' ? 'critical' : 'warning',
      sentence: `This standby has stopped following (${problem.cause}), and is ${lag}.`,
      advice: problem.detail,
      document: 'runbooks/PaxosKVStandbyStopped.md',
    };
  const sentence = `This cluster is a standby, and is ${lag}.`;
  if (lagMs > LAG_MS_NOTABLE)
    return {
      code: 'standby-lagging',
      level: 'warning',
      sentence,
      advice:
        'A forced promotion would lose the writes of that period. Check that paxosctl follow is running, and read its log.',
      document: 'runbooks/PaxosKVStandbyLagging.md',
    };
  return {
    code: 'standby',
    level: 'notice',
    sentence,
    advice: 'It refuses writes, and serves stale reads on request.',
    document: 'operate/standby.md',
  };
}

function switchover(status: ReplicationStatus, { to, phase }: Handover): Finding {
  const ageMs = handoverAgeMsOf(status);
  const isFrozen = phase === 'given';
  const sentence = `A switchover to cluster ${to.slice(0, 8)} began ${seconds(ageMs)} ago${isFrozen ? ', and writes are paused' : ''}.`;
  if (ageMs <= SWITCHOVER_MS_NOTABLE)
    return {
      code: 'switching-over',
      level: 'notice',
      sentence,
      advice: 'It normally finishes within seconds.',
      document: 'operate/standby.md',
    };
  return {
    code: 'switchover-stuck',
    level: isFrozen ? 'critical' : 'warning',
    sentence,
    advice:
      'Check that both clusters have a quorum. Then run paxosctl switchover again to finish it, or add --cancel.',
    document: 'runbooks/PaxosKVSwitchoverStuck.md',
  };
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toLocaleString('en', { maximumFractionDigits: 1 })} s`;
}
