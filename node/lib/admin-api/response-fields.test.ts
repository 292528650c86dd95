import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  alongWith,
  flag,
  listOf,
  nullable,
  nullAsUndefined,
  number,
  object,
  optional,
  type Parsed,
  parseResponse,
  text,
  withDefault,
} from './response-fields.ts';

const SHAPE = object({
  kept: nullable(number),
  converted: nullAsUndefined(number),
  defaulted: withDefault(number, 0),
  isSet: flag,
  parts: optional(listOf(object({ digest: optional(text), votes: alongWith('digest', number) }))),
});
const NULLS = { kept: null, converted: null };

test('null and missing fields get the values that their shapes declare', () => {
  const expected: Parsed<typeof SHAPE> = { kept: null, converted: undefined, defaulted: 0 };
  assert.deepEqual(parseResponse(SHAPE, NULLS), expected);
  assert.deepEqual(parseResponse(SHAPE, { ...NULLS, defaulted: null, isSet: false, parts: null }), expected);
  assert.deepEqual(parseResponse(SHAPE, { ...NULLS, isSet: true, unknown: 1 }), { ...expected, isSet: true });
});

test('a field that may be null must not be missing', () => {
  assert.throws(() => parseResponse(SHAPE, { kept: null }), {
    name: 'MalformedResponse',
    message: 'field "converted" must be a number: it is missing',
  });
});

test('a field that goes along with another is read only if the other is present', () => {
  const parts = [{ votes: 1 }, { digest: 'a', votes: 2 }];
  assert.deepEqual(parseResponse(SHAPE, { ...NULLS, parts }).parts, [{}, parts[1]]);
  assert.throws(() => parseResponse(SHAPE, { ...NULLS, parts: [{}, { digest: 'a' }] }), {
    message: 'field "parts.1.votes" must be a number: it is missing',
  });
});
