import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { Ownership } from '../../lib/sharding/ownership.ts';
import { STANDBY_STATUS } from '../replica/testing/standby-status.ts';
import { DisplacementGuard } from './displacement-guard.ts';

const FIRST = { shard: 0, firstSlot: 0, endpoints: ['a', 'b', 'c'] };
const SECOND = { shard: 1, firstSlot: 8_192, endpoints: ['d'] };

function group(cluster: string, lineage: string, more: Partial<Ownership>): ReplicationStatus {
  const whole = { shard: 0, slots: { first: 0, last: 16_383 }, shards: [FIRST], origin: 'original' };
  const ownership = { ...whole, isSweeping: false, needsJoin: false, ...more };
  return { ...STANDBY_STATUS, role: 'primary', handover: null, cluster, lineage, ownership };
}

const LOWER = { slots: { first: 0, last: 8_191 }, shards: [FIRST, SECOND] };
const UPPER = { ...LOWER, shard: 1, slots: { first: 8_192, last: 16_383 } };
const OWN = group('own', 'original', UPPER);
const REAL = group('real', 'original', LOWER);
/** A replica of the original that has no quorum. */
const LEFTOVER = { ...REAL };
const COPY = group('copy', 'copy', {});

/** `review` takes the groups by their addresses. The poller has last seen the first one of `asked`. */
function guarded(own = OWN, asked = FIRST) {
  const seen = { gate: '', steps: [] as string[], notices: [] as string[] };
  const world = { nowMs: 0, isSlow: false, linearizable: undefined as ReplicationStatus | Error | undefined };
  const slowSurveys: (() => void)[] = [];
  let groups: Readonly<Record<string, ReplicationStatus>> = {};
  const sight = (address: string) => {
    const replication = groups[address];
    return replication === undefined ? [] : [{ address, replication, hasQuorum: replication !== LEFTOVER }];
  };
  const guard = new DisplacementGuard({
    reader: {
      survey: (addresses, done) => {
        const respond = (): void => done(addresses.flatMap(sight));
        if (world.isSlow) slowSurveys.push(respond);
        else respond();
      },
      read: (address, done) => done(world.linearizable ?? groups[address] ?? new Error('down')),
    },
    replication: { submit: (_cluster, { step }) => void seen.steps.push(step) },
    gate: { set: (state) => void (seen.gate = state) },
    nowMs: () => world.nowMs,
    changed: () => undefined,
    observe: (event) => void seen.notices.push(event.kind === 'notice' ? event.text : ''),
  });
  const review = (running: typeof groups): string => {
    groups = running;
    world.nowMs += 1_000;
    const { shard, endpoints: addresses } = asked;
    const lower = [{ shard, addresses, sighting: sight(addresses[0] ?? '')[0], isSilent: false }];
    guard.review(own, lower);
    guard.review(own, lower);
    return [seen.gate, ...seen.steps.splice(0)].join();
  };
  return { review, world, slowSurveys, notices: seen.notices };
}

test('clients wait until a lower shard has confirmed this one, or has failed to respond', () => {
  assert.equal(guarded().review({ a: REAL }), 'open');
  assert.equal(guarded().review({}), 'open');
  const { review, world } = guarded();
  world.isSlow = true;
  for (let second = 0; second < 5; second += 1) assert.equal(review({ a: COPY, b: COPY }), 'checking');
});

test('the first check does not wait for a poller whose first address is silent', () => {
  assert.equal(guarded().review({ b: REAL, c: REAL }), 'open');
  assert.equal(guarded().review({ b: COPY, c: COPY }), 'suspended,fenceShard');
});

test('clients wait for only one slow search if it confirms this shard', () => {
  const { review, world, slowSurveys } = guarded();
  world.isSlow = true;
  review({});
  assert.equal(review({ a: LEFTOVER }), 'checking');
  slowSurveys[0]?.();
  assert.equal(review({ a: LEFTOVER }), 'open');
});

test('a leftover replica without a quorum does not vouch against a group that has one', () => {
  assert.equal(guarded().review({ a: LEFTOVER, b: COPY }), 'suspended');
  assert.equal(guarded().review({ a: LEFTOVER, b: COPY, c: COPY }), 'suspended,fenceShard');
  assert.equal(guarded().review({ a: LEFTOVER, b: LEFTOVER, c: COPY }), 'open');
  assert.equal(guarded().review({ a: LEFTOVER }), 'open');
});

test('a copy at most addresses of a shard fences, even if a replica of the original has survived', () => {
  assert.equal(guarded().review({ a: COPY, b: COPY, c: REAL }), 'suspended,fenceShard');
});

test('a drill at one address suspends this shard only until the real one responds', () => {
  for (const drill of [COPY, group('recovered', 'original', {})]) {
    const { review } = guarded();
    assert.equal(review({ a: drill, b: REAL }), 'open');
    assert.equal(review({ a: drill }), 'suspended');
    assert.equal(review({}), 'suspended');
    assert.equal(review({ a: drill, c: REAL }), 'open');
  }
});

test('an unrelated cluster or a copy that has not joined displaces nothing', () => {
  for (const other of [group('x', 'x', { origin: 'x' }), group('copy', 'original', { needsJoin: true })])
    assert.equal(guarded().review({ a: other, b: other, c: other }), 'open');
});

test('a report from before the split proves nothing', () => {
  const { review, world } = guarded();
  const lagging = group('real', 'original', {});
  world.linearizable = REAL;
  assert.equal(review({ a: lagging, b: lagging, d: OWN }), 'open');
});

test('the map of a lower shard leads to the group that has taken the range in a later split', () => {
  const shards = [FIRST, { ...SECOND, endpoints: ['e'] }];
  const first = group('first', 'original', { ...LOWER, shards });
  const heir = group('heir', 'original', { ...UPPER, shards });
  assert.equal(guarded().review({ a: first, b: first, e: heir }), 'suspended,fenceShard');
  assert.equal(guarded().review({ a: first, b: first, e: OWN }), 'open');
});

test('a conflict that cannot be confirmed is logged once, with the cause', () => {
  const { review, world, notices } = guarded();
  world.linearizable = new Error('no quorum');
  for (let round = 0; round < 3; round += 1) assert.equal(review({ a: COPY, b: COPY }), 'open');
  assert.equal(notices.length, 1);
  assert.match(notices[0] ?? '', /cannot confirm .*a: no quorum/);
});

test('shard 0 stops if a shard of its own lineage leads to its replacement', () => {
  const shards = [{ ...FIRST, endpoints: ['e'] }, SECOND];
  const running = (lineage: string) => ({
    d: group('second', lineage, { ...UPPER, shards }),
    e: group('restored', lineage, { ...LOWER, shards }),
  });
  assert.equal(guarded(REAL, SECOND).review(running('original')), 'suspended');
  assert.equal(guarded(REAL, SECOND).review(running('copy')), 'open');
  assert.equal(guarded(REAL, SECOND).review({ ...running('original'), e: REAL }), 'open');
  assert.equal(guarded(REAL, SECOND).review({ d: OWN }), 'open');
  assert.equal(guarded(REAL, SECOND).review({}), 'open');
});
