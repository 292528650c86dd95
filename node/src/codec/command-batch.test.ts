/** Tests that commands collected in bundles and batches are read back one by one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Corruption } from '../../lib/errors.ts';
import * as fc from '../../lib/testing/fast-check.ts';
import {
  type BatchHeader,
  BatchReader,
  encodeBatch,
  bundleHeader,
  BundleWriter,
  checkBundle,
  someCommand as hasCommand,
} from './command-batch.ts';
import { record, someBallot, uint48 } from './codec.arbitrary.ts';

interface Command {
  readonly code: number;
  readonly args: readonly string[];
}

/** `kv.nop` has no arguments of its own. */
const NOP = 205;

const latin1 = fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
const someCommand: fc.Arbitrary<Command> = record({
  code: fc.integer({ min: 1, max: 255 }),
  args: fc.array(latin1, { maxLength: 4 }),
}).map(({ code, args }) => ({ code, args: code === NOP ? [] : args }));
const someBundles = fc.array(
  record({ process: uint48, first: uint48, commands: fc.array(someCommand, { maxLength: 5 }) }),
  { maxLength: 4 },
);
const someHeader: fc.Arbitrary<BatchHeader> = record({
  tag: someBallot,
  stampMs: uint48,
  number: uint48,
  expire: fc.boolean(),
});

function sealed(process: number, first: number, commands: readonly Command[]): Uint8Array {
  const writer = new BundleWriter(process);
  for (const { code, args } of commands) writer.add(code, args);
  assert.equal(writer.count, commands.length);
  return writer.seal(first);
}

function readAll(bytes: Uint8Array): unknown {
  const reader = new BatchReader(bytes);
  const bundles: unknown[] = [];
  while (reader.nextBundle()) {
    const commands: Command[] = [];
    const { process, firstRequest: first, requests } = reader;
    while (reader.nextCommand()) commands.push({ code: reader.code, args: reader.args });
    bundles.push({ process, first, requests, commands });
  }
  return { header: reader.header, bundles };
}

/** Returns what was read, or undefined if the bytes are rejected. Any other error fails the test. */
function readOrRefuse(bytes: Uint8Array): unknown {
  try {
    return readAll(bytes);
  } catch (error) {
    assert(error instanceof Corruption, String(error));
    return undefined;
  }
}

test('a batch comes back as it was made, bundle by bundle and command by command', async () => {
  await fc.assert(
    fc.property(someHeader, someBundles, (header, bundles) => {
      const { bytes } = encodeBatch(
        header,
        bundles.map(({ process, first, commands }) => sealed(process, first, commands)),
      );
      assert.deepEqual(readAll(bytes), {
        header,
        bundles: bundles.map((bundle) => ({ ...bundle, requests: bundle.commands.length })),
      });
    }),
  );
});

test('a bookkeeping command is written as kv.nop with arguments, and is read back as itself', () => {
  const commands = [
    { code: 221, args: ['x'] },
    { code: NOP, args: [] },
  ];
  const bundle = sealed(1, 1, commands);
  assert.equal(
    Buffer.from(bundle).toString('hex', 20),
    ['cd', '02000000', '03000000', '323231', '01000000', '78', 'cd', '00000000'].join(''),
  );
  const header = { tag: { round: 1, replica: 1 }, stampMs: 0, number: 1, expire: false };
  assert.deepEqual(readAll(encodeBatch(header, [bundle]).bytes), {
    header,
    bundles: [{ process: 1, first: 1, requests: 2, commands }],
  });
});

test('bundles can be skipped without reading their commands', () => {
  const { bytes } = encodeBatch({ tag: { round: 1, replica: 1 }, stampMs: 0, number: 1, expire: false }, [
    sealed(1, 1, [{ code: 1, args: ['a'] }]),
    sealed(2, 9, [{ code: 2, args: [] }]),
  ]);
  const reader = new BatchReader(bytes);
  assert.equal(reader.nextBundle(), true);
  assert.equal(reader.nextBundle(), true);
  assert.deepEqual([reader.process, reader.firstRequest], [2, 9]);
  assert.equal(reader.nextCommand(), true);
  assert.equal(reader.code, 2);
  assert.equal(reader.nextCommand(), false);
  assert.equal(reader.nextBundle(), false);
  assert.equal(reader.nextBundle(), false);
});

