/**
 * The pod that restores an archive onto the volume of the first replica, and that volume: see
 * `docs/internals/decisions/0044`.
 */
import type { V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node';
import type { PaxosClusterSpec } from '../../resource/spec/spec.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { claimName, DATA_VOLUME, podHost, podName, restorePodName } from '../names.ts';
import { GENERATION_ANNOTATION, ownedMetadata, type Owned, retainedMetadata } from '../owned-object.ts';
import { claimSpec } from '../stateful-set.ts';
import { type ArchiveContainer, archivePodMetadata, archivePodSpec, besideArchiver } from './archive-pod.ts';
import { archiveAccess, claimMount, givenOptions } from './location.ts';

/**
 * Each attempt starts from scratch. The directory is renamed to `next` only when it is complete, and
 * `paxosctl prepare` then hands it to the replica. An existing directory may be the last copy of its data.
 */
const SCRIPT = `set -e
trap 'cat /dev/termination-log' EXIT
exec 2>/dev/termination-log
if [ -e replica ]; then
  echo "the volume holds a replica already: if you do not need its data, delete its claim" >&2
  exit 1
fi
rm -rf next.unfinished
paxosctl restore --dir=next.unfinished "$@"
rm -rf next
mv next.unfinished next
sync .
`;

export function restorePod(
  input: DesiredStateInput,
  { source, time, backup, clusterId }: NonNullable<PaxosClusterSpec['bootstrap']>['recovery'],
  generation: number,
): Owned<V1Pod> {
  const { name, namespace } = input.metadata;
  const access = archiveAccess(source, 'from');
  const container: ArchiveContainer = {
    name: 'restore',
    workingDir: `/${DATA_VOLUME}`,
    command: ['sh', '-c', SCRIPT, 'restore'],
    args: givenOptions({
      time,
      backup,
      cluster: clusterId,
      address: podHost(podName(name, 0), name, namespace),
    }),
    // It holds all data in memory, like a replica.
    resources: input.spec.resources,
  };
  const mounts = [claimMount(DATA_VOLUME, claimName(name, 0), false)];
  const affinity = source.volume === undefined ? {} : besideArchiver(source.volume.claimName);
  const own = archivePodMetadata(input, 'restore');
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
