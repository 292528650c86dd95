/**
 * The pod that fills the volume of the first replica from an archive or a primary, and that volume: see
 * `docs/internals/decisions/0044`.
 */
import type { V1Affinity, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { StandbySource } from '../resource/spec/standby.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import type { Manifest } from './manifest.ts';
import { claimName, DATA_VOLUME, podHost, podName, restorePodName } from './names.ts';
import { GENERATION_ANNOTATION, ownedMetadata, type Owned, retainedMetadata } from './owned-object.ts';
import { sourceAccess, sourceAffinity } from './standby/source.ts';
import { claimSpec } from './stateful-set.ts';
import { type ArchiveContainer, archivePodMetadata, archivePodSpec } from './archive/archive-pod.ts';
import { type ArchiveAccess, archiveAccess, claimMount, givenOptions } from './archive/location.ts';
import { isSharded } from './shard-labels.ts';
import { splitSourceAccess } from './sharding/split-source.ts';
import type { SplitSpec } from '../resource/spec/shards.ts';

/** `paxosctl seed` reports only its progress there. */
export const SEED_STATUS_PORT = 9479;

/**
 * Each attempt starts from scratch. The directory is renamed to `next` only when it is complete, and
 * `paxosctl prepare` then hands it to the replica. An existing directory may be the last copy of its data.
 */
const script = (command: string): string => `set -e
trap 'cat /dev/termination-log' EXIT
exec 2>/dev/termination-log
if [ -e replica ]; then
  echo "the volume holds a replica already: if you do not need its data, delete its claim" >&2
  exit 1
fi
rm -rf next.unfinished
TMPDIR=. paxosctl ${command} --dir=next.unfinished "$@"
rm -rf next
mv next.unfinished next
sync .
`;

export function restorePod(
  input: DesiredStateInput,
  { source, time, clock, backup, clusterId }: NonNullable<PaxosClusterSpec['bootstrap']>['recovery'],
  generation: number,
): Owned<V1Pod> {
  return fillingPod(input, generation, {
    command: 'restore',
    options: {
      time,
      clock,
      backup,
      cluster: clusterId,
      shard: isSharded(input) ? (input.spec.shardOf?.shard ?? 0) : undefined,
    },
    access: archiveAccess(source, 'from'),
    affinity: sourceAffinity({ archive: source }),
  });
}

export function seedPod(input: DesiredStateInput, source: StandbySource, generation: number): Owned<V1Pod> {
  return fillingPod(input, generation, {
    command: 'seed',
    options: {
      cluster: source.archive && source.clusterId,
      'listen-host': input.network.listenHost,
      'status-port': SEED_STATUS_PORT,
    },
    access: sourceAccess(source),
    affinity: sourceAffinity(source),
  });
}

export function shardSeedPod(input: DesiredStateInput, split: SplitSpec, generation: number): Owned<V1Pod> {
  return fillingPod(input, generation, {
    command: 'seed',
    options: {
      shard: input.spec.shardOf?.shard,
      'listen-host': input.network.listenHost,
      'status-port': SEED_STATUS_PORT,
    },
    access: splitSourceAccess(input, split),
    affinity: {},
  });
}

interface Filling {
  readonly command: 'restore' | 'seed';
  readonly options: Parameters<typeof givenOptions>[0];
  readonly access: ArchiveAccess;
  readonly affinity: Manifest<V1Affinity>;
}

function fillingPod(
  input: DesiredStateInput,
  generation: number,
  { command, options, access, affinity }: Filling,
): Owned<V1Pod> {
  const { name, namespace } = input.metadata;
  const container: ArchiveContainer = {
    name: 'restore',
    workingDir: `/${DATA_VOLUME}`,
    command: ['sh', '-c', script(command), command],
    args: givenOptions({ ...options, address: podHost(podName(name, 0), name, namespace) }),
    // A restore holds the data as a replica does, and a seed checks that the data fits into this limit.
    resources: input.spec.resources,
  };
  const mounts = [claimMount(DATA_VOLUME, claimName(name, 0), false)];
  const own = archivePodMetadata(input, 'restore', access);
  const annotations = { ...own.annotations, [GENERATION_ANNOTATION]: String(generation) };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...ownedMetadata(input, restorePodName(name), { annotations }), labels: own.labels },
    spec: {
      ...archivePodSpec(input, { container, access, mounts, affinity }),
      restartPolicy: 'OnFailure',
      // The pod has no work to finish on shutdown.
      terminationGracePeriodSeconds: 1,
    },
  };
}

/** The StatefulSet adopts this claim, and sets its owner according to the retention policy. */
export function firstClaim(input: DesiredStateInput): Owned<V1PersistentVolumeClaim> {
  const { ownerReferences: _, ...metadata } = retainedMetadata(input, claimName(input.metadata.name, 0));
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: claimSpec(input.spec.storage) };
}
