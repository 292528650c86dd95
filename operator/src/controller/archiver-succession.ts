/**
 * Keeps a working archiver when new settings are bad. Kubernetes removes the old pod only when the new one is
 * ready, and a schedule that the archiver would refuse never reaches it.
 */
import { parseSchedule } from '../../../node/lib/schedule/schedule.ts';
import { claimLabel } from '../desired/archive/archive-pod.ts';
import { archiverDeployment } from '../desired/archive/archiver.ts';
import type { DesiredStateInput } from '../desired/desired-state-input.ts';
import type { OwnedObject } from '../desired/owned-object.ts';
import { type BackupSpec, DEFAULT_SCHEDULE } from '../resource/spec/backup.ts';
import { activePods, waitsForClaim } from './archive-pods.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';

interface Container {
  readonly name: string;
  readonly args?: readonly string[];
}

interface Template {
  readonly spec?: { readonly containers?: readonly Container[] };
}

const SCHEDULE_OPTION = '--schedule=';

/** The Deployment to apply, given the one that exists and its pods. */
export function nextArchiver(
  input: DesiredStateInput,
  backup: BackupSpec,
  objects: ClusterObjects,
  live: LooseObject | undefined,
): OwnedObject {
  const settings = { ...backup, schedule: usableSchedule(backup, live) };
  const overlaps = !holdsBackSuccessor(activePods(objects, 'archiver'), backup.destination.volume?.claimName);
  return archiverDeployment(input, settings, { overlaps });
}

/** Names the field, the value and the rule; undefined if the schedule is valid. */
export function scheduleFault(schedule: string): string | undefined {
  const { rule } = parseSchedule(schedule);
  return rule && `spec.backup.schedule ${rule}, but is ${JSON.stringify(schedule)}`;
}

/** The first that is valid: the schedule of the spec, that of the Deployment, or the default. */
export function usableSchedule({ schedule }: BackupSpec, deployment: LooseObject | undefined): string {
  const running = containerOf(deployment)
    ?.args?.find((option) => option.startsWith(SCHEDULE_OPTION))
    ?.slice(SCHEDULE_OPTION.length);
  return (
    [schedule, running].find((text) => text !== undefined && scheduleFault(text) === undefined) ??
    DEFAULT_SCHEDULE
  );
}

function holdsBackSuccessor(pods: readonly LooseObject[], claimName: string | undefined): boolean {
  const [newest, ...older] = pods;
  if (claimName === undefined || newest === undefined) return false;
  return pods.every((pod) => hasClaim(pod, claimName)) && waitsForClaim(newest, older);
}

function hasClaim({ metadata }: LooseObject, claimName: string): boolean {
  return Object.entries(claimLabel(claimName)).every(([key, value]) => metadata.labels?.[key] === value);
}

function containerOf(deployment: LooseObject | undefined): Container | undefined {
  return templateOf(deployment)?.spec?.containers?.find(({ name }) => name === 'archiver');
}

function templateOf(deployment: LooseObject | undefined): Template | undefined {
  return (deployment?.['spec'] as { template?: Template } | undefined)?.template;
}
