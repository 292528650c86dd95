/** The console with search indexes and JSON documents, in a real browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { execute } from '../../testing/keys-of-all-types.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { PHONE, startBrowser, withoutBrowser } from './browser.ts';
import { openConsole } from './testing/console-page.ts';

test('the console shows documents, and indexes while there are any', { skip: withoutBrowser }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await execute(cluster, [
    'FT.CREATE <b>prices ON JSON SCHEMA $.price NUMERIC',
    'JSON.MSET a $ {"price":1.0} b $ {"price":2} c $ {"price":"free"}',
  ]);
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await openConsole(browser, cluster, 0);
  const { page } = opened;
  const shows = (selector: string, pattern: RegExp) =>
    eventually(`${selector} shows ${pattern}`, async () =>
      pattern.test((await opened.texts(selector)).join('|')),
    );
  await shows('#search-indexes td span', /^<b>prices\|0\|ready\|2\|1\|[\d.]+\sKiB$/);
  await page.click('#keys button.main');
  await page.locator('.key-list button').click();
  await shows('.value td', /^\{"price":1\.0\}$/);
  await opened.look(PHONE);
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= PHONE.width);
  await execute(cluster, ['FT.DROPINDEX <b>prices']);
  await page.waitForSelector('#search-indexes', { hidden: true });
});
