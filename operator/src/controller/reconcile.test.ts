/** Tests a reconcile with a fake reader and writer. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  withReplicas,
  healthy,
  memberExample,
  notBootstrapped,
  withMembers,
  withPods,
} from '../../testing/observed-example.ts';
import { apiError } from '../kube/errors.ts';
import type { Action } from '../plan/decision.ts';
import type { Observed, RecordedStatus } from '../plan/observed.ts';
import { type ApplyRefusal, Refused } from './refusals.ts';
import {
  type ClusterReader,
  type ClusterWriter,
  reconcileCluster,
  type ReconcileResult,
} from './reconcile.ts';

interface Recorded {
  readonly result: ReconcileResult;
  readonly acts: string[];
  readonly podCounts: number[];
  readonly statuses: RecordedStatus[];
  /** The resourceVersions of these writes. */
  readonly versions: string[];
  readonly events: string[];
}

/** `cached`: the observation from the caches; `current`: the one without caches. */
async function reconciled(
  cached: Observed | undefined,
  current: Observed | 'gone' | undefined = cached,
  act: (action: Action) => void = () => undefined,
  refusals: readonly ApplyRefusal[] = [],
): Promise<Recorded> {
  const recorded = {
    acts: [] as string[],
    podCounts: [] as number[],
    statuses: [] as RecordedStatus[],
    versions: [] as string[],
    events: [] as string[],
  };
  const reader: ClusterReader = {
    observe: () => Promise.resolve(cached),
    observeUncached: () => Promise.resolve(current === 'gone' ? undefined : current),
  };
  const writer: ClusterWriter = {
    applyUsers: (status) => Promise.resolve(status),
    applyObjects: ({ podCount }) => {
      recorded.podCounts.push(podCount);
      return Promise.resolve(refusals);
    },
    writeStatus: (status, version) => {
      recorded.statuses.push(status);
      recorded.versions.push(version);
      return Promise.resolve();
    },
    execute: async (action) => {
      await Promise.resolve(act(action));
      recorded.acts.push(action.kind);
    },
    recordEvent: ({ reason }) => void recorded.events.push(reason),
  };
  return { result: await reconcileCluster(reader, () => writer), ...recorded };
}

const OLD = { revision: 'old' };
const outdated = withPods(healthy(), { 0: OLD, 1: OLD, 2: OLD });
const [zero, one, two] = [0, 1, 2].map((ordinal) => memberExample(ordinal));
/** Two members were removed, and their volumes are annotated. */
const shrunk: Observed = {
  ...withReplicas(1, withMembers(healthy(), [zero!])),
  volumes: healthy().volumes.map((volume) =>
    volume.ordinal === 0 ? volume : { ...volume, replicaId: undefined, removedReplicaId: volume.replicaId },
  ),
};

const see = (): Promise<Observed> => Promise.resolve(outdated);

