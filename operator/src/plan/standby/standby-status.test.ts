import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Handover, ReplicationStatus } from '../../../../node/lib/admin-api/replication.ts';
import {
  answering,
  CLUSTER,
  healthy,
  notBootstrapped,
  OTHER_CLUSTER,
} from '../../../testing/observed-example.ts';
import { conditionAfter, eventsAfter, statusAfter } from '../../../testing/reconciled-status.ts';
import { decide } from '../decide.ts';
import type { Observed, ObservedStandby, RecordedStandby } from '../observed.ts';

const PRIMARY: ReplicationStatus = {
  cluster: CLUSTER,
  role: 'primary',
  lineage: CLUSTER,
  term: { promotions: 0, handover: 0 },
  version: 5,
  timeMs: 0,
  peerEndpoints: [],
  following: null,
  problem: null,
  handover: null,
  declined: 0,
  ownership: null,
  target: null,
  taken: null,
  promotion: null,
};
const OPEN: Handover = {
  number: 1,
  from: CLUSTER,
  to: OTHER_CLUSTER,
  phase: 'open',
  split: null,
  openedAtMs: 0,
  reason: null,
};
const POD = { name: 'demo-promote', uid: 'p', deleting: false, obsolete: false };

function standbyWith(lagMs: number): ReplicationStatus {
  const position = {
    slot: 9,
    checksum: 1,
    digest: '',
    verifiedSlot: 9,
    primarySlot: 9,
    completeThroughMs: 1,
  };
  return { ...PRIMARY, role: 'standby', following: { ...position, primary: OTHER_CLUSTER, lagMs } };
}

