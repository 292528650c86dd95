import {
  minuteText,
  unfinishedText,
  unfinishedUpgrade,
  waitingFixesText,
} from '../../../../node/lib/upgrade/unfinished.ts';
import { statusMessage } from '../../resource/status/message.ts';
import type { ClusterState } from '../cluster-state.ts';
import { type ClusterView, reportsOf } from '../cluster-view.ts';
import type { Condition } from '../decision.ts';
import { finishUpgrade } from '../steps/finish-upgrade.ts';

const MINUTE_MS = 60_000;

/** Whether all fixes of the release are in effect. Until then, the message says when they will be. */
export function upgradeFinished(state: ClusterState): Condition {
  const { observed, view } = state;
  const type = 'UpgradeFinished';
  if (view === undefined) {
    const message = 'the cluster version is unknown while there is no confirmed leader';
    return { type, status: 'Unknown', reason: 'NoLeader', message };
  }
  const step = finishUpgrade(observed, view);
  if (step !== undefined) return { type, status: 'False', reason: step.reason, message: step.message };
  const upgrade = unfinishedUpgrade(
    reportsOf(observed, view.clusterId).map(([, { clusterVersion, supports }]) => ({
      version: clusterVersion,
      supports,
    })),
  );
  if (upgrade === undefined) {
    const message = `the cluster uses version ${view.leader.report?.clusterVersion}`;
    return { type, status: 'True', reason: 'UpgradeFinished', message };
  }
  const sentences = [unfinishedText(upgrade), outlookOf(state, view, upgrade.to), waitingFixesText(upgrade)];
  return { type, status: 'False', reason: 'UpgradeUnfinished', message: statusMessage(sentences.join(' ')) };
}

function outlookOf(state: ClusterState, { leader, members }: ClusterView, version: number): string {
  if (leader.report?.replication?.role === 'standby')
    return 'This standby takes the version of its primary, so the upgrade finishes there.';
  const untilMs = rollbackUntilMs(state);
  if (untilMs !== undefined && (state.observed.spec.maxClusterVersion ?? Infinity) < version)
    return `No replica has spec.engine.maxClusterVersion yet, so the upgrade finishes at ${minuteText(untilMs)} unless a pod restarts with it.`;
  if (untilMs !== undefined)
    return `You can roll back until ${minuteText(untilMs)}, when it finishes by itself. To finish it now, set spec.clusterVersion to ${version}.`;
  const obstacles = leader.report?.upgrade?.obstacles.join('; ');
  // A leader of the previous release has no clock.
  if (obstacles === undefined) return `To finish it, set spec.clusterVersion to ${version}.`;
  const named = members.reduce((text, { id, pod }) => text.replaceAll(id, pod?.name ?? id), obstacles);
  return `The time after which it finishes by itself is not running: ${named}.`;
}

/**
 * The minute in which the leader will finish the upgrade. The leader reports a duration, so the sum differs a
 * little in each observation. The recorded time stays unless the clock was restarted.
 */
export function rollbackUntilMs({ observed: { status, nowMs }, view }: ClusterState): number | undefined {
  const remainingMs = view?.leader.report?.upgrade?.finishesInMs ?? undefined;
  if (remainingMs === undefined) return undefined;
  const endMs = nowMs + remainingMs;
  const recordedMs = status.rollbackUntilMs;
  const isClose =
    recordedMs !== undefined && endMs > recordedMs - MINUTE_MS && endMs < recordedMs + 2 * MINUTE_MS;
  return isClose ? recordedMs : endMs - (endMs % MINUTE_MS);
}
