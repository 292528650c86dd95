import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { encodeAsUser } from './as-user-command.ts';
import { INTERNAL } from './internal-codes.ts';
import { CommandPacker, decodeTransaction, encodeTransaction, type QueuedCommand } from './multi-exec.ts';
import { decodeUploaded, encodedBytes, piecesOf, requestMemoryBytes } from './uploaded-request.ts';

const MIB = 2 ** 20;
const bytes = fc
  .uint8Array({ maxLength: 300, size: 'max' })
  .map((each) => Buffer.from(each).toString('latin1'));
const words = fc.array(fc.oneof(bytes, fc.constantFrom('', 'a')), { maxLength: 8 });

function packed(commands: readonly QueuedCommand[]): QueuedCommand[] {
  const packer = new CommandPacker();
  for (const { code, args } of commands) assert.ok(packer.add(code, args));
  const entry = packer.peek();
  return entry === undefined ? [] : [entry];
}

test('arguments come back unchanged from pieces of any size', async () => {
  await fc.assert(
    fc.property(
      words,
      fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 700 })),
      (args, size) => {
        const pieces = [...piecesOf(args, size)];
        assert.ok(pieces.slice(0, -1).every(({ length }) => length === size));
        assert.ok(pieces.every(({ length }) => length > 0 && length <= size));
        const whole = Buffer.from(pieces.join(''), 'latin1');
        assert.equal(whole.length, encodedBytes(args));
        assert.deepEqual(decodeUploaded(whole), args);
      },
    ),
  );
});

test('the sender uses its own arguments instead of copies, unless encoding has changed them', () => {
  const whole = Buffer.from([...piecesOf(['one', 'tw\u016f'], 100)].join(''), 'latin1');
  assert.deepEqual(decodeUploaded(whole, ['ONE', 'tw\u016f']), ['ONE', 'two']);
});

test('packed commands are not all decoded at once', () => {
  const entries = packed(Array.from({ length: 5_000 }, (_, index) => ({ code: 2, args: [`k${index}`] })));
  const args = encodeTransaction([], 0, Array.from({ length: 200 }, () => entries).flat());
  const before = process.memoryUsage().heapUsed;
  const { commands } = decodeTransaction(args);
  assert.ok(process.memoryUsage().heapUsed - before < 10 * MIB);
  assert.equal(commands.length, 1_000_000);
});

test('a transaction has the same commands whether or not some are packed', async () => {
  const command = fc
    .tuple(fc.integer({ min: 256, max: 1023 }), words)
    .map(([code, args]) => ({ code, args }));
  const commands = fc.array(command, { maxLength: 5 });
  await fc.assert(
    fc.property(commands, commands, commands, (first, second, third) => {
      const args = encodeTransaction([{ key: '0', revision: 0 }], 7, [...first, ...packed(second), ...third]);
      const decoded = decodeTransaction(args).commands;
      assert.deepEqual([...decoded], [...first, ...second, ...third]);
      assert.equal(decoded.length, first.length + second.length + third.length);
    }),
  );
});

test('the memory of a request includes its packed commands, also inside a wrapper', () => {
  const entries = packed(Array.from({ length: 1_000 }, () => ({ code: 2, args: ['k', 'v'] })));
  const args = encodeAsUser({ user: 'u', proof: 'p' }, INTERNAL.exec, encodeTransaction([], 0, entries));
  assert.ok(requestMemoryBytes(INTERNAL.asUser, args, false) > 100_000);
});

test('a request that an older release accepted fits the smallest memory budget', () => {
  const members = Array.from({ length: 1_000_000 }, () => '12345678');
  assert.ok(requestMemoryBytes(320, members, false) <= 16 * MIB);
  assert.ok(requestMemoryBytes(320, members, true) > 48_000_000);
});
