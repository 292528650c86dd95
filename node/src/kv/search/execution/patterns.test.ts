import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { PausedRead } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { STEP_COST } from '../../limits.ts';
import { Caller } from '../../testing/caller.ts';
import { Effort, PREPAID, withoutPauses } from '../../work/effort.ts';
import { COST_OF_WORK } from '../../work/long-work.ts';
import type { Pattern } from '../language/request.ts';
import { matchesInSteps } from './patterns.ts';

const matches = (pattern: Pattern, value: string): boolean =>
  withoutPauses(matchesInSteps(pattern, value, new Effort(PREPAID)));
const bytesOf = (characters: readonly string[]): string =>
  Buffer.from(characters.join('')).toString('latin1');
const word = fc.array(fc.constantFrom('a', 'b', 'é', 'è', '語'), { minLength: 1, maxLength: 7 });

function levenshtein(one: readonly string[], other: readonly string[]): number {
  let row = Array.from({ length: other.length + 1 }, (_, index) => index);
  for (const [index, character] of one.entries()) {
    const next = [index + 1];
    for (const [at, each] of other.entries())
      next.push(Math.min(next[at]! + 1, row[at + 1]! + 1, row[at]! + Number(each !== character)));
    row = next;
  }
  return row.at(-1)!;
}

test('a fuzzy word matches within its Levenshtein distance in characters', async () => {
  await fc.assert(
    fc.property(word, word, fc.integer({ min: 1, max: 3 }), (one, other, edits) => {
      const isMatch = matches({ text: bytesOf(one), place: 'fuzzy', edits }, bytesOf(other));
      assert.equal(isMatch, levenshtein(one, other) <= edits);
    }),
    { numRuns: 2000 },
  );
});

test('a wildcard pattern matches like its regular expression', async () => {
  const symbols = fc.array(fc.constantFrom('a', 'é', '?', '*', '*', '\\*'), { minLength: 1, maxLength: 5 });
  const value = fc.array(fc.constantFrom('a', 'é', 'è', '*'), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(symbols, value, (pattern, characters) => {
      const source = pattern.map((symbol) => ({ '?': '.', '*': '.*' })[symbol as string] ?? symbol).join('');
      const isMatch = matches({ text: bytesOf(pattern), place: 'wildcard' }, bytesOf(characters));
      assert.equal(isMatch, new RegExp(`^${source}$`, 'u').test(characters.join('')));
    }),
    { numRuns: 2000 },
  );
});

test('wildcards and fuzzy words pause within a document, and within one value', () => {
  const wildcard = `w'*${'a'.repeat(250)}b'`;
  const words = Array.from({ length: 1000 }, (_, number) => `${'a'.repeat(100)}${10_000 + number}`);
  const cases = [
    ['g', 'a'.repeat(20_000), `@g:{${wildcard}}`],
    ['t', 'a'.repeat(20_000), `@t:${wildcard}`],
    ['t', words.join(' '), `@t:%%%${'a'.repeat(100)}10000%%%`],
  ] as const;
  for (const [field, value, query] of cases) {
    const caller = new Caller();
    caller.call('FT.CREATE idx SCHEMA g TAG t TEXT');
    caller.words('HSET', 'a', field, value);
    const { executor, work } = caller.store;
    let before = work.total;
    const read = executor.beginRead(commandByName('FT.SEARCH')!.code, ['idx', query, 'DIALECT', '2'], caller);
    assert(read instanceof PausedRead);
    for (let isDone = false; !isDone; before = work.total) {
      isDone = read.resume(() => read.steps.next().done === true) !== false;
      assert(work.total - before <= (4 * STEP_COST) / COST_OF_WORK, `a step did ${work.total - before} work`);
    }
    read.close();
  }
});

test('a character has at most four bytes, so that its cost covers reading it', () => {
  assert.equal(matches({ text: '?', place: 'wildcard' }, bytesOf(['😀'])), true);
  assert.equal(matches({ text: `a${'\x80'.repeat(1000)}`, place: 'fuzzy', edits: 3 }, 'b'), false);
});
