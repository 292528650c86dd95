/** The console and keys of every type, in a real browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { execute, writeAllTypes } from '../../testing/keys-of-all-types.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { PHONE, startBrowser, withoutBrowser } from './browser.ts';
import { openConsole, sentence } from './testing/console-page.ts';

test('the console shows collections in pages, and deletes them', { skip: withoutBrowser }, async (t) => {
  const cluster = await RealCluster.start(t, 1, { consoleWrites: true });
  await writeAllTypes(cluster);
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await openConsole(browser, cluster, 0);
  const { page } = opened;
  const shows = async (button: string, pattern: RegExp): Promise<void> => {
    await page.locator(`#keys ::-p-text("${button}")`).click();
    let text = '';
    await eventually(
      () => `${button} shows ${String(pattern)}: it shows ${text}`,
      async () => {
        text = (await opened.texts('.value :is(p, th, td)')).join('|');
        return pattern.test(text);
      },
    );
  };
  await sentence(opened, /leads/);
  await page.click('#keys button.main');
  await shows('cart', /^hash, 2 elements, .*Field\|Value\|.*coupon\|<b>10%<\/b>\s*until /s);
  assert.match(await opened.text('.key-list small'), /^hash, revision/);
  await shows('jobs', /^list, 3 elements, revision 3, until .*\|0\|resize\|1\|\\xff\|/);
  await shows('online', /\|Member\|ada\|grace\|.*use a Redis client/);
  await shows('scores', /^sorted set.*\|0\|grace\|-inf\|1\|ada\|0\.1\|/);
  await shows('feed', /Group mailers has read up to 1-1.*user: ada.*pending for first of mailers/s);
  await opened.look(PHONE);
  await shows('large:list', /\|Value\|0\|e0\|/);
  await shows('Next', /\|Value\|20\|e20\|/);
  await shows('Previous', /\|Value\|0\|e0\|/);
  assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= PHONE.width);
  page.once('dialog', (dialog) => void dialog.accept());
  await shows('Delete', /no such key/);
  assert.deepEqual(await execute(cluster, ['EXISTS large:list']), [0]);
});
