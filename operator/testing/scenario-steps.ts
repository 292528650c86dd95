/**
 * Things that can happen to a cluster while the operator manages it. A step runs only if a quorum keeps its
 * data.
 */
import { quorumOf } from '../src/plan/cluster-view.ts';
import { NAME, NO_STATUS, type World, type WorldPod } from './world.ts';
import { reportOf } from './model-status.ts';

export type ScenarioStep =
  | { readonly kind: 'step'; readonly count: number }
  | { readonly kind: 'write'; readonly count: number }
  | { readonly kind: 'scale'; readonly replicas: number }
  | { readonly kind: 'image'; readonly image: string }
  | { readonly kind: 'storage'; readonly storage: NonNullable<World['spec']['storage']> }
  | { readonly kind: 'pause'; readonly paused: boolean }
  | { readonly kind: 'hibernate'; readonly hibernated: boolean }
  | {
      readonly kind:
        | 'killPod'
        | 'crash'
        | 'hide'
        | 'stall'
        | 'freeze'
        | 'thaw'
        | 'loseVolume'
        | 'wipe'
        | 'replace';
      readonly ordinal: number;
    }
  | { readonly kind: 'recreate' };

export function runStep(world: World, step: ScenarioStep): void {
  switch (step.kind) {
    case 'step':
      for (let count = 0; count < step.count; count += 1) world.step();
      return;
    case 'write':
      return world.write(step.count);
    case 'scale':
      if (world.spec.replicas !== step.replicas) change(world, { replicas: step.replicas });
      return;
    case 'image':
      if (world.spec.image !== step.image) change(world, { image: step.image });
      return;
    case 'storage':
      return change(world, { storage: step.storage });
    case 'pause':
      if (world.spec.paused !== step.paused) change(world, { paused: step.paused });
      return;
    case 'hibernate':
      return change(world, { hibernated: step.hibernated });
    case 'recreate':
      return recreate(world);
    default: {
      const pod = world.pods.get(`${NAME}-${step.ordinal}`);
      if (pod !== undefined) strike(world, pod, step.kind);
    }
  }
}

function change(world: World, spec: Partial<World['spec']>): void {
  world.spec = { ...world.spec, ...spec };
  world.generation += 1;
}

/** Deletes and recreates the resource, keeping the volumes. */
function recreate(world: World): void {
  world.status = NO_STATUS;
  world.statusVersion += 1;
  world.generation = 1;
  world.statefulSet = undefined;
  world.orders = undefined;
  world.pods.clear();
}

function strike(world: World, pod: WorldPod, kind: Extract<ScenarioStep, { ordinal: number }>['kind']): void {
  const volume = world.volumeOf(pod);
  switch (kind) {
    case 'killPod':
      pod.deleting = true;
      return;
    case 'replace':
      world.replaceRequest = volume?.directory?.replica;
      return;
    case 'crash':
      pod.running = false;
      pod.frozen = false;
      pod.waitingReason = 'CrashLoopBackOff';
      pod.exitCode = 137;
      return;
    case 'hide':
      pod.hidden = !pod.hidden;
      return;
    case 'stall':
      pod.stalled = !pod.stalled;
      return;
    case 'freeze': {
      const report = reportOf(world, pod);
      if (report === undefined) return;
      world.frozenReports.set(pod.uid, report);
      pod.frozen = true;
      return;
    }
    case 'thaw':
      pod.frozen = false;
      return;
    case 'loseVolume':
    case 'wipe':
      if (volume === undefined || !mayLose(world, pod)) return;
      pod.frozen = false;
      if (kind === 'loseVolume') {
        volume.deleting = true;
        pod.deleting = true;
        return;
      }
      volume.directory = undefined;
      pod.running = false;
  }
}

/**
 * A disk may be lost only if the remaining disks form a quorum that holds all data, and only after the
 * cluster is known.
 */
function mayLose(world: World, pod: WorldPod): boolean {
  if (world.status.bootstrap !== undefined && world.clusters.size === 0) return false;
  if (
    world.status.bootstrap?.seed === world.volumeOf(pod)?.directory?.replica &&
    world.status.clusterId === undefined
  )
    return false;
  for (const cluster of world.clusters.values()) {
    const lost = world.volumeOf(pod)?.directory?.replica;
    for (const voters of cluster.electorates) {
      const kept = voters.filter(({ id, ordinal }) => {
        const volume = world.volumeOf({ ordinal });
        return (
          id !== lost &&
          volume?.deleting === false &&
          volume.directory?.replica === id &&
          volume.directory.cluster === cluster.id &&
          volume.directory.applied === cluster.committed
        );
      });
      if (voters.some(({ id }) => id === lost) && kept.length < quorumOf(voters.length)) return false;
    }
  }
  return true;
}

/** Ends the disturbances, so that the cluster can converge. */
export function calmDown(world: World): void {
  for (const pod of world.pods.values()) {
    pod.hidden = false;
    pod.stalled = false;
    pod.frozen = false;
  }
  // The only replica of a cluster cannot be replaced.
  if (world.spec.replicas === 1) world.replaceRequest = undefined;
  if (world.spec.storage?.storageClassName === 'missing')
    runStep(world, { kind: 'storage', storage: { ...world.spec.storage, storageClassName: 'standard' } });
  runStep(world, { kind: 'pause', paused: false });
  runStep(world, { kind: 'hibernate', hibernated: false });
  runStep(world, { kind: 'image', image: 'good-last' });
}
