/** The pods that verify and perform the restore of one shard: see `plan/steps/shard-restore-status.ts`. */
import type { V1Pod } from '@kubernetes/client-node';
import { RESTORE_SHARD_ANNOTATION } from '../../resource/annotations.ts';
import type { ArchiveLocation } from '../../resource/spec/archive-location.ts';
import type { ShardRestoreOptions } from '../../resource/shard-restore-request.ts';
import { type ArchiveContainer, archivePodMetadata, archivePodSpec } from '../archive/archive-pod.ts';
import { archiveAccess, claimMount, givenOptions } from '../archive/location.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { claimName, DATA_VOLUME, podHost, podName, restorePodName } from '../names.ts';
import { GENERATION_ANNOTATION, ownedMetadata, type Owned } from '../owned-object.ts';
import { sourceAffinity } from '../standby/source.ts';

const VERIFY = `trap 'cat /dev/termination-log' EXIT
exec 2>/dev/termination-log
paxosctl restore --dry-run "$@"
`;

/** It leaves the replica's directory alone. A failed attempt must not take the room of that replica. */
const RESTORE = `set -e
trap 'rm -rf restored.unfinished; cat /dev/termination-log' EXIT
exec 2>/dev/termination-log
rm -rf restored.unfinished
TMPDIR=. paxosctl restore --dir=restored.unfinished "$@"
rm -rf restored
mv restored.unfinished restored
sync .
`;

export interface ShardRestore {
  readonly task: string;
  /** Whether the pod only reads the archive, and so needs no volume. */
  readonly isDryRun: boolean;
  readonly archive: ArchiveLocation;
  readonly options: ShardRestoreOptions;
  /** The present id of the shard, and the lineage of all shards, as far as they are known. */
  readonly clusterId: string | undefined;
  readonly lineage: string | undefined;
}

export function shardRestorePod(
  input: DesiredStateInput,
  { task, isDryRun, archive, options, clusterId, lineage }: ShardRestore,
  generation: number,
): Owned<V1Pod> {
  const { name, namespace } = input.metadata;
  // If the present cluster was never archived, its predecessor must not pass for the latest state.
  const isLatest = options.time === undefined && options.backup === undefined;
  const cluster = options.cluster ?? (isLatest ? clusterId : undefined);
  const address = podHost(podName(name, 0), name, namespace);
  const container: ArchiveContainer = {
    name: 'restore',
    ...(!isDryRun && { workingDir: `/${DATA_VOLUME}` }),
    command: ['sh', '-c', isDryRun ? VERIFY : RESTORE, 'restore'],
    args: [
      '--alone',
      ...givenOptions({ ...options, cluster, lineage, shard: input.spec.shardOf?.shard ?? 0, address }),
    ],
    // A restore holds the data as a replica does.
    resources: input.spec.resources,
  };
  const mounts = isDryRun ? [] : [claimMount(DATA_VOLUME, claimName(name, 0), false)];
  const [access, affinity] = [archiveAccess(archive, 'from'), sourceAffinity({ archive })];
  const own = archivePodMetadata(input, 'restore', access);
  const annotations = {
    ...own.annotations,
    [GENERATION_ANNOTATION]: String(generation),
    [RESTORE_SHARD_ANNOTATION]: task,
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...ownedMetadata(input, restorePodName(name), { annotations }), labels: own.labels },
    spec: {
      ...archivePodSpec(input, { container, access, mounts, affinity }),
      // A restore that succeeded much later would replace data that the person has not decided about.
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
    },
  };
}
