/**
 * Keeps a working archiver when new settings are bad. Kubernetes removes the old pod only when the new one is
 * ready, and a schedule that the archiver would refuse never reaches it.
 */
import { parseSchedule } from '../../../node/src/schedule/schedule.ts';
import { claimLabel } from '../desired/archive/archive-pod.ts';
import { archiverDeployment } from '../desired/archive/archiver.ts';
import type { DesiredStateInput } from '../desired/desired-state-input.ts';
import type { OwnedObject } from '../desired/owned-object.ts';
import { type BackupSpec, DEFAULT_SCHEDULE } from '../resource/spec/backup.ts';
import { activeArchiverPods, writesTo } from './archive-pods.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';

interface Container {
  readonly name: string;
  readonly args?: readonly string[];
  readonly readinessProbe?: { readonly httpGet?: { readonly httpHeaders?: unknown } };
}

const SCHEDULE_OPTION = '--schedule=';

/** The Deployment to apply, given the one that exists and its pods. */
export function nextArchiver(
  input: DesiredStateInput,
  backup: BackupSpec,
  objects: ClusterObjects,
  live: LooseObject | undefined,
): OwnedObject {
  const pods = activeArchiverPods(objects);
  const { volume } = backup.destination;
  return archiverDeployment(
    input,
    { ...backup, schedule: usableSchedule(backup, live) },
    {
      overlaps: volume === undefined || pods.some((pod) => !hasClaim(pod, volume.claimName)),
      // An upgrade of the operator restarts no pod, so one from an earlier release keeps its probe.
      provesItself: !pods.some((pod) => writesTo(pod, backup.destination) && isReadyAtOnce(pod)),
    },
  );
}

/** Names the field, the value and the rule; undefined if the schedule is valid. */
export function scheduleFault(schedule: string): string | undefined {
  const { rule } = parseSchedule(schedule);
  return rule && `spec.backup.schedule ${rule}: it is ${JSON.stringify(schedule)}`;
}

/** The first that is valid: the schedule of the spec, that of the Deployment, or the default. */
export function usableSchedule({ schedule }: BackupSpec, deployment: LooseObject | undefined): string {
  const { template } = (deployment?.['spec'] ?? {}) as { template?: { spec?: unknown } };
  const running = containerOf(template?.spec)
    ?.args?.find((option) => option.startsWith(SCHEDULE_OPTION))
    ?.slice(SCHEDULE_OPTION.length);
  return (
    [schedule, running].find((text) => text !== undefined && scheduleFault(text) === undefined) ??
    DEFAULT_SCHEDULE
  );
}

function hasClaim({ metadata }: LooseObject, claimName: string): boolean {
  return Object.entries(claimLabel(claimName)).every(([key, value]) => metadata.labels?.[key] === value);
}

function isReadyAtOnce(pod: LooseObject): boolean {
  const probe = containerOf(pod['spec'])?.readinessProbe?.httpGet;
  return probe !== undefined && probe.httpHeaders === undefined;
}

function containerOf(podSpec: unknown): Container | undefined {
  const { containers } = (podSpec ?? {}) as { containers?: readonly Container[] };
  return containers?.find(({ name }) => name === 'archiver');
}
