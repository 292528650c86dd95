/** How the log changes the state, and which requests it answers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBatch, BundleWriter } from '../../codec/command-batch.ts';
import { Corruption } from '../../../lib/errors.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { type Ballot, compareBallots } from '../../paxos/ballot.ts';
import { type Entry, NOOP } from '../../paxos/entry.ts';
import { messagesOf } from '../../pubsub/keyspace-events.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { Applier } from './applier.ts';
import { PendingWrites } from '../bundles/pending-writes.ts';
import { Outcomes } from '../testing/outcomes.ts';
import { commandOf } from '../testing/resumable-client.ts';

const GET = 1;
const SET = 2;
const PSETEX = 5;
const INCR = 20;
const EVAL = 576;
const SADD = 320;
const OURS = 77;
const THEIRS = 88;
const FIRST: Ballot = { round: 1, replica: 1 };
const SECOND: Ballot = { round: 2, replica: 2 };

type Command = readonly [code: number, ...args: string[]];

function bundle(process: number, first: number, commands: readonly Command[]): Uint8Array {
  const writer = new BundleWriter(process);
  for (const [code, ...args] of commands) writer.add(code, args);
  return writer.seal(first);
}

interface BatchGiven {
  readonly tag?: Ballot;
  readonly stampMs?: number;
  /** Defaults to the slot, because the first leadership opens in slot 1. */
  readonly number?: number;
  readonly expire?: boolean;
  readonly bundles?: readonly Uint8Array[];
}

/** The slot's accepted ballot differs from the tag on purpose: a re-proposed batch keeps its tag. */
function batch(slot: number, given: BatchGiven): Entry {
  const { tag = FIRST, stampMs = 0, number = slot, expire = false, bundles = [] } = given;
  const { bytes } = encodeBatch({ tag, stampMs, number, expire }, bundles);
  return { slot, ballot: { round: 9, replica: 9 }, value: { kind: 'commands', bytes } };
}

function get(applier: Applier, key: string): unknown {
  return applier.store.executor.execute(GET, [key], { nowMs: 0, random: 0 });
}

/** An applier of the process OURS, with its pending writes and a reply sink. */
function replica(): { applier: Applier; requests: PendingWrites; sink: Outcomes } {
  const requests = new PendingWrites(OURS);
  return {
    applier: new Applier(OURS, (first) => requests.take(first)),
    requests,
    sink: new Outcomes(),
  };
}

test('commands are executed in order, and the replica that sent them is answered', () => {
  const { applier, requests, sink } = replica();
  requests.add(SET, ['a', '1'], sink, 1, 0);
  requests.add(GET, ['a'], sink, 2, 0);
  requests.add(SET, ['a'], sink, 3, 0);
  const [pending] = requests.submit(FIRST, Number.POSITIVE_INFINITY, 0);
  assert.ok(pending);
  const result = applier.apply(batch(1, { bundles: [pending.bytes] }));
  assert.deepEqual(result, { commands: 3, opened: true });
  const wrong = new ErrorReply("ERR wrong number of arguments for 'set' command");
  assert.deepEqual(sink.take(), [
    [1, '{"text":"OK"}'],
    [2, '"1"'],
    [3, JSON.stringify(wrong)],
  ]);
});

test('a bundle is answered once, though it may stand in the log twice', () => {
  const { applier, requests, sink } = replica();
  requests.add(SET, ['a', '1'], sink, 1, 0);
  const [pending] = requests.submit(FIRST, Number.POSITIVE_INFINITY, 0);
  assert.ok(pending);
  applier.apply(batch(1, { bundles: [pending.bytes] }));
  applier.apply(batch(2, { bundles: [pending.bytes] }));
  assert.equal(sink.take().length, 1);
});

test('a batch with a lower tag than one applied before is void (BatchesInOrder)', () => {
  const { applier } = replica();
  applier.apply(batch(1, { tag: FIRST, bundles: [bundle(THEIRS, 1, [[SET, 'a', 'first']])] }));
  applier.apply(batch(2, { tag: SECOND, number: 1 }));
  const digest = applier.store.state.digest.text;
  const late = { tag: FIRST, stampMs: 500, bundles: [bundle(THEIRS, 2, [[SET, 'a', 'late']])] };
  assert.deepEqual(applier.apply(batch(3, late)), { commands: 0, opened: false });
  assert.equal(get(applier, 'a'), 'first');
  assert.equal(applier.applied, 3);
  assert.equal(applier.stampMs, 0);
  assert.deepEqual(applier.epoch, SECOND);
  assert.equal(applier.store.state.digest.text, digest);
});

