/** The conditions and effects of the steps that move the store between clusters. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import { OK } from '../../../lib/redis/reply.ts';
import { recoveredState } from '../../replication/seeds.ts';
import { request } from '../eviction/testing/cache.ts';
import { NotPrimary } from '../replica-api.ts';
import { LoggedCluster, primaryAndStandby, refusalOf, START_MS } from './testing/logged-cluster.ts';

const OTHER = 'c'.repeat(32);
const FIRST_TERM = { promotions: 0, handover: 0 };
const TAKE = { step: 'take', number: 1 } as const;
const DECLINE = { step: 'decline', number: 1 } as const;
const ABORT = { step: 'abort', number: 1, reason: 'cancelled' } as const;
const PROMOTE = { step: 'promote', term: FIRST_TERM } as const;

/** Adds one of each: a blocked client with an offer, an upload, a subscriber, and a gateway's session. */
function addClients(cluster: LoggedCluster): void {
  cluster.write(
    { code: INTERNAL.beginWait, args: ['1-1', '1', '0', `${request('BLPOP').code}`, 'jobs', '0'] },
    'RPUSH jobs job',
    { code: INTERNAL.beginUpload, args: ['1-1-1', '100', '100'] },
    { code: INTERNAL.subscribers, args: ['channel', 'news', '1'] },
    { code: INTERNAL.openConnection, args: ['gateway', '1', '1', 'default', '1', '1000'] },
  );
  assert.deepEqual(clientsOf(cluster), [1, 1, 1, 1]);
}

function clientsOf({ applier }: LoggedCluster): number[] {
  const { waits, uploads, subscribers, gateways } = applier.store.state;
  return [waits.size, uploads.size, subscribers.count('channel', 'news'), gateways.sessionCount];
}

test('only a primary opens handovers, one at a time and in order, and an aborted one is never given', () => {
  const [primary, standby] = primaryAndStandby();
  const give = { step: 'give', number: 1, to: standby.id } as const;
  const open = { ...give, step: 'open', endpoints: [] } as const;
  primary.refuses(give, /number 0, not 1/);
  primary.refuses({ ...open, number: 2 }, /number 1, not 2/);
  primary.refuses({ ...open, to: primary.id }, /itself/);
  assert.equal(primary.applier.state.replication, undefined);
  primary.accepts(open);
  primary.refuses({ ...open, number: 2 }, /in progress/);
  primary.refuses({ ...give, to: OTHER }, /not to c+/);
  standby.follow(primary);
  for (const step of [open, give, ABORT]) standby.refuses(step, /is standby, not primary/);
  standby.refuses(TAKE, /is open, not given/);
  primary.accepts(ABORT);
  primary.refuses(give, /is aborted/);
  primary.refuses(open, /number 2, not 1/);
  primary.accepts({ ...open, number: 2 });
  for (const late of [give, ABORT]) primary.refuses(late, /number 2, not 1/);
});

test('give freezes the store in the middle of its batch', () => {
  const [primary, standby] = primaryAndStandby();
  const handover = { number: 1, to: standby.id };
  primary.write('SET lock 1 PX 10', { step: 'open', ...handover, endpoints: [] });
  const outcomes = primary.write('INCR counter', { step: 'give', ...handover }, 'INCR counter', {
    step: 'reclaim',
    ...handover,
    reason: '',
  });
  assert.deepEqual(outcomes.slice(0, 3), [1, OK, new NotPrimary('giving')]);
  assert.match(refusalOf(outcomes[3]), /was changing/);
  const frozen = primary.data;
  primary.nowMs += 1_000;
  primary.refuses(ABORT, /is giving/);
  primary.write('FLUSHALL');
  assert.deepEqual(primary.data, frozen);
  standby.follow(primary);
});

test('only the named standby takes, after it has replayed and verified the give', () => {
  const [primary, standby] = primaryAndStandby();
  primary.giveTo(standby);
  const other = new LoggedCluster('c', primary);
  other.follow(primary);
  other.refuses(TAKE, /not to c+/);
  standby.refuses(TAKE, /number 0, not 1/);
  standby.accepts(standby.following(primary, { digest: undefined }));
  standby.refuses(TAKE, /not been verified/);
  standby.follow(primary);
  const [taken, write, declined] = standby.write(TAKE, 'SET key 1', DECLINE);
  assert.deepEqual([taken, write], [OK, new NotPrimary('standby')]);
  assert.match(refusalOf(declined), /was changing/);
  for (const step of [TAKE, DECLINE]) standby.refuses(step, /is primary/);
  standby.accepts('SET key 1');
});

