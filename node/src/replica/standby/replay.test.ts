/** A standby's store equals its primary's. `LoggedCluster.follow` compares them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBatch } from '../../codec/command-batch.ts';
import { entryRecord } from '../../codec/wal-record.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { encodeOnce } from '../../kv/wrappers/session-command.ts';
import { encodedBytes, piecesOf } from '../../kv/wrappers/uploaded-request.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import { NOOP, type Value } from '../../paxos/entry.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { OK } from '../../../lib/redis/reply.ts';
import { Backups, type BackupOptions } from '../../storage/snapshot/backup.ts';
import { Applier } from '../apply/applier.ts';
import { stepLabel } from '../apply/apply-failure.ts';
import { type CheckedReplica, ContentChecks } from '../apply/content-checks.ts';
import { request, script } from '../eviction/testing/cache.ts';
import { NotPrimary } from '../replica-api.ts';
import { leaderBundle } from '../bundles/leader-commands.ts';
import {
  configurationOf,
  load,
  LoggedCluster,
  primaryAndStandby,
  refusalOf,
  START_MS,
} from './testing/logged-cluster.ts';

const MIB = 1024 * 1024;
const CHECK = { code: INTERNAL.check, args: [] };

function recordOf(slot: number, value: Value): Uint8Array {
  return entryRecord({ slot, ballot: { round: 1, replica: 1 }, value });
}

test("expiry and random choices follow the primary's time and slots", () => {
  const [primary, standby] = primaryAndStandby();
  standby.nowMs += 3_600_000;
  primary.write('SET lock 1 PX 100', 'SADD set a b c d e f g h i j k l', 'SPOP set 5', 'XADD stream * a 1');
  standby.follow(primary);
  standby.write();
  assert.equal(standby.read('DBSIZE'), 3);
  primary.nowMs += 100;
  primary.write('SPOP set');
  standby.follow(primary);
  assert.equal(standby.read('DBSIZE'), 2);
});

test('eviction and a script that is rolled back replay alike', () => {
  const [primary, standby] = primaryAndStandby();
  primary.accepts('CONFIG SET maxmemory 4000 maxmemory-policy allkeys-random work-budget 1000000');
  primary.write(...Array.from({ length: 60 }, (_, index) => `SET key${index} ${'v'.repeat(80)}`));
  const [outcome] = primary.write(script("redis.call('SET', 'partial', 1) while true do end"));
  assert.match(refusalOf(outcome), /budget/);
  standby.follow(primary);
  assert.ok(standby.applier.store.evictor.evictedKeys >= 40);
  assert.equal(standby.read('GET partial'), null);
});

test('a seed keeps an unfinished upload and a blocked client', () => {
  const primary = new LoggedCluster('a');
  const { code, args } = request('RPUSH jobs a-long-element');
  const [first = '', ...rest] = piecesOf(args, 10);
  primary.write(
    { code: INTERNAL.beginWait, args: ['1-1', '1', '0', `${request('BLPOP').code}`, 'jobs', '0'] },
    { code: INTERNAL.beginUpload, args: ['1-1-1', `${encodedBytes(args)}`, '100'] },
    { code: INTERNAL.uploadPiece, args: ['1-1-1', '0', first] },
  );
  const standby = new LoggedCluster('b', primary);
  const outcomes = primary.write(
    { code: INTERNAL.uploadPiece, args: ['1-1-1', `${first.length}`, rest.join('')] },
    { code: INTERNAL.runUpload, args: ['1-1-1', `${code}`] },
    { code: INTERNAL.takeForWait, args: ['1-1', '1'] },
  );
  assert.deepEqual(outcomes.at(-1), ['jobs', 'a-long-element']);
  standby.follow(primary);
});

test('a request in a session is not executed again after a switchover', () => {
  const [primary, standby] = primaryAndStandby();
  const session = '0123456789abcdef';
  const args = encodeOnce({ session, sequence: 1 }, 'f'.repeat(16), request('INCR').code, ['counter']);
  primary.accepts({ code: INTERNAL.openSession, args: [session] });
  assert.deepEqual(primary.write({ code: INTERNAL.once, args }), [[0, 1]]);
  primary.switchTo(standby);
  assert.deepEqual(standby.write({ code: INTERNAL.once, args }), [[1, 1]]);
});

test('a standby ignores the batches that its primary has ignored', () => {
  const [primary, standby] = primaryAndStandby();
  const header = { tag: { round: 1, replica: 1 }, stampMs: START_MS + 5, number: 9, expire: false };
  primary.append(encodeBatch(header, [leaderBundle([request('INCR counter')])]));
  primary.append(NOOP);
  primary.write('INCR counter');
  standby.follow(primary);
  assert.equal(standby.read('GET counter'), '1');
});

test("the standby's own entries do not touch its store, which has the version of the primary", () => {
  const [primary, standby] = primaryAndStandby(4);
  standby.configure(VERSION);
  const refusal = new NotPrimary('standby');
  const outcomes = standby.write('SET key 1', 'GET key', { code: INTERNAL.growth, args: ['1', '1'] }, CHECK);
  assert.deepEqual(outcomes, [refusal, refusal, refusal, OK]);
  // The format of the payload depends on the version.
  const storeDump = script("redis.call('RPUSH', 'dumps', redis.call('DUMP', 'key'))");
  primary.write('SET key 1', storeDump);
  standby.follow(primary);
  primary.configure(5);
  primary.write(storeDump);
  standby.follow(primary);
  assert.notEqual(standby.read('LINDEX dumps 0'), standby.read('LINDEX dumps 1'));
});

test('runs may overlap or repeat, but not leave a gap or come from another cluster', () => {
  const [primary, standby] = primaryAndStandby();
  primary.write('INCR counter');
  const early = standby.following(primary);
  primary.write('INCR counter');
  const late = standby.following(primary);
  standby.refuses(standby.following(primary, primary.runFrom(4)), /slot 3 next, not 4/);
  standby.refuses(standby.following(primary, primary.runFrom(5)), /slot 3 next, not 5/);
  standby.refuses(standby.following(primary, { primary: 'c'.repeat(32) }), /follows cluster a+, not c+/);
  assert.deepEqual(standby.write(early, late, late, early), [OK, OK, OK, OK]);
  assert.equal(standby.read('GET counter'), '2');
  primary.refuses(primary.following(standby), /is primary, not standby/);
  standby.follow(primary);
});

test('a run without entries verifies the copy, advances its time and clears a temporary problem', () => {
  const [primary, standby] = primaryAndStandby();
  standby.accepts({ step: 'report', term: standby.state.term, problem: { cause: 'gap', detail: 'é → ✓' } });
  assert.equal(standby.state.problem?.detail, 'é → ✓');
  primary.nowMs += 250;
  standby.follow(primary);
  assert.partialDeepStrictEqual(standby.state, {
    problem: null,
    following: { verifiedSlot: 2, completeThroughMs: START_MS + 250 },
  });
});

test('a different digest or entry stops the standby and its copies permanently', () => {
  for (const [cause, changes] of [
    ['digest', { digest: '0'.repeat(16) }],
    ['history', { records: recordOf(3, NOOP) }],
  ] as const) {
    const [primary, standby] = primaryAndStandby();
    primary.write('SET key 1');
    standby.follow(primary);
    standby.write(standby.following(primary, changes));
    assert.equal(new LoggedCluster('c', standby).state.problem?.cause, cause);
    primary.write('DEL key');
    standby.refuses(standby.following(primary), /seed a new standby/);
    standby.refuses({ step: 'report', term: standby.state.term, problem: null }, /seed a new standby/);
    assert.equal(standby.read('GET key'), '1');
  }
});

test('the replay stops before a newer cluster version', () => {
  const [primary, standby] = primaryAndStandby();
  primary.write('SET key 1');
  const upgrade = recordOf(4, { kind: 'configuration', configuration: configurationOf(VERSION + 1) });
  const records = Buffer.concat([primary.runFrom(3).records, upgrade, recordOf(5, NOOP)]);
  standby.write(standby.following(primary, { records, through: 5, completeThroughMs: START_MS + 9 }));
  assert.partialDeepStrictEqual(standby.state, {
    problem: { cause: 'version' },
    following: { position: { applied: 3 }, primarySlot: 5, completeThroughMs: START_MS },
  });
  assert.deepEqual(standby.data, primary.data);
});

test('the replay stops while the standby has too little memory, unless the primary has no more', () => {
  const [primary, standby] = primaryAndStandby();
  primary.write(
    `SET key ${'v'.repeat(2_000)}`,
    { code: INTERNAL.scriptMemory, args: [`${64 * MIB}`] },
    { code: INTERNAL.safeQuota, args: ['2000', '1'] },
  );
  primary.write('DEL key');
  const attempt = (scriptBytes: number, dataBytes: number) =>
    standby.write(standby.following(primary, {}, { scriptBytes, dataBytes }))[0];
  assert.match(refusalOf(attempt(64 * MIB, 1_999)), /the data takes/);
  assert.match(refusalOf(attempt(32 * MIB, MIB)), /64 MiB.* only 32 MiB/);
  assert.deepEqual([standby.state.problem?.cause, standby.read('DBSIZE')], ['memory', 1]);
  assert.equal(attempt(64 * MIB, 2_000), OK);
  assert.deepEqual([standby.state.problem, standby.read('DBSIZE')], [null, 0]);
});

test('a run pauses between commands, and the replica reports its previous slot meanwhile', () => {
  const [primary, standby] = primaryAndStandby();
  primary.write('INCR counter', 'INCR counter');
  primary.write('INCR counter');
  const { applied, digest } = standby.applier;
  const seen = new Set<unknown>();
  standby.onPause = () => {
    assert.deepEqual([standby.applier.applied, standby.applier.digest], [applied, digest]);
    seen.add(standby.read('GET counter'));
  };
  standby.follow(primary);
  assert.deepEqual([...seen], [null, '1', '2']);
});

test('an offline tool can skip a replayed command without losing the writes after a switchover', () => {
  const [primary, standby] = primaryAndStandby();
  const offline = new Applier(0, () => undefined);
  load(offline, standby.snapshot());
  primary.write('SET before 1', 'FLUSHALL');
  primary.switchTo(standby);
  standby.write('SET after 1');
  const steps: string[] = [];
  offline.gate = {
    admits(step) {
      steps.push(`${step.slot}:${step.position} ${stepLabel(step)}`);
      return stepLabel(step) !== 'FLUSHALL';
    },
    finished: () => true,
  };
  for (const entry of standby.entries.slice(1)) offline.apply(entry);
  assert.deepEqual(steps.slice(0, 4), ['4:1 key expiry', '4:2 SET', '4:3 FLUSHALL', '4:4 key expiry']);
  assert.equal(offline.store.databases.size, 2);
});

test("a standby runs the primary's content check at the primary's slot, in the middle of a run", () => {
  const [primary, standby] = primaryAndStandby(4);
  const { applier } = standby;
  const backups = new Backups(applier, {} as Paxos, () => standby.id, { memory: {} } as BackupOptions);
  const steps: (() => void)[] = [];
  const checks = new ContentChecks({} as CheckedReplica, {
    applier,
    clock: { nowMs: () => 0, clockMs: () => 0 },
    observe: () => undefined,
    defer: (step) => steps.push(step),
    throttle: (resume) => resume(),
  });
  applier.onReplayedCheck = (id, { slot }) =>
    checks.beginReplayed(id, (onAbort) => backups.openReplayed(id, slot, onAbort));
  primary.write(CHECK, 'SET key 1');
  const digest = primary.contentDigest;
  primary.write('SET key 2');
  standby.follow(primary);
  for (const step of steps) step();
  assert.partialDeepStrictEqual(checks.status().replayed, [{ slot: 3, digest }]);
  assert.deepEqual([checks.status().checks, checks.latest], [[], undefined]);
});
