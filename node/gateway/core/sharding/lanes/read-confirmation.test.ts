import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandKeys } from './command-keys.ts';
import { type Query, ReadConfirmation } from './read-confirmation.ts';

/** Runs `MGET a b c`, and lets `busy` name the keys that are written before each query. Returns the reads. */
function readWhile(busy: (queries: number) => string): string | undefined {
  const confirmation = new ReadConfirmation([...new CommandKeys('MGET a b c\n', 'values').commands()]);
  const written = new Map<string, number>();
  let revision = 0;
  let reads = '';
  for (
    let queries: Query[] | undefined = confirmation.first();
    queries?.length !== 0;
    queries = confirmation.next()
  ) {
    if (queries === undefined) return undefined;
    for (const { slot, text, isRead } of queries) {
      revision += 1;
      for (const key of busy(revision)) written.set(key, revision);
      const words = text.split('\r\n');
      const key = words.at(-2) ?? '';
      const isWritten = (written.get(key) ?? 0) > Number(words[4]);
      if (isRead) reads += key;
      else confirmation.note(slot, `*3\r\n:${revision}\r\n:1\r\n:${Number(isWritten)}\r\n`);
    }
  }
  return reads;
}

test('keys that stand still are read once, and a key that has changed is read again', () => {
  assert.equal(
    readWhile(() => ''),
    'abc',
  );
  assert.equal(
    readWhile((queries) => (queries === 5 ? 'ab' : '')),
    'abcab',
  );
});

test('one key that always changes is read while the others stand still', () => {
  assert.equal(
    readWhile(() => 'b'),
    'abcb',
  );
});

test('that key is read again if another one has changed meanwhile', () => {
  assert.equal(
    readWhile((queries) => (queries === 10 ? 'ab' : 'b')),
    'abcbabb',
  );
});

test('the read gives up if two keys always change', () => {
  assert.equal(
    readWhile(() => 'ab'),
    undefined,
  );
});
