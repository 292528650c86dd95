import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Handover } from '../../lib/admin-api/replication.ts';
import type { ShardReport } from '../../lib/admin-api/shards.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import { GIVEN, STANDBY_STATUS } from '../replica/testing/standby-status.ts';
import { shardsToLearn, shardsToPoll, shardViews } from './shard-map.ts';
import { identityMismatch, mergeReports } from './shard-report.ts';

const SHARDS = [0, 8_192, 12_288].map((firstSlot, shard) => ({
  shard,
  firstSlot,
  endpoints: [`http://s${shard}:1`],
}));
const SPLIT = { shard: 2, slots: { first: 12_288, last: 16_383 }, endpoints: ['s2:1'] };
const TWO = ['0-8191', '8192-16383'];
const THREE = ['0-8191', '8192-12287', '12288-16383'];

interface Facts {
  readonly knows?: number;
  readonly phase?: Handover['phase'];
  readonly needsJoin?: boolean;
  readonly host?: string;
}

function report(
  shard: number,
  last: number,
  { knows = 2, phase, needsJoin = false, host = `s${shard}` }: Facts = {},
): ShardReport {
  const slots = { first: SHARDS[shard]?.firstSlot ?? 0, last };
  const ownership = { shard, slots, shards: SHARDS.slice(0, knows), isSweeping: false, needsJoin };
  const handover = phase === undefined ? null : { ...GIVEN, phase, split: SPLIT };
  const ports = { adminPort: 1, redisPort: 2, clusterPort: 3, httpPort: 4, peerPort: 5 };
  const figures = { applied: 5, ballotRound: 1, keys: 0, dataBytes: 0, quotaBytes: 0, revision: 0 };
  return {
    ...figures,
    replication: { ...STANDBY_STATUS, role: 'primary', ownership, handover },
    leader: 'a',
    hasQuorum: true,
    members: [{ id: 'a', isVoter: true, isHealthy: true, host, ...ports }],
    loadBalancer: null,
  };
}

const seen = (...reports: ShardReport[]) =>
  new Map(
    reports.map((each) => [each.replication.ownership?.shard ?? 0, { report: each, isReachable: true }]),
  );
const ranges = (own: ShardReport, ...others: ShardReport[]) =>
  shardViews(own, seen(...others)).map(({ slots }) => rangeText(slots));
const FIRST = report(0, 8_191);

test('a target is polled while its split is open, and is in the map while the range is given', () => {
  const open = report(1, 16_383, { phase: 'open' });
  assert.deepEqual(
    shardsToPoll(FIRST.replication, seen(open)).map(({ shard }) => shard),
    [1, 2],
  );
  assert.deepEqual(ranges(FIRST, open), TWO);
  assert.deepEqual(ranges(FIRST, report(1, 12_287, { phase: 'given' })), THREE);
  assert.deepEqual(ranges(FIRST, report(1, 16_383, { phase: 'reclaimed' })), TWO);
});

test('a target that has declined leaves its own map when the source has reclaimed the range', () => {
  const given = report(1, 12_287, { phase: 'given' });
  const { number } = GIVEN;
  const target = {
    ...given,
    replication: { ...given.replication, target: { ...SPLIT, number }, declined: number },
  };
  assert.deepEqual(ranges(target, given), THREE);
  assert.deepEqual(ranges(target, report(1, 16_383, { phase: 'reclaimed' })), TWO);
});

test('the map of a lagging replica agrees with its own range', () => {
  assert.deepEqual(ranges(report(1, 16_383), report(0, 8_191, { knows: 3 })), TWO);
});

test('a new shard is logged only when its source has recorded it', () => {
  const taken = report(2, 16_383, { knows: 3 });
  assert.deepEqual(shardsToLearn(FIRST, seen(report(1, 12_287, { phase: 'given' }), taken)), []);
  assert.deepEqual(shardsToLearn(FIRST, seen(report(1, 12_287, { knows: 3 }), taken)), [SHARDS[2]]);
});

test('new addresses are logged only from a report with a quorum', () => {
  const moved = report(1, 16_383, { host: '::1' });
  assert.deepEqual(shardsToLearn(FIRST, seen(moved)), [{ ...SHARDS[1], endpoints: ['[::1]:1'] }]);
  assert.deepEqual(shardsToLearn(FIRST, seen({ ...moved, hasQuorum: false })), []);
});

test('the addresses of a group that claims the own hash slots are not logged', () => {
  assert.deepEqual(
    shardsToLearn(report(1, 16_383), seen(report(0, 16_383, { knows: 1, host: 'drill' }))),
    [],
  );
});

test('a restored shard polls nobody, and nobody adopts its map', () => {
  const restored = report(1, 12_287, { knows: 3, needsJoin: true });
  assert.deepEqual(shardsToPoll(restored.replication, seen()), []);
  assert.deepEqual(ranges(FIRST, restored), TWO);
});

test('an older report tells of a lost quorum, but does not undo a split', () => {
  const newer = report(1, 12_287, { phase: 'given' });
  const lost = { leader: null, hasQuorum: false };
  assert.deepEqual(mergeReports(newer, { ...report(1, 16_383), ...lost, applied: 4 }), { ...newer, ...lost });
});

test('a report of another lineage or another shard is rejected', () => {
  const { lineage } = FIRST.replication;
  assert.equal(identityMismatch(FIRST, { lineage, shard: 0 }), undefined);
  assert.match(identityMismatch(FIRST, { lineage, shard: 1 }) ?? '', /shard 0, not 1/);
  assert.match(identityMismatch(FIRST, { lineage: 'other', shard: 0 }) ?? '', /lineage/);
});
