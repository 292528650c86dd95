import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Sequence } from '../../kv/pages/sequence.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { SCRIPT_SUBCOMMANDS } from '../../kv/commands/scripting/scripts.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Store } from '../../kv/store.ts';
import { ReadGuard } from './read-guard.ts';

const CONTEXT = { nowMs: 0, random: 0 };
const codeOf = (name: string): number => commandByName(name)?.code ?? 0;

function bug(): never {
  throw new TypeError('cannot parse "a stored value" of secret-key');
}

test('an exception in a step of a long read becomes its reply, and later reads see later writes', (t) => {
  const store = new Store();
  const elements = Array.from({ length: 30_000 }, (_, index) => `${index}`);
  store.executor.execute(codeOf('RPUSH'), ['secret-key', ...elements], CONTEXT);
  const reports: string[] = [];
  const guard = new ReadGuard((command, { message }) => reports.push(`${command}: ${message}`));
  const read = guard.begin(store, codeOf('LRANGE'), ['secret-key', '0', '-1'], CONTEXT);
  assert.ok(read instanceof PausedRead);
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(Sequence.prototype))) {
    if (typeof value === 'function') t.mock.method(Sequence.prototype, name as 'append', bug);
  }
  assert.ok(read.atOnce() instanceof ErrorReply);
  t.mock.restoreAll();
  assert.deepEqual(reports, ['LRANGE: cannot parse "***" of ***']);
  store.executor.execute(codeOf('LSET'), ['secret-key', '100', 'changed'], CONTEXT);
  assert.equal(guard.begin(store, codeOf('LINDEX'), ['secret-key', '100'], CONTEXT), 'changed');
});

test('without a reporter the exception propagates', (t) => {
  const store = new Store();
  t.mock.method(store.keyspace, 'peekString', bug);
  assert.throws(() => new ReadGuard().begin(store, codeOf('GET'), ['key'], CONTEXT), TypeError);
});

test('an exception in a read-only script becomes its reply, and later scripts run', (t) => {
  const store = new Store();
  const sha = store.executor.execute(
    SCRIPT_SUBCOMMANDS.load.code,
    ['LOAD', "return redis.call('GET', 'a')"],
    CONTEXT,
  );
  const guard = new ReadGuard(() => {});
  const read = () => guard.begin(store, codeOf('EVALSHA_RO'), [sha as string, '0'], CONTEXT);
  t.mock.method(store.keyspace, 'peekString', bug);
  assert.ok(read() instanceof ErrorReply);
  t.mock.restoreAll();
  store.executor.execute(codeOf('EVAL'), ["redis.call('SET', 'a', 'written')", '0'], CONTEXT);
  assert.equal(read(), 'written');
});
