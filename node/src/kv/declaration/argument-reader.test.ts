import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { argumentAt, ArgumentReader, catchRefusal, flag, readInteger, readText } from './argument-reader.ts';

const OPTIONS = { NX: flag, XX: flag, COUNT: readInteger, MATCH: readText };
const SYNTAX = { message: 'ERR syntax error' };
const NOT_AN_INTEGER = { message: 'ERR value is not an integer or out of range' };
const unknown = (word: string) => new ErrorReply(`ERR Unsupported option ${word}`);

function readerOf(text: string): ArgumentReader {
  return new ArgumentReader(text.split(' '));
}

test('arguments are read in order, and a missing or surplus one is a syntax error', () => {
  const reader = readerOf('a 9007199254740993 left b c d');
  assert.deepEqual(
    [
      reader.next(),
      reader.integer(),
      reader.keyword(['LEFT', 'RIGHT']),
      reader.accept('X'),
      reader.accept('B'),
    ],
    ['a', 9_007_199_254_740_993n, 'LEFT', false, true],
  );
  assert.throws(() => reader.end(), SYNTAX);
  assert.throws(() => reader.take(3), SYNTAX);
  assert.deepEqual(reader.rest(), ['c', 'd']);
  assert.throws(() => reader.next(), SYNTAX);
});

test('options come in any order and case, and the last value counts', () => {
  assert.deepEqual(readerOf('count 1 nx MATCH nx Count 2').options(OPTIONS), {
    COUNT: 2,
    NX: true,
    MATCH: 'nx',
  });
});

test('the first wrong option determines the error', () => {
  assert.throws(() => readerOf('COUNT x other').options(OPTIONS), NOT_AN_INTEGER);
  assert.throws(() => readerOf('other COUNT x').options(OPTIONS), SYNTAX);
  assert.throws(() => readerOf('COUNT').options(OPTIONS), SYNTAX);
  assert.throws(() => readerOf('constructor').options(OPTIONS), SYNTAX);
  assert.throws(() => readerOf('NX abc').options(OPTIONS, { unknown }), {
    message: 'ERR Unsupported option abc',
  });
});

test('an exclusive option may be repeated, but not combined with its rivals', () => {
  const rules = { exclusive: [['NX', 'XX']] } as const;
  assert.deepEqual(readerOf('NX COUNT 1 NX').options(OPTIONS, rules), { NX: true, COUNT: 1 });
  assert.throws(() => readerOf('NX COUNT 1 XX').options(OPTIONS, rules), SYNTAX);
});

test('leading options end at the first other argument', () => {
  const reader = readerOf('XX 1 NX');
  assert.deepEqual(reader.leadingOptions(OPTIONS), { XX: true });
  assert.deepEqual(reader.rest(), ['1', 'NX']);
});

test('a count has one error for a text that is not an integer and for an integer that is too small', () => {
  const invalid = new ErrorReply('ERR count should be greater than 0');
  assert.equal(readerOf('1').count(1, invalid), 1);
  assert.equal(readerOf('9223372036854775807').count(1, invalid), 2 ** 63);
  for (const text of ['0', '-1', '1.5', 'x'])
    assert.throws(() => readerOf(text).count(1, invalid), { message: invalid.message });
  assert.throws(() => new ArgumentReader([]).count(1, invalid), SYNTAX);
});

test('a double may be infinite, but not NaN', () => {
  const reader = readerOf('1.5 -inf nan');
  assert.deepEqual([reader.double(), reader.double()], [1.5, Number.NEGATIVE_INFINITY]);
  assert.throws(() => reader.double(), { message: 'ERR value is not a valid float' });
});

test('pairs take all remaining arguments, whose number must be even', () => {
  const reader = readerOf('a 1 b 2');
  assert.equal(reader.peek(), 'a');
  assert.deepEqual(reader.pairs(), [
    ['a', '1'],
    ['b', '2'],
  ]);
  assert.equal(reader.peek(), undefined);
  assert.throws(() => readerOf('a 1 b').pairs(), SYNTAX);
});

test('catchRefusal returns a refusal as its error reply, and lets other exceptions pass', () => {
  const missing = new ErrorReply('ERR missing');
  assert.equal(
    catchRefusal(() => readerOf('a').next(missing)),
    'a',
  );
  assert.equal(
    catchRefusal(() => new ArgumentReader([]).next(missing)),
    missing,
  );
  assert.throws(() => catchRefusal(() => BigInt('x')), SyntaxError);
});

test('an index beyond the arguments is a syntax error', () => {
  assert.equal(argumentAt(['a', ''], 1), '');
  assert.throws(() => argumentAt(['a', ''], 2), SYNTAX);
});
