/** `paxoskv/client` in a real browser, with replicas behind the server that serves the page. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type * as Library from '../../../node/client/client.ts';
import { runProxy } from '../../../node/client/testing/proxy.ts';
import { runHttpServer } from '../../../node/src/servers/http/testing/running-server.ts';
import { OpenPage, startBrowser, withoutBrowser } from './browser.ts';

test(
  'a page passes over an endpoint that is down, and locks, writes and watches',
  { skip: withoutBrowser },
  async (t) => {
    const [down, up] = [await runHttpServer(t), await runHttpServer(t)];
    const proxy = await runProxy(t, [down.port, up.port]);
    await new Promise<void>((resolve) => down.server.close(resolve));
    const browser = await startBrowser();
    t.after(() => browser.close());
    const { page } = await OpenPage.open(browser, proxy.origin);
    const seen = await page.evaluate(async (endpoints) => {
      const { Client } = (await import(`${location.origin}/client.ts`)) as typeof Library;
      const client = new Client({ endpoints });
      const changes = await client.watch({ key: 'colour' });
      const lock = await client.lock('painting');
      await client.transaction({ compare: lock.conditions, success: [{ put: 'colour', value: 'grün' }] });
      const results = { change: await changes.next(), entry: await client.get('colour') };
      await client.close();
      return results;
    }, proxy.endpoints);
    const entry = { key: 'colour', value: 'grün', revision: 2 };
    assert.partialDeepStrictEqual(seen, { change: { value: { events: [entry] } }, entry });
  },
);
