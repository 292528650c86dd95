import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { restored, snapshotOf } from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { withoutDenials } from '../acl/script-permissions.ts';
import { PROOF } from '../acl/users.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { encodeAsUser } from '../wrappers/as-user-command.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

const PASS_ON = 'return redis.pcall(unpack(ARGV))';

const inScript = (caller: Caller, line: string): Reply =>
  caller.words('EVAL', PASS_ON, '0', ...line.split(' '));

const messageOf = (reply: Reply): string => (reply instanceof ErrorReply ? reply.message : 'no error');

/** Each changes the key `k` in an order that leaves its pages partly filled. */
const FILLINGS = [
  "redis.call('SET', 'k', i)",
  "redis.call('APPEND', 'k', text)",
  "redis.call('HSET', 'k', n, text) redis.call('HDEL', 'k', i)",
  "redis.call('HSET', 'k', n, text) redis.call('HEXPIRE', 'k', 1000 + i, 'FIELDS', 1, n)",
  "redis.call('SADD', 'k', n) redis.call('SREM', 'k', i)",
  "redis.call('ZADD', 'k', n, i) redis.call('ZREM', 'k', n)",
  "redis.call('LPUSH', 'k', text, n) if i % 50 == 0 then redis.call('LREM', 'k', -9, text) end",
  "redis.call('XADD', 'k', i, 'f', text) if i % 3 == 0 then redis.call('XDEL', 'k', i - 1) end",
];

describe('MEMORY USAGE in a script', () => {
  it('is what the key adds to the data size, also after a rollback and after a restore', () => {
    for (const filling of FILLINGS) {
      const caller = new Caller();
      const fill = `local text = ('x'):rep(200)
        for i = ARGV[1], ARGV[1] + 999 do local n = i * 7919 % 3001 ${filling} end
        if ARGV[2] then text:rep(1e7) end`;
      assert.equal(caller.words('EVAL', fill, '0', '1'), null, filling);
      const usage = inScript(caller, 'MEMORY USAGE k');
      assert.match(messageOf(caller.words('EVAL', fill, '0', '1001', 'undone')), /changed nothing/);
      const copy = new Caller(restored(snapshotOf(caller.store)).store);
      for (const each of [caller, copy]) {
        assert.equal(inScript(each, 'memory usage k samples 0'), usage, filling);
        const before = each.store.quota.usedBytes;
        each.call('DEL k');
        assert.equal(before - each.store.quota.usedBytes, usage, filling);
      }
    }
  });

  it('sees the writes of the script, and no key that has expired', () => {
    const caller = new Caller();
    const text = "redis.call('SET', 'key', 'value', 'PX', 5) return redis.call('MEMORY', 'USAGE', 'key')";
    assert.equal(caller.words('EVAL', text, '0'), 112 + 3 + 5);
    assert.equal(caller.words('EVAL_RO', PASS_ON, '0', 'MEMORY', 'USAGE', 'key'), 120);
    caller.nowMs += 6;
    assert.equal(inScript(caller, 'MEMORY USAGE key'), null);
  });

  it('checks its arguments', () => {
    const caller = new Caller();
    assert.match(messageOf(inScript(caller, 'MEMORY USAGE')), /Wrong number of args/);
    assert.match(messageOf(inScript(caller, 'MEMORY USAGE k SAMPLES')), /syntax error/);
    assert.match(messageOf(inScript(caller, 'MEMORY USAGE k SAMPLES x')), /not an integer/);
    assert.equal(inScript(caller, `MEMORY USAGE ${'k'.repeat(100_000)}`), null);
  });

  it('needs the permissions for the subcommand and the key', () => {
    const caller = new Caller();
    const { executor } = caller.store;
    const asUser = (rules: string, key: string): Reply => {
      const words = `SETUSER ann reset on nopass +eval ~mine ${rules}`.split(' ');
      assert.deepEqual(executor.execute(INTERNAL.setUser, words, caller), OK);
      const { code, args } = queued(['EVAL', PASS_ON, '0', 'MEMORY', 'USAGE', key]);
      const request = encodeAsUser({ user: 'ann', proof: PROOF.none }, code, args);
      return withoutDenials(executor.execute(INTERNAL.asUser, request, caller), () => undefined);
    };
    assert.equal(asUser('+memory|usage', 'mine'), null);
    assert.match(messageOf(asUser('+memory|usage', 'other')), /ACL failure.*key/);
    assert.match(messageOf(asUser('+memory|stats', 'mine')), /ACL failure.*memory\|usage/);
  });
});

describe('the commands that a script may call', () => {
  const BLOCKING = [
    'BLPOP k 0',
    'BRPOP k 0',
    'BLMOVE k other LEFT LEFT 0',
    'BRPOPLPUSH k other 0',
    'BZPOPMIN k 0',
    'BZPOPMAX k 0',
    'XREAD BLOCK 0 STREAMS s $',
    'XREADGROUP GROUP g c BLOCK 0 STREAMS s >',
  ];

  it('include blocking ones, which take what is there and never wait', () => {
    const caller = new Caller();
    caller.call('XGROUP CREATE s g $ MKSTREAM');
    for (const line of BLOCKING) assert.equal(inScript(caller, line), null, line);
    caller.call('RPUSH k a');
    assert.deepEqual(inScript(caller, 'BLPOP k 0'), ['k', 'a']);
    assert.match(messageOf(caller.words('EVAL_RO', PASS_ON, '0', 'BLPOP', 'k', '0')), /read-only scripts/);
  });

  it('include CLUSTER KEYSLOT, but nothing that describes one replica', () => {
    const caller = new Caller();
    assert.equal(inScript(caller, 'CLUSTER KEYSLOT x{a}'), 15_495);
    for (const line of ['MEMORY', 'MEMORY STATS', 'CLUSTER NODES', 'PUBSUB HELP', 'WAIT 0 0'])
      assert.match(messageOf(inScript(caller, line)), /not allowed from script/, line);
  });

  it('include none of these in version 3', () => {
    const caller = new Caller();
    for (const line of [
      ...BLOCKING,
      'MEMORY USAGE k',
      'MEMORY PURGE',
      'CLUSTER KEYSLOT k',
      'PUBSUB NUMPAT',
    ]) {
      caller.store.state.agreedVersion = 4;
      assert.doesNotMatch(messageOf(inScript(caller, line)), /not allowed/, line);
      caller.store.state.agreedVersion = 3;
      assert.match(messageOf(inScript(caller, line)), /not allowed/, line);
    }
  });
});
