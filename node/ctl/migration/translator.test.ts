/** Tests writes that Redis 7.0, which the other tests use as the source, never sends. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import { Store } from '../../src/kv/store.ts';
import { refused } from '../../lib/cli/failure.ts';
import type { DatabaseChoice } from '../records/database-choice.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import { releaseExpiries } from './held-expiries.ts';
import { Translator } from './translator.ts';

const LATER_MS = Date.UTC(2100, 0, 1);

/** Replicates the commands and switches. Returns a function that queries the store. */
async function copied(...lines: readonly string[]): Promise<(line: string) => Reply> {
  const store = new Store();
  const execute = ([name = '', ...args]: RedisCommand): Reply => {
    const reply = store.executor.execute(commandByName(name)?.code ?? 0, args, {
      nowMs: Date.now(),
      random: 0,
    });
    if (reply instanceof ErrorReply) throw refused(reply.message);
    return reply;
  };
  const translator = new Translator('all');
  for (const line of lines) for (const words of await translator.translate(line.split(' '))) execute(words);
  const session = { repeatable: (words: RedisCommand) => Promise.resolve(execute(words)) };
  await releaseExpiries(session, 0, translator.state.held, new AbortController().signal);
  return (line) => execute(line.split(' '));
}

test('fields outlive their expiry times until the switch, which restores them on all pages', async () => {
  const ask = await copied(
    'HSETEX h fnx PXAT 5 fields 4 extended 1 kept 2 ended 3 taken 4',
    `HPEXPIREAT h ${LATER_MS} fields 1 extended GT`,
    'HSETEX h KEEPTTL FIELDS 1 extended 1.5',
    'HPERSIST h FIELDS 2 kept taken',
    'HGETDEL h fields 1 taken',
    ...Array.from({ length: 1_500 }, (_, index) => [
      `HSETEX h PXAT 5 FIELDS 1 ${index} x`,
      `HSETEX ${index} PXAT 5 FIELDS 1 f x`,
    ]).flat(),
  );
  assert.deepEqual([ask('DBSIZE'), ask('HLEN h'), ask('HGET h extended')], [1, 2, '1.5']);
  assert.deepEqual(ask('HPEXPIRETIME h FIELDS 2 extended kept'), [LATER_MS, -1]);
});

test('the hash commands of Redis 8 become commands that a cluster of version 3 has', async () => {
  const lines = [
    'HSETEX h NX PXAT 5 FIELDS 4 extended 1 kept 2 ended 3 taken 4',
    `HGETEX h FIELDS 1 extended pxat ${LATER_MS}`,
    'HGETEX h persist FIELDS 1 kept',
    'HGETEX h FIELDS 1 ended',
    'HGETDEL h FIELDS 1 taken',
  ];
  const ask = await copied(...lines);
  assert.deepEqual(ask('HPEXPIRETIME h FIELDS 4 extended kept ended taken'), [LATER_MS, -1, -2, -2]);
});

test('the switch restores the expiry times of more long values than one script may change', async () => {
  const ask = await copied(
    ...Array.from({ length: 1_000 }, (_, key) => [
      `SETRANGE ${key} 100000 x`,
      `PEXPIREAT ${key} ${LATER_MS}`,
    ]).flat(),
  );
  for (let key = 0; key < 1_000; key += 1) assert.equal(ask(`PEXPIRETIME ${key}`), LATER_MS);
});

test('relative TTLs of Redis 6 and options of Redis 8 have the same effect', async () => {
  const ask = await copied(
    'SETEX a 90000 1',
    'SET b 2 ifeq ex',
    `MSETEX 2 c 3 d 4 nx PXAT ${LATER_MS}`,
    'XADD s keepref IDMP p i maxlen = 2 LIMIT 9 1-1 limit 5',
  );
  assert.equal(Math.round(Number(ask('TTL a')) / 1_000), 90);
  assert.deepEqual(
    [ask('MGET a b c d'), ask('TTL b'), ask('PEXPIRETIME d')],
    [['1', '2', '3', '4'], -1, LATER_MS],
  );
  assert.deepEqual(ask('XRANGE s - +'), [['1-1', ['limit', '5']]]);
});

