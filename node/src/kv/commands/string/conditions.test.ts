import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';
import { queued } from '../../testing/commands.arbitrary.ts';
import { encodeAsUser } from '../../wrappers/as-user-command.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

function replies(caller: Caller, lines: string): Reply[] {
  return lines.split('; ').map((line) => caller.call(line));
}

function errorOf(reply: Reply): string {
  assert(reply instanceof ErrorReply);
  return reply.message;
}

test('SET with IFEQ replaces only the given value, and with IFNE anything else', () => {
  const caller = new Caller();
  assert.deepEqual(replies(caller, 'SET a 1 IFEQ 1; SET a 1 IFNE 1; SET a 2 IFNE 1'), [null, OK, null]);
  assert.deepEqual(replies(caller, 'SET a 2 IFEQ 1 PX 50; SET a 3 IFEQ 1 GET; PTTL a'), [OK, '2', 50]);
  caller.nowMs += 50;
  assert.equal(caller.call('SET a 3 IFEQ 2'), null);
  assert.equal(errorOf(caller.call('SET a 3 IFNE 2 NX')), 'ERR syntax error');
});

test('DELEX deletes a string that meets the condition, and any key without a condition', () => {
  const caller = new Caller();
  replies(caller, 'MSET a 1 b 1; RPUSH list 1');
  assert.deepEqual(replies(caller, 'DELEX a IFEQ 2; DELEX a IFNE 1; DELEX c IFNE 1'), [0, 0, 0]);
  assert.match(errorOf(caller.call('DELEX list IFNE 2')), /string type/);
  assert.deepEqual(replies(caller, 'DELEX a IFEQ 1; DELEX b IFNE 2; DELEX list; DBSIZE'), [1, 1, 1, 0]);
});

/** The library xxHash 0.8.1 computed these for the bytes 0, 1, … 250, 0, 1, … of each length. */
const DIGESTS = [
  [0, '2d06800538d394c2'],
  [3, '5f4299fc161c9cbb'],
  [8, '3a1c2d7c85af88f8'],
  [16, '8355e3a6f61770db'],
  [100, '004e4f921a64bd1c'],
  [240, '375a384d957fe865'],
  [241, '02e8cd95421c6d02'],
  [1024, 'e5d78bafa45b2aa5'],
  [1025, 'e95c42288f28186e'],
  [200000, 'f0543157a23a8634'],
] as const;

test('DIGEST is the XXH3 hash, which IFDEQ and IFDNE compare', () => {
  const caller = new Caller();
  const pattern = Uint8Array.from({ length: 251 }, (_, index) => index);
  for (const [length, digest] of DIGESTS) {
    caller.words('SET', 'a', Buffer.alloc(length, pattern).toString('latin1'));
    assert.deepEqual(replies(caller, `DIGEST a; SET a 1 IFDNE ${digest}; DELEX a IFDEQ ${digest}`), [
      digest,
      null,
      1,
    ]);
  }
});

test('a digest that exceeds the work budget refuses the write', () => {
  const caller = new Caller();
  caller.call('SETRANGE a 8000000 x');
  caller.setWorkBudget(1_000_000);
  assert.match(errorOf(caller.call('SET a 1 IFDNE 0123456789abcdef')), /budget/);
  assert.equal(caller.call('STRLEN a'), 8_000_001);
});

test('MSETEX sets all keys or none', () => {
  const caller = new Caller();
  assert.deepEqual(replies(caller, 'MSETEX 2 a 1 b 2 NX PX 70; PTTL a; PTTL b'), [1, 70, 70]);
  assert.deepEqual(replies(caller, 'MSETEX 2 c 3 a 3 NX; MSETEX 2 a 3 c 3 XX; MGET a c'), [
    0,
    0,
    ['1', null],
  ]);
  assert.deepEqual(replies(caller, 'MSETEX 2 a 4 c 4 KEEPTTL; PTTL a; PTTL c'), [1, 70, -1]);
  assert.deepEqual(replies(caller, 'MSETEX 1 a 5; PTTL a; MSETEX 2 a 6 b 6 PXAT 1; DBSIZE'), [1, -1, 1, 1]);
});

test('a condition needs no permission to read the key, and the values of MSETEX are not keys', () => {
  const { executor } = new Caller().store;
  const context = { nowMs: 1, random: 0 };
  executor.execute(INTERNAL.setUser, 'SETUSER ann on nopass +@all %W~a ~b'.split(' '), context);
  const isDenied = (line: string): boolean => {
    const { code, args } = queued(line.split(' '));
    const reply = executor.execute(
      INTERNAL.asUser,
      encodeAsUser({ user: 'ann', proof: '-' }, code, args),
      context,
    );
    return reply instanceof ErrorReply && reply.message.startsWith('NOPERM');
  };
  const allowed = ['SET a 1 IFEQ 2', 'DELEX a IFEQ 1', 'DELIFEQ a 1', 'MSETEX 2 a x b y NX'];
  const denied = ['SET a 1 IFEQ 2 GET', 'DIGEST a', 'DELEX c IFEQ 1', 'MSETEX 2 a b x a'];
  assert.deepEqual([...allowed, ...denied].filter(isDenied), denied);
});