test('a standby whose contents differ does not take', () => {
  const [primary, standby] = primaryAndStandby();
  primary.giveTo(standby);
  standby.follow(primary);
  const report = {
    step: 'report',
    term: FIRST_TERM,
    problem: { cause: 'digest', detail: 'they differ' },
  } as const;
  primary.refuses(report, /not standby/);
  standby.accepts(report);
  standby.refuses(TAKE, /they differ/);
});

test('after a decline, the primary reclaims the store and the standby keeps following', () => {
  const [primary, standby] = primaryAndStandby();
  const reclaim = { step: 'reclaim', number: 1, to: standby.id, reason: 'declined' } as const;
  addClients(primary);
  standby.accepts(DECLINE);
  primary.refuses(reclaim, /not giving/);
  primary.giveTo(standby);
  standby.follow(primary);
  standby.refuses(TAKE, /has declined/);
  primary.refuses({ ...reclaim, to: OTHER }, /not to c+/);
  primary.accepts(reclaim);
  assert.deepEqual(clientsOf(primary), [0, 0, 0, 1]);
  primary.accepts('SET key 1');
  primary.giveTo(standby);
  primary.refuses(reclaim, /number 2, not 1/);
  standby.follow(primary);
  standby.accepts({ step: 'take', number: 2 });
});

test('switchovers in both directions keep the data, the sessions and the order of log time', () => {
  const [first, second] = primaryAndStandby();
  first.nowMs += 80;
  addClients(first);
  first.switchTo(second);
  assert.deepEqual(clientsOf(second), [0, 0, 0, 1]);
  assert.deepEqual(second.write('LPOP jobs', 'XADD stream * a 1'), ['job', `${START_MS + 80}-0`]);
  second.switchTo(first);
  second.refuses(DECLINE, /has taken handover 1/);
  second.refuses(TAKE, /number 2, not 1/);
  second.refuses(PROMOTE, /primary has changed/);
  second.refuses({ step: 'report', term: FIRST_TERM, problem: null }, /primary has changed/);
  first.accepts('SET key 1');
  second.follow(first);
  for (const { state } of [first, second])
    assert.partialDeepStrictEqual(state, { lineage: first.id, term: { promotions: 0, handover: 2 } });
});

test('drop needs the receipt of its handover, and stops following if the digest differs', () => {
  const [primary, standby] = primaryAndStandby();
  primary.giveTo(standby);
  standby.follow(primary);
  standby.accepts(TAKE);
  const { receipt, applier } = standby;
  const drop = { step: 'drop', number: 1, to: standby.id, receipt } as const;
  for (const wrong of ['', receipt.replace(standby.id, OTHER), receipt.replace('-1-', '-2-')])
    primary.refuses({ ...drop, receipt: wrong }, /receipt is not/);
  primary.accepts({ ...drop, receipt: receipt.replace(applier.digest, '0'.repeat(16)) });
  assert.partialDeepStrictEqual(primary.state, { role: 'standby', problem: { cause: 'digest' } });
  primary.refuses(drop, /not giving/);
});

test('a second standby claims no writes while the primary is frozen, and then follows the successor', () => {
  const [primary, standby] = primaryAndStandby();
  const other = new LoggedCluster('c', standby);
  addClients(primary);
  primary.giveTo(standby);
  standby.follow(primary);
  standby.accepts(TAKE);
  standby.write('SET key 1');
  primary.nowMs += 500;
  primary.write();
  other.follow(primary);
  assert.equal(other.state.following?.completeThroughMs, START_MS);
  primary.accepts({ step: 'drop', number: 1, to: standby.id, receipt: standby.receipt });
  primary.follow(standby);
  other.accepts(other.following(primary));
  assert.deepEqual([other.read('GET key'), other.state.peerEndpoints], [null, [standby.id]]);
  other.follow(standby);
});

test('a forced promotion reuses no revision or session number of the writes that it loses', () => {
  const [primary, standby] = primaryAndStandby();
  addClients(primary);
  standby.follow(primary);
  const open = { code: INTERNAL.openConnection, args: ['gateway', '2', '1', 'default', '2', '1000'] };
  const [lostHandle] = primary.write(open, 'SET lost 1', 'SET lost 2');
  primary.refuses(PROMOTE, /already a primary/);
  standby.nowMs += 5_000;
  standby.accepts(PROMOTE);
  assert.deepEqual(standby.state.promotion, { atMs: START_MS + 5_000, completeThroughMs: START_MS });
  assert.deepEqual(clientsOf(standby), [0, 0, 0, 0]);
  assert.ok(standby.applier.store.state.revision > 1_000_000_000);
  assert.ok(Number(standby.write(open)[0]) > Number(lostHandle));
  standby.refuses(standby.following(primary), /is primary/);
});

