/** The editor of the console changes only what the user has changed, in a real browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HTTPRequest } from 'puppeteer-core';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { askOnce } from '../../testing/resp-connection.ts';
import { startBrowser, withoutBrowser } from './browser.ts';
import { openConsole, sentence } from './testing/console-page.ts';

const SAVE = '.value details button';

test('the editor', { skip: withoutBrowser }, async (t) => {
  const cluster = await RealCluster.start(t, 1, { consoleWrites: true });
  const { httpPort, redisPort } = cluster.address(0);
  const url = (key: string): string => `http://127.0.0.1:${httpPort}/v1/kv?key=${key}`;
  /** Values have one character per byte. */
  const put = async (key: string, value: string) =>
    assert.ok((await fetch(url(key), { method: 'PUT', body: Buffer.from(value, 'latin1') })).ok);
  const get = async (key: string) =>
    Buffer.from(await (await fetch(url(key))).arrayBuffer()).toString('latin1');
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await openConsole(browser, cluster, 0);
  const { page } = opened;
  await sentence(opened, /leads/);
  const shows = (selector: string, pattern: RegExp) =>
    eventually(`${selector} shows ${String(pattern)}`, async () => pattern.test(await opened.text(selector)));
  const request = async (key: string): Promise<void> => {
    await page.$eval('input[name=prefix]', (input, text) => (input.value = text), key);
    await page.click('::-p-text(Open this key)');
  };
  const edit = async (key: string): Promise<void> => {
    await request(key);
    await page.locator('.value summary').click();
  };
  const append = async (text: string): Promise<void> => {
    await page.$eval('.value textarea', (area) =>
      area.setSelectionRange(area.value.length, area.value.length),
    );
    await page.type('.value textarea', text);
  };
  const save = async (): Promise<void> => {
    await page.click(SAVE);
    await page.waitForSelector('.value details:not([open])');
  };

  /** The next request whose method and URL match is held back until `release` is called. */
  let held: { readonly pattern: RegExp; readonly resolve: (request: HTTPRequest) => void } | undefined;
  await page.setRequestInterception(true);
  page.on('request', (each) => {
    if (held?.pattern.test(`${each.method()} ${each.url()}`) !== true) return void each.continue();
    held.resolve(each);
    held = undefined;
  });
  const hold = (pattern: RegExp) => new Promise<HTTPRequest>((resolve) => (held = { pattern, resolve }));
  const release = async (late: HTTPRequest): Promise<void> => {
    await Promise.all([page.waitForResponse((response) => response.request() === late), late.continue()]);
    // The page has handled that response once a later request has been answered.
    await page.evaluate(async () => await (await fetch('self')).text());
  };

  await t.test('keeps every byte that was not edited, and saves nothing without a change', async () => {
    for (const [key, value, typed, added] of [
      ['binary', '\x00\xff\x80', ' 0a', '\n'],
      ['windows', 'one\r\ntwo', '\nthree', '\r\nthree'],
      ['lone-cr', 'one\rtwo', ' 21', '!'],
      ['mixed', 'one\r\ntwo\n', '21', '!'],
      ['marked', '\xef\xbb\xbf\n gr\xc3\xbcn ', '!', '!'],
    ] as const) {
      await put(key, value);
      await edit(key);
      assert.equal(await opened.attribute(SAVE, 'disabled'), '', key);
      await append(typed);
      await save();
      assert.equal(await get(key), value + added, key);
    }
  });

  await t.test('refuses text where it expects bytes', async () => {
    await put('bytes', '\x00');
    await edit('bytes');
    await append(' hello');
    await page.click(SAVE);
    await shows('#keys .problem', /two hexadecimal digits: "hello"/);
    assert.equal(await get('bytes'), '\x00');
  });

  await t.test('asks before it empties a value', async () => {
    await put('full', 'x');
    await edit('full');
    await append('');
    await page.keyboard.press('Backspace');
    page.once('dialog', (dialog) => void dialog.dismiss());
    await page.click(SAVE);
    assert.equal(await get('full'), 'x');
    page.once('dialog', (dialog) => void dialog.accept());
    await save();
    assert.equal(await get('full'), '');
  });

  await t.test('is not offered for a value of which it has only the beginning', async () => {
    await put('long', 'x'.repeat(64 * 1024 + 1));
    await request('long');
    await shows('.value', /first .* only/);
    assert.deepEqual(await opened.texts('.value textarea'), []);
  });

  await t.test('keeps the expiry time exactly', async () => {
    await askOnce(redisPort, 'SET', 'dated', 'x', 'PXAT', '4102444800123');
    await edit('dated');
    await append('y');
    await save();
    assert.equal(await get('dated'), 'xy');
    assert.match(await askOnce(redisPort, 'PEXPIRETIME', 'dated'), /^:4102444800123\b/);
  });

  await t.test('keeps a change that a client has made meanwhile, and what the user has typed', async () => {
    for (const change of ['APPEND raced !', 'PERSIST raced', 'EXPIRE raced 9000', 'DEL raced']) {
      await askOnce(redisPort, 'SET', 'raced', 'old', 'EX', '5000');
      await edit('raced');
      await append(' typed');
      await askOnce(redisPort, ...change.split(' '));
      const [response] = await Promise.all([
        page.waitForResponse((each) => each.request().method() === 'PUT'),
        page.click(SAVE),
      ]);
      assert.equal(response.status(), 412, change);
      assert.doesNotMatch(await get('raced'), /typed/);
      assert.equal(await page.$eval('.value textarea', (area) => area.value), 'old typed');
    }
  });

  await t.test('belongs to the key that was opened last, however late other responses arrive', async () => {
    for (const key of ['slow', 'quick']) await put(key, `of ${key}`);
    await edit('quick');
    const reading = hold(/GET .*slow/);
    await request('slow');
    assert.deepEqual(await opened.texts('.value textarea'), [], 'the previous editor is gone');
    await edit('quick');
    await release(await reading);
    await append('!');
    const writing = hold(/PUT /);
    await page.click(SAVE);
    await edit('slow');
    await release(await writing);
    await append('?');
    await save();
    assert.deepEqual([await get('quick'), await get('slow')], ['of quick!', 'of slow?']);
  });

  await t.test('does not reappear after a change of the database', async () => {
    await edit('quick');
    await append('!');
    const writing = hold(/PUT /);
    await page.click(SAVE);
    await page.locator('input[name=db]').fill('1');
    await release(await writing);
    assert.equal(await opened.attribute('.value', 'hidden'), '');
    assert.deepEqual([await get('quick'), (await fetch(url('quick&db=1'))).status], ['of quick!!', 404]);
  });
});

test(
  'without a cluster secret, the console asks once for the password',
  { skip: withoutBrowser },
  async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const { redisPort } = cluster.address(0);
    await askOnce(redisPort, 'SET', 'diary', 'private');
    const browser = await startBrowser();
    t.after(() => browser.close());
    const opened = await openConsole(browser, cluster, 0);
    await sentence(opened, /leads/);
    await askOnce(redisPort, 'CONFIG', 'SET', 'requirepass', 'open-sesame');
    await opened.page.locator('#sign-in input').fill('open-sesame');
    assert.match(await opened.text('#sign-in label'), /The password/);
    await opened.page.keyboard.press('Enter');
    await sentence(opened, /leads/);
    await opened.page.click('#keys button.main');
    await eventually('the key is listed', async () => (await opened.text('.key-list span')) === 'diary');
  },
);
