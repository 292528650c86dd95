import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALL_SLOTS } from '../../lib/sharding/ownership.ts';
import { KeyCensus } from './key-census.ts';

/** It contains the key `bar`, but not `foo`. */
const LOWER_HALF = { first: 0, last: 8_191 };

test('a listing must contain the keys of its range that were acknowledged before it began', () => {
  const census = new KeyCensus();
  const acknowledge = census.beginWrite('foo');
  const begun = census.moment();
  acknowledge();
  census.check('G1', [], ALL_SLOTS, begun);
  census.check('G1', [], LOWER_HALF, census.moment());
  assert.throws(() => census.check('G1', [], ALL_SLOTS, census.moment()), /ListingIsComplete/);
});

test('a flush may have deleted any key until it is answered, and then exactly those of its range', () => {
  const census = new KeyCensus();
  const list = (...keys: string[]): void => census.check('G1', keys, ALL_SLOTS, census.moment());
  for (const key of ['foo', 'bar']) census.beginWrite(key)();
  const answer = census.beginFlush();
  list();
  list('foo', 'bar');
  answer(LOWER_HALF);
  census.beginFlush()(undefined);
  list('foo');
  assert.throws(() => list(), /ListingIsComplete/);
  assert.throws(() => list('foo', 'bar'), /FlushIsComplete/);
});

test('a flush of an uncertain range may have deleted more, but no key that its connection wrote later', () => {
  const census = new KeyCensus();
  const list = (...keys: string[]): void => census.check('G1', keys, ALL_SLOTS, census.moment());
  for (const key of ['foo', 'bar']) census.beginWrite(key)();
  const answer = census.beginFlush();
  const acknowledge = census.beginWrite('later');
  answer(LOWER_HALF, { possibleSlots: ALL_SLOTS, laterKey: 'later' });
  acknowledge();
  list('later');
  list('later', 'foo');
  assert.throws(() => list('later', 'bar'), /FlushIsComplete/);
  assert.throws(() => list(), /ListingIsComplete/);
});
