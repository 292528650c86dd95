import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMMAND_KEYS_MAX } from '../../../kv/limits.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { commandEntry } from './command-table.ts';
import { refusalOf } from './command-refusal.ts';
import { CREATED_KEY_BYTES_MAX } from '../../../kv/limits.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

const LONG = 'k'.repeat(CREATED_KEY_BYTES_MAX + 1);
const LONGEST = 'k'.repeat(CREATED_KEY_BYTES_MAX);

function refusal(name: string, args: readonly string[]): ErrorReply | undefined {
  const entry = commandEntry(name);
  assert.ok(entry !== undefined);
  return refusalOf(entry, args, true, new StoreReplica());
}

const refuses = (name: string, ...args: string[]): boolean => refusal(name, args) !== undefined;

test('a key that is too long is not created', () => {
  assert.ok(refuses('SET', LONG, 'v'));
  assert.ok(refuses('APPEND', LONG, 'v'));
  assert.ok(refuses('MSET', 'a', '1', LONG, '2'));
  assert.ok(refuses('RENAME', 'a', LONG));
  assert.ok(refuses('RENAMENX', 'a', LONG));
  assert.ok(refuses('COPY', 'a', LONG, 'REPLACE'));
});

test('a long key from an older release can be read, renamed, copied and deleted, and values may be longer', () => {
  assert.ok(!refuses('SET', LONGEST, LONG));
  assert.ok(!refuses('MSET', 'a', LONG, 'b', LONG));
  assert.ok(!refuses('GET', LONG));
  assert.ok(!refuses('MGET', 'a', LONG));
  assert.ok(!refuses('DEL', 'a', LONG));
  assert.ok(!refuses('RENAME', LONG, 'a'));
  assert.ok(!refuses('COPY', LONG, 'a'));
  assert.ok(!refuses('EXPIRE', LONG, '1'));
});

test('a command with too many keys is refused, and the error names the limit', () => {
  const keys = Array.from({ length: COMMAND_KEYS_MAX }, () => 'k');
  const pairs = [...keys, ...keys];
  assert.equal(refusal('DEL', keys), undefined);
  assert.equal(refusal('MSET', pairs), undefined);
  assert.match(
    refusal('DEL', [...keys, 'one more'])?.message ?? '',
    /^ERR too many keys: 'del' names 2097153, the limit is 2097152: use several requests$/,
  );
  assert.ok(refusal('MGET', [...keys, 'one more']) !== undefined);
  assert.ok(refusal('MSET', [...pairs, 'one more', 'v']) !== undefined);
});

test('keys after numkeys or STREAMS count towards the limit', () => {
  const keys = Array.from({ length: COMMAND_KEYS_MAX }, () => 'k');
  const count = String(keys.length);
  assert.equal(refusal('ZUNION', [count].concat(keys)), undefined);
  for (const [name, args] of [
    ['ZUNIONSTORE', ['one more', count].concat(keys)],
    ['EVAL', ['return', String(keys.length + 1), 'one more'].concat(keys)],
    ['XREAD', ['STREAMS', 'one more'].concat(keys, '0', keys)],
  ] as const) {
    assert.match(refusal(name, args)?.message ?? '', /^ERR too many keys: '\w+' names 2097153,/);
  }
});