test('a batch after a lost one is void, and so is a leadership without its first batch (BatchesInOrder)', () => {
  const { applier } = replica();
  applier.apply(batch(1, { tag: FIRST, number: 1 }));
  // A newer leader, which had seen neither slot 2 nor 3 of this leadership, put an older value into slot 2.
  const behind = { tag: FIRST, number: 3, bundles: [bundle(THEIRS, 1, [[SET, 'a', 'second']])] };
  assert.deepEqual(applier.apply(batch(2, behind)), { commands: 0, opened: false });
  const unopened = { tag: SECOND, number: 2, bundles: [bundle(THEIRS, 1, [[SET, 'a', 'early']])] };
  assert.deepEqual(applier.apply(batch(3, unopened)), { commands: 0, opened: false });
  assert.deepEqual(applier.epoch, FIRST);
  assert.equal(get(applier, 'a'), null);
  assert.equal(applier.apply(batch(4, { tag: SECOND, number: 1 })).opened, true);
});

test('a void batch gives no answers: its requests may be submitted again', () => {
  const { applier, requests, sink } = replica();
  requests.add(SET, ['a', '1'], sink, 1, 0);
  const [pending] = requests.submit(FIRST, Number.POSITIVE_INFINITY, 0);
  assert.ok(pending);
  assert.equal(applier.apply(batch(1, { tag: SECOND, number: 1 })).opened, true);
  requests.resubmit();
  applier.apply(batch(2, { tag: FIRST, bundles: [pending.bytes] }));
  assert.deepEqual(sink.take(), []);
  const [again] = requests.submit(SECOND, Number.POSITIVE_INFINITY, 0);
  assert.ok(again);
  applier.apply(batch(3, { tag: SECOND, number: 2, bundles: [again.bytes] }));
  assert.deepEqual(sink.take(), [[1, '{"text":"OK"}']]);
});

test('only the first batch of a leadership opens it', () => {
  const { applier } = replica();
  const batches = [
    { tag: FIRST, number: 1 },
    { tag: FIRST, number: 2 },
    { tag: SECOND, number: 1 },
    { tag: FIRST, number: 3 },
    { tag: SECOND, number: 2 },
  ];
  const opened = batches.map((given, index) => applier.apply(batch(index + 1, given)).opened);
  assert.deepEqual(opened, [true, false, true, false, false]);
});

test('reads in the log are run by the replica whose replica waits for them, and change no digest', () => {
  const ours = replica();
  const theirs = replica();
  ours.requests.add(GET, ['a'], ours.sink, 1, 0);
  const [pending] = ours.requests.submit(FIRST, Number.POSITIVE_INFINITY, 0);
  assert.ok(pending);
  const entry = batch(1, { bundles: [bundle(THEIRS, 1, [[SET, 'a', 'x']]), pending.bytes] });
  assert.equal(ours.applier.apply(entry).commands, 2);
  const other = new Applier(THEIRS + 1, () => assert.fail('no request of this process'));
  assert.equal(other.apply(entry).commands, 2);
  assert.deepEqual(ours.sink.take(), [[1, '"x"']]);
  assert.deepEqual(theirs.sink.take(), []);
  assert.equal(other.store.state.digest.text, ours.applier.store.state.digest.text);
});

test('keys expire by the stamp of the newest batch, and a batch that says so deletes them', () => {
  const { applier } = replica();
  applier.apply(batch(1, { stampMs: 1_000, bundles: [bundle(THEIRS, 1, [[PSETEX, 'a', '500', 'x']])] }));
  applier.apply(batch(2, { stampMs: 9_000 }));
  assert.equal(get(applier, 'a'), null);
  assert.equal(applier.store.keyspace.size, 1);
  applier.apply(batch(3, { stampMs: 1_499, expire: true }));
  assert.equal(applier.store.keyspace.size, 0, 'the stamp is never lower than the one before');
});

