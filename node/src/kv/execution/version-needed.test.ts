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

const WRAPPERS: readonly (readonly [name: string, wrap: Wrap])[] = [
  ['no wrapper', (inner) => inner],
  ['EXEC', exec],
  ['a session', once],
  ['an HTTP transaction', txn],
  ['the write of a user', asUser],
  ['the read of a user', readAsUser],
  ['a blocked client', wait],
  ['a blocked user', (inner) => wait(asUser(inner))],
  ['the transaction of a user in a session', (inner) => asUser(once(exec(inner)))],
];

const RELEASED: readonly QueuedCommand[] = [
  queued(['SET', 'a', '1', 'IFEQ', '0']),
  queued(['BF.ADD', 'a', '1']),
  { code: 512, args: ['SET', 'cross-slot-commands', 'divide', 'json-and-search', 'auto'] },
];

const OF_VERSION_8: readonly QueuedCommand[] = [
  queued(['PXKV.REVISION', '0', 'a']),
  { code: 512, args: ['SET', 'timeout', '5', 'Cross-Slot-Commands', 'AUTO'] },
  { code: INTERNAL.settings, args: ['manage', 'cross-slot-commands', 'auto'] },
];

for (const [name, wrap] of WRAPPERS) {
  test(`a request in ${name} needs the highest version of its parts`, () => {
    for (const { code, args } of RELEASED.map(wrap)) assert.ok(isAgreedOn(code, args, 7), args.join(' '));
    for (const { code, args } of OF_VERSION_8.map(wrap)) {
      assert.equal(versionNeeded(code, args), 8, args.join(' '));
      assert.deepEqual([isAgreedOn(code, args, 7), isAgreedOn(code, args, 8)], [false, true]);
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
