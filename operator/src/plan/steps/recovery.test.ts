import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  healthy,
  intentExample,
  memberExample,
  NOW_MS,
  OTHER_CLUSTER,
  podExample,
  withLostQuorum,
  NEW_REPLICA_ID,
  volumeExample,
  withPods,
  UNJOINED,
} from '../../../testing/observed-example.ts';
import { decide } from '../decide.ts';
import { NO_STATUS } from '../../../testing/world.ts';
import type { Observed, RecoveryIntent } from '../observed.ts';
import type { Step } from '../decision.ts';
import { recover } from './recovery.ts';

const LOST = { kind: 'lost', voters: 3, gone: [] } as const;
const intent = intentExample();

const ordered = (recover_: string, observed = healthy()): Observed => ({
  ...withLostQuorum(observed),
  recover: recover_,
});
const silent: Observed = { ...healthy(), reports: new Map() };
const STARTING = { running: false, ready: false, waitingReason: 'ContainerCreating' };
/** Adds a recovery that began `ageMs` ago. */
const underway = (ageMs: number, observed: Observed, changes: Partial<RecoveryIntent> = {}): Observed => {
  const begun = { ...intent, ...changes, startedMs: NOW_MS - ageMs };
  return {
    ...observed,
    recover: observed.recover ?? intent.request,
    status: { ...observed.status, recovery: begun },
  };
};
const degradedBy = (observed: Observed): unknown =>
  decide(observed).status.conditions.find(({ type }) => type === 'Degraded')?.reason;
const intentOf = (step: Step | undefined): RecoveryIntent | undefined => {
  const [action] = step?.actions ?? [];
  return action?.kind === 'recordRecovery' ? action.intent : undefined;
};
const seedOf = (observed: Observed): unknown => {
  const [action] = recover(observed, LOST)?.actions ?? [];
  return action?.kind === 'recordRecovery' ? action.intent.seedPod : undefined;
};
const made = (ageMs: number, cluster: string | undefined): string[] => {
  const pods = [podExample(0, { createdMs: NOW_MS - ageMs })];
  const observed = answering({ ...healthy(), pods }, { 0: { cluster, members: [memberExample(0)] } });
  const step = recover({ ...observed, status: { ...healthy().status, recovery: intent } }, LOST);
  return (step?.actions ?? []).map(({ kind }) => kind);
};
suite('recover()', () => {
  test('chooses the survivor with the most data as the seed, or the first one if none answers', () => {
    const two = answering(ordered('demo=demo-0,demo-1,demo-2'), { 1: { chosen: 200 }, 2: { chosen: 150 } });
    assert.equal(seedOf(two), 'demo-1');
    const withoutAnswers = answering(ordered('demo=demo-2,demo-1,demo-0'), {
      0: undefined,
      1: undefined,
      2: undefined,
    });
    assert.equal(seedOf(withoutAnswers), 'demo-0');
  });

  test('chooses a damaged survivor as the seed only if all are damaged', () => {
    const damaged = { running: false, ready: false, exitCode: 3 };
    const request = ordered('demo=demo-0,demo-1,demo-2', silent);
    assert.equal(seedOf(withPods(request, { 0: damaged, 1: damaged })), 'demo-2');
    assert.equal(seedOf(withPods(request, { 0: damaged, 1: damaged, 2: damaged })), 'demo-0');
  });

  test('refuses to recover a cluster that was never bootstrapped', () => {
    const unknown = { ...ordered('demo=demo-0'), status: NO_STATUS };
    assert.match(recover(unknown, LOST)?.message ?? '', /was never bootstrapped/);
  });

  test('restarts pods that have not read the order: older than it, or still in the old cluster after 30 s', () => {
    assert.deepEqual(made(61_000, undefined), ['deletePod']);
    assert.deepEqual(made(60_000, undefined), []);
    assert.deepEqual(made(30_000, CLUSTER), ['deletePod']);
    assert.deepEqual(made(29_000, CLUSTER), []);
    assert.deepEqual(made(30_000, undefined), []);
  });
});

