import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inputExample, specOf } from '../desired/testing/input-example.ts';
import { nextArchiver, scheduleFault } from './archiver-succession.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';

const S3 = { s3: { bucket: 'backups', secretName: 'keys' } };
const OVERLAPPING = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
const onVolume = (claimName: string): object => ({ volume: { claimName } });
const waiting = (reason: string): object => ({
  containerStatuses: [{ name: 'archiver', state: { waiting: { reason } } }],
});
const unschedulable = (message: string): object => ({ conditions: [{ type: 'PodScheduled', message }] });

/** The spec of the next Deployment, given that of the present one and the templates of the pods that run. */
function next({ image, ...backup }: Record<string, unknown>, live?: object, ...templates: object[]) {
  const input = inputExample({
    ...(image === undefined ? {} : { image }),
    backup: { destination: S3, ...backup },
  });
  const objects = { archivePods: templates } as unknown as ClusterObjects;
  const deployment = live && ({ spec: live } as unknown as LooseObject);
  return specOf(nextArchiver(input, input.spec.backup ?? assert.fail(), objects, deployment));
}

function strategy(from: object, to: object): unknown {
  const live = next({ destination: from });
  return next({ destination: to, keep: 3 }, live, live.template).strategy;
}

test('a bad schedule changes nothing in a running archiver, and does not hold back other settings', () => {
  const live = next({ schedule: '0 2 * * MON-FRI' });
  for (const schedule of ['0 */48 * * *', '*/90 * * * *', '0 22-2 * * *', '0 0 31 2 *']) {
    assert.deepEqual(next({ schedule }, live, live.template), live);
    assert.match(scheduleFault(schedule) ?? '', /^spec\.backup\.schedule must be .*, but is "/);
  }
  const { args } = next({ schedule: '*/90 * * * *', keep: 3 }, live).template.spec.containers[0];
  assert.partialDeepStrictEqual(args, ['--schedule=0 2 * * MON-FRI', '--keep=3']);
});

test('without an earlier valid schedule, the archiver runs with the default', () => {
  const crashing = next({});
  crashing.template.spec.containers[0].args = ['--schedule=*/90 * * * *'];
  for (const live of [undefined, crashing])
    assert.ok(
      next({ schedule: '*/90 * * * *' }, live).template.spec.containers[0].args.includes('--schedule=@daily'),
    );
});

test('the old pod runs until the new one is ready', () => {
  assert.deepEqual(strategy(S3, S3), OVERLAPPING);
  assert.deepEqual(strategy(S3, onVolume('a')), OVERLAPPING);
  assert.deepEqual(strategy(onVolume('a'), S3), OVERLAPPING);
  assert.deepEqual(strategy(onVolume('a'), onVolume('typo')), OVERLAPPING);
  assert.deepEqual(strategy(onVolume('a'), onVolume('a')), OVERLAPPING);
});

test('a new pod prefers the node that has its claim, and the old pod stops only if it holds the claim back', () => {
  const backup = { destination: onVolume('a') };
  const live = next(backup);
  assert.partialDeepStrictEqual(live.template.spec.affinity.podAffinity, {
    preferredDuringSchedulingIgnoredDuringExecution: [
      {
        podAffinityTerm: {
          topologyKey: 'kubernetes.io/hostname',
          labelSelector: { matchLabels: { 'paxoskv.dev/archive-claim': 'a' } },
        },
      },
    ],
  });
  const pod = (creationTimestamp: string, nodeName: string | undefined, status: object): object => ({
    metadata: { ...live.template.metadata, creationTimestamp },
    spec: { nodeName },
    status,
  });
  const old = pod('2030-01-01T00:00:00Z', 'one', {});
  const strategyWith = (node: string | undefined, status: object): string =>
    next(backup, live, old, pod('2030-01-02T00:00:00Z', node, status)).strategy.type;
  assert.equal(strategyWith('one', waiting('ContainerCreating')), 'RollingUpdate');
  assert.equal(strategyWith('two', waiting('ImagePullBackOff')), 'RollingUpdate');
  assert.equal(strategyWith(undefined, unschedulable('3 Insufficient cpu')), 'RollingUpdate');
  assert.equal(strategyWith('two', waiting('ContainerCreating')), 'Recreate');
  assert.equal(strategyWith(undefined, unschedulable('and ReadWriteOncePod access mode')), 'Recreate');
});
