import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Double,
  isAggregate,
  KeyedReply,
  MapReply,
  PackedReply,
  PairsReply,
  ProtocolReply,
  type Reply,
  SetReply,
  takeMembers,
} from '../../../lib/redis/reply.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { encodeReply } from '../../servers/resp/wire/encoder.ts';
import { piecesOf } from '../../servers/resp/wire/reply-pieces.ts';
import { Digest } from '../state/digest.ts';
import { heapBytes, textBytes } from './reply-bytes.ts';
import { packed, packedOfText, unpacked } from './reply-packer.ts';
import { replyText, replyTextLength } from './reply-text.ts';
import { anyReply } from './reply.arbitrary.ts';

function digestOf(reply: Reply): string {
  const digest = new Digest();
  digest.mixReply(reply);
  return digest.text;
}

function assertIndistinguishable(plain: Reply, pack: () => Reply): void {
  const text = replyText(plain, Infinity) ?? '';
  const compact = pack();
  assert.deepEqual(unpacked(compact), plain);
  assert.equal(digestOf(compact), digestOf(plain));
  assert.equal(textBytes(compact), textBytes(plain));
  assert.equal(replyTextLength(compact), text.length);
  assert.equal(replyText(compact, text.length), text);
  assert.equal(replyText(compact, text.length - 1), undefined);
  for (const protocol of [2, 3] as const) {
    assert.equal(encodeReply(compact, protocol), encodeReply(plain, protocol));
    assert.equal([...piecesOf(pack(), protocol)].join(''), encodeReply(plain, protocol));
  }
}

const names = (length: number): string[] => Array.from({ length }, (_, index) => `n${index}`);

const NESTED = new KeyedReply([
  ['set', new SetReply(names(5_000))],
  ['short', [1, null]],
  ['scores', new PairsReply(names(8_000).map((name, index) => [name, new Double(index / 4)]))],
  ['both', new ProtocolReply(names(3_000), new MapReply([[names(3_000), 'x'.repeat(100_000)]]))],
]);

test('packing changes nothing that a client, a session, a charge or the digest sees', async () => {
  await fc.assert(
    fc.property(anyReply.filter(isAggregate), (reply) => assertIndistinguishable(reply, () => packed(reply))),
  );
  assertIndistinguishable(NESTED, () => packed(NESTED));
});

test('a long kept reply is packed while it is parsed', () => {
  const reply = [0, names(40_000).map((name) => [name])];
  const text = replyText(reply, Infinity) ?? '';
  assertIndistinguishable(reply, () => packedOfText(text));
  assert.ok(heapBytes(packedOfText(text)) < 1.1 * text.length);
});

test('a packed reply takes about the memory of its text, at any depth', () => {
  assert.ok(heapBytes(packed(NESTED)) < 1.1 * (replyText(NESTED, Infinity) ?? '').length);
});

test('long elements are not copied, because that would briefly double their memory and save little', () => {
  const values = Array.from({ length: 40_000 }).fill('v'.repeat(4_000)) as string[];
  assert.ok(Array.isArray(packed(values)));
  assert.ok(packed(values.map((value) => value.slice(0, 100))) instanceof PackedReply);
});

test('a packed reply releases the parts that its last reader has passed', () => {
  const reply = packed(names(50_000));
  assert.ok(reply instanceof PackedReply);
  const wholeBytes = heapBytes(reply);
  assert.equal(takeMembers(reply).drop(40_000).next().value, 'n40000');
  assert.ok(heapBytes(reply) < wholeBytes / 3);
});
