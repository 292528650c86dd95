import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Handover, ReplicationStatus } from '../admin-api/replication.ts';
import { absentTarget } from './absent-target.ts';
import { planJoin } from './join-plan.ts';
import { ALL_SLOTS, type Ownership, rangeText } from '../sharding/ownership.ts';

const [LOWER, UPPER] = [
  { first: 0, last: 8_191 },
  { first: 8_192, last: 16_383 },
];
const SPLIT = { shard: 1, slots: UPPER, endpoints: ['1'] };
const OPEN: Handover = {
  number: 1,
  from: 'S',
  to: '',
  phase: 'open',
  openedAtMs: 0,
  reason: null,
  split: SPLIT,
};
const GIVEN: Handover = { ...OPEN, to: 'T', phase: 'given' };
const BOTH = [LOWER, UPPER].map(({ first }, shard) => ({ shard, firstSlot: first, endpoints: [`${shard}`] }));

function group(fields: Partial<ReplicationStatus>, ownership: Partial<Ownership> = {}): ReplicationStatus {
  return {
    cluster: 'S',
    role: 'primary',
    lineage: 'S',
    term: { promotions: 0, handover: 0 },
    version: 5,
    timeMs: 0,
    peerEndpoints: [],
    following: null,
    problem: null,
    handover: null,
    declined: 0,
    taken: null,
    promotion: null,
    target: null,
    ...fields,
    ownership: {
      shard: 0,
      slots: ALL_SLOTS,
      shards: BOTH.slice(0, 1),
      isSweeping: false,
      needsJoin: false,
      ...ownership,
    },
  };
}

const WHOLE = group({});
const GIVING = group({ handover: GIVEN }, { slots: LOWER });
const DROPPED = group({ handover: { ...GIVEN, phase: 'completed' } }, { slots: LOWER, shards: BOTH });
const FOLLOWING = group({
  cluster: 'T',
  role: 'standby',
  handover: OPEN,
  target: { ...SPLIT, number: 1 },
  following: {
    primary: 'S',
    slot: 1,
    checksum: null,
    digest: '',
    verifiedSlot: 1,
    primarySlot: 1,
    completeThroughMs: 0,
    lagMs: 0,
  },
});
const DECLINED = { ...FOLLOWING, declined: 1 };
const TAKEN = group(
  { cluster: 'T', taken: { number: 1, receipt: 'T-1' } },
  { shard: 1, slots: UPPER, shards: BOTH },
);

function recovered(status: ReplicationStatus): ReplicationStatus {
  return group({ ...status, cluster: `${status.cluster}2` }, { ...status.ownership, needsJoin: true });
}

function restored(status: ReplicationStatus): ReplicationStatus {
  const shards = status.ownership?.shards.map((known) => ({ ...known, endpoints: [] })) ?? [];
  return recovered(group(status, { ...status.ownership, shards }));
}

function plan(...statuses: (ReplicationStatus | undefined)[]): string {
  const next = planJoin(statuses.map((status, index) => ({ status, endpoints: [`${index}`] })));
  if (next.kind === 'blocked') return next.reason;
  if (next.kind === 'done') return `discard [${next.discard.join()}]`;
  return next.steps
    .map(
      ({ cluster, step }) =>
        `${cluster}: ${step.step === 'join' ? `join ${step.lineage} ${rangeText(step.slots)}` : step.step}`,
    )
    .join(', ');
}

test('a split between groups that have kept their cluster IDs is left to its replicator', () => {
  assert.equal(plan(GIVING, FOLLOWING), 'discard []');
  assert.equal(plan(GIVING, TAKEN), 'discard []');
  assert.equal(plan(GIVING, DECLINED), 'discard []');
});

test('a recovered source joins only after its target has declined or taken the range', () => {
  assert.equal(plan(recovered(WHOLE), FOLLOWING), 'T: decline');
  assert.equal(plan(recovered(GIVING), FOLLOWING), 'T: decline');
  assert.equal(plan(recovered(GIVING), DECLINED), 'S2: reclaim');
  assert.equal(plan(recovered(GIVING), TAKEN), 'S2: drop');
  assert.equal(plan(recovered(WHOLE), DECLINED), 'S2: join S 0-16383');
  assert.equal(plan(recovered(WHOLE), TAKEN), 'S2: join S 0-8191');
  assert.equal(plan(WHOLE, DECLINED), 'discard [1]');
});

