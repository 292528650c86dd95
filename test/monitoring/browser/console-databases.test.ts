/** The console and numbered databases, in a real browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { PHONE, startBrowser, withoutBrowser } from './browser.ts';
import { openConsole, sentence } from './testing/console-page.ts';

test('the console shows and changes the keys of the chosen database', { skip: withoutBrowser }, async (t) => {
  const cluster = await RealCluster.start(t, 1, { consoleWrites: true });
  const url = (path: string): string => `http://127.0.0.1:${cluster.address(0).httpPort}/v1/kv/${path}`;
  for (const path of ['colour?db=0', 'colour?db=5', 'shape?db=5'])
    assert.ok((await fetch(url(path), { method: 'PUT', body: path })).ok);
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await openConsole(browser, cluster, 0);
  const { page } = opened;
  const shows = async (selector: string, pattern: RegExp): Promise<void> => {
    let text = '';
    await eventually(
      () => `${selector} shows ${String(pattern)}: it shows ${text}`,
      async () => pattern.test((text = (await opened.texts(selector)).join('|'))),
    );
  };
  const list = async (database: string): Promise<void> => {
    await page.locator('input[name=db]').fill(database);
    await page.click('#keys button.main');
  };
  await sentence(opened, /leads/);
  await shows('.databases', /^Database 0: 1 \(.*Database 5: 2 \(/);
  await list('0');
  await page.locator('.key-list button').click();
  await shows('.value pre', /^colour\?db=0$/);
  await list('5');
  await shows('.key-list span', /^colour\|shape$/);
  assert.deepEqual(await opened.texts('.value button'), [], 'the key of database 0 can no longer be saved');
  await page.locator('.key-list button').click();
  await shows('.value pre', /^colour\?db=5$/);
  await page.click('.value summary');
  await page.locator('.value textarea').fill('blue');
  await page.locator('.value ::-p-text("Save")').click();
  await shows('.value pre', /^blue$/);
  assert.equal(await (await fetch(url('colour?db=5'))).text(), 'blue');
  assert.equal(await (await fetch(url('colour'))).text(), 'colour?db=0');
  await opened.look(PHONE);
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= PHONE.width);
  await list('16');
  await shows('#keys .problem', /number of databases/);
});
