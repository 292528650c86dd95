import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeAsUser } from '../wrappers/as-user-command.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { encodeTxn } from '../wrappers/conditional-txn.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand } from '../wrappers/multi-exec.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { encodeOnce } from '../wrappers/session-command.ts';
import { Store } from '../store.ts';
import { isAgreedOn, versionNeeded } from './version-needed.ts';

type Wrap = (inner: QueuedCommand) => QueuedCommand;

const LOGIN = { user: 'ann', proof: '-' };
const CONTEXT = { nowMs: 1, random: 0 };

const exec: Wrap = (inner) => ({
  code: INTERNAL.exec,
  args: encodeTransaction([{ key: 'a', revision: 1 }], 1, [queued(['GET', 'a']), inner]),
});
const once: Wrap = ({ code, args }) => ({
  code: INTERNAL.once,
  args: encodeOnce({ session: '0123456789abcdef', sequence: 1 }, '', code, args),
});
const txn: Wrap = (inner) => ({
  code: INTERNAL.txn,
  args: encodeTxn({ comparisons: [], success: [], failure: [inner] }),
});
const asUser: Wrap = ({ code, args }) => ({ code: INTERNAL.asUser, args: encodeAsUser(LOGIN, code, args) });
const readAsUser: Wrap = (inner) => ({ ...asUser(inner), code: INTERNAL.readAsUser });
const wait: Wrap = ({ code, args }) => ({
  code: INTERNAL.beginWait,
  args: ['process', '1', '0', String(code), ...args],
});

const WRAPPERS: readonly (readonly [name: string, version: number, wrap: Wrap])[] = [
  ['no wrapper', 1, (inner) => inner],
  ['EXEC', 1, exec],
  ['a session', 2, once],
  ['an HTTP transaction', 2, txn],
  ['the write of a user', 3, asUser],
  ['the read of a user', 3, readAsUser],
  ['a blocked client', 3, wait],
  ['a blocked user', 3, (inner) => wait(asUser(inner))],
  ['the transaction of a user in a session', 3, (inner) => asUser(once(exec(inner)))],
];

const REQUESTS: readonly (readonly [version: number, command: QueuedCommand])[] = [
  [1, queued(['SET', 'a', '1'])],
  [1, { code: INTERNAL.put, args: ['a', 'tags', 'none', '', ''] }],
  [2, { code: INTERNAL.put, args: ['a', '1', 'tags', '7', ''] }],
  [2, { code: INTERNAL.delete, args: ['a', 'tags', '7'] }],
  [3, queued(['SETBIT', 'a', '7', '1'])],
  [3, queued(['PXKV.STOPONERROR'])],
  [3, { code: 512, args: ['SET', 'slowlog-max-len', '1'] }],
  [4, queued(['DELIFEQ', 'a', '1'])],
  [4, queued(['SET', 'a', '1', 'PX', '5', 'ifeq', '0'])],
  [1, queued(['SET', 'IFEQ', 'IFNE', 'NX'])],
  [4, queued(['BITOP', 'diff', 'a', 'b', 'c'])],
  [3, queued(['BITOP', 'OR', 'DIFF', 'ONE'])],
];

for (const [name, own, wrap] of WRAPPERS) {
  test(`a request in ${name} needs the highest version of its parts`, () => {
    for (const [inner, command] of REQUESTS) {
      const { code, args } = wrap(command);
      const needed = Math.max(own, inner);
      assert.equal(versionNeeded(code, args), needed, `code ${command.code}`);
      assert.deepEqual(
        [1, 2, 3, 4].filter((version) => isAgreedOn(code, args, version)),
        [1, 2, 3, 4].slice(needed - 1),
      );
    }
  });
}

function storeOfVersion(version: number) {
  const store = new Store();
  store.state.agreedVersion = version;
  return store;
}

test('a script finds a command of version 4 only when it is agreed, whatever other stores have run', () => {
  const { code, args } = queued(['EVAL', "return redis.call('delifeq', 'lock', 'me')", '0']);
  for (const version of [3, 4, 3]) {
    const store = storeOfVersion(version);
    store.executor.execute(queued(['SET']).code, ['lock', 'me'], CONTEXT);
    const reply = store.executor.execute(code, args, CONTEXT);
    if (version === 4) assert.equal(reply, 1);
    else assert.match((reply as ErrorReply).message, /^ERR Unknown Redis command called from script/);
    assert.equal(store.keyspace.size, version === 4 ? 0 : 1);
  }
});

test('an ACL rule can name a command of version 4 only when it is agreed', () => {
  for (const rule of ['+delifeq', '-DELIFEQ', '+delifeq|lock', '(+delifeq ~a)']) {
    const args = ['SETUSER', 'ann', rule];
    const refused = storeOfVersion(3).executor.execute(INTERNAL.setUser, args, CONTEXT) as ErrorReply;
    assert.match(refused.message, /Unknown command or category name in ACL$/);
    const store = storeOfVersion(4);
    store.executor.execute(INTERNAL.setUser, args, CONTEXT);
    assert.match(store.state.definitions.get('user', 'ann') ?? '', /delifeq/);
  }
});

test("an administrator's change needs the version of its newest setting", () => {
  assert.equal(versionNeeded(INTERNAL.settings, ['set', 'timeout', '5']), 4);
  assert.equal(versionNeeded(INTERNAL.settings, ['set', 'timeout', '5', 'track-idle-time', 'yes']), 5);
});
