import assert from 'node:assert/strict';
import { test } from 'node:test';
import { combined, compareContents, outvoted } from './content-comparison.ts';

function verdictsOf(...digests: readonly (string | undefined)[]): ReturnType<typeof compareContents> {
  const answers = digests.map((digest, index) => [`r${index}`, { digest, reason: 'no answer' }] as const);
  return compareContents(new Map(answers), digests.length === 1);
}

function statesOf(...digests: readonly (string | undefined)[]): string[] {
  return [...verdictsOf(...digests).values()].map(({ state }) => state);
}

test('contents are the same only if another replica has the same digest', () => {
  assert.deepEqual(statesOf('a', 'a', undefined), ['same', 'same', 'unknown']);
  assert.deepEqual(statesOf('a', undefined, undefined), ['unknown', 'unknown', 'unknown']);
  assert.deepEqual(statesOf('a', 'b', undefined), ['different', 'different', 'unknown']);
  assert.deepEqual(statesOf('a'), ['alone']);
});

test('a replica is named as the wrong one only against a majority', () => {
  assert.deepEqual(outvoted(verdictsOf('a', 'b', 'a')), ['r1']);
  assert.deepEqual(outvoted(verdictsOf('a', 'b', undefined)), []);
  assert.deepEqual(outvoted(verdictsOf('a', 'b', 'c')), []);
});

test('a difference in either digest counts, and contents that were not compared are not called the same', () => {
  const history = { id: 'r0', slot: 1, digest: 'x', reason: '' };
  const stateOf = (one: 'same' | 'different' | 'unknown', other: typeof one): string =>
    combined({ ...history, state: one }, { state: other, digest: 'y', reason: '' }).state;
  assert.equal(stateOf('different', 'same'), 'different');
  assert.equal(stateOf('unknown', 'different'), 'different');
  assert.equal(stateOf('same', 'unknown'), 'unknown');
});
