/** The console of a standby, in a real browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { succeeded } from '../../testing/paxosctl.ts';
import { StandbyPair } from '../../testing/standby.ts';
import { startBrowser, withoutBrowser } from './browser.ts';
import { openConsole } from './testing/console-page.ts';

test('the console shows the role, the lag and the keys of a standby', { skip: withoutBrowser }, async (t) => {
  const pair = await StandbyPair.start(t);
  const url = `http://127.0.0.1:${pair.first.cluster.address(0).httpPort}/v1/kv/colour`;
  assert.ok((await fetch(url, { method: 'PUT', body: 'blue' })).ok);
  await pair.caughtUp();
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await openConsole(browser, pair.second.cluster, 0);
  const shows = (selector: string, pattern: RegExp): Promise<unknown> =>
    eventually(`${selector} shows ${pattern}`, async () =>
      pattern.test((await opened.texts(selector)).join('|')),
    );
  await shows('#overview dd', /^standby\s*lag: \d+\.\d s\|/);
  await opened.page.click('input[name=stale]');
  await opened.page.click('#keys button.main');
  await shows('.key-list span', /^colour$/);
  succeeded(await pair.switchover());
  await shows('#overview dd', /^primary\s*\|/);
});
