/** The page of a cluster with the long names of Kubernetes. A prepared feed stands in for the replica. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test, type TestContext } from 'node:test';
import express from 'express';
import { type FeedMessage, feedMessageOf } from '../../../node/src/servers/admin/console/feed-message.ts';
import { PageFiles } from '../../../node/src/servers/admin/console/page-files.ts';
import {
  A,
  answers,
  B,
  C,
  member,
  SILENT,
  status,
  USAGE,
  viewWith,
} from '../../../node/src/servers/admin/testing/console-world.ts';
import { DESKTOP, OpenPage, startBrowser, withoutBrowser } from './browser.ts';
import { sentence } from './testing/console-page.ts';

const MIB = 1024 * 1024;
const WIDTHS = [360, 768, 1024, 1200, 1920];
const REFUSAL =
  'Writes that add data are refused, because the data (230 MiB) has reached the quota of 229 MiB that the memory limit of the smallest member allows, and no key can be evicted.';
const COMMANDS = `paxosctl member add ${B} demo-1.demo-peers.shop.svc:7379 --promote, then paxosctl member remove ${C}`;

/** The quota is reached, and demo-2 is down. */
function feedMessage(): FeedMessage {
  const members = [A, B, C].map((id, index) => {
    const addresses = { ...member(id).addresses, host: `demo-${index}.demo-peers.shop.svc` };
    return member(id, { addresses, connected: id !== C, roundTripMs: id === A ? 0.4 : undefined });
  });
  const full = {
    members,
    usage: { ...USAGE, residentBytes: 150 * MIB, coldBytes: 80 * MIB, coldWaitedMs: 12_000 },
    data: { bytes: 230 * MIB, quotaBytes: 229 * MIB, diskFull: false },
    writesRefused: { cause: 'quota', message: REFUSAL },
  } as const;
  const recentEvents = [`connected to ${A}`, `reports: run ${COMMANDS}`].map((text, atMs) => ({
    atMs,
    text,
  }));
  const view = viewWith(status(B, { ...full, recentEvents }), answers(status(A, full)).set(C, SILENT));
  return feedMessageOf(view, { open: false, wants: null, writes: false }, Date.now());
}

async function serve(t: TestContext, message: FeedMessage): Promise<string> {
  const files = new PageFiles();
  const server = express()
    .get('/live', (_request, response) => {
      response.writeHead(200, { 'Content-Type': 'text/event-stream' });
      const timer = setInterval(
        () => response.write(`event: frame\ndata: ${JSON.stringify(message)}\n\n`),
        200,
      );
      response.on('close', () => clearInterval(timer));
    })
    .get('/{:name}', (request, response) => files.send(request.params.name ?? '', request, response))
    .listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** Runs in the page. Returns the ids and the labels of host names that take more than one line. */
function brokenWords(): string[] {
  const broken: string[] = [];
  for (const cell of document.querySelectorAll('#members td:first-child')) {
    const texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
    while (texts.nextNode() !== null) {
      for (const { 0: word, index } of (texts.currentNode.textContent ?? '').matchAll(/[\w:-]+/g)) {
        const range = new Range();
        range.setStart(texts.currentNode, index);
        range.setEnd(texts.currentNode, index + word.length);
        if (range.getClientRects().length > 1) broken.push(word);
      }
    }
  }
  return broken;
}

test('the console of a full cluster on Kubernetes', { skip: withoutBrowser }, async (t) => {
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await OpenPage.open(browser, await serve(t, feedMessage()));
  const { page } = opened;
  await sentence(opened, /^Writes that add data are refused, because the data \(230 MiB\) /);

  await t.test('it shows the data, the quota, memory and disk', async () => {
    assert.match(
      await opened.text('#overview'),
      /Data\s+230 MiB\s+quota: 229 MiB; in memory: 150 MiB; on disk: 80\.0 MiB; waited for reads: 12 s/,
    );
    assert.deepEqual(await opened.texts('[data-label=Memory]'), [
      '128 MiB\nof 512 MiB',
      '128 MiB\nof 512 MiB',
      '–',
    ]);
    assert.equal(await opened.text('[data-label=Disk]'), '1.0 GiB\nof 10.0 GiB');
  });

  await t.test('events name their peer, but commands keep their ids', async () => {
    assert.deepEqual(await opened.texts('.happenings span'), [
      `demo-1 reports: run ${COMMANDS}`,
      'demo-1 connected to demo-0',
    ]);
  });

  await t.test('no width breaks an address within a word, or needs scrolling sideways', async () => {
    for (const width of WIDTHS) {
      await opened.look({ ...DESKTOP, width });
      assert.deepEqual(await page.evaluate(brokenWords), [], `at ${width} pixels`);
      const overflows = await page.$$eval('html, #members', (all) =>
        all.map((each) => each.scrollWidth - each.clientWidth),
      );
      assert.deepEqual(overflows, [0, 0], `at ${width} pixels`);
    }
  });
  assert.deepEqual(opened.complaints, []);
});
