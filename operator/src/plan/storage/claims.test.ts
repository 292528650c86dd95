import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answering, healthy, notBootstrapped, volumeExample } from '../../../testing/observed-example.ts';
import { USAGE } from '../../../testing/model-status.ts';
import { decide } from '../decide.ts';
import type { Observed, ObservedVolume, PlannedSpec } from '../observed.ts';

const GIB = 2 ** 30;

function cluster(storage: PlannedSpec['storage'], claim: Partial<ObservedVolume> = {}): Observed {
  const observed = healthy(1);
  return { ...observed, spec: { ...observed.spec, storage }, volumes: [volumeExample(0, claim)] };
}

function outcome(observed: Observed) {
  const { actions, status } = decide(observed);
  const { reason, message } = status.conditions.find(({ type }) => type === 'StorageReady') ?? assert.fail();
  return {
    changes: actions.flatMap((action) => (action.kind === 'changeClaim' ? action.value : [])),
    moves: status.storage?.moving === true,
    condition: `${reason}: ${message}`,
  };
}

test('only a bound claim whose volume is too small is asked to grow', () => {
  assert.deepEqual(outcome(cluster({ size: '20Gi' })).changes, ['20Gi']);
  for (const claim of [
    { capacity: '32Gi' },
    { requested: { size: '30Gi' } },
    { bound: false, capacity: undefined },
  ])
    assert.deepEqual(outcome(cluster({ size: '20Gi' }, claim)).changes, []);
});

test('a ResourceQuota that refuses an expansion is named, and starts no move', () => {
  const refusedChanges = [
    { uid: 'volume-0', field: 'size', value: '20Gi', message: 'exceeded quota: disks' },
  ] as const;
  assert.deepEqual(outcome({ ...cluster({ size: '20Gi' }), refusedChanges }), {
    changes: [],
    moves: false,
    condition: 'VolumeTooSmall: data-demo-0 cannot grow to 20Gi: exceeded quota: disks',
  });
});

const INFEASIBLE = { requested: { size: '1Pi' }, infeasibility: 'ControllerResizeInfeasible: too large' };

test('an infeasible expansion is named while the operator tries new volumes', () => {
  const { moves, condition } = outcome(cluster({ size: '1Pi' }, INFEASIBLE));
  assert.ok(moves);
  assert.match(condition, /^VolumeGrowthInfeasible: .*data-demo-0 cannot grow to 1Pi.*too large/);
});

const afterInfeasible = (size: string) => {
  const observed = cluster({ size }, INFEASIBLE);
  return outcome({
    ...observed,
    status: {
      ...observed.status,
      storage: { size: '1Pi', specSize: '1Pi', otherSizeClaims: ['volume-0'] },
    },
  });
};

test('an infeasible expansion is undone or reduced by one edit', () => {
  assert.partialDeepStrictEqual(afterInfeasible('20Gi'), { changes: ['20Gi'], moves: false });
  assert.match(afterInfeasible('10Gi').condition, /^AllVolumesBound/);
});

test('a claim that was too small from the start is reported, and stays', () => {
  const message = 'only dynamically provisioned pvc can be resized';
  const refusedChanges = [{ uid: 'volume-0', field: 'size', value: '10Gi', message }] as const;
  const own = cluster({ size: '10Gi' }, { requested: { size: '8Gi' }, capacity: '8Gi' });
  const { moves, condition } = outcome({ ...own, refusedChanges });
  assert.ok(!moves);
  assert.match(condition, /^VolumeTooSmall/);
});

test('a VolumeAttributesClass is changed in place, and its state is reported', () => {
  const storage = { size: '10Gi', volumeAttributesClassName: 'gold' };
  assert.partialDeepStrictEqual(outcome(cluster(storage)), { changes: ['gold'], moves: false });
  for (const [modification, condition] of [
    ['Pending', /^VolumeModifying: .*"gold"/],
    ['Infeasible', /^VolumeModificationRefused: .*"gold".*infeasible/],
    [undefined, /^AllVolumesBound/],
  ] as const)
    assert.match(outcome(cluster(storage, { requested: storage, modification })).condition, condition);
  assert.deepEqual(outcome(cluster({ size: '10Gi' }, { requested: storage })).changes, []);
});

test('volumes do not grow by themselves if that would give the data no more room', () => {
  const changes = (usage: object): string[] =>
    outcome(
      answering(cluster({ size: '10Gi', maxSize: '1Ti' }), {
        0: { usage: { ...USAGE, dataBytes: 2.5 * GIB, ...usage } },
      }),
    ).changes;
  assert.deepEqual(changes({}), ['20Gi']);
  assert.deepEqual(changes({ configuredQuotaBytes: 2.6 * GIB }), []);
  assert.deepEqual(changes({ diskTotalBytes: 500 * GIB }), []);
});

test('the target of a split starts with the expanded size of its source', () => {
  const { spec } = cluster({ size: '10Gi', maxSize: '1Ti' });
  const { status } = decide(notBootstrapped(1, { spec: { ...spec, inheritedSize: '80Gi' }, volumes: [] }));
  assert.equal(status.storage?.size, '80Gi');
});
