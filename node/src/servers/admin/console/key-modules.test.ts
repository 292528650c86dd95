/** Tests how the page's modules handle the bytes and the address of a key. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';

type Change = (
  key: string,
  bytes: Uint8Array,
  before: { revision: string; expiresAtMs: number | undefined },
) => Promise<void>;

interface ValueForm {
  textOf(bytes: Uint8Array): string;
  bytesOf(text: string): Uint8Array;
}

/**
 * Imports by URL, because these modules have JSDoc types, which this TypeScript configuration does not read.
 */
async function moduleOf<Exports>(name: string): Promise<Exports> {
  return (await import(new URL(`../../../../console/${name}`, import.meta.url).href)) as Exports;
}

test('every value comes out of the editor as it went in', async () => {
  const { formOf } = await moduleOf<{ formOf: (bytes: Uint8Array) => ValueForm }>('value-form.js');
  const pieces = fc.constantFrom('a', ' ', '\r', '\n', '\r\n', '\xef\xbb\xbf', '\xc3\xbc', '\xc3', '\x00');
  await fc.assert(
    fc.property(fc.array(pieces, { maxLength: 5 }), (parts) => {
      const bytes = Buffer.from(parts.join(''), 'latin1');
      const form = formOf(bytes);
      const inTextField = form.textOf(bytes).replaceAll(/\r\n?/g, '\n');
      assert.deepEqual(Buffer.from(form.bytesOf(inTextField)), bytes);
    }),
  );
});

test('a key that has no path of its own is named in the query', async (t) => {
  const { KeyStore } = await moduleOf<{ KeyStore: new () => { put: Change } }>('key-store.js');
  const asked: string[] = [];
  t.mock.method(globalThis, 'fetch', (address: string) => {
    asked.push(address);
    return Promise.resolve(new Response(null, { status: 204 }));
  });
  const store = new KeyStore();
  for (const key of ['a', '', '.', '..'])
    await store.put(key, Buffer.from('x'), { revision: '7', expiresAtMs: undefined });
  await store.put('..', Buffer.from('x'), { revision: '7', expiresAtMs: 12_500 });
  assert.deepEqual(asked, [
    'keys/a',
    'keys/?key=',
    'keys/?key=.',
    'keys/?key=..',
    'keys/?key=..&expiresAtMs=12500',
  ]);
});
