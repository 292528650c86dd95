import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RELEASES } from '../testing/releases.ts';
import { type Answers, answersOf, isKept } from './testing/answers.ts';
import { MENDED } from './testing/mended.ts';
import { recorded } from './testing/recorded.ts';

test('programs written against a release get the answers that they got', async (t) => {
  const is = await answersOf(t);
  const wrong: string[] = [];
  for (const { name: release } of RELEASES) {
    const was = recorded(release, 'answers.json') as Answers;
    for (const port of Object.keys(was) as (keyof Answers)[]) {
      for (const [request, answer] of Object.entries(was[port] ?? {})) {
        const name = `${port} ${request}`;
        if (isKept(answer, is[port]?.[request]) === name in (MENDED[release] ?? {}))
          wrong.push(
            `${release} ${name}: ${JSON.stringify(answer)} -> ${JSON.stringify(is[port]?.[request])}`,
          );
      }
    }
  }
  assert.deepEqual(wrong, []);
});
