import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { ANNOUNCED_ARGUMENTS_MAX, ANNOUNCED_BULK_BYTES_MAX, LINE_BYTES_MAX } from '../limits.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { RequestParser } from './parser.ts';
import { request } from '../testing/raw-client.ts';
import type { Limit } from '../../../replica/request-limits.ts';

const BULK_BYTES_MAX = 9 * 2 ** 20;
const ARGUMENTS_MAX = 2 ** 20 + 5;
const REQUEST_BYTES_MAX = 17 * 2 ** 20;

const limit = (max: number): Limit => ({ max, text: String(max) });

function newParser(): RequestParser {
  return new RequestParser(() => ({
    argumentBytes: limit(BULK_BYTES_MAX),
    argumentCount: limit(ARGUMENTS_MAX),
    requestBytes: limit(REQUEST_BYTES_MAX),
  }));
}

/** Every request in these chunks as words, and the error at the end if there is one. */
function parseAll(chunks: readonly Buffer[]): { requests: string[][]; error: string } {
  const parser = newParser();
  const requests: string[][] = [];
  for (const [index, bytes] of chunks.entries()) {
    const chunk = Buffer.from(bytes);
    parser.feed(chunk);
    // The connection may be unable to take a request now: the parser has to keep what it has not parsed.
    const isParsedLater = index % 3 === 2 && index < chunks.length - 1;
    let parsed = isParsedLater ? 'more' : parser.next();
    while (parsed !== 'more') {
      if (parsed === 'error') return { requests, error: parser.error };
      if (parsed === 'tooLarge') requests.push([parser.name, parser.excess]);
      else requests.push([parser.name, ...parser.args]);
      parsed = parser.next();
    }
    parser.release();
    chunk.fill('*');
  }
  return { requests, error: '' };
}

function parseText(text: string): { requests: string[][]; error: string } {
  return parseAll([Buffer.from(text, 'latin1')]);
}

function splitAt(bytes: Buffer, positions: readonly number[]): Buffer[] {
  const ends = [...new Set(positions.map((position) => position % (bytes.length + 1)))];
  ends.push(bytes.length);
  ends.sort((a, b) => a - b);
  let start = 0;
  return ends.map((end) => {
    // A copy, like each chunk of a socket: the parser must not depend on the memory beside it.
    const part = Buffer.from(bytes.subarray(start, end));
    start = end;
    return part;
  });
}

const bytesAsText = fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
const words = fc.array(bytesAsText, { minLength: 1, maxLength: 6 });

test('requests of any bytes are parsed as they were sent, wherever the stream is split', async () => {
  await fc.assert(
    fc.property(
      fc.array(words, { maxLength: 8 }),
      fc.array(fc.nat(), { maxLength: 12 }),
      (sent, positions) => {
        const bytes = Buffer.from(sent.map((each) => request(...each)).join(''), 'latin1');
        assert.deepEqual(parseAll(splitAt(bytes, positions)), { requests: sent, error: '' });
      },
    ),
  );
});

test('a stream split after every byte parses the same', () => {
  const sent = [['SET', 'key', 'a\r\nb'], ['get', ''], ['PING']];
  const bytes = Buffer.from(`${sent.map((each) => request(...each)).join('')}ping  x\r\n\r\n*0\r\necho y\n`);
  const chunks = Array.from(bytes, (byte) => Buffer.from([byte]));
  assert.deepEqual(parseAll(chunks), { requests: [...sent, ['ping', 'x'], ['echo', 'y']], error: '' });
});

test('random bytes give the same requests or protocol error, wherever the stream is split', async () => {
  const pieces = fc.oneof(
    fc.constantFrom(
      '*',
      '$',
      '\r\n',
      '-1',
      '3',
      '*1\r\n$4\r\nPING\r\n',
      '"',
      "'",
      '\\x',
      ' ',
      '99999999999999999999',
    ),
    bytesAsText,
  );
  await fc.assert(
    fc.property(
      fc.array(pieces, { maxLength: 20 }),
      fc.array(fc.nat(), { maxLength: 8 }),
      (text, positions) => {
        const bytes = Buffer.from(text.join(''), 'latin1');
        assert.deepEqual(parseAll(splitAt(bytes, positions)), parseAll([bytes]));
      },
    ),
  );
});

