import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, type ProtocolReply, type Reply, Status } from '../../../../lib/redis/reply.ts';
import { VERSION } from '../../../paxos/cluster-version.ts';
import { commandByName } from '../../execution/registry.ts';
import { heapBytes } from '../../replies/reply-bytes.ts';
import { unpacked } from '../../replies/reply-packer.ts';
import { Digest } from '../../state/digest.ts';
import { setScriptMemory } from '../../state/script-memory.ts';
import { Caller } from '../../testing/caller.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand } from '../../wrappers/multi-exec.ts';
import { encodeOnce } from '../../wrappers/session-command.ts';

const MIB = 1024 * 1024;
const SESSION = '0123456789abcdef';
const ELEMENTS = Array.from({ length: 3_000 }, (_, index) => String(index));
const READS = Array.from({ length: 20 }, () => 'LRANGE list 0 -1');
/** The memory budget does not count the text of a status. */
const LONG_STATUS = `EVAL return{ok=string.rep('x',${MIB})} 0`;
const TOO_LONG = ['INCR n', ...Array.from({ length: 40 }, () => LONG_STATUS), 'INCR n'];
const STATUS = new Status('x'.repeat(MIB));
const TOO_LONG_REPLIES = [1, ...Array.from({ length: 40 }, () => STATUS), 2];

function transaction(lines: readonly string[]): QueuedCommand {
  const commands = lines.map((line) => {
    const [name = '', ...args] = line.split(' ');
    return { code: commandByName(name)?.code ?? 0, args };
  });
  return { code: INTERNAL.exec, args: encodeTransaction([], 0, commands) };
}

function once({ code, args }: QueuedCommand): QueuedCommand {
  const position = { session: SESSION, sequence: 1 };
  return { code: INTERNAL.once, args: encodeOnce(position, 'fingerprint', code, args) };
}

function apply({ code, args }: QueuedCommand, hasClient: boolean, version = VERSION) {
  const caller = new Caller();
  const { state, executor } = caller.store;
  state.agreedVersion = version;
  setScriptMemory(state, 16 * MIB);
  caller.words('RPUSH', 'list', ...ELEMENTS);
  caller.call(LONG_STATUS);
  executor.execute(INTERNAL.openSession, [SESSION], caller);
  const before = state.digest.state;
  executor.isRequestLocal = hasClient;
  const reply = executor.begin(code, args, caller) as Reply;
  const digestWith = (expected: Reply, ...newScripts: string[]): string => {
    const digest = new Digest();
    digest.restore(before);
    for (const script of newScripts) digest.mixString(script);
    digest.mixReply(expected);
    digest.mix(state.revision);
    return digest.text;
  };
  return { reply, digest: state.digest.text, digestWith, counter: caller.call('GET n') };
}

test('replies that no client needs are hashed and discarded (RepliesAreBounded)', () => {
  const expected = [1, ...READS.map(() => ELEMENTS)];
  const request = transaction(['INCR n', ...READS]);
  const [local, remote] = [apply(request, true), apply(request, false)];
  assert.deepEqual(unpacked(local.reply), expected);
  assert.equal(local.digest, local.digestWith(expected));
  assert.equal(remote.digest, local.digest);
  assert.ok(heapBytes(local.reply) < MIB / 2);
  assert.ok(heapBytes(remote.reply) < 1024);
});

test('the digest does not depend on the client if something else enters it before the replies', () => {
  for (const request of [transaction([...READS, 'EVAL return(1) 0']), once(transaction(READS))])
    assert.equal(apply(request, false).digest, apply(request, true).digest);
});

test('a transaction whose replies are too long to hold is rolled back on every replica', () => {
  for (const hasClient of [true, false]) {
    const { reply, counter } = apply(transaction(TOO_LONG), hasClient);
    assert.ok(reply instanceof ErrorReply);
    assert.match(
      reply.message,
      /rolled back and has changed nothing, because its replies exceeded 37748736 /,
    );
    assert.equal(counter, null);
  }
});

