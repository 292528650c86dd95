import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Answers, answersOf, isKept } from './testing/answers.ts';
import { MENDED } from './testing/mended.ts';
import { LAST_RELEASE, recorded } from './testing/recorded.ts';

test('programs written against the last release get the answers that they got', async (t) => {
  const is = await answersOf(t);
  const was = recorded(LAST_RELEASE.name, 'answers.json') as Answers;
  const mended = MENDED[LAST_RELEASE.name] ?? {};
  const wrong: string[] = [];
  for (const port of Object.keys(was) as (keyof Answers)[]) {
    for (const [request, answer] of Object.entries(was[port])) {
      const name = `${port} ${request}`;
      if (isKept(answer, is[port][request]) === name in mended)
        wrong.push(`${name}: ${JSON.stringify(answer)} -> ${JSON.stringify(is[port][request])}`);
    }
  }
  assert.deepEqual(wrong, []);
});
