import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchReader, BundleWriter, encodeBatch } from '../../codec/command-batch.ts';
import { encodeAsUser } from '../../kv/wrappers/as-user-command.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL, SCRIPT_CODES } from '../../kv/wrappers/internal-codes.ts';
import { encodeOnce } from '../../kv/wrappers/session-command.ts';
import { skipToKey } from './key-prefetch.ts';

test('looking ahead finds keys and their databases inside wrappers and scripts', () => {
  const writer = new BundleWriter(1);
  const set = inDatabase(12, 'write', 2, ['b', 'value']);
  const script = inDatabase(3, 'write', SCRIPT_CODES.evalSha, ['sha', '1', 'c']);
  const once = encodeOnce({ session: 'id', sequence: 1 }, 'print', script.code, script.args);
  writer.add(2, ['a', 'value']);
  writer.add(set.code, set.args);
  writer.add(INTERNAL.inDatabase, []);
  writer.add(INTERNAL.asUser, encodeAsUser({ user: 'ann', proof: 'proof' }, INTERNAL.once, once));
  const header = { tag: { round: 1, replica: 1 }, stampMs: 1, number: 1, expire: false };
  const reader = new BatchReader(encodeBatch(header, [writer.seal(1)]).bytes);
  assert.deepEqual(reader.likelyKeys(skipToKey), { keys: ['a', 'b', 'c'], databases: [0, 12, 3] });
});
