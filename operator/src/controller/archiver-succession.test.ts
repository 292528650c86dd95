import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inputExample, specOf } from '../desired/testing/input-example.ts';
import { nextArchiver, scheduleFault } from './archiver-succession.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';

const S3 = { s3: { bucket: 'backups', secretName: 'keys' } };
const onVolume = (claimName: string): object => ({ volume: { claimName } });

/** The spec of the next Deployment, given that of the present one and the templates of the pods that run. */
function next(backup: object, live?: object, ...templates: object[]) {
  const input = inputExample({ backup: { destination: S3, ...backup } });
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
    assert.match(scheduleFault(schedule) ?? '', /^spec\.backup\.schedule must be .*: it is "/);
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

test('the old pod runs until the new one is ready, unless both would mount the same claim', () => {
  const overlapping = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  assert.deepEqual(strategy(S3, S3), overlapping);
  assert.deepEqual(strategy(S3, onVolume('a')), overlapping);
  assert.deepEqual(strategy(onVolume('a'), S3), overlapping);
  assert.deepEqual(strategy(onVolume('a'), onVolume('typo')), overlapping);
  assert.deepEqual(strategy(onVolume('a'), onVolume('a')), { type: 'Recreate' });
});

test('the pod of an earlier release keeps its probe until the destination changes', () => {
  const live = next({});
  const [container] = live.template.spec.containers;
  container.readinessProbe = {
    httpGet: { path: '/livez', port: 'archiver' },
    timeoutSeconds: 5,
    failureThreshold: 6,
    periodSeconds: 2,
  };
  assert.deepEqual(next({}, live, live.template).template, live.template);
  const moved = next({ destination: { s3: { ...S3.s3, bucket: 'other' } } }, live, live.template);
  assert.deepEqual(moved.template.spec.containers[0].readinessProbe.httpGet.httpHeaders, [
    { name: 'PaxosKV-Probe', value: 'readiness' },
  ]);
});