test('searches may use the whole memory budget, although they are held in both protocols', () => {
  const caller = new Caller();
  setScriptMemory(caller.store.state, 16 * MIB);
  caller.call('FT.CREATE index SCHEMA n NUMERIC');
  for (let index = 100; index < 200; index += 1) caller.words('HSET', `d${index}`, 't', 'x'.repeat(1000));
  // Each reply is charged about 103 KB, so these are 99 % of the budget.
  const { code, args } = transaction(Array.from({ length: 161 }, () => 'FT.SEARCH index * LIMIT 0 100'));
  for (const kind of [code, INTERNAL.readExec]) {
    const replies = caller.store.executor.execute(kind, args, caller) as ProtocolReply[];
    assert.equal(((replies[160] as ProtocolReply).resp2 as Reply[]).length, 201);
  }
});

test('at version 6, it takes effect with the usual digest, and only its last long replies are dropped', () => {
  const [local, remote] = [apply(transaction(TOO_LONG), true, 6), apply(transaction(TOO_LONG), false, 6)];
  assert.deepEqual([local.counter, remote.counter], ['2', '2']);
  assert.equal(local.digest, local.digestWith(TOO_LONG_REPLIES));
  assert.equal(remote.digest, local.digest);
  const replies = unpacked(local.reply) as Reply[];
  assert.deepEqual([replies.length, replies[0], replies[35], replies[41]], [42, 1, STATUS, 2]);
  assert.match((replies[36] as ErrorReply).message, /^ERR the transaction was executed, but this reply/);
});

test('at version 6, the digest is the usual one if something enters it after the limit was passed', () => {
  const numbers = [-1, 2 ** 53 - 1, 128, '\u00ff'];
  const script = "return{-1,2^53-1,128,'\\255'}";
  const request = transaction([...TOO_LONG, ...READS, `EVAL ${script} 0`]);
  const expected = [...TOO_LONG_REPLIES, ...READS.map(() => ELEMENTS), numbers];
  for (const hasClient of [true, false]) {
    const plain = apply(request, hasClient, 6);
    assert.equal(plain.digest, plain.digestWith(expected, script));
  }
  const wrapped = apply(once(request), false, 6);
  assert.equal(wrapped.digest, wrapped.digestWith([0, expected], script));
});

test('at version 6, replies that are too many to record are hashed early (RepliesAreBounded)', () => {
  // Each is recorded in about 17 KB, and 2 MiB are available.
  const reads = Array.from({ length: 200 }, () => 'LRANGE list 0 -1');
  const expected = [...TOO_LONG_REPLIES, ...reads.map(() => ELEMENTS)];
  const wrapped = apply(once(transaction([...TOO_LONG, ...reads])), false, 6);
  assert.equal(wrapped.digest, wrapped.digestWith([0, expected]));

  const withNewScript = transaction([...TOO_LONG, ...reads, 'EVAL return(1) 0']);
  assert.equal(apply(withNewScript, false, 6).digest, apply(withNewScript, true, 6).digest);
});

test('a text that a reply repeats counts once against the limit', () => {
  const script = "local s, t = string.rep('x', 4000), {} for i = 1, 2000 do t[i] = {{ok=s}, {err=s}} end";
  const source = `${script} return t`.replaceAll(' ', '\t');
  const text = 'x'.repeat(4000);
  const pairs = Array.from({ length: 2000 }, () => [new Status(text), new ErrorReply(text)]);
  const request = transaction(['INCR n', ...Array.from({ length: 3 }, () => `EVAL ${source} 0`)]);
  const [local, remote] = [apply(request, true), apply(request, false)];
  assert.deepEqual(unpacked(local.reply), [1, pairs, pairs, pairs]);
  assert.equal(local.digest, local.digestWith([1, pairs, pairs, pairs], source));
  assert.equal(remote.digest, local.digest);
});
