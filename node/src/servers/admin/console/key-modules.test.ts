/** Tests how the page's modules handle the bytes and the TTL of a key. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

type Change = (
  key: string,
  bytes: Uint8Array,
  before: { revision: string; expiresAtMs: number | undefined },
) => Promise<void>;

/**
 * Imports by URL, because these modules have JSDoc types, which this TypeScript configuration does not read.
 */
async function moduleOf<Exports>(name: string): Promise<Exports> {
  return (await import(new URL(`../../../../console/${name}`, import.meta.url).href)) as Exports;
}

test('only what comes out of a text field as it went in is offered to be edited, and no byte is hidden', async () => {
  const { isEditable, textOf } = await moduleOf<{
    isEditable: (bytes: Uint8Array) => boolean;
    textOf: (bytes: Uint8Array) => string;
  }>('byte-text.js');
  for (const [text, expected] of [
    ['', true],
    ['one\ntwo\n', true],
    ['gr\u00fc\u00df', true],
    ['\ufeffmarked', true],
    ['one\r\ntwo', false],
    ['one\rtwo', false],
    ['\u0000', false],
  ] as const) {
    assert.equal(isEditable(Buffer.from(text)), expected, JSON.stringify(text));
    assert.equal(textOf(Buffer.from(text)), text);
  }
  assert.equal(isEditable(Buffer.from([0xff])), false);
});

test('a key that expires is saved with its remaining TTL, by the clock of the replica', async (t) => {
  const { KeyStore } = await moduleOf<{ KeyStore: new () => { put: Change; aheadMs: number } }>(
    'key-store.js',
  );
  const asked: string[] = [];
  t.mock.timers.enable({ apis: ['Date'], now: 1_800_000_000_000 });
  t.mock.method(globalThis, 'fetch', (address: string) => {
    asked.push(address);
    return Promise.resolve(new Response(null, { status: 204 }));
  });
  const store = new KeyStore();
  store.aheadMs = 2_000;
  for (const expiresAtMs of [undefined, 1_800_000_012_500, 1_800_000_000_500]) {
    await store.put('a', Buffer.from('x'), { revision: '7', expiresAtMs });
  }
  assert.deepEqual(asked, ['keys/a', 'keys/a?ttl=10500ms', 'keys/a?ttl=1ms']);
  asked.length = 0;
  // Browsers would remove these from a path.
  for (const key of ['.', '..'])
    await store.put(key, Buffer.from('x'), { revision: '7', expiresAtMs: undefined });
  await store.put('..', Buffer.from('x'), { revision: '7', expiresAtMs: 1_800_000_012_500 });
  assert.deepEqual(asked, ['keys/?key=.', 'keys/?key=..', 'keys/?key=..&ttl=10500ms']);
});