test('a damaged request parses the same in one chunk as byte by byte', () => {
  const text = request('SET', '', 'ten bytes!') + request('GET', 'k');
  for (let at = 0; at < text.length; at += 1) {
    for (const inserted of ['', '0', '9', '-', '*', '$', '\r', '\n', 'x']) {
      for (const removed of [0, 1]) {
        const bytes = Buffer.from(text.slice(0, at) + inserted + text.slice(at + removed));
        assert.deepEqual(parseAll([bytes]), parseAll(Array.from(bytes, (byte) => Buffer.from([byte]))));
      }
    }
  }
});

test('complete requests keep their words, whatever their number, length and names', () => {
  const sent = [
    ...[255, 256, 257].map((length) => Array.from({ length }, (_, index) => 'w'.repeat(index))),
    ...[32_767, 32_768, 32_769].map((length) => ['ECHO', 'v'.repeat(length)]),
    ...Array.from({ length: 2_000 }, (_, index) => [`name${index % 1_000}`]),
  ];
  assert.deepEqual(parseText(sent.map((each) => request(...each)).join('')), { requests: sent, error: '' });
});

test('a large bulk string may come in many chunks', () => {
  const value = 'v'.repeat(BULK_BYTES_MAX);
  const bytes = Buffer.from(request('SET', 'k', value) + request('PING'), 'latin1');
  const chunks: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += 65_536) chunks.push(Buffer.from(bytes.subarray(at, at + 65_536)));
  const { requests } = parseAll(chunks);
  assert.equal(requests[0]?.[2], value);
  assert.deepEqual(requests[1], ['PING']);
});

test('the next chunk may come before the last request is taken', () => {
  const parser = newParser();
  parser.feed(Buffer.from('PING\r\nECHO'));
  parser.feed(Buffer.from(' a\r\n*1\r\n$4\r\nQ'));
  parser.feed(Buffer.from('UIT\r\n'));
  const names: string[] = [];
  while (parser.next() === 'request') names.push(parser.name);
  assert.deepEqual(names, ['PING', 'ECHO', 'QUIT']);
});

test('bytes is the length of the request on the wire', () => {
  const parser = newParser();
  const text = request('SET', 'key', 'value');
  parser.feed(Buffer.from(text + text));
  for (let i = 0; i < 2; i += 1) {
    assert.equal(parser.next(), 'request');
    assert.equal(parser.bytes, text.length);
  }
});

const REFUSED: readonly (readonly [string, string])[] = [
  ['*x\r\n', 'invalid multibulk length'],
  ['*01\r\n', 'invalid multibulk length'],
  ['*+1\r\n', 'invalid multibulk length'],
  ['*\r\n', 'invalid multibulk length'],
  [`*${ANNOUNCED_ARGUMENTS_MAX + 1}\r\n`, 'invalid multibulk length'],
  ['*99999999999999999999\r\n', 'invalid multibulk length'],
  [`*${'1'.repeat(LINE_BYTES_MAX + 1)}`, 'too big mbulk count string'],
  ['*1\r\n:4\r\n', "expected '$', got ':'"],
  ['*1\r\n$-1\r\n', 'invalid bulk length'],
  ['*1\r\n$\r\n', 'invalid bulk length'],
  ['*1\r\n$4x\r\n', 'invalid bulk length'],
  [`*1\r\n$${ANNOUNCED_BULK_BYTES_MAX + 1}\r\n`, 'invalid bulk length'],
  [`*1\r\n$${'1'.repeat(LINE_BYTES_MAX + 1)}`, 'too big bulk count string'],
  ['p'.repeat(LINE_BYTES_MAX + 1), 'too big inline request'],
  ['SET a "b\r\n', 'unbalanced quotes in request'],
  ['SET a "b"c\r\n', 'unbalanced quotes in request'],
  ["SET a 'b\r\n", 'unbalanced quotes in request'],
];

for (const [text, error] of REFUSED) {
  test(`${JSON.stringify(text.slice(0, 30))} is refused: ${error}`, () => {
    assert.deepEqual(parseText(`PING\r\n${text}`), { requests: [['PING']], error });
  });
}

const LONG = 'v'.repeat(BULK_BYTES_MAX);

