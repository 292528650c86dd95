import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../../../lib/admin-api/replication.ts';
import type { ShardReport, ShardView } from '../../../../lib/admin-api/shards.ts';
import { FOLLOWING, GIVEN, STANDBY_STATUS } from '../../../replica/testing/standby-status.ts';
import { A, answer, viewWith, withAsked } from '../testing/console-world.ts';
import { findingsOf } from './findings.ts';
import { ShardMeter } from './shard-meter.ts';

const PORTS = { redisPort: 1, clusterPort: 2, httpPort: 3, adminPort: 4, peerPort: 5 };
const MEMBER = { id: 'a', isVoter: true, isHealthy: true, host: 'db', ...PORTS };
const SPLIT = { shard: 1, slots: { first: 8_192, last: 16_383 }, endpoints: [] };
const HANDOVER = { ...GIVEN, split: SPLIT };

function view(
  shard: number,
  report: Partial<ShardReport> = {},
  state: Partial<ReplicationStatus> = {},
  needsJoin = false,
): ShardView {
  const slots = shard === 0 ? { first: 0, last: 8_191 } : SPLIT.slots;
  const ownership = { shard, slots, shards: [], isSweeping: false, needsJoin };
  const replication = { ...STANDBY_STATUS, role: 'primary' as const, following: null, ownership, ...state };
  const figures = { applied: 1, ballotRound: 1, keys: 1, dataBytes: 10, quotaBytes: 0, revision: 0 };
  const group = { leader: 'a', hasQuorum: true, members: [MEMBER], loadBalancer: null };
  return {
    shard,
    slots,
    endpoints: [],
    isReachable: true,
    report: { replication, ...figures, ...group, ...report },
  };
}

/** The directories are 20 s apart. The page is served by the first shard of the last one. */
function found(...directories: (readonly ShardView[])[]): string {
  const replication = directories.at(-1)?.[0]?.report?.replication;
  assert(replication !== undefined);
  const meter = new ShardMeter();
  const shards = directories.map((views, index) => meter.note(views, true, index * 20_000)).at(-1) ?? [];
  const { here, asked } = withAsked(answer(A, { replication }));
  const text = findingsOf({ ...viewWith({ ...here, replication }, asked), shards })
    .map(({ level, code, sentence, advice }) => `${level} ${code}: ${sentence} ${advice}`)
    .join('\n');
  assert.doesNotMatch(text, /standby|switch/i);
  return text;
}

test('the cluster is healthy only if every shard is, and a finding names the shard that is not', () => {
  const cases: [ShardView, RegExp][] = [
    [view(1), /^healthy .* 2 of 2 shards serving.*$/],
    [{ ...view(1), isReachable: false }, /^critical shard-unreachable: Shard 1 .*8192-16383.* db:4/],
    [view(1, { hasQuorum: false }), /^critical shard-no-leader: Shard 1 /],
    [view(1, { quotaBytes: 9 }), /^warning shard-over-quota: Shard 1 /],
    [view(1, { members: [MEMBER, { ...MEMBER, isHealthy: false }] }), /^warning shard-degraded: Shard 1 /],
    [view(1, {}, {}, true), /^critical shard-not-joined: Shard 1 /],
  ];
  for (const [other, expected] of cases) assert.match(found([view(0), other]), expected);
});

test('a shard that has not joined does not blame the shards that it never contacts', () => {
  const views = [view(0, {}, {}, true), { ...view(1), report: null, isReachable: false }];
  assert.match(found(views), /^critical shard-not-joined: Shard 0 .*$/);
  assert.equal(new ShardMeter().note(views, false, 0)[1]?.health, 'unknown');
});

test('a split is stuck if its handover lasts, however long the copy has taken', () => {
  const handover = { ...HANDOVER, phase: 'open' } as const;
  const open = [view(0, {}, { handover })];
  const given = [view(0, {}, { handover: HANDOVER, timeMs: 900_000 })];
  assert.match(found(open, open, given), /^healthy .*\nnotice splitting: Shard 0 .* new shard 1/);
  assert.match(found(open, given, given), /^critical split-stuck: Shard 0 .*$/);
  assert.match(found([view(0, {}, { handover, timeMs: 4_000_000 })]), /^warning split-slow/);
});

test('the target of a split is a new shard', () => {
  const state = {
    role: 'standby',
    following: FOLLOWING,
    handover: HANDOVER,
    target: { ...SPLIT, number: 1 },
  } as const;
  assert.match(found([view(1, {}, state)]), /\nnotice split-target: .* new shard 1.*$/);
  assert.match(found([view(1, {}, { ...state, declined: 1 })]), /^warning split-stopped: .*cancelled/);
});

const after = (own: number, other: number, state = {}): string =>
  found([view(0), view(1)], [view(0, { revision: own }), view(1, { revision: other }, state)]);

test('a shard is hot if it is busy and the others are not, but not because it skips revisions', () => {
  assert.match(after(100, 60_000), /\nnotice shard-hot: Shard 1 .* 3,000 changes per second/);
  for (const text of [after(40_000, 60_000), after(0, 600), after(0, 1e12, { cluster: 'recovered' })])
    assert.match(text, /^healthy .*$/);
});