test('a batch that is cut short is refused, or ends between two bundles', async () => {
  await fc.assert(
    fc.property(someHeader, someBundles, fc.nat(), (header, bundles, at) => {
      const parts = bundles.map(({ process, first, commands }) => sealed(process, first, commands));
      const { bytes } = encodeBatch(header, parts);
      const length = at % bytes.length;
      const read = readOrRefuse(bytes.subarray(0, length));
      const ends = parts.map((_, index) => encodeBatch(header, parts.slice(0, index)).bytes.length);
      assert.equal(read !== undefined, ends.includes(length));
    }),
    { numRuns: 1_000 },
  );
});

test('a batch with a flipped bit, or of noise, is read or refused, never more', async () => {
  await fc.assert(
    fc.property(someHeader, someBundles, fc.nat(), (header, bundles, at) => {
      const { bytes } = encodeBatch(
        header,
        bundles.map(({ process, first, commands }) => sealed(process, first, commands)),
      );
      const bit = at % (bytes.length * 8);
      bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      readOrRefuse(bytes);
    }),
    { numRuns: 2_000 },
  );
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), (noise) => {
      readOrRefuse(Buffer.concat([Buffer.from([1]), noise]));
    }),
    { numRuns: 2_000 },
  );
});

test('a command that claims more arguments than there are bytes is refused before room is made for them', () => {
  const bundle = sealed(1, 1, [{ code: 1, args: ['abc'] }]);
  const { bytes } = encodeBatch({ tag: { round: 1, replica: 1 }, stampMs: 0, number: 1, expire: false }, [
    bundle,
  ]);
  bytes.fill(0xff, 26 + 20 + 1, 26 + 20 + 5);
  const reader = new BatchReader(bytes);
  reader.nextBundle();
  assert.throws(() => reader.nextCommand(), new Corruption('a batch ends within a command'));
});

test('a batch of another version is refused', () => {
  const { bytes } = encodeBatch({ tag: { round: 1, replica: 1 }, stampMs: 0, number: 1, expire: false }, []);
  bytes[0] = 2;
  assert.throws(() => new BatchReader(bytes), new Corruption('a batch has version 2, this replica reads 1'));
  assert.throws(() => new BatchReader(new Uint8Array(0)), Corruption);
});

test('a bundle tells whose it is, and one of another length is refused', () => {
  const bundle = sealed(7, 100, [
    { code: 1, args: [] },
    { code: 2, args: ['x'] },
  ]);
  assert.deepEqual(bundleHeader(bundle), { process: 7, first: 100, count: 2 });
  for (const length of [0, 19, bundle.length - 1]) {
    assert.throws(() => bundleHeader(bundle.subarray(0, length)), Corruption);
  }
});

test('what has been sealed stays as it is while the writer continues, also beyond its first buffer', () => {
  const writer = new BundleWriter(1);
  const large = 'x'.repeat(100_000);
  writer.add(1, [large]);
  assert.equal(writer.bytes, 20 + 5 + 4 + large.length);
  const first = writer.seal(1);
  assert.deepEqual([writer.count, writer.bytes], [0, 20]);
  for (let index = 0; index < 30; index += 1) writer.add(2, [large]);
  const second = writer.seal(2);
  writer.add(3, ['y'.repeat(1000)]);
  const { bytes: batch } = encodeBatch(
    { tag: { round: 1, replica: 1 }, stampMs: 0, number: 1, expire: false },
    [first, second],
  );
  const reader = new BatchReader(batch);
  reader.nextBundle();
  reader.nextCommand();
  assert.deepEqual([reader.code, reader.args], [1, [large]]);
  reader.nextBundle();
  let commands = 0;
  while (reader.nextCommand()) commands += 1;
  assert.deepEqual([commands, reader.args], [30, [large]]);
});