test('in a cluster with an older release keys expire only when deleted, a thousand per batch', () => {
  const { applier } = replica();
  const commands = Array.from({ length: 1_001 }, (_, index) => [PSETEX, `k${index}`, '500', 'x'] as const);
  applier.store.state.agreedVersion = 2;
  applier.apply(batch(1, { stampMs: 1_000, bundles: [bundle(THEIRS, 1, commands)] }));
  applier.apply(batch(2, { stampMs: 1_500, expire: true }));
  assert.equal(applier.store.keyspace.size, 1);
  assert.equal(get(applier, 'k999'), 'x');
});

test('a batch pauses between the keys that it deletes, with the same state and events at its end', () => {
  const writes = ['a', 'b', 'c', 'd'].map((key): Command => [PSETEX, key, '10', 'v']);
  const [whole, paused] = [false, true].map((isTurnOver) => {
    const { applier } = replica();
    const { store } = applier;
    applier.apply(batch(1, { bundles: [bundle(THEIRS, 1, writes)] }));
    const expired: string[] = [];
    store.effects.recordsKeys = true;
    store.effects.listener = (effects) =>
      expired.push(...effects.flatMap((effect) => (effect.kind === 'expired' ? [effect.key] : [])));
    const sizes: number[] = [];
    const entry = batch(2, { stampMs: 10, expire: true });
    while (applier.applyStep(entry, () => isTurnOver) === undefined) {
      sizes.push(store.keyspace.size);
      assert.deepEqual([applier.applied, get(applier, 'd')], [1, null]);
    }
    return { sizes, expired, digest: applier.digest, revision: store.state.revision };
  });
  assert.deepEqual([whole?.sizes, whole?.expired], [[], ['a', 'b', 'c', 'd']]);
  assert.deepEqual(paused, { ...whole, sizes: [3, 2, 1, 0] });
});

test('the notifications of expired keys and fields have the same order wherever a batch pauses', () => {
  const [hset = 0, hpexpire = 0] = ['HSET', 'HPEXPIRE'].map((name) => commandByName(name)?.code);
  const writes: Command[] = [
    [hset, 'hash', 'short', '1', 'long', '2'],
    [hpexpire, 'hash', '5', 'FIELDS', '1', 'short'],
    [PSETEX, 'key', '10', 'v'],
  ];
  for (const isTurnOver of [false, true]) {
    const { applier } = replica();
    applier.apply(batch(1, { bundles: [bundle(THEIRS, 1, writes)] }));
    const keys: string[] = [];
    applier.store.effects.recordsKeys = true;
    applier.store.effects.listener = (effects) =>
      keys.push(...messagesOf(effects, 'Ehx').map(({ payload }) => payload));
    const entry = batch(2, { stampMs: 20, expire: true });
    while (applier.applyStep(entry, () => isTurnOver) === undefined);
    assert.deepEqual(keys, ['hash', 'key']);
  }
});

test('a leadership has not opened while its first batch pauses (BatchesInOrder)', () => {
  const { applier } = replica();
  applier.apply(batch(1, { bundles: [bundle(THEIRS, 1, [[PSETEX, 'a', '10', 'v']])] }));
  const entry = batch(2, { tag: SECOND, number: 1, stampMs: 10, expire: true });
  assert.deepEqual([applier.applyStep(entry, () => true), applier.epoch], [undefined, FIRST]);
  assert.deepEqual([applier.applyStep(entry)?.opened, applier.epoch], [true, SECOND]);
});

test('a key is kept until the timestamp reaches its expiry time', () => {
  const { applier } = replica();
  applier.apply(batch(1, { stampMs: 1_000, bundles: [bundle(THEIRS, 1, [[PSETEX, 'a', '500', 'x']])] }));
  applier.apply(batch(2, { stampMs: 1_499, expire: true }));
  assert.equal(get(applier, 'a'), 'x');
  applier.apply(batch(3, { stampMs: 1_500, expire: true }));
  assert.equal(get(applier, 'a'), null);
});

test('keys expire before the commands of the same batch are executed', () => {
  const { applier } = replica();
  applier.apply(batch(1, { stampMs: 1_000, bundles: [bundle(THEIRS, 1, [[PSETEX, 'n', '10', '5']])] }));
  const next = { stampMs: 2_000, expire: true, bundles: [bundle(THEIRS, 2, [[INCR, 'n']])] };
  applier.apply(batch(2, next));
  assert.equal(get(applier, 'n'), '1');
});

