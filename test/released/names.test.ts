import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { WITHDRAWN } from './testing/mended.ts';
import { type Names, namesOf } from './testing/names.ts';
import { LAST_RELEASE, recorded } from './testing/recorded.ts';

const ROOT = path.join(import.meta.dirname, '../..');

/** A field with a list of choices may become a string, which still takes each of them. */
function covers(present: string, released: string): boolean {
  return present === released || present.replace(/ string(,null)?$/, '') === released.replace(/ = .*/, '');
}

test('the names that programs, charts and alerts of the last release use still exist', () => {
  const is = namesOf(ROOT);
  for (const [kind, names] of Object.entries(recorded(LAST_RELEASE.name, 'names.json') as Names)) {
    const missing = names.filter(
      (name) => !WITHDRAWN.has(name) && !is[kind]?.some((present) => covers(present, name)),
    );
    assert.deepEqual(missing, [], kind);
  }
});
