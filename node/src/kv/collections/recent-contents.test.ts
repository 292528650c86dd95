import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../testing/fast-check.ts';
import { RecentContents } from './recent-contents.ts';

test('the cache has the latest contents of a record or none', () => {
  const ids = [0, 1, 1024, 1025];
  const changes = fc.array(fc.tuple(fc.constantFrom(...ids), fc.constantFrom(undefined, 10, 5000)));
  fc.assert(
    fc.property(changes, (list) => {
      const recent = new RecentContents();
      const latest = new Map<number, string | undefined>();
      for (const [step, [id, length]] of list.entries()) {
        const contents = length === undefined ? undefined : `${step}`.padEnd(length);
        if (contents === undefined) recent.delete(id);
        else recent.set(id, contents);
        latest.set(id, contents);
        assert.equal(recent.get(id), contents);
        for (const each of ids) assert.ok([undefined, latest.get(each)].includes(recent.get(each) as string));
      }
    }),
  );
});