/** Requests over a limit, with the name that the parser keeps, and its explanation. */
const TOO_LARGE: readonly (readonly [string, string, string])[] = [
  [
    request('SET', 'k', `${LONG}x`),
    'SET',
    `argument 2 has ${BULK_BYTES_MAX + 1} bytes, the limit is ${BULK_BYTES_MAX}`,
  ],
  [
    request('MSET', 'a', LONG, 'b', LONG),
    'MSET',
    `it has more than ${REQUEST_BYTES_MAX} bytes in all, which is the limit`,
  ],
  [request(`${LONG}x`, 'k'), '', `its name has ${BULK_BYTES_MAX + 1} bytes, the limit is ${BULK_BYTES_MAX}`],
  [
    `*${ARGUMENTS_MAX + 1}\r\n$3\r\nDEL\r\n${'$1\r\nk\r\n'.repeat(ARGUMENTS_MAX)}`,
    'DEL',
    `it has ${ARGUMENTS_MAX + 1} arguments, the limit is ${ARGUMENTS_MAX}`,
  ],
];

test('the parser skips a request over a limit, and continues with the next', () => {
  for (const [text, name, excess] of TOO_LARGE) {
    const bytes = Buffer.from(`PING\r\n${text}${request('ECHO', 'x')}`, 'latin1');
    const expected = { requests: [['PING'], [name, excess], ['ECHO', 'x']], error: '' };
    assert.deepEqual(parseAll([bytes]), expected);
    const chunks: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += 65_521) chunks.push(bytes.subarray(at, at + 65_521));
    assert.deepEqual(parseAll(chunks), expected);
  }
});

test('the parser keeps nothing of a request over a limit, and reports it after the last byte', () => {
  const parser = newParser();
  const bytes = Buffer.from(request('SET', 'k', `${LONG}x`, 'EX', '10'), 'latin1');
  for (let at = 0; at < bytes.length - 1; at += 1_000) {
    parser.feed(bytes.subarray(at, Math.min(at + 1_000, bytes.length - 1)));
    assert.equal(parser.next(), 'more');
    assert.ok(parser.heldBytes < 1_000 && parser.requestBytes < 1_000);
  }
  parser.feed(bytes.subarray(-1));
  assert.equal(parser.next(), 'tooLarge');
});

test('counts below one are skipped, as Redis does', () => {
  assert.deepEqual(parseText('*0\r\n*-5\r\nPING\r\n').requests, [['PING']]);
});

const INLINE: readonly (readonly [string, readonly string[]])[] = [
  ['set  a\tb', ['set', 'a', 'b']],
  [String.raw`set "a b" 'c d'`, ['set', 'a b', 'c d']],
  [String.raw`set "\x00\xfF\n\r\t\b\a\"\\\q\x0g"`, ['set', '\0\xff\n\r\t\b\x07"\\qx0g']],
  [String.raw`set 'a\'b\n'`, ['set', String.raw`a'b\n`]],
  ['""', ['']],
  ['set pre"quoted"', ['set', 'prequoted']],
  ['   ', []],
];

for (const [line, parsed] of INLINE) {
  test(`inline ${JSON.stringify(line)} is ${JSON.stringify(parsed)}`, () => {
    const requests = parsed.length === 0 ? [] : [[...parsed]];
    assert.deepEqual(parseText(`${line}\r\n`), { requests, error: '' });
  });
}

test('an unfinished request takes no more memory than its bytes, however slowly they come', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const takenBytes = (): number => {
    collectGarbage();
    return process.memoryUsage().arrayBuffers;
  };
  const before = takenBytes();
  const parsers = Array.from({ length: 500 }, () => newParser());
  for (const text of ['*2\r\n$4\r\nEC', 'HO\r', '\n$', '1']) {
    for (const parser of parsers) {
      parser.feed(Buffer.from(text));
      assert.equal(parser.next(), 'more');
      parser.release();
      // Simulates other allocations of the process in the meantime.
      Buffer.allocUnsafe(30_000);
    }
  }
  await eventually(
    'the clients hold less than 4 KiB each',
    () => takenBytes() - before < parsers.length * 4096 || undefined,
  );
  assert.ok(parsers.every((parser) => parser.heldBytes > 0));
});

test('an idle parser does not keep the arguments of its last request in memory', () => {
  const parser = new RequestParser(() => assert.fail('the request is small'));
  parser.feed(Buffer.from('*2\r\n$4\r\nECHO\r\n$5\r\nhello\r\n'));
  assert.equal(parser.next(), 'request');
  const { args } = parser;
  assert.equal(parser.next(), 'more');
  assert.deepEqual([args, parser.args], [['hello'], []]);
});