/** A cluster whose status is carried from one reconcile to the next, a second later. */
class Site {
  observed: Observed = healthy();
  #standby: ObservedStandby = {
    isInSpec: true,
    hasSource: true,
    endpoints: ['https://west:9379'],
    isReplicatorReady: true,
  };
  #replication: ReplicationStatus;

  constructor(replication: ReplicationStatus) {
    this.#replication = replication;
    this.reconcile();
  }

  get status(): RecordedStandby {
    return this.observed.status.standby ?? assert.fail('the status has no role');
  }

  /** Returns the actions and the events. */
  reconcile(standby: Partial<ObservedStandby> = {}, own: Partial<ReplicationStatus> = {}): string[] {
    this.#standby = { ...this.#standby, ...standby };
    this.#replication = { ...this.#replication, ...own };
    const nowMs = this.observed.nowMs + 1_000;
    const observed = answering(
      { ...this.observed, standby: this.#standby, nowMs, newClusterId: nowMs.toString(16) },
      { 0: { replication: this.#replication } },
    );
    this.observed = { ...observed, status: statusAfter(observed) };
    const actions = decide(observed).actions.map((each) =>
      each.kind === 'logStep' ? each.step.step : each.kind,
    );
    return [...actions, ...eventsAfter(observed)];
  }

  /** Reconciles twice while no leader responds, resumes the cluster, and returns the actions. */
  suspend(change: Partial<Observed['spec']>): string[] {
    return [1, 2].flatMap(() => {
      const { spec, status } = this.observed;
      const stopped = { ...this.observed, spec: { ...spec, ...change }, reports: new Map() };
      const { standby = assert.fail() } = statusAfter(stopped);
      this.observed = { ...this.observed, status: { ...status, standby } };
      return decide(stopped).actions.map(({ kind }) => kind);
    });
  }

  assertIdle(): void {
    for (let times = 0; times < 3; times += 1) assert.deepEqual(this.reconcile(), [], 'a request acts once');
  }
}

test('a switchover is recorded before it is opened, and its annotation never acts again', () => {
  const site = new Site(PRIMARY);
  const switchoverRequest = `${OTHER_CLUSTER}/${site.status.token}`;
  assert.deepEqual(site.reconcile({ switchoverRequest }), ['Normal SwitchoverStarted']);
  assert.deepEqual(site.reconcile(), ['open']);
  assert.deepEqual(site.reconcile({}, { handover: OPEN }), []);
  const handover = { ...OPEN, phase: 'completed' } as const;
  assert.deepEqual(
    site.reconcile({}, { ...standbyWith(0), handover, term: { promotions: 0, handover: 1 } }),
    ['Normal SwitchoverCompleted', 'Normal RoleChanged'],
  );
  site.reconcile(
    { switchoverRequest: undefined },
    { ...PRIMARY, handover: { ...handover, number: 2 }, term: { promotions: 0, handover: 2 } },
  );
  site.reconcile({ switchoverRequest });
  site.assertIdle();
  site.reconcile({ switchoverRequest: `${OTHER_CLUSTER}/${site.status.token}` });
  assert.partialDeepStrictEqual(decide(site.observed).actions, [
    { step: { step: 'open', number: 3, to: OTHER_CLUSTER, endpoints: ['https://west:9379'] } },
  ]);
});

test('an aborted switchover is not repeated, even if the status is lost', () => {
  const site = new Site(PRIMARY);
  site.reconcile({ switchoverRequest: `${OTHER_CLUSTER}/${site.status.token}` });
  site.reconcile({}, { handover: { ...OPEN, phase: 'aborted', reason: 'the standby lags' } });
  assert.match(site.status.switchover?.message ?? '', /remains the primary: the standby lags/);
  site.assertIdle();
  site.observed = { ...site.observed, status: healthy().status };
  assert.ok(site.reconcile().includes('Warning RequestIgnored'));
  site.assertIdle();
});

test('removing the annotation aborts a switchover only while the primary serves', () => {
  const site = new Site(PRIMARY);
  site.reconcile({ switchoverRequest: `${OTHER_CLUSTER}/${site.status.token}` });
  assert.deepEqual(site.reconcile({ switchoverRequest: undefined }, { handover: OPEN }), ['abort']);
  assert.deepEqual(site.reconcile({}, { role: 'giving', handover: { ...OPEN, phase: 'given' } }), [
    'Normal RoleChanged',
  ]);
});

test('a request that cannot be carried out fails, and does not act when it could', () => {
  for (const [own, field, id, later] of [
    [standbyWith(0), 'switchoverRequest', OTHER_CLUSTER, PRIMARY],
    [PRIMARY, 'switchoverRequest', CLUSTER, PRIMARY],
    [PRIMARY, 'promotionRequest', CLUSTER, standbyWith(0)],
    [standbyWith(0), 'promotionRequest', OTHER_CLUSTER, standbyWith(0)],
  ] as const) {
    const site = new Site(own);
    assert.match(site.reconcile({ [field]: `${id}/${site.status.token}` }).join(), /^Warning \w+Failed$/);
    site.reconcile({}, later);
    site.assertIdle();
  }
});

test('a request to a hibernated cluster fails, and does not act when the cluster is resumed', () => {
  for (const [own, field, id] of [
    [PRIMARY, 'switchoverRequest', OTHER_CLUSTER],
    [standbyWith(0), 'promotionRequest', CLUSTER],
  ] as const) {
    const site = new Site(own);
    const request = { [field]: `${id}/${site.status.token}` };
    const { spec, status, standby = assert.fail() } = site.observed;
    const stopped = notBootstrapped(0, {
      spec: { ...spec, hibernated: true },
      status,
      standby: { ...standby, ...request },
    });
    site.observed = {
      ...site.observed,
      status: { ...status, standby: statusAfter(stopped).standby ?? assert.fail() },
    };
    assert.deepEqual(site.reconcile(request), []);
    assert.match((site.status.promotion ?? site.status.switchover)?.message ?? '', /hibernated/);
    site.assertIdle();
  }
});

test('an accepted request that has not begun ends when the cluster is hibernated or paused', () => {
  for (const change of [{ hibernated: true }, { paused: true }])
    for (const [own, field, id] of [
      [PRIMARY, 'switchoverRequest', OTHER_CLUSTER],
      [standbyWith(0), 'promotionRequest', CLUSTER],
    ] as const) {
      const site = new Site(own);
      site.reconcile({ [field]: `${id}/${site.status.token}` });
      const { observed } = site;
      const withLeader = { ...observed, spec: { ...observed.spec, ...change } };
      assert.match(eventsAfter(withLeader).join(), /Warning (Promotion|Switchover)Failed/);
      assert.deepEqual(decide(withLeader).actions, []);
      assert.deepEqual(site.suspend(change), []);
      site.assertIdle();
    }
});

test('hibernation deletes the pod of a pending promotion, and a pause leaves it running', () => {
  const site = new Site(standbyWith(0));
  const request = `${CLUSTER}/${site.status.token}`;
  site.reconcile({ promotionRequest: request });
  site.reconcile({ promotionPod: { ...POD, request, trouble: 'a Secret is missing' } });
  assert.deepEqual([site.suspend({ paused: true }), site.status.promotion?.phase], [[], 'Running']);
  assert.deepEqual(site.suspend({ hibernated: true }), ['deletePod']);
  assert.deepEqual(site.reconcile({ promotionPod: undefined }), []);
  assert.equal(site.status.promotion?.phase, 'Failed');
});

test('a switchover that is in the log reports its real outcome after hibernation', () => {
  const site = new Site(PRIMARY);
  site.reconcile({ switchoverRequest: `${OTHER_CLUSTER}/${site.status.token}` });
  site.reconcile({}, { role: 'giving', handover: { ...OPEN, phase: 'given' } });
  assert.deepEqual(site.suspend({ hibernated: true }), []);
  site.reconcile({}, { ...standbyWith(0), handover: { ...OPEN, phase: 'completed' } });
  assert.equal(site.status.switchover?.phase, 'Completed');
});

test('a forced promotion is tried once for each request', () => {
  const site = new Site(standbyWith(0));
  const first = `${CLUSTER}/${site.status.token}`;
  assert.deepEqual(site.reconcile({ promotionRequest: first }), ['Normal PromotionStarted']);
  assert.deepEqual(site.reconcile(), ['startPromotion']);
  assert.deepEqual(
    site.reconcile({ promotionPod: { ...POD, request: first, failure: 'it still answers' } }),
    ['Warning PromotionFailed'],
  );
  assert.deepEqual(site.reconcile(), ['deletePod']);
  site.reconcile({ promotionPod: undefined });
  site.assertIdle();

  site.reconcile({ promotionRequest: `${CLUSTER}/${site.status.token}` });
  assert.deepEqual(site.reconcile(), ['startPromotion']);
  site.observed = answering(site.observed, { 0: { completeThrough: '2026-03-01T14:30:00.000Z' } });
  assert.deepEqual(site.reconcile({}, { ...PRIMARY, term: { promotions: 1, handover: 0 } }), [
    'Normal PromotionCompleted',
    'Normal RoleChanged',
    'Warning PromotedByForce',
  ]);
  assert.equal(site.status.completeThrough, '2026-03-01T14:30:00.000Z');
  site.reconcile({}, { ...standbyWith(0), term: { promotions: 1, handover: 1 } });
  site.assertIdle();
  assert.deepEqual(site.reconcile({ promotionRequest: first }), ['Warning RequestIgnored']);
  site.assertIdle();
});

test('a standby is Ready, names the cause of a stop, and stays a standby without its spec', () => {
  const site = new Site(standbyWith(200));
  const summary = (): unknown[] => [
    site.status.role,
    site.observed.status.summary?.reason,
    conditionAfter(site.observed, 'Ready').status,
  ];
  assert.deepEqual(summary(), ['Standby', 'Serving', 'True']);
  assert.deepEqual(site.reconcile({}, { problem: { cause: 'gap', detail: 'slot 10 is gone' } }), [
    'Warning LogGap',
  ]);
  assert.deepEqual(summary(), ['Standby', 'LogGap', 'True']);
  assert.deepEqual(site.reconcile({}, standbyWith(61_000)), ['Warning StandbyLagging']);
  assert.deepEqual(site.reconcile({ isInSpec: false, hasSource: false }), ['Warning NoSource']);
  assert.deepEqual(summary(), ['Standby', 'NoSource', 'True']);
});

test('a small lag never changes the status, and a varying one does so twice a minute', () => {
  for (const [stepMs, expected] of [
    [100, 1],
    [3_000, 3],
  ] as const) {
    const site = new Site(standbyWith(0));
    const statuses = new Set<string>();
    for (let second = 1; second <= 60; second += 1) {
      site.reconcile({}, standbyWith((second % 7) * stepMs));
      statuses.add(JSON.stringify(site.observed.status));
    }
    assert.equal(statuses.size, expected);
  }
});

test('seeding shows its progress, and does not stall while the primary starts', () => {
  const spec = { ...healthy().spec, restores: true, seeds: true };
  const restorePod = { ...POD, name: 'demo-restore', result: undefined, trouble: 'connection refused' };
  const failing = notBootstrapped(0, { spec, restorePod });
  assert.equal(statusAfter(failing).summary?.reason, 'SeedingFailed');
  assert.equal(conditionAfter(failing, 'Stalled').status, 'False');
  assert.equal(decide(failing).podCount, 0);
  assert.deepEqual(statusAfter({ ...failing, restorePod: { ...restorePod, percent: 47 } }).restore, {
    phase: 'Running',
    message: "demo-restore has copied 40% of the primary's data",
  });
});