test('a promoted standby applies its own cluster version', () => {
  const [, standby] = primaryAndStandby(4);
  standby.accepts(PROMOTE);
  assert.equal(standby.applier.store.state.agreedVersion, VERSION);
});

test('a fenced primary keeps its data, and outranks its rival if a person promotes it after all', () => {
  const [primary, standby] = primaryAndStandby();
  const fence = { step: 'fence', lineage: primary.id, promotions: 1 } as const;
  primary.write('SET key 1');
  primary.giveTo(standby);
  primary.refuses({ ...fence, lineage: OTHER }, /lineage/);
  primary.refuses({ ...fence, promotions: 0 }, /already includes/);
  standby.refuses(fence, /is standby/);
  primary.accepts(fence);
  assert.deepEqual(primary.write('DEL key'), [new NotPrimary('fenced')]);
  assert.throws(() => new LoggedCluster('c', primary), /must not be fenced/);
  standby.follow(primary);
  standby.refuses(TAKE, /is aborted/);
  primary.accepts(PROMOTE);
  assert.deepEqual(primary.write('INCR key'), [2]);
  standby.follow(primary);
  assert.deepEqual(standby.state.term, { promotions: 2, handover: 0 });
});

test('a give that requires the absence of TTLs is refused while a key or a field has one', () => {
  const [primary, standby] = primaryAndStandby();
  const give = { step: 'give', number: 1, to: standby.id, withoutTtls: true } as const;
  primary.accepts({ step: 'open', number: 1, to: standby.id, endpoints: [] });
  assert.match(refusalOf(primary.write('SET lock 1 EX 60', give)[1]), /has a TTL/);
  primary.write('DEL lock', 'HSET locks order 1', 'HEXPIRE locks 60 FIELDS 1 order');
  primary.refuses(give, /has a TTL/);
  primary.write('DEL locks');
  primary.accepts(give);
  standby.follow(primary);
  standby.accepts(TAKE);
});

test('a promotion claims no time at which another cluster may have acknowledged writes', () => {
  for (const [steps, throughMs] of [
    [['give'], START_MS + 20],
    [['give', 'drop'], START_MS + 20],
    [['fence'], START_MS + 30],
    [['give', 'fence'], START_MS + 20],
  ] as const) {
    const [primary, standby] = primaryAndStandby();
    const handover = { number: 1, to: standby.id };
    primary.nowMs += 600_000;
    primary.accepts({ step: 'open', ...handover, endpoints: [], clockMs: START_MS + 10 });
    for (const step of steps) {
      if (step === 'give') primary.accepts({ step, ...handover, clockMs: START_MS + 20 });
      if (step === 'fence')
        primary.accepts({ step, lineage: primary.id, promotions: 1, completeThroughMs: START_MS + 30 });
      if (step !== 'drop') continue;
      standby.follow(primary);
      standby.accepts(TAKE);
      primary.accepts({ step, ...handover, receipt: standby.receipt });
    }
    primary.accepts({ step: 'promote', term: primary.state.term });
    assert.equal(primary.state.promotion?.completeThroughMs, throughMs, steps.join());
  }
});

test('the standby of a fenced primary lacks the same writes', () => {
  const [primary, standby] = primaryAndStandby();
  primary.nowMs += 5_000;
  standby.nowMs += 5_000;
  standby.follow(primary);
  primary.accepts({ step: 'fence', lineage: primary.id, promotions: 1, completeThroughMs: START_MS + 30 });
  standby.follow(primary);
  standby.accepts(PROMOTE);
  assert.equal(standby.state.promotion?.completeThroughMs, START_MS + 30);
});

test('a recovery makes neither side of a handover a primary', () => {
  const [primary, standby] = primaryAndStandby();
  primary.giveTo(standby);
  standby.follow(primary);
  assert.equal(recoveredState(primary.applier.state.replication)?.role, 'fenced');
  assert.partialDeepStrictEqual(recoveredState(standby.applier.state.replication), {
    role: 'standby',
    declined: 1,
  });
});