test('a recovered target without its take gets the range only if the source has dropped it', () => {
  assert.equal(plan(group({ handover: OPEN }), recovered(DECLINED)), 'S: abort');
  assert.equal(plan(GIVING, recovered(DECLINED)), 'S: reclaim');
  assert.equal(plan(GIVING, recovered(TAKEN)), 'S: drop');
  assert.equal(plan(DROPPED, recovered(DECLINED)), 'T2: join S 8192-16383');
});

test('a recovered target does not join while a second target may have taken the range since it was read', () => {
  const second = recovered({ ...DECLINED, cluster: 'U' });
  assert.equal(plan(DROPPED, second, FOLLOWING), 'T: decline');
  assert.equal(plan(DROPPED, second, TAKEN), 'discard [1]');
  assert.equal(plan(DROPPED, second, DECLINED), 'U2: join S 8192-16383');
});

test('only a copy of all shards gets a new lineage, even if its join is interrupted', () => {
  assert.equal(plan(restored(DROPPED), restored(TAKEN)), 'T2: join S2 8192-16383');
  assert.equal(plan(restored(DROPPED), { ...TAKEN, lineage: 'S2' }), 'S2: join S2 0-8191');
  assert.equal(plan(restored(DROPPED), TAKEN), 'S2: join S 0-8191');
});

test('running shards learn the new addresses of a recovered one', () => {
  assert.equal(plan(recovered(TAKEN), DROPPED), 'S: learn, T2: join S 8192-16383');
});

test('no step is planned while a group is silent, missing, foreign or duplicated', () => {
  assert.match(plan(recovered(WHOLE), undefined), /does not respond/);
  assert.match(plan(recovered(DROPPED)), /^shard 1, .* is not among the groups/);
  assert.match(plan(DROPPED, restored({ ...TAKEN, lineage: 'X' })), /another cluster/);
  assert.match(plan(DROPPED, TAKEN, restored(TAKEN)), /both claim to be shard 1/);
  assert.match(plan(WHOLE, restored(TAKEN)), /^shard 0 serves hash slot 8192/);
});

test('neither an earlier target nor a second one stands in for the target that may own a range', () => {
  const secondAttempt = recovered(group({ handover: { ...OPEN, number: 2 } }));
  for (const groups of [
    [GIVING],
    [secondAttempt, DECLINED],
    [recovered(GIVING), { ...DECLINED, cluster: 'U' }],
  ])
    assert.equal(absentTarget(groups)?.split, SPLIT);
  for (const target of [FOLLOWING, TAKEN, recovered(DECLINED)])
    assert.equal(absentTarget([recovered(GIVING), target]), undefined);
  assert.equal(absentTarget([group({ handover: OPEN })]), undefined);
});

test('a fenced shard gets its range back only on request, also from a shard that was recovered again', () => {
  const fenced = group(
    { cluster: 'T' },
    { shard: 1, slots: UPPER, shards: BOTH, needsJoin: true, isFenced: true },
  );
  for (const needsJoin of [false, true]) {
    const all = [group({}, { needsJoin }), fenced].map((status, index) => ({
      endpoints: [`${index}`],
      status,
    }));
    assert.match(JSON.stringify(planJoin(all)), /"blocked".*shard 1 is fenced/);
    assert.equal(planJoin(all, true).kind, 'steps');
  }
});

test('a shard that has only suspended itself logs its fence before it is reinstated', () => {
  const all = [WHOLE, { ...TAKEN, isSuspended: true } as const].map((status) => ({ endpoints: [], status }));
  assert.match(JSON.stringify(planJoin(all)), /"blocked".*shard 1 is fenced/);
  const step = { step: 'fenceShard', number: 1 };
  assert.deepEqual(planJoin(all, true), { kind: 'steps', steps: [{ group: 1, cluster: 'T', step }] });
});
