import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { PAYLOADS } from '../../../lib/redis/testing/dump-payloads.ts';
import {
  compressed,
  group,
  id,
  length,
  list,
  listpack,
  little,
  sealed,
  stream,
  text,
} from '../../../lib/redis/testing/rdb-values.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { Caller } from '../testing/caller.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

const BAD_FORMAT = new ErrorReply('ERR Bad data format');
const NOT_A_PAYLOAD = new ErrorReply('ERR DUMP payload version or checksum are wrong');
const MIB = 1024 * 1024;

const score = (value: number): string => Buffer.from(Float64Array.of(value).buffer).toString('latin1');
const STREAM = stream({ groups: [group([1, 2], ['ann', 2], ['bob', 1])] });

const VALID: readonly (readonly [value: string, read: string, reply: Reply])[] = [
  [`\0${text('hello')}`, 'GET k', 'hello'],
  [`\0${compressed('ab', 1, 'c')}`, 'GET k', `${'ab'.repeat(133)}c`],
  [`\x01${list(text('a'), '\xc0\xff', text('a'))}`, 'LRANGE k 0 -1', ['a', '-1', 'a']],
  [`\x02${list(text('a'), text('b'))}`, 'SMISMEMBER k a b c', [1, 1, 0]],
  [`\x03${list(`${text('a')}\xfe`, text('b') + text('1.5'))}`, 'ZRANGE k 0 -1', ['b', 'a']],
  [`\x04${list(text('f') + text('v'))}`, 'HGET k f', 'v'],
  [`\x05${list(text('a') + score(2), text('b') + score(-1))}`, 'ZRANGE k 0 -1', ['b', 'a']],
  [`\x09${text('\x01\x01f\x01\x01v?\xff')}`, 'HGET k f', 'v'],
  [`\x0b${text(little(2, 4) + little(2, 4) + little(-3, 2) + little(7, 2))}`, 'SORT k', ['-3', '7']],
  [`\x11${listpack(['a', 2, 'b', '0.5'])}`, 'ZRANGE k 0 -1', ['b', 'a']],
  [`\x12${list(`\x01${text('a')}`, `\x02${listpack(['b', 3])}`)}`, 'LRANGE k 0 -1', ['a', 'b', '3']],
  [STREAM, 'XPENDING k g IDLE 0 - + 9 ann', [['2-0', 'ann', 1_799_999_999_000, 3]]],
];

const INVALID: Readonly<Record<string, string>> = {
  'no value': '',
  'an unknown type': '\x63\0',
  'a value of a module': '\x07\x01\0',
  'bytes after the value': `\0${text('a')}b`,
  'an empty list': `\x12${list(`\x02${listpack([])}`)}`,
  'an empty set': '\x02\0',
  'an empty hash': `\x10${listpack([])}`,
  'a member twice': `\x02${list(text('1'), text('b'), '\xc0\x01')}`,
  'a member twice among many': `\x14${listpack([...Array.from({ length: 3_000 }, (_, index) => index), '0'])}`,
  'a field twice': `\x10${listpack(['f', 1, 'f', 2])}`,
  'a scored member twice': `\x11${listpack(['a', 1, 'a', 2])}`,
  'a binary NaN': `\x05${list(text('a') + score(Number.NaN))}`,
  'an old NaN': `\x03${list(`${text('a')}\xfd`)}`,
  'a packed NaN': `\x11${listpack(['a', 'nan'])}`,
  'a field without a value': `\x10${listpack(['f', 1, 'g'])}`,
  'an expiry time that is no number': `\x19${little(1, 8)}${listpack(['f', 'v', 'soon'])}`,
  'a negative expiry time': `\x16${list(text('f') + text('v') + little(-2, 8))}`,
  'a wrong count in a listpack': `\x14${listpack(['a', 'b'], 3)}`,
  'a huge count': `\x01\x81${'\xff'.repeat(8)}${text('a')}`,
  'a huge length': `\0\x81${'\xff'.repeat(8)}a`,
  'a huge uncompressed length': `\0\xc3\x02${length(400 * MIB)}\0a`,
  'a reference before the start': '\0\xc3\x02\x03\x20\x05',
  'unordered ids': stream({ times: [2, 1] }),
  'an id twice': stream({ times: [1, 1] }),
  'an id above the last': stream({ lastMs: 1 }),
  'a wrong length of a stream': stream({ claimed: 3 }),
  'a group twice': stream({ groups: [group([]), group([])] }),
  'a consumer twice': stream({ groups: [group([], ['ann'], ['ann'])] }),
  'a pending entry twice': stream({ groups: [group([1, 1], ['ann', 1])] }),
  'a pending entry without an owner': stream({ groups: [group([1], ['ann'])] }),
  'a pending entry with two owners': stream({ groups: [group([1], ['ann', 1], ['bob', 1])] }),
  'an owner of an entry that is not pending': stream({ groups: [group([], ['ann', 1])] }),
};

