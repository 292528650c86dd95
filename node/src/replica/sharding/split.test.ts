/** The conditions and effects of the steps that move hash slots between shards. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALL_SLOTS } from '../../../lib/sharding/ownership.ts';
import { COUNTED_KEYS_MAX } from '../../kv/database/slot-counts.ts';
import { AWAITS_JOIN, CROSS_DATABASE, CROSS_SLOT, SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import { HIGH_IS_ELSEWHERE, LOW_IS_ELSEWHERE } from '../../kv/testing/shard-keys.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { OK } from '../../../lib/redis/reply.ts';
import { recoveredState, restoredState } from '../../replication/seeds.ts';
import { parseStep } from '../../replication/step-fields.ts';
import { request } from '../eviction/testing/cache.ts';
import { NotPrimary } from '../replica-api.ts';
import { LoggedCluster, primaryAndStandby, refusalOf } from '../standby/testing/logged-cluster.ts';
import { SWEEP_KEYS_MAX } from '../apply/shard-store.ts';

const FIRST = { shard: 0, firstSlot: 0, endpoints: ['first:1'] };
const SECOND = { shard: 1, firstSlot: 8_192, endpoints: ['second:1'] };
const LOWER = { first: 0, last: 8_191 };
const UPPER = { first: 8_192, last: 16_383 };
const ENABLE = { step: 'enable', endpoints: FIRST.endpoints } as const;
const SPLIT = { step: 'split', number: 1, ...SECOND } as const;
const GIVE = { step: 'give', number: 1, to: 'b'.repeat(32) } as const;
const TAKE = { step: 'take', number: 1 } as const;
const ABORT = { step: 'abort', number: 1, reason: 'cancelled' } as const;
const RECLAIM = { ...GIVE, step: 'reclaim', reason: 'declined' } as const;
const SWEEP = { step: 'sweep' } as const;
const JOIN = { step: 'join', lineage: 'a'.repeat(32), slots: LOWER, shards: [FIRST, SECOND] } as const;
const PROMOTE = { step: 'promote', term: { promotions: 0, handover: 0 } } as const;

function openSplit(): [source: LoggedCluster, target: LoggedCluster] {
  const source = new LoggedCluster('a');
  source.write('MSET bar 1 foo 2', ENABLE, SPLIT);
  return [source, new LoggedCluster('b', source)];
}

function streamRead(source: LoggedCluster, target: LoggedCluster): void {
  source.accepts(GIVE);
  target.follow(source);
  target.accepts(TAKE);
  source.accepts({ ...GIVE, step: 'drop', receipt: target.receipt });
}

function blocked(number: number, line: string) {
  const { code, args } = request(line);
  return { code: INTERNAL.beginWait, args: ['1-1', `${number}`, '0', `${code}`, ...args] };
}

function recover({ applier }: LoggedCluster, rewrite = recoveredState): void {
  const { state, store } = applier;
  applier.takeOver({ ...state, applied: state.applied + 1, replication: rewrite(state.replication) }, store);
}

test('sharding can be disabled until a split has moved hash slots', () => {
  const [source, target] = openSplit();
  const disable = { step: 'disable' } as const;
  source.refuses(ENABLE, /already sharded/);
  source.refuses(disable, /in progress/);
  assert.deepEqual(source.write(ABORT, 'DEL bar foo', disable, 'DEL bar foo'), [OK, CROSS_SLOT, OK, 2]);
  source.refuses({ ...SPLIT, number: 2 }, /not sharded/);
  target.follow(source);
  target.refuses(PROMOTE, /has no standby/);
  const shards = openSplit();
  streamRead(...shards);
  for (const shard of shards) shard.refuses(disable, /cannot be merged/);
});

test('of an index in database 0 and the step enable, only the first in the log succeeds', () => {
  const create = 'FT.CREATE notes SCHEMA title TEXT';
  const [primary, standby] = primaryAndStandby();
  const [created, enabled] = primary.write(create, ENABLE);
  assert.equal(created, OK);
  assert.match(refusalOf(enabled) ?? '', /database 0 has a search index.*FT.DROPINDEX/);
  standby.follow(primary);
  assert.deepEqual([primary.state.ownership, standby.state.problem], [null, null]);

  const [swapped, accepted, late, swappedBack] = primary.write('SWAPDB 0 1', ENABLE, create, 'SWAPDB 0 1');
  assert.deepEqual([swapped, accepted, swappedBack], [OK, OK, CROSS_DATABASE]);
  assert.match(refusalOf(late) ?? '', /shard/);
});

test('give stops the range in the middle of its batch, and the target gets every earlier write', () => {
  const [source, target] = openSplit();
  const outcomes = source.write('INCR foo', GIVE, 'INCR foo', 'INCR bar', 'FLUSHALL', 'DBSIZE');
  assert.deepEqual(outcomes, [3, OK, HIGH_IS_ELSEWHERE, 2, SPLIT_PENDING, SPLIT_PENDING]);
  target.refuses(TAKE, /is open, not given/);
  target.accepts(target.following(source, { digest: undefined }));
  target.refuses(TAKE, /has not been verified/);
  target.follow(source);
  source.write('INCR bar');
  target.accepts(target.following(source, { digest: undefined }));
  assert.ok(target.write(TAKE, 'INCR foo')[1] instanceof NotPrimary);
  assert.deepEqual(target.write('INCR foo', 'INCR bar'), [4, LOW_IS_ELSEWHERE]);
  assert.partialDeepStrictEqual(target.state.ownership, { shard: 1, slots: UPPER, shards: [FIRST, SECOND] });
  assert.deepEqual(target.state.term, source.state.term);
  target.refuses({ step: 'decline', number: 1 }, /is primary/);
});

test('a target takes only the split for which it was seeded, and only if that was given to it', () => {
  const [source, early] = openSplit();
  source.accepts(ABORT);
  source.refuses(GIVE, /is aborted/);
  source.refuses({ ...SPLIT, number: 2, firstSlot: 0 }, /does not divide/);
  source.refuses({ ...SPLIT, number: 2, shard: 0 }, /already exists/);
  source.accepts({ ...SPLIT, number: 2 });
  const other = new LoggedCluster('c', source);
  source.accepts({ ...GIVE, number: 2 });
  source.refuses({ ...GIVE, number: 2, to: other.id }, /is given, not open/);
  for (const target of [early, other]) target.follow(source);
  early.refuses({ ...TAKE, number: 2 }, /not seeded for split 2/);
  other.refuses({ ...TAKE, number: 2 }, /not to c+/);
});

test('take and drop wait for the log time of the preceding step', () => {
  const [source, target] = openSplit();
  source.nowMs += 50;
  source.accepts(GIVE);
  target.follow(source);
  target.refuses(TAKE, /50 ms before that of the step give/);
  target.nowMs += 80;
  target.accepts(TAKE);
  const drop = { ...GIVE, step: 'drop', receipt: target.receipt } as const;
  source.refuses(drop, /30 ms before that of the step take/);
  source.nowMs += 30;
  source.accepts(drop);
  source.refuses(RECLAIM, /is completed/);
});

test('a declined range returns with its keys, and with revisions that the target cannot have used', () => {
  const [source, target] = openSplit();
  source.write(GIVE, { step: 'learn', shards: [SECOND] }, 'FLUSHDB');
  source.refuses(SWEEP, /no keys of other shards/);
  target.follow(source);
  target.accepts({ step: 'decline', number: 1 });
  target.refuses(TAKE, /declined/);
  source.accepts(RECLAIM);
  assert.equal(source.read('GET foo'), '2');
  assert.deepEqual([source.state.ownership?.slots, source.state.ownership?.shards], [ALL_SLOTS, [FIRST]]);
  assert.ok(source.applier.store.state.revision > 1e8);
  target.follow(source);
});

test('enable and give end exactly the waits that the shard would now refuse', () => {
  const source = new LoggedCluster('a');
  const { waits } = source.applier.store.state;
  source.write(blocked(1, 'BLPOP bar foo 0'), blocked(2, 'BLPOP foo 0'), blocked(3, 'BLPOP bar 0'));
  const ended: unknown[] = [];
  waits.listener = { began() {}, offered() {}, ended: ({ number }, reply) => void ended.push(number, reply) };
  source.write(ENABLE, SPLIT, 'RPUSH foo job', GIVE);
  assert.deepEqual(ended, ['1', CROSS_SLOT, '2', HIGH_IS_ELSEWHERE]);
  const take = { code: INTERNAL.takeForWait, args: ['1-1', '2'] };
  const outcomes = source.write(take, blocked(4, 'BLPOP foo 0'), RECLAIM, 'LLEN foo');
  assert.deepEqual([outcomes, waits.size], [[0, HIGH_IS_ELSEWHERE, OK, 1], 1]);
});

test('blocked clients, gateways and the other databases stay with the source', () => {
  const [source, target] = openSplit();
  source.write(blocked(1, 'BLPOP {bar}jobs 0'), inDatabase(1, 'write', request('SET').code, ['foo', '1']), {
    code: INTERNAL.openConnection,
    args: ['gateway', '1', '1', 'default', '1', '1000'],
  });
  streamRead(source, target);
  for (const [shard, count] of [
    [source, 1],
    [target, 0],
  ] as const) {
    shard.accepts(SWEEP);
    const { state, databases } = shard.applier.store;
    const counts = [state.waits.size, state.gateways.sessionCount, databases.keyspaceOf(1).size];
    assert.deepEqual(counts, [count, count, count]);
  }
});

test('the sweep deletes foreign keys in bounded steps, and no client sees them meanwhile', () => {
  const [source, target] = openSplit();
  const pairs = Array.from({ length: SWEEP_KEYS_MAX }, (_, index) => `{foo}${index} x`).join(' ');
  source.write(`MSET ${pairs}`, `HSET {foo}hash ${pairs}`, 'SET {foo}lock 1 PX 10');
  streamRead(source, target);
  assert.deepEqual(
    ['KEYS *', 'SCAN 0 COUNT 2000', 'RANDOMKEY'].map((line) => source.read(line)),
    [['bar'], ['0', ['bar']], 'bar'],
  );
  const { effects, changes, state } = source.applier.store;
  const listing = source.write({ code: INTERNAL.list, args: ['', '', '10', 'keys'] });
  assert.deepEqual(listing, [[[['bar', null, 1]], state.revision, 0]]);
  const reported: unknown[] = [];
  const put = (change: unknown): void => void reported.push(change);
  effects.recordsKeys = true;
  effects.listener = put;
  const sink = { put, removed: put, cleared: put, swapped: put, skipped: put, beforeFlush: put };
  const revisions: number[] = [];
  const advance = (revision: number): void => void revisions.push(revision);
  changes.setListener({ ...sink, advance, revisionBytesMax: Infinity, forgottenThrough: 0 });
  source.nowMs += 10;
  const next = { ...SPLIT, number: 2, shard: 2, firstSlot: 4_096 };
  source.accepts(SWEEP);
  source.refuses(next, /still deleting/);
  source.accepts(SWEEP);
  source.accepts(next);
  assert.deepEqual([reported, revisions.at(-1)], [[], state.revision]);
  target.write(SWEEP, SWEEP);
  assert.deepEqual([source.read('DBSIZE'), target.read('DBSIZE')], [1, SWEEP_KEYS_MAX + 3]);
});

test('DBSIZE excludes foreign keys throughout a sweep, however far a replica has counted', () => {
  const [source, target] = openSplit();
  const moved = COUNTED_KEYS_MAX + 10;
  source.write(
    'SET {bar}old x',
    `MSET ${Array.from({ length: moved }, (_, at) => `{foo}${at} x`).join(' ')}`,
  );
  source.applier.store.reclaimer.reclaim();
  const rolledBack = "EVAL redis.call('DEL','bar');redis.call('SET','{bar}new',1);redis.call('GET','foo') 0";
  assert.deepEqual(source.write('DEL {bar}old', rolledBack, 'SET {bar}lock x PX 9'), [1, CROSS_SLOT, OK]);
  streamRead(source, target);
  assert.deepEqual(source.write('DBSIZE', rolledBack, SWEEP, 'DBSIZE'), [2, CROSS_SLOT, OK, 2]);
  source.nowMs += 10;
  assert.deepEqual(source.write('DBSIZE', 'FLUSHDB', 'DBSIZE', 'INCR bar', 'DBSIZE'), [1, OK, 0, 1, 1]);
  assert.deepEqual(target.write('DBSIZE', SWEEP, 'DEL foo', 'DBSIZE'), [moved + 1, OK, 1, moved]);
});

test('a listing visits only one of the foreign keys that share a prefix with a hash tag', () => {
  const [source, target] = openSplit();
  source.write('MSET q{foo} x q{foo}1 x q{foo}2 x', 'MSET q{bar}1 x q{bar}2 x', 'SET q{foo~ x');
  streamRead(source, target);
  const visited = Array.from(source.applier.store.keyspace.recordsFrom('q'), ({ key }) => key);
  assert.deepEqual(visited, ['q{bar}1', 'q{bar}2', 'q{foo}', 'q{foo~']);
});

test("a replicator's late report leaves no problem on a shard that has taken its range", () => {
  const [source, target] = openSplit();
  const problem = { cause: 'unreachable', detail: 'timeout' } as const;
  const report = { step: 'report', term: target.state.term, problem } as const;
  target.accepts(report);
  streamRead(source, target);
  target.refuses(report, /is primary/);
  assert.equal(target.state.problem, null);
});

test('a standby stops just before enable, and can be promoted without shards', () => {
  const [primary, standby] = primaryAndStandby();
  primary.write('MSET bar 1 foo 2', ENABLE, 'INCR bar', SPLIT);
  primary.write('INCR bar', ABORT);
  assert.match(refusalOf(standby.write(standby.following(primary))[0]), /has enabled sharding/);
  standby.refuses(standby.following(primary), /has enabled sharding/);
  standby.accepts(PROMOTE);
  assert.deepEqual(standby.read('MGET bar foo'), ['1', '2']);
  primary.refuses({ step: 'open', number: 2, to: standby.id, endpoints: [] }, /has no standby/);
  assert.throws(() => new LoggedCluster('c', primary), /must not be sharded/);
});

test('a shard learns only of shards that fit into its map', () => {
  const [source, target] = openSplit();
  source.refuses({ step: 'learn', shards: [SECOND] }, /which this shard serves/);
  streamRead(source, target);
  source.refuses({ step: 'learn', shards: [{ ...SECOND, shard: 2 }] }, /shard 1 begins at 8192/);
  const shards = [
    { ...SECOND, endpoints: ['moved:1'] },
    { shard: 3, firstSlot: 12_288, endpoints: [] },
  ];
  source.accepts({ step: 'learn', shards });
  assert.deepEqual(source.state.ownership?.shards, [FIRST, ...shards]);
});

test('a restored shard knows no address, and serves only what join leaves to it', () => {
  const [source] = openSplit();
  recover(source, restoredState);
  assert.doesNotMatch(JSON.stringify(source.state), /first:1|second:1/);
  assert.deepEqual(source.write('GET bar', 'SCAN 0'), [LOW_IS_ELSEWHERE, AWAITS_JOIN]);
  source.refuses(GIVE, /has not joined/);
  source.refuses({ ...JOIN, shards: [FIRST] }, /does not give shard 0/);
  assert.deepEqual(source.write(JOIN, 'GET bar', 'GET foo', SWEEP, 'DBSIZE'), [
    OK,
    '1',
    HIGH_IS_ELSEWHERE,
    OK,
    1,
  ]);
  assert.equal(source.state.handover?.phase, 'aborted');
  source.refuses({ ...JOIN, slots: ALL_SLOTS, shards: [FIRST] }, /not a lower part/);
});

test('a recovered target neither follows nor takes, but join can make it a shard', () => {
  const [source, target] = openSplit();
  const join = { ...JOIN, slots: UPPER };
  source.accepts(GIVE);
  source.refuses(JOIN, /dropped or reclaimed/);
  target.follow(source);
  target.refuses(join, /only after a restore/);
  recover(target);
  target.refuses(TAKE, /declined/);
  target.refuses(target.following(source), /no longer follows/);
  target.accepts(join);
  assert.deepEqual(target.write('GET foo', 'GET bar', SWEEP, 'DBSIZE'), ['2', LOW_IS_ELSEWHERE, OK, 1]);
});

test('an invalid step is refused with the name of its field', () => {
  const cluster = GIVE.to;
  for (const step of [ENABLE, SPLIT, SWEEP, JOIN])
    assert.deepEqual(parseStep({ cluster, ...step }).step, step);
  for (const [step, message] of [
    [{ ...SPLIT, shard: 16 }, /shard.*0 to 15/],
    [{ ...SPLIT, firstSlot: 16_384 }, /firstSlot.*0 to 16383/],
    [{ ...JOIN, slots: { first: 5, last: 4 } }, /slots\.last.*5 to 16383/],
    [{ ...JOIN, shards: [FIRST, { ...SECOND, firstSlot: 0 }] }, /shards\[1\]\.firstSlot.*unique/],
  ] as const)
    assert.throws(() => parseStep({ cluster, ...step }), message);
});

test('give waits for the deliveries of the keys that it moves, which can then still return', () => {
  const [source, target] = openSplit();
  source.write('RPUSH {bar}jobs a', 'RPUSH {foo}jobs b');
  source.write(blocked(1, 'BLPOP {bar}jobs 0'), blocked(2, 'BLPOP {foo}jobs 0'));
  source.refuses(GIVE, /popped elements/);
  source.accepts({ code: INTERNAL.settleDeliveries, args: ['1-1', '0', '2'] });
  streamRead(source, target);
  assert.deepEqual(target.write('LLEN {foo}jobs'), [1]);
  assert.equal(source.applier.store.state.deliveries.size, 1);
});
