/** What a shard does with the requests that a gateway sends it. The key `foo` moves, and `bar` stays. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { CURSORS_PER_SHARD } from '../../lib/gateway-protocol/shard-rules.ts';
import { LoneReplica } from './testing/lone-replica.ts';

const TARGET = '2'.padStart(32, '0');
const SECOND_SHARD = { shard: 1, firstSlot: 8_192, endpoints: ['second:9379'] };
const GIVE = { step: 'give', number: 1, to: TARGET } as const;

/** Returns shard 0 with an open split of its upper half. */
function splitting(): LoneReplica {
  const lone = new LoneReplica();
  lone.log({ step: 'enable', endpoints: ['first:9379'] });
  lone.log({ step: 'split', number: 1, ...SECOND_SHARD });
  return lone;
}

test('a request for a hash slot that has moved is redirected, and later ones do not run', () => {
  const lone = splitting();
  lone.log(GIVE);
  for (const lines of [['SET foo 1'], ['GET foo'], ['READONLY', 'GET foo'], ['SSUBSCRIBE foo']]) {
    const connection = lone.connect();
    assert.match(connection.send(...lines, 'SET bar 1'), /^(?:\+OK)?$/);
    assert.equal(connection.ending, 'redirect 12182', String(lines));
  }
  assert.equal(lone.connect().send('EXISTS bar'), ':0');
});

test('a redirection waits until the gateway has confirmed the earlier replies', () => {
  const lone = splitting();
  lone.log(GIVE);
  const connection = lone.connectWithSession();
  connection.delaysConfirmations = true;
  assert.equal(connection.send('INCR bar', 'INCR foo'), ':1');
  assert.equal(connection.ending, undefined);
  connection.delaysConfirmations = false;
  connection.read();
  assert.equal(connection.ending, 'redirect 12182');
});

test('a command for all shards runs only in a visit, which reports the hash slots that it has covered', () => {
  const lone = splitting();
  const [stray, visitor] = [lone.connect(), lone.connect()];
  assert.equal(stray.send('SET bar 1', 'FLUSHDB'), '+OK');
  assert.equal(stray.ending, 'redirect 0');
  assert.equal(visitor.visit('DBSIZE'), ':1');
  assert.equal(visitor.covered, 16_383);
});

test('the gateway repeats a visit or a scan while it is unknown which shard gets a range', () => {
  const lone = splitting();
  lone.log(GIVE);
  const [visitor, scanner] = [lone.connect(), lone.connect()];
  assert.deepEqual([visitor.visit('SCRIPT LOAD return'), visitor.ending], ['', 'detach']);
  assert.deepEqual([scanner.send('SCAN 0'), scanner.ending], ['', 'detach']);
});

test('a scan that has reached the end of a shard continues at the next one', (t) => {
  const lone = splitting();
  const { replication } = lone.replica;
  const ownership = replication.ownership ?? assert.fail();
  const shards = [...ownership.shards, SECOND_SHARD];
  t.mock.getter(replication, 'ownership', () => ({ ...ownership, slots: { first: 0, last: 8_191 }, shards }));
  const connection = lone.connect();
  assert.equal(connection.send('SCAN 0'), `*2 $15 ${CURSORS_PER_SHARD} *0`);
  assert.equal(connection.send(`SCAN ${CURSORS_PER_SHARD}`), '');
  assert.equal(connection.ending, 'redirect 8192');
});

test('a request that would end all shard channels is redirected if some of them are at other shards', () => {
  for (const command of ['SUNSUBSCRIBE', 'RESET']) {
    const connection = splitting().connect();
    assert.notEqual(connection.send(command), '');
    connection.frames.channels(connection.stream, 1);
    assert.deepEqual([connection.send(command), connection.ending], ['', 'redirect 0'], command);
  }
});

test('a WATCH in a second hash slot is refused, because a redirection would lose the first', () => {
  assert.match(splitting().connect().send('WATCH bar', 'WATCH foo'), /^\+OK -CROSSSLOT/);
});

test('a script that only another shard has is fetched before it is called', () => {
  const lone = splitting();
  const sha1 = hash('sha1', 'return 7');
  const connection = lone.connect();
  assert.match(connection.send(`EVALSHA ${sha1} 0`), /^-NOSCRIPT/);
  lone.remoteScripts.set(sha1, 'return 7');
  assert.equal(connection.send(`EVALSHA ${sha1} 0`), ':7');
});

test('requests across hash slots are counted, with or without shards', () => {
  for (const lone of [new LoneReplica(), splitting()]) {
    lone.connect().send('SINTER foo bar');
    lone.pass(1_000);
    assert.deepEqual(
      lone.events.filter(({ kind }) => kind === 'shardingRefusals'),
      [{ kind: 'shardingRefusals', reason: 'cross-slot', requests: 1 }],
    );
  }
});
