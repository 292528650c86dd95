import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../testing/fast-check.ts';
import { InvalidResp, LINE_BYTES_MAX, RespReader, type ValueBuilder } from './resp-reader.ts';

type Tree = null | readonly [type: string, content: string | readonly Tree[]];

/** A value, and one way to send it. */
interface Sample {
  readonly wire: string;
  readonly tree: Tree;
}

interface Outcome {
  /** Each value, with the offset of its end in the whole input. */
  readonly values: [Tree, number][];
  readonly error?: string;
}

const TREES: ValueBuilder<Tree> = {
  nil: null,
  scalar: (type, text) => [type, text],
  aggregate: (type, items) => [type, items],
};

/** Splits the input into chunks, using the given sizes in rotation. */
function readAll(wire: string, sizes = [Infinity], accepts: 'replies' | 'commands' = 'replies'): Outcome {
  const bytes = Buffer.from(wire, 'latin1');
  const reader = new RespReader(TREES, accepts);
  const values: Outcome['values'] = [];
  try {
    for (let start = 0, index = 0; start < bytes.length; index += 1) {
      const cursor = { buffer: bytes.subarray(start, start + (sizes[index % sizes.length] ?? 1)), at: 0 };
      for (let value = reader.read(cursor); value !== undefined; value = reader.read(cursor))
        values.push([value, start + cursor.at]);
      assert.equal(cursor.at, cursor.buffer.length);
      start += cursor.at;
    }
  } catch (error) {
    if (!(error instanceof InvalidResp)) throw error;
    return { values, error: error.message };
  }
  return { values };
}

const binary = fc.string({ unit: fc.constantFrom(...'\r\n$*-01a \0\xff'.split('')), maxLength: 30 });
const oneLine = binary.map((text) => text.replaceAll(/[\r\n]/g, ''));
const digits = fc.bigInt().map(String);
const chunkSizes = fc
  .tuple(fc.integer({ min: 1, max: 40 }), fc.array(fc.nat(9)))
  .map(([one, more]) => [one, ...more]);

function lines(marker: string, type: string, texts: fc.Arbitrary<string>): fc.Arbitrary<Sample> {
  return texts.map((text) => ({ wire: `${marker}${text}\r\n`, tree: [type, text] }));
}

function bulks(marker: string, type: string, format = ''): fc.Arbitrary<Sample> {
  return binary.map((text) => ({
    wire: `${marker}${format.length + text.length}\r\n${format}${text}\r\n`,
    tree: [type, text],
  }));
}

function aggregate(marker: string, type: string, count: number, items: readonly Sample[]): Sample {
  return {
    wire: `${marker}${count}\r\n${items.map(({ wire }) => wire).join('')}`,
    tree: [type, items.map(({ tree }) => tree)],
  };
}

const { sample } = fc.letrec<{ sample: Sample }>((tie) => {
  const items = fc.array(tie('sample'), { maxLength: 3 });
  const pairs = fc.array(fc.tuple(tie('sample'), tie('sample')), { maxLength: 2 });
  return {
    sample: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('$-1\r\n', '*-1\r\n', '_\r\n').map((wire) => ({ wire, tree: null })),
      lines('+', 'status', oneLine),
      lines('-', 'error', oneLine),
      lines(':', 'integer', digits),
      lines('(', 'integer', digits),
      lines(',', 'double', fc.constantFrom('1.5', '-inf', '1e300')),
      lines('#', 'boolean', fc.constantFrom('t', 'f')),
      bulks('$', 'string'),
      bulks('!', 'error'),
      bulks('=', 'verbatim', 'txt:'),
      items.map((all) => aggregate('*', 'array', all.length, all)),
      items.map((all) => aggregate('~', 'set', all.length, all)),
      items.map((all) => aggregate('>', 'push', all.length, all)),
      pairs.map((all) => aggregate('%', 'map', all.length, all.flat())),
      fc.tuple(pairs, tie('sample')).map(([all, { wire, tree }]) => ({
        wire: aggregate('|', 'attribute', all.length, all.flat()).wire + wire,
        tree,
      })),
    ),
  };
});