test('no-ops and configurations take a slot and change nothing', () => {
  const { applier } = replica();
  const digest = applier.store.state.digest.text;
  assert.deepEqual(applier.apply({ slot: 1, ballot: FIRST, value: NOOP }), { commands: 0, opened: false });
  assert.equal(applier.applied, 1);
  assert.equal(applier.store.state.digest.text, digest);
});

test('slots are applied one after the other', () => {
  const { applier } = replica();
  assert.throws(() => applier.apply(batch(2, {})), /ApplyInOrder/);
  applier.apply(batch(1, {}));
  assert.throws(() => applier.apply(batch(1, {})), /ApplyInOrder/);
});

test('an applier that takes over a state continues like its predecessor, and answers no skipped request', () => {
  const { applier } = replica();
  applier.apply(batch(1, { tag: FIRST, stampMs: 500, bundles: [bundle(THEIRS, 1, [[SET, 'a', '1']])] }));
  applier.apply(batch(2, { tag: SECOND, number: 1, stampMs: 400 }));
  assert.deepEqual(applier.state, { applied: 2, epoch: SECOND, batchNumber: 1, stampMs: 500 });
  const follower = replica();
  follower.applier.apply(batch(1, { tag: FIRST }));
  follower.applier.takeOver(applier.state, applier.store);
  assert.deepEqual(follower.applier.state, applier.state);
  assert.equal(get(follower.applier, 'a'), '1');
  assert.equal(follower.applier.apply(batch(3, { tag: FIRST, number: 2 })).opened, false);
  assert.deepEqual(follower.applier.epoch, SECOND);
  const next = { tag: SECOND, number: 2, bundles: [bundle(THEIRS, 2, [[INCR, 'a']])] };
  assert.deepEqual(follower.applier.apply(batch(4, next)), { commands: 1, opened: false });
  assert.equal(follower.applier.stampMs, 500);
  assert.deepEqual(follower.sink.take(), []);
});

test('a state is taken over only to go forward', () => {
  const { applier } = replica();
  applier.apply(batch(1, {}));
  const behind = replica().applier;
  assert.throws(() => applier.takeOver(applier.state, applier.store), /ApplyInOrder/);
  assert.throws(() => applier.takeOver(behind.state, behind.store), /ApplyInOrder/);
});

test('bytes that are no batch are refused', () => {
  const { applier } = replica();
  const value = { kind: 'commands', bytes: Buffer.from('noise') } as const;
  assert.throws(() => applier.apply({ slot: 1, ballot: FIRST, value }), Corruption);
});

test('replicas that apply the same log have the same state, whichever requests are their own', async () => {
  const someCommand: fc.Arbitrary<Command> = fc.oneof(
    fc.tuple(
      fc.constant(SET),
      fc.constantFrom('a', 'b'),
      fc.string({ maxLength: 3, unit: 'grapheme-ascii' }),
    ),
    fc.tuple(fc.constant(GET), fc.constantFrom('a', 'b')),
    fc.tuple(fc.constant(INCR), fc.constantFrom('a', 'c')),
    fc.tuple(fc.constant(PSETEX), fc.constantFrom('a', 'b'), fc.constant('100'), fc.constant('7')),
  );
  const someBatch = fc.record({
    round: fc.integer({ min: 1, max: 3 }),
    stampMs: fc.integer({ min: 0, max: 1_000 }),
    expire: fc.boolean(),
    commands: fc.array(someCommand, { maxLength: 4 }),
  });
  await fc.assert(
    fc.property(fc.array(someBatch, { maxLength: 12 }), (batches) => {
      const { applier, requests, sink } = replica();
      const other = new Applier(1, () => undefined);
      const numbers = new Map<number, number>();
      for (const [index, { round, stampMs, expire, commands }] of batches.entries()) {
        const tag = { round, replica: 1 };
        const number = (numbers.get(round) ?? 0) + 1;
        numbers.set(round, number);
        // A server submits only to a leadership that has opened. Everything else in the log came from other
        // replicas.
        const isOurs = compareBallots(tag, applier.epoch) === 0;
        if (isOurs) for (const [code, ...args] of commands) requests.add(code, args, sink, index, 0);
        const bundles = isOurs
          ? requests.submit(tag, Number.POSITIVE_INFINITY, 0).map((pending) => pending.bytes)
          : [bundle(THEIRS, index, commands)];
        const entry = batch(index + 1, { tag, stampMs, number, expire, bundles });
        if (applier.apply(entry).opened) requests.resubmit();
        other.apply(entry);
        assert.equal(other.store.state.digest.text, applier.store.state.digest.text);
        assert.equal(other.store.state.revision, applier.store.state.revision);
        assert.equal(other.stampMs, applier.stampMs);
      }
    }),
    { numRuns: 200 },
  );
});