/** Checks that a refused payload changes nothing. */
function restore(client: Caller, payload: string): Reply {
  client.call('SET k before');
  const bytes = client.store.quota.usedBytes;
  const reply = client.words('RESTORE', 'k', '0', payload, 'REPLACE');
  if (reply !== OK) assert.deepEqual([client.call('GET k'), client.store.quota.usedBytes], ['before', bytes]);
  return reply;
}

test('RESTORE reads each encoding of Redis', () => {
  const client = new Caller();
  for (const [value, read, reply] of VALID) {
    assert.equal(restore(client, sealed(value)), OK, read);
    assert.deepEqual(client.call(read), reply);
  }
});

test('a payload of an older or a newer release gives the value that its commands would build', () => {
  for (const [origin, base64, commands] of PAYLOADS) {
    const [restored, built] = [new Caller(), new Caller()];
    assert.equal(restore(restored, atob(base64)), OK, origin);
    for (const line of commands.split('; ')) built.call(line);
    for (const read of commands.startsWith('XADD') ? ['XRANGE k - +', 'XPENDING k g - + 9'] : ['DUMP k'])
      assert.deepEqual(restored.call(read), built.call(read), origin);
  }
});

test('at cluster version 6, a released entry is restored for a consumer with an empty name', () => {
  const [, base64] = PAYLOADS.find(([origin]) => origin.endsWith('XNACK')) ?? assert.fail();
  const client = new Caller();
  client.store.state.agreedVersion = 6;
  assert.equal(restore(client, atob(base64)), OK);
  assert.deepEqual(client.call('XPENDING k g - + 9'), [['1-1', '', client.nowMs, 1]]);
});

test('the TTL and REPLACE apply to a payload of Redis', () => {
  const client = new Caller();
  assert.equal(client.words('RESTORE', 'k', '700', sealed(STREAM)), OK);
  assert.equal(client.call('PTTL k'), 700);
  assert.match((client.words('RESTORE', 'k', '0', sealed(STREAM)) as ErrorReply).message, /^BUSYKEY/);
  assert.equal(client.words('RESTORE', 'k', '1', sealed(STREAM), 'REPLACE', 'ABSTTL'), OK);
  assert.equal(client.call('EXISTS k'), 0);
});

test('a wrong checksum, an unknown RDB version and cluster version 3 refuse a payload', () => {
  const client = new Caller();
  const payload = sealed('\0\x01a');
  for (const wrong of [
    payload.replace('a', 'b'),
    payload.slice(0, -8) + little(0, 8),
    sealed('\0\x01a', 10_000),
    '',
  ])
    assert.deepEqual(restore(client, wrong), NOT_A_PAYLOAD);
  client.store.state.agreedVersion = 3;
  assert.deepEqual(restore(client, payload), NOT_A_PAYLOAD);
});

test('the RDB version of Redis 8.10 is accepted from cluster version 7 on', () => {
  const [current, older] = [new Caller(), new Caller()];
  older.store.state.agreedVersion = 6;
  assert.equal(restore(current, sealed('\0\x01a', 15)), OK);
  assert.deepEqual(restore(older, sealed('\0\x01a', 15)), NOT_A_PAYLOAD);
});

test('an inconsistent value with a valid checksum is refused', () => {
  const client = new Caller();
  for (const [mistake, value] of Object.entries(INVALID))
    assert.deepEqual(restore(client, sealed(value)), BAD_FORMAT, mistake);
});