suite('recover() refuses an order that omits', () => {
  const first = answering(silent, { 0: {} });
  const cases: [string, Observed, RegExp][] = [
    [
      'a pod that is starting',
      withPods(first, { 1: STARTING, 2: STARTING }),
      /^the volume of demo-1 exists.*add this pod to the annotation, even if its data is damaged\. .* delete the claim data-demo-1 and the pod/,
    ],
    [
      'a volume without a pod',
      { ...first, pods: [podExample(0)], volumes: [volumeExample(0), volumeExample(3)] },
      /^the volume of demo-3 exists/,
    ],
    [
      'a running pod that does not answer, on a volume without annotations',
      {
        ...first,
        volumes: [volumeExample(0), volumeExample(1, { replicaId: undefined, clusterId: undefined })],
      },
      /^demo-1 is running but not responding.*claim data-demo-1/,
    ],
  ];
  for (const [name, observed, message] of cases) {
    test(name, () => {
      const step = recover(ordered('demo=demo-0', observed), LOST);
      assert.equal(step?.reason, 'RecoveryRefused');
      assert.match(step.message, message);
      assert.deepEqual(step.actions, []);
    });
  }

  test('nothing: volumes that are being deleted, are gone or are empty do not count', () => {
    const observed = answering(first, { 2: { ...UNJOINED, id: NEW_REPLICA_ID } });
    const volumes = [volumeExample(0), volumeExample(1, { deleting: true }), volumeExample(2)];
    assert.equal(seedOf(ordered('demo=demo-0', { ...observed, volumes })), 'demo-0');
  });

  test('no volume, but names one that is being deleted or is empty', () => {
    const observed = answering(first, { 1: { ...UNJOINED, id: NEW_REPLICA_ID } });
    const deleting = [volumeExample(0), volumeExample(1), volumeExample(2, { deleting: true })];
    for (const name of ['demo-1', 'demo-2']) {
      const step = recover(ordered(`demo=demo-0,${name}`, { ...observed, volumes: deleting }), LOST);
      assert.match(step?.message ?? '', new RegExp(`^${name} has no volume with a replica`));
    }
  });
});

suite('recover() and the refusal of an order:', () => {
  const all = 'demo=demo-0,demo-1,demo-2';
  const refusedOnce = decide(ordered(all)).status;

  test('an order that was refused while the cluster was healthy has no effect when the quorum is lost later', () => {
    assert.equal(refusedOnce.refusedRecovery?.request, all);
    const later = { ...withLostQuorum(silent), recover: all };
    const armed = { ...later, status: { ...later.status, refusedRecovery: refusedOnce.refusedRecovery } };
    const step = recover(armed, LOST);
    assert.deepEqual(step?.actions, []);
    assert.equal(step.reason, 'RecoveryRefused');
    assert.equal(step.message, refusedOnce.refusedRecovery?.message);
    assert.deepEqual(decide(armed).status.refusedRecovery, refusedOnce.refusedRecovery);
    const removed = decide({ ...armed, recover: undefined }).status;
    assert.equal(removed.refusedRecovery, undefined);
    assert.equal(intentOf(recover({ ...armed, recover: `${all} ` }, LOST))?.seedPod, 'demo-0');
    assert.equal(intentOf(recover({ ...later, recover: all }, LOST))?.seedPod, 'demo-0');
  });

  test('an order that is too long for the status is remembered, too', () => {
    const long = { ...healthy(), recover: `demo=${'x'.repeat(5_000)}` };
    const { status } = decide(long);
    assert.equal(status.refusedRecovery?.request.length, 1_025);
    assert.deepEqual(decide({ ...long, status }).status, status);
  });

  test('an order waits for the first response of a pod that has started on a new volume', () => {
    const blank = { replicaId: undefined, clusterId: undefined };
    const volumes = [volumeExample(0), volumeExample(1, blank), volumeExample(2, blank)];
    const request = ordered('demo=demo-0', {
      ...answering(silent, { 0: { leader: undefined, role: 'follower' } }),
      volumes,
    });
    // With one silent pod, the quorum is unknown. The other pod has no container yet.
    for (const pod of [{ loading: true }, { createdMs: NOW_MS - 29_000 }]) {
      const observed = withPods(request, { 1: pod, 2: STARTING });
      const { actions, status } = decide(observed);
      assert.equal(status.refusedRecovery, undefined);
      assert.ok(actions.every(({ kind }) => kind !== 'recordRecovery'));
      assert.equal(recover(observed, LOST)?.reason, 'Recovering');
      assert.equal(recover(observed, { kind: 'held' })?.reason, 'RecoveryRefused');
    }
    const mute = withPods(request, { 1: { createdMs: NOW_MS - 30_000 }, 2: STARTING });
    assert.equal(degradedBy(mute), 'RecoveryRefused');
    const empty = { ...UNJOINED, id: NEW_REPLICA_ID };
    assert.equal(seedOf(answering(request, { 1: empty, 2: empty })), 'demo-0');
  });

  test('an order waits until the quorum has been lost for ten seconds', () => {
    for (const [observed, begins] of [
      [withLostQuorum(silent, 10_000), true],
      [withLostQuorum(silent, 9_000), false],
      [silent, false],
    ] as const) {
      const step = recover({ ...observed, recover: all }, LOST);
      assert.equal(intentOf(step) !== undefined, begins);
      assert.equal(step?.refusal, undefined);
    }
  });
});