test('RespReader reads every value and stops at its end, however the input is split', async () => {
  await fc.assert(
    fc.property(fc.array(sample), chunkSizes, (samples, sizes) => {
      let end = 0;
      const values = samples.map(({ wire, tree }) => [tree, (end += wire.length)]);
      assert.deepEqual(readAll(samples.map(({ wire }) => wire).join(''), sizes), { values });
    }),
    { numRuns: 500 },
  );
});

test('RespReader returns nothing for a value that is cut off', async () => {
  await fc.assert(
    fc.property(sample, fc.nat(), chunkSizes, ({ wire }, cut, sizes) => {
      assert.deepEqual(readAll(wire.slice(0, cut % wire.length), sizes), { values: [] });
    }),
  );
});

test('RespReader gives damaged input the same values and error, however it is split', async () => {
  const damaged = fc
    .tuple(sample, fc.nat(), fc.nat(3), binary)
    .map(([{ wire }, place, removed, inserted]) => {
      const at = place % wire.length;
      return wire.slice(0, at) + inserted + wire.slice(at + removed);
    });
  const modes = fc.constantFrom('replies', 'commands');
  await fc.assert(
    fc.property(damaged, chunkSizes, modes, (wire, sizes, accepts) => {
      assert.deepEqual(readAll(wire, sizes, accepts), readAll(wire, [Infinity], accepts));
    }),
    { numRuns: 1_000 },
  );
});

test('RespReader says what is wrong with invalid replies', () => {
  const errors = {
    'HTTP/1.1 400 Bad Request\r\n': /needs the type of a reply here, not "HTTP\/1.1 400 Bad Request"$/,
    '\r\n': /needs the type of a reply here, not ""$/,
    '$\r\n': /needs \$ and a length here, not "\$"$/,
    '$-2\r\n': /needs \$ and a length/,
    '*1e3\r\n': /needs \* and a length/,
    '%-1\r\n': /needs % and a length/,
    '$524288001\r\n': /needs \$ and a length/,
    '$1\r\nab\r\n': /does not end after the 1 bytes that its header declares$/,
  };
  for (const [wire, error] of Object.entries(errors)) assert.match(readAll(wire).error ?? '', error);
  assert.match(readAll('+'.repeat(LINE_BYTES_MAX + 1), [65_536]).error ?? '', /a line is longer than/);
});

test('RespReader accepts only arrays of bulk strings as commands, with CRLF or LF', () => {
  const ping = ['array', [['string', 'PING']]];
  assert.deepEqual(readAll('*1\r\n$4\r\nPING\r\n*1\n$4\nPING\n', [5], 'commands'), {
    values: [
      [ping, 14],
      [ping, 25],
    ],
  });
  for (const wire of ['+OK\r\n', '$1\r\na\r\n', '*-1\r\n'])
    assert.match(readAll(wire, [5], 'commands').error ?? '', /needs \* and a length/);
  for (const wire of ['*1\r\n:1\r\n', '*1\r\n*0\r\n', '*1\r\n$-1\r\n'])
    assert.match(readAll(wire, [5], 'commands').error ?? '', /needs \$ and a length/);
});

test('RespReader builds each item once, even if a large reply arrives in small chunks', () => {
  const count = 50_000;
  const bytes = Buffer.from(`*${count}\r\n${'$3\r\nabc\r\n'.repeat(count)}`);
  let built = 0;
  const reader = new RespReader({
    nil: 0,
    scalar: () => (built += 1),
    aggregate: (_, items) => items.length,
  });
  let length: number | undefined;
  for (let at = 0; at < bytes.length; at += 7)
    length = reader.read({ buffer: bytes.subarray(at, at + 7), at: 0 });
  assert.deepEqual([length, built], [count, count]);
});

test('RespReader reads deeply nested replies without overflowing the stack', () => {
  assert.equal(readAll(`${'*1\r\n'.repeat(100_000)}:1\r\n`).values.length, 1);
});