function skipName(code: number, args: { skip(count: number): void }): number {
  if (code === 300) args.skip(1);
  return 0;
}

test('short arguments that differ in one byte or only in length are not mistaken for each other', () => {
  const args: string[] = [];
  for (let length = 0; length <= 66; length += 1) {
    const zeros = '\0'.repeat(length);
    args.push(zeros, zeros);
    for (let at = 0; at < length; at += 1)
      args.push(`${zeros.slice(0, at)}\xff${zeros.slice(at + 1)}`, zeros, '');
  }
  const writer = new BundleWriter(1);
  writer.add(2, args);
  const header = { tag: { round: 1, replica: 1 }, stampMs: 1, number: 1, expire: false };
  const reader = new BatchReader(encodeBatch(header, [writer.seal(1)]).bytes);
  assert.ok(reader.nextBundle() && reader.nextCommand());
  assert.deepEqual(reader.args, args);
});

test('looking ahead finds the short keys of all bundles, part by part, and leaves the commands to be read', () => {
  const writer = new BundleWriter(1);
  const commands: [number, string[]][] = [
    [2, ['a', 'value']],
    [3, []],
    [300, ['name', 'b']],
    [2, ['c'.repeat(1_000), 'value']],
  ];
  const bundles = Array.from({ length: 50 }, () => {
    for (const [code, args] of commands) writer.add(code, args);
    return writer.seal(1);
  });
  const header = { tag: { round: 1, replica: 1 }, stampMs: 1, number: 1, expire: false };
  const reader = new BatchReader(encodeBatch(header, bundles).bytes);
  const keys: string[] = [];
  while (reader.nextBundle()) {
    for (const command of commands) {
      if (reader.hasUnseenKeys) keys.push(...reader.likelyKeys(skipName).keys);
      reader.nextCommand();
      assert.deepEqual([reader.code, reader.args], command);
    }
  }
  assert.equal(keys.join(''), 'ab'.repeat(50));
});

test('a long bundle becomes a batch without a copy, and a second batch of it leaves the first one unchanged', () => {
  const writer = new BundleWriter(7);
  const value = 'v'.repeat(100_000);
  writer.add(1, ['key', value]);
  const bundle = writer.seal(1);
  const headers = [1, 2].map((round) => ({
    tag: { round, replica: 3 },
    stampMs: 5,
    number: 2,
    expire: false,
  }));
  const batches = headers.map((header) => encodeBatch(header, [bundle]).bytes);
  writer.add(1, ['other', 'w'.repeat(100_000)]);
  writer.seal(2);
  assert.ok(batches[0]?.buffer === bundle.buffer);
  for (const [index, batch] of batches.entries()) {
    const reader = new BatchReader(batch);
    assert.deepEqual(reader.header, headers[index]);
    assert.ok(reader.nextBundle() && reader.nextCommand());
    assert.deepEqual(reader.args, ['key', value]);
    assert.equal(reader.nextBundle(), false);
  }
});

test('a session tag belongs to one command, and everything that walks a bundle steps over it', () => {
  const tag = { handle: 1, position: 2 ** 48 - 1, previous: 3, confirmed: 4 };
  const writer = new BundleWriter(1);
  writer.addTag(tag);
  writer.add(300, ['first']);
  writer.add(2, ['second']);
  const bundle = writer.seal(1);
  assert.equal(
    checkBundle(bundle, (code) => code),
    302,
  );
  assert.ok(hasCommand(bundle, (code) => code === 300));
  const header = { tag: { round: 1, replica: 1 }, stampMs: 0, number: 1, expire: false };
  const reader = new BatchReader(encodeBatch(header, [bundle]).bytes);
  reader.nextBundle();
  assert.deepEqual(reader.likelyKeys(() => 0).keys, ['first', 'second']);
  const read: unknown[] = [];
  while (reader.nextCommand()) read.push([reader.sessionTag, reader.code, ...reader.args]);
  assert.deepEqual(read, [
    [tag, 300, 'first'],
    [undefined, 2, 'second'],
  ]);
});