suite('recover() during a recovery', () => {
  test('cancels it when the old quorum is back, and retires the new cluster', () => {
    const back = underway(1_000, healthy());
    const { actions, status, events, orders } = decide(back);
    assert.deepEqual(
      actions.map(({ kind }) => kind),
      ['recordRecovery'],
    );
    assert.equal(status.clusterId, CLUSTER);
    assert.ok(
      events.some(
        ({ reason, message }) =>
          reason === 'RecoveryRefused' && /is back, so the operator cancels the recovery/.test(message),
      ),
    );
    assert.notEqual(orders.recovery, undefined);
    const next = decide({ ...back, status });
    assert.equal(next.orders.recovery, undefined);
    assert.deepEqual(next.orders.retiredClusters, [OTHER_CLUSTER]);
    assert.ok(next.actions.every(({ kind }) => kind !== 'deletePod' && kind !== 'recordRecovery'));
    const degraded = next.status.conditions.find(({ type }) => type === 'Degraded');
    assert.equal(degraded?.reason, 'RecoveryRefused');
    assert.equal(next.status.clusterId, CLUSTER);
  });

  test('continues if the new cluster has answered, although the old quorum is back', () => {
    const both = underway(1_000, answering(healthy(), { 0: { cluster: OTHER_CLUSTER } }));
    assert.equal(intentOf(recover(both, { kind: 'held' }))?.toCluster, OTHER_CLUSTER);
  });

  test('accepts another order: a new seed gets a new cluster id, the same seed keeps it', () => {
    const drawn = 'e'.repeat(32);
    const volumes = [volumeExample(1), volumeExample(2)];
    const gone = { ...silent, pods: [], newClusterId: drawn, volumes, recover: 'demo=demo-1,demo-2' };
    const other = intentOf(recover(underway(60_000, gone), LOST));
    assert.deepEqual(other, {
      ...intent,
      request: 'demo=demo-1,demo-2',
      toCluster: drawn,
      seedPod: 'demo-1',
      survivors: ['demo-1', 'demo-2'],
      startedMs: NOW_MS,
    });
    const fewer = underway(60_000, gone, { seedPod: 'demo-2', request: '', survivors: ['demo-0', 'demo-2'] });
    const same = intentOf(recover(fewer, LOST));
    assert.deepEqual([same?.seedPod, same?.toCluster], ['demo-2', OTHER_CLUSTER]);
  });

  test('refuses an invalid second order and continues', () => {
    const wrong = underway(1_000, { ...silent, recover: 'demo=demo-1' });
    const { actions, status, events } = decide(wrong);
    assert.ok(actions.length === 3 && actions.every(({ kind }) => kind === 'deletePod'));
    assert.equal(status.refusedRecovery?.request, 'demo=demo-1');
    assert.equal(status.recovery?.seedPod, 'demo-0');
    assert.ok(events.some(({ reason }) => reason === 'RecoveryRefused'));
    const next = decide({ ...wrong, status });
    assert.ok(next.events.every(({ reason }) => reason !== 'RecoveryRefused'));
    assert.equal(next.status.conditions.find(({ type }) => type === 'Degraded')?.status, 'True');
  });

  test('reports after five minutes what it waits for, and asks for help', () => {
    const pods = [podExample(0, { ...STARTING, waitingReason: 'ErrImagePull', createdMs: NOW_MS })];
    const stuck = (ageMs: number, volumes = [volumeExample(0)]): Step | undefined =>
      recover(underway(ageMs, { ...silent, pods, volumes }, { survivors: ['demo-0', 'demo-2'] }), LOST);
    assert.equal(stuck(299_000)?.reason, 'Recovering');
    const step = stuck(300_000);
    assert.equal(step?.reason, 'RecoveryStuck');
    assert.equal(step.needsPerson, true);
    assert.match(step.message, /demo-0 is not running \(ErrImagePull\); demo-2 has lost its volume/);
    assert.match(
      stuck(300_000, [volumeExample(0), volumeExample(2)])?.message ?? '',
      /demo-2 does not exist/,
    );
    const still = podExample(0, { ...STARTING, waitingReason: 'PodInitializing', createdMs: NOW_MS });
    const waiting = underway(300_000, { ...silent, pods: [still] });
    assert.match(recover(waiting, LOST)?.message ?? '', /see the log of its "prepare" container/);
  });

  test('creates one event when it is stuck, also while it deletes pods', () => {
    const stuck = underway(300_000, silent);
    const { status, events, actions } = decide(stuck);
    assert.equal(actions.length, 3);
    assert.ok(events.some(({ reason }) => reason === 'RecoveryStuck'));
    assert.equal(status.conditions.find(({ type }) => type === 'Degraded')?.reason, 'RecoveryStuck');
    assert.ok(decide({ ...stuck, status }).events.every(({ reason }) => reason !== 'RecoveryStuck'));
  });
});