test('a batch pauses between long scripts, and never within one', () => {
  const { applier } = replica();
  const script: Command = [
    EVAL,
    "redis.call('INCR', 'a') for i = 1, 11e6 do end redis.call('INCR', 'a')",
    '0',
  ];
  const entry = batch(1, { bundles: [bundle(THEIRS, 1, [script, script, script])] });
  const seen: unknown[] = [];
  while (applier.applyStep(entry) === undefined) seen.push(get(applier, 'a'));
  assert.deepEqual([...seen, get(applier, 'a')], ['2', '4', '6']);
});

test('a slot with a long write counts as not applied until its end, and a snapshot may take its place', () => {
  const { applier, requests, sink } = replica();
  requests.add(INCR, ['a'], sink, 1, 0);
  requests.add(SADD, ['set', ...Array.from({ length: 5_000 }, (_, index) => String(index))], sink, 2, 0);
  requests.add(INCR, ['a'], sink, 3, 0);
  const entry = batch(1, {
    bundles: requests.submit(FIRST, Number.POSITIVE_INFINITY, 0).map(({ bytes }) => bytes),
  });
  const { digest } = applier;
  for (let step = 0; step < 3; step += 1) assert.equal(applier.applyStep(entry), undefined);
  assert.deepEqual([applier.applied, applier.digest, applier.isWithinSlot], [0, digest, true]);
  assert.deepEqual(sink.take(), [[1, '1']]);

  const peer = replica().applier;
  assert.equal(peer.apply(entry).commands, 3);
  applier.takeOver(peer.state, peer.store);
  assert.deepEqual(sink.take(), [
    [2, 'unknown'],
    [3, 'unknown'],
  ]);
  applier.apply(batch(2, { bundles: [bundle(THEIRS, 1, [[INCR, 'a']])] }));
  assert.equal(get(applier, 'a'), '3');
});

test('skipping a command offline does not drop the later requests of resumable connections', () => {
  const writer = new BundleWriter(THEIRS);
  writer.add(INTERNAL.openConnection, ['gateway', '1', '1', 'default', '1', '1']);
  const requests: readonly Command[] = [
    [commandOf('RPUSH').code, 'jobs', 'a'],
    [INCR, 'n'],
    [INTERNAL.beginWait, '1-1', '1', '0', String(commandOf('BLPOP').code), 'jobs', '0'],
    [INCR, 'n'],
  ];
  for (const [previous, [code, ...args]] of requests.entries()) {
    writer.addTag({ handle: 1, position: previous + 1, previous, confirmed: previous < 3 ? 0 : previous });
    writer.add(code, args);
  }
  const applier = new Applier(OURS, () => undefined);
  applier.gate = { admits: ({ position }) => position !== 2, finished: () => true };
  applier.apply(batch(1, { bundles: [writer.seal(1)] }));
  assert.equal(applier.store.executor.execute(GET, ['n'], { nowMs: 0, random: 0 }), '2');
});

test('long values are stored intact, also beside a long condition of the same length', () => {
  const { applier } = replica();
  const [one, other] = ['abc'.repeat(90_000), 'xy\xff'.repeat(90_000)];
  const commands: Command[] = [
    [SET, 'a', one],
    [SET, 'b', one],
    [SET, 'b', other, 'IFEQ', one],
    [INTERNAL.inDatabase, '1', String(PSETEX), 'a', '1000', other],
  ];
  applier.apply(batch(1, { bundles: [bundle(THEIRS, 1, commands)] }));
  const { keyspace, databases } = applier.store;
  assert(keyspace.getString('a') === one && keyspace.getString('b') === other);
  assert(databases.keyspaceOf(1).getString('a') === other);
});