test('deletions from a stream treat its consumer groups as they did in the source', async () => {
  // In the forms that Redis 8.8.0 sends to a replica.
  const ask = await copied(
    ...[1, 2, 3, 4, 5, 6, 7].map((id) => `XADD s KEEPREF MAXLEN = 9 ${id}-0 f v`),
    'XGROUP CREATE s g 7',
    'XCLAIM s g a 0 1 2 3 5 6 FORCE',
    'XTRIM s MAXLEN = 6 LIMIT 110 DELREF',
    'XADD s ACKED MAXLEN = 6 LIMIT 100 8-0 f v',
    'XACKDEL s g ACKED IDS 1 3',
    'XDELEX s DELREF IDS 1 5',
    'XTRIM s MAXLEN = 3 KEEPREF',
  );
  assert.deepEqual(
    ask('XRANGE s - +'),
    ['6-0', '7-0', '8-0'].map((id) => [id, ['f', 'v']]),
  );
  assert.deepEqual(ask('XPENDING s g'), [2, '2-0', '6-0', [['a', '2']]]);
});

test('an entry that Redis 8.8 ignored as a duplicate is neither added nor trims the stream', async () => {
  // As Redis 8.8.0 sent them to a replica.
  const ask = await copied(
    'XADD s IDMP p m1 1798260297467-0 f v',
    'XADD s IDMP p m1 * f v',
    'XADD s 1798260297467-1 f *',
    'XADD s IDMP p m1 MAXLEN ~ 1 * f v',
    'XADD s ACKED MAXLEN 1 IDMP p m1 * f v',
    'XADD s NOMKSTREAM IDMPAUTO p 1798260297468-0 f v',
    'XADD s IDMPAUTO p * f v',
  );
  assert.deepEqual(ask('XRANGE s - +'), [
    ['1798260297467-0', ['f', 'v']],
    ['1798260297467-1', ['f', '*']],
    ['1798260297468-0', ['f', 'v']],
  ]);
  await assert.rejects(copied('XADD s * f v'), /did not send the id/);
});

test('a write that PaxosKV can not repeat is named', async () => {
  await assert.rejects(copied('OTHER.ADD seen a'), /OTHER.ADD "seen" cannot be copied/);
});

/** Returns the translated commands, each after the number of its database. */
async function translated(choice: DatabaseChoice, ...lines: readonly string[]): Promise<string[]> {
  const translator = new Translator(choice);
  const commands: string[] = [];
  for (const line of lines)
    for (const words of await translator.translate(line.split(' ')))
      commands.push(`${words.database ?? 0}: ${words.join(' ')}`);
  return commands;
}

test('a copy of one database changes no other database of the cluster', async () => {
  const choice = { source: 2, target: 5 };
  const ignored = ['SET a 1', 'FLUSHDB', 'MOVE a 1', 'SWAPDB 0 1', 'SELECT 2', 'COPY a b DB 1'];
  assert.deepEqual(await translated(choice, ...ignored, 'COPY a b db 2', 'MOVE a 5', 'FLUSHALL'), [
    '5: COPY a b REPLACE',
    '5: DEL a',
    '5: FLUSHDB',
  ]);
  for (const line of ['MOVE a 2', 'COPY a b DB 2', 'SWAPDB 2 3'])
    await assert.rejects(translated(choice, line), /takes keys from a database that is not copied/);
  await assert.rejects(
    translated({ source: undefined, target: 5 }, 'SELECT 1', 'SET a 1'),
    /keys in database 1/,
  );
});

test('the commands of indexes are left out, unless their effects would be lost', async () => {
  const ask = await copied(
    'FT._CREATEIFNX DD SCHEMA at GEO',
    'JSON.SET a $ [1]',
    'FT._DROPINDEXIFX DD _FORCEKEEPDOCS',
  );
  assert.equal(ask('JSON.GET a'), '[1]');
  await assert.rejects(copied('FT.DROPINDEX notes dd'), /did not send the deletion/);
  await assert.rejects(copied('FT._ALIASADDIFNX other notes'), /does not support/);
});