suite('reconcileCluster()', () => {
  test('carries out an action that both observations ask for, and records its event', async () => {
    const { acts, events, result } = await reconciled(outdated);
    assert.deepEqual(acts, ['deletePod']);
    assert.deepEqual(
      result.done.map(({ kind }) => kind),
      ['deletePod'],
    );
    assert.ok(events.includes('OutdatedPodDeleted'));
  });

  test('deletes nothing because of a stale cache', async () => {
    const anew = withPods(outdated, { 2: { ...OLD, uid: 'another' } });
    const worse = withPods(outdated, { 1: { ...OLD, deleting: true } });
    const done = healthy();
    for (const current of [anew, worse, done, 'gone'] as const) {
      const { acts, events } = await reconciled(outdated, current);
      assert.deepEqual(acts, []);
      assert.ok(!events.includes('OutdatedPodDeleted'));
    }
  });

  test('continues if an object is refused, and reports it', async () => {
    const refusal = { kind: 'PodDisruptionBudget', name: 'demo', message: 'exceeded quota' };
    const { acts, statuses, result } = await reconciled(outdated, outdated, undefined, [refusal]);
    assert.deepEqual(acts, ['deletePod']);
    assert.equal(result.refused, undefined);
    const recorded = statuses[0]?.conditions.filter(({ reason }) => reason === 'ApplyRefused') ?? [];
    assert.deepEqual(
      recorded.map(({ type, status, message }) => [type, status, message]),
      ['Progressing', 'Degraded', 'Ready', 'Stalled'].map((type) => [
        type,
        type === 'Ready' ? 'False' : 'True',
        'PodDisruptionBudget demo: exceeded quota',
      ]),
    );
    // It is reported only once.
    const again = { ...outdated, status: statuses[0]!, nowMs: outdated.nowMs + 5_000 };
    assert.deepEqual((await reconciled(again, again, undefined, [refusal])).statuses, []);
  });

  test('restarts no pod and removes no member while the StatefulSet is refused', async () => {
    const refusal = { kind: 'StatefulSet', name: 'demo', message: 'denied' };
    const out = { labelledServing: false };
    const shrinking = withPods(withReplicas(1, healthy()), { 1: out, 2: out });
    for (const [observed, count] of [
      [outdated, 1],
      [shrinking, 2],
    ] as const) {
      assert.equal((await reconciled(observed)).acts.length, count);
      const { acts, statuses } = await reconciled(observed, observed, undefined, [refusal]);
      assert.deepEqual(acts, []);
      assert.equal(statuses.length, 1);
    }
  });

  test('writes the status if an action is refused permanently', async () => {
    const statuses: RecordedStatus[] = [];
    const denied = apiError('DELETE /pods/demo-2', 403, '{"message":"denied by a rule"}');
    const writer: ClusterWriter = {
      applyUsers: (status) => Promise.resolve(status),
      applyObjects: () => Promise.resolve([]),
      writeStatus: (status) => Promise.resolve(void statuses.push(status)),
      execute: () => Promise.reject(denied),
      recordEvent: () => undefined,
    };
    await assert.rejects(
      reconcileCluster({ observe: see, observeUncached: see }, () => writer),
      denied,
    );
    const progress = statuses[0]?.conditions.find(({ type }) => type === 'Progressing');
    assert.match(progress?.message ?? '', /denied by a rule/);
  });

  test('records the event of a completed action although the status has changed meanwhile', async () => {
    const events: string[] = [];
    const conflict = apiError('PUT /status', 409, '{"reason":"Conflict"}');
    const writer: ClusterWriter = {
      applyUsers: (status) => Promise.resolve(status),
      applyObjects: () => Promise.resolve([]),
      writeStatus: () => Promise.reject(conflict),
      execute: () => Promise.resolve(),
      recordEvent: ({ reason }) => void events.push(reason),
    };
    await assert.rejects(
      reconcileCluster({ observe: see, observeUncached: see }, () => writer),
      conflict,
    );
    assert.deepEqual(events, ['OutdatedPodDeleted']);
  });

  test('does not observe again for labels and annotations', async () => {
    const unlabelled = withPods(healthy(), { 0: { labelledLeader: false } });
    assert.deepEqual((await reconciled(unlabelled, 'gone')).acts, ['labelLeader']);
  });

  test('scales down only if the API server confirms the observation', async () => {
    assert.deepEqual((await reconciled(shrunk)).podCounts, [1]);
    const members = withMembers(shrunk, [zero!, one!, two!]);
    assert.deepEqual((await reconciled(shrunk, members)).podCounts, [3]);
    assert.deepEqual((await reconciled(shrunk, 'gone')).podCounts, []);
    assert.deepEqual((await reconciled(shrunk, { ...shrunk, faults: ['no'] })).podCounts, []);
    const two_ = { ...shrunk, spec: { ...shrunk.spec, replicas: 2 } };
    assert.deepEqual((await reconciled(shrunk, two_)).podCounts, [2]);
    assert.deepEqual((await reconciled(two_, shrunk)).podCounts, [2]);
  });

  test('scales up without a second observation', async () => {
    assert.deepEqual((await reconciled(withReplicas(5, healthy()), 'gone')).podCounts, [5]);
    assert.deepEqual((await reconciled(healthy(), 'gone')).podCounts, [3]);
    assert.deepEqual((await reconciled({ ...healthy(), statefulSet: undefined }, 'gone')).podCounts, [3]);
  });

  test('stops after a refusal, and records no event for actions that were not carried out', async () => {
    const { result, events, statuses } = await reconciled(outdated, outdated, (action) => {
      throw new Refused(action, 'no');
    });
    assert.equal(result.refused?.action.kind, 'deletePod');
    assert.deepEqual(result.done, []);
    // The status has changed nevertheless.
    assert.deepEqual(events, ['QuorumFollowsLeader']);
    assert.equal(statuses.length, 1);
  });

  test('throws every other error', async () => {
    const failing = reconciled(outdated, outdated, () => {
      throw new Error('broken');
    });
    await assert.rejects(failing, /broken/);
  });

  test('writes the status only if it changes', async () => {
    const { statuses } = await reconciled(healthy());
    assert.equal(statuses.length, 1);
    assert.deepEqual((await reconciled(healthy(3, { status: statuses[0]! }))).statuses, []);
  });

  test('writes the status only to the observed version', async () => {
    const current = { ...outdated, resourceVersion: '2' };
    assert.deepEqual((await reconciled(outdated, current)).versions, [outdated.resourceVersion]);
    assert.deepEqual((await reconciled(shrunk, { ...shrunk, resourceVersion: '2' })).versions, ['1']);
    assert.deepEqual(
      (await reconciled(notBootstrapped(), { ...notBootstrapped(), resourceVersion: '2' })).versions,
      ['2'],
    );
  });

  test('records an intent after an uncached observation, and does nothing else', async () => {
    const { statuses, acts, podCounts, result } = await reconciled(notBootstrapped());
    assert.equal(statuses[0]?.bootstrap?.clusterId, notBootstrapped().newClusterId);
    assert.deepEqual([acts, podCounts], [[], []]);
    assert.deepEqual(
      result.done.map(({ kind }) => kind),
      ['recordBootstrap'],
    );
  });

  test('records no intent because of a stale cache', async () => {
    for (const current of [healthy(), withPods(notBootstrapped(), { 1: { deleting: true } })]) {
      const { statuses, result } = await reconciled(notBootstrapped(), current);
      assert.deepEqual([statuses, result.done], [[], []]);
      assert.notEqual(result.requeueAfterMs, undefined);
    }
    const gone = await reconciled(notBootstrapped(), 'gone');
    assert.deepEqual([gone.statuses, gone.result.requeueAfterMs], [[], undefined]);
  });

  test('does nothing if the cluster is gone', async () => {
    const { result, podCounts } = await reconciled(undefined);
    assert.deepEqual([result.requeueAfterMs, podCounts], [undefined, []]);
  });
});