test('a short payload of a huge value is stopped by either budget', () => {
  const manyElements = compressed(`${little(9 + 264 * 20_000, 4)}\xff\xff\x01\x01`, 20_000, '\xff');
  const names = Array.from({ length: 100 }, () => 'n'.repeat(63));
  const entry = (ms: number): (string | number)[] => [2, ms, 0, ...names.map(() => ''), 103];
  const entries = Array.from({ length: 500 }, (_, index) => entry(index + 1)).flat();
  const block = listpack([500, 0, 100, ...names, 0, ...entries]);
  const bombs = [
    `\0${compressed('ab', 100_000)}`,
    `\x12${list(`\x02${manyElements}`)}`,
    `\x0f${list(text(id(0)) + block)}${length(500)}${length(500)}\0\0`,
  ].map((value) => sealed(value));
  for (const bomb of bombs) {
    const small = new Caller();
    small.store.executor.execute(INTERNAL.scriptMemory, [String(2 * MIB)], small);
    assert.match((restore(small, bomb) as ErrorReply).message, /exceeds the memory budget/);
    const hurried = new Caller().setWorkBudget(1_000_000);
    assert.match((restore(hurried, bomb) as ErrorReply).message, /work exceeds the budget/);
  }
});

test('duplicates are merged if the search for them does not fit the memory budget', () => {
  const client = new Caller();
  client.store.executor.execute(INTERNAL.scriptMemory, [String(2 * MIB)], client);
  for (const [type, value, count] of [
    ['\x02', '', 'SCARD k'],
    ['\x03', text('1'), 'ZCARD k'],
    ['\x04', text('1'), 'HLEN k'],
  ] as const) {
    const elements = (text('n'.repeat(800)) + value).repeat(1000);
    assert.equal(restore(client, sealed(type + length(1000) + elements)), OK, count);
    assert.equal(client.call(count), 1);
    client.call('DEL k');
  }
});

const USES =
  `LRANGE k 0 -1; LPOP k; SMEMBERS k; SPOP k 2; ZRANGE k 0 -1; ZPOPMIN k 9; HGETALL k; HPERSIST k FIELDS 1 a;
  XINFO STREAM k FULL; XINFO GROUPS k; XINFO CONSUMERS k g; XADD k MAXLEN 2 * a b; XPENDING k g;
  XREADGROUP GROUP g ann STREAMS k >; XAUTOCLAIM k g bob 0 0; XGROUP DELCONSUMER k g ann`.split(/;\s+/);

test('a mutated payload with a repaired checksum is refused, or gives a sound value', async () => {
  const values = [
    ...VALID.map(([value]) => value),
    ...PAYLOADS.map(([, base64]) => atob(base64).slice(0, -10)),
  ];
  const bytes = fc.oneof(
    fc.nat(255).map((byte) => String.fromCharCode(byte)),
    fc.nat(5).map((byte) => String.fromCharCode(byte)),
    fc.constantFrom(
      '',
      '\xff'.repeat(8),
      `\x81${'\xff'.repeat(8)}`,
      '\x80\x7f\xff\xff\xff',
      compressed('ab', 9),
    ),
  );
  const mutation = fc.tuple(
    fc.noBias(fc.nat()),
    fc.constantFrom(0, 1, undefined, undefined, undefined),
    bytes,
  );
  const client = new Caller();
  const counts = { refused: 0, accepted: 0 };
  await fc.assert(
    fc.property(
      fc.constantFrom(...values),
      fc.array(mutation, { minLength: 1, maxLength: 3 }),
      (value, mutations) => {
        const mutated = mutations.reduce((each, [position, removed, inserted]) => {
          const at = position % Math.max(1, each.length);
          return each.slice(0, at) + inserted + each.slice(at + (removed ?? inserted.length));
        }, value);
        const reply = restore(client, sealed(mutated));
        counts[reply === OK ? 'accepted' : 'refused'] += 1;
        if (reply === OK) {
          const own = client.call('DUMP k');
          if (own !== null) assert.equal(client.words('RESTORE', 'k', '0', own as string, 'REPLACE'), OK);
          assert.equal(restore(client, sealed(mutated)), OK);
          for (const line of USES) client.call(line);
        } else assert.deepEqual(reply, BAD_FORMAT);
        client.call('DEL k');
        assert.equal(client.store.quota.usedBytes, 0);
      },
    ),
    { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 5_000) },
  );
  assert.ok(counts.refused > 0 && counts.accepted > 0);
});
