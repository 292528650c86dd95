/** Tells people that an upgrade is unfinished, in paxosctl, the console and the status of a PaxosCluster. */
import type { UpgradeProgress } from '../admin-api/upgrade-progress.ts';
import { fixesBetween, firstReleaseWith } from './releases.ts';

/** Release 0.6.0, which supports the version before this one, waits for a request. */
const FINISHES_BY_ITSELF_SINCE = 8;

/** The cluster uses version `from`, although a replica supports version `to`. */
export interface UnfinishedUpgrade {
  readonly from: number;
  readonly to: number;
}

export interface ReportedVersions {
  readonly version: number | undefined;
  readonly supports?: number | undefined;
  readonly replication?: { readonly role: string } | undefined;
  readonly upgrade?: UpgradeProgress | undefined;
}

/** Returns undefined unless a replica supports a later version than the cluster uses. */
export function unfinishedUpgrade(replicas: readonly ReportedVersions[]): UnfinishedUpgrade | undefined {
  const joined = replicas.filter(({ version }) => version !== undefined);
  const from = Math.max(...joined.map(({ version = 0 }) => version));
  const to = Math.max(...joined.map(({ supports = 0 }) => supports));
  return to > from ? { from, to } : undefined;
}

export function unfinishedText({ from, to }: UnfinishedUpgrade): string {
  const release = firstReleaseWith(from);
  const rollback = release === undefined ? 'the previous release' : `release ${release}`;
  return `The upgrade is unfinished: the cluster uses version ${from} instead of ${to}, so ${rollback} can still take over.`;
}

export function waitingFixesText({ from, to }: UnfinishedUpgrade): string {
  const fixes = fixesBetween(from, to);
  return fixes.length === 0
    ? 'The changelog lists the fixes that wait for the new version.'
    : `These fixes wait for the new version: ${fixes.join('; ')}.`;
}

/** Says when the possibility of a rollback ends, or what delays that. `nowMs` is the time of the statuses. */
export function finishAdvice(replicas: readonly ReportedVersions[], nowMs: number): string {
  if (replicas.some(({ replication }) => replication?.role === 'standby'))
    return 'This standby takes the version of its primary, when the upgrade finishes there.';
  if (replicas.every(({ supports = 0 }) => supports < FINISHES_BY_ITSELF_SINCE))
    return 'Run paxosctl upgrade finish before you upgrade to a later release.';
  const progress = replicas.find(({ upgrade }) => upgrade !== undefined)?.upgrade;
  if (progress === undefined)
    return 'When all replicas run the new release and have a leader, a countdown starts, after which the upgrade finishes by itself.';
  if (progress.finishesInMs === null)
    return `The countdown after which it finishes by itself waits for these obstacles: ${progress.obstacles.join('; ')}.`;
  return `It finishes by itself at ${minuteText(nowMs + progress.finishesInMs)}, and cannot be rolled back afterwards. To finish it now, run paxosctl upgrade finish. To prevent it, set --max-cluster-version (spec.engine.maxClusterVersion on Kubernetes).`;
}

/** Rounds down, so that a rollback is possible until the time that is shown: `2027-01-10 14:05 UTC`. */
export function minuteText(timeMs: number): string {
  const parts = new Intl.DateTimeFormat('en-US', {
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
    timeZone: 'UTC',
  }).formatToParts(timeMs);
  const { year, month, day, hour, minute } = Object.fromEntries(
    parts.map(({ type, value }) => [type, value]),
  );
  return `${year}-${month}-${day} ${hour}:${minute} UTC`;
}

/** All of the above in one paragraph, or undefined unless an upgrade is unfinished. */
export function unfinishedNote(replicas: readonly ReportedVersions[], nowMs: number): string | undefined {
  const upgrade = unfinishedUpgrade(replicas);
  return (
    upgrade && `${unfinishedText(upgrade)} ${finishAdvice(replicas, nowMs)} ${waitingFixesText(upgrade)}`
  );
}
