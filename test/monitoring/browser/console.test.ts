/**
 * The console in a real browser, against a real cluster. The page must match the cluster's status through a
 * failover, a lost quorum and the exit of the replica that serves it. `RECORD=1 npm test -- browser/console`
 * takes the screenshot for `docs/operate/console.md`.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, suite, test, type TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { Browser } from 'puppeteer-core';
import { DESKTOP, type OpenPage, PHONE, startBrowser, withoutBrowser } from './browser.ts';
import {
  addressOf,
  openConsole,
  sentence,
  shownSlot,
  spokenWhileTextChanges,
  untouched,
} from './testing/console-page.ts';
import { lowContrasts } from './contrast.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';

const RATIO_MIN = 4.5;
const PICTURE = path.join(import.meta.dirname, '../../../docs/operate/console.png');
/** A recording needs a longer load, to fill the sparklines. */
const LOAD_MS = process.env['RECORD'] === '1' ? 45_000 : 2_000;

/** Starts sending writes one at a time. Returns a function that stops them. */
async function writing(cluster: RealCluster, t: TestContext): Promise<AbortController> {
  const client = await RespConnection.open(cluster.address(0).redisPort);
  const end = new AbortController();
  const turn = async (): Promise<void> => {
    for (let count = 1; !end.signal.aborted && !client.isClosed; count += 1) {
      await client.ask('SET', `user:${count % 40}`, `{"name":"Ada","visits":${count}}`);
    }
    client.close();
  };
  const done = turn();
  t.after(async () => {
    end.abort();
    await done;
  });
  return end;
}

/** The differences between the page and the replicas' own status. Both converge once writes stop. */
async function differencesOf(opened: OpenPage, cluster: RealCluster): Promise<string[]> {
  const statuses = await Promise.all(cluster.indexes.map((index) => cluster.status(index)));
  const leader = statuses.findIndex((status) => status?.role === 'leader');
  const [first] = statuses;
  if (leader < 0 || first === undefined) return ['nobody leads'];
  const rows = await opened.page.$$eval('#members tbody tr', (found) =>
    found.map((row) => `${row.getAttribute('data-replica')} ${row.querySelector('.badge')?.textContent}`),
  );
  const slots = await opened.page.$$eval('.bar', (bars) =>
    bars.map((bar) => (bar as HTMLElement).dataset['slot']),
  );
  const shown = {
    leader: await opened.text('[data-figure=leader]'),
    slot: await opened.text('[data-figure=slot]'),
    keys: await opened.text('[data-figure=keys]'),
    voters: await opened.text('[data-figure=voters]'),
    members: rows.join(),
    accepted: slots.filter((_slot, index) => index % 3 === 0).join(),
    chosen: slots.filter((_slot, index) => index % 3 === 1).join(),
    applied: slots.filter((_slot, index) => index % 3 === 2).join(),
  };
  const order = rows.map((row) => statuses.find((status) => status?.id === row.split(' ')[0]));
  const expected: Readonly<Record<keyof typeof shown, string>> = {
    leader: addressOf(cluster, leader),
    slot: first.chosen.toLocaleString('en'),
    keys: String(first.keys),
    voters: '3 of 3 reachable',
    members: order.map((status) => `${status?.id} ${status?.role}`).join(),
    // All accepted slots are chosen by now.
    accepted: order.map((status) => status?.chosen).join(),
    chosen: order.map((status) => status?.chosen).join(),
    applied: order.map((status) => status?.applied).join(),
  };
  return Object.entries(expected)
    .filter(([name, value]) => shown[name as keyof typeof shown] !== value)
    .map(([name, value]) => `${name} is ${value} and shown as ${shown[name as keyof typeof shown]}`);
}

suite('the console', { skip: withoutBrowser }, () => {
  let browser: Browser;
  before(async () => {
    browser = await startBrowser();
  });
  after(async () => {
    await browser.close();
  });

  test('shows what the cluster says, in light and dark, on a phone, by keyboard, and sends no other requests', async (t) => {
    const cluster = await RealCluster.start(t, 3, { consoleWrites: true });
    const writes = await writing(cluster, t);
    const opened = await openConsole(browser, cluster, 0);
    const { page } = opened;
    await sentence(opened, /^Healthy: 127\.0\.0\.1:\d+ leads, 3 of 3 voters reachable \(quorum: 2\)\.$/);
    assert.match(await page.title(), /^✓ Healthy: /);

    await t.test('the logs move, and the latencies are measured', async () => {
      const first = await shownSlot(opened);
      await eventually('the log has moved', async () =>
        (await shownSlot(opened)) > first ? true : undefined,
      );
      for (const name of ['round', 'fsync', 'command']) {
        await eventually(`${name} is measured`, async () =>
          /^[\d.]+ m?s \/ [\d.]+ m?s$/.test(await opened.text(`[data-latency=${name}]`)) ? true : undefined,
        );
      }
      await new Promise((resolve) => setTimeout(resolve, LOAD_MS));
    });

    await t.test('no frame touches what has not changed', async () => {
      // If the machine stalls, another leader may be elected meanwhile, which changes the page.
      const kept = await eventually('a frame comes while nothing happens', async () => {
        const said = async () => [await opened.text('#verdict'), await opened.text('#happenings')];
        const saidFirst = await said();
        const seen = await untouched(opened);
        return isDeepStrictEqual(await said(), saidFirst) ? seen : undefined;
      });
      assert.deepEqual(kept, { same: [true, true, true, true], spoken: 0 });
    });

    await t.test(
      'keys are found by prefix, shown as text and as hex, and changed where that is allowed',
      async () => {
        await page.type('input[name=prefix]', 'user:1');
        await page.keyboard.press('Enter');
        await page.waitForSelector('.key-list button');
        const keys = await opened.texts('.key-list button span');
        assert.ok(keys.length > 5 && keys.every((key) => key.startsWith('user:1')), keys.join());
        await page.click('.key-list button');
        await page.waitForSelector('.value pre');
        assert.match(await opened.text('.value pre'), /^\{"name":"Ada","visits":\d+\}$/);
        await page.evaluate(() => {
          for (const button of document.querySelectorAll<HTMLElement>('.value button'))
            if (button.textContent === 'Hex') button.click();
        });
        assert.match(await opened.text('.value pre'), /^000000 {2}7b 22 6e 61 6d 65/);
      },
    );

    if (process.env['RECORD'] === '1') {
      await page.evaluate(() => window.scrollTo(0, 0));
      const bottom = await page.$eval('#members', (panel) => panel.getBoundingClientRect().bottom);
      writeFileSync(
        PICTURE,
        await page.screenshot({ clip: { x: 0, y: 0, width: 1280, height: bottom + 12 } }),
      );
    }
    writes.abort();

    await t.test('every figure is what the cluster says', async () => {
      let differences: readonly string[] = [];
      await eventually(
        () => `the console shows what the cluster says: ${differences.join('; ')}`,
        async () => {
          differences = await differencesOf(opened, cluster);
          return differences.length === 0 ? true : undefined;
        },
      );
    });

    await t.test('all text has enough contrast, whatever is wrong, in light and in dark', async () => {
      for (const scheme of ['light', 'dark'] as const) {
        await opened.look({ ...DESKTOP, scheme });
        for (const level of ['healthy', 'notice', 'warning', 'critical']) {
          await page.$eval('.finding', (finding, value) => finding.setAttribute('data-level', value), level);
          assert.deepEqual(await page.evaluate(lowContrasts, RATIO_MIN), [], `${scheme}, ${level}`);
        }
      }
    });

    await t.test('a phone shows all of it without scrolling sideways', async () => {
      await opened.look(PHONE);
      const width = await page.evaluate(() => document.documentElement.scrollWidth);
      assert.ok(width <= PHONE.width, `${width} px`);
      // In this layout a value opens below the list, so the page scrolls to it and moves the focus there.
      await page.evaluate(() => window.scrollTo(0, 0));
      await page.$eval('.key-list button', (button) => button.click());
      await page.waitForFunction(() => document.activeElement?.matches('.value h3'));
      const [top, height] = await page.$eval('.value h3', (title) => [
        title.getBoundingClientRect().top,
        innerHeight,
      ]);
      assert.ok(top >= 0 && top < height, `${top} of ${height} px`);
      await opened.look(DESKTOP);
    });

    await t.test('everything that can be clicked can be reached by keyboard, and is seen to be', async () => {
      await page.evaluate(() => (document.activeElement as HTMLElement | null)?.blur());
      const reached = new Set<string>();
      for (let presses = 0; presses < 80; presses += 1) {
        await page.keyboard.press('Tab');
        const [name, outline] = await page.evaluate(() => {
          const focused = document.activeElement;
          if (focused === null || focused === document.body) return ['', ''];
          const words = (focused as HTMLElement).innerText || focused.getAttribute('name') || focused.tagName;
          return [words.split('\n')[0] ?? '', getComputedStyle(focused).outlineStyle];
        });
        // The focus has passed the last element and wraps around to the first.
        if (name === '') continue;
        assert.notEqual(outline, 'none', name);
        reached.add(name);
      }
      for (const name of [
        'Skip to the findings',
        'prefix',
        'stale',
        'Show',
        'Open this key',
        'Text',
        'Hex',
      ]) {
        assert.ok(reached.has(name), `${name} in ${[...reached].join()}`);
      }
    });

    await t.test('roles tell what is what', async () => {
      const unnamed = await page.$$eval('button, input, textarea, section, [role=img], svg', (found) =>
        found
          .filter((each) => each.checkVisibility())
          .filter((each) => {
            const labelled = each.getAttribute('aria-labelledby');
            const label =
              labelled === null
                ? each.getAttribute('aria-label')
                : document.getElementById(labelled)?.textContent;
            return !(label || (each as HTMLInputElement).labels?.length || each.textContent?.trim());
          })
          .map((each) => each.outerHTML.slice(0, 80)),
      );
      assert.deepEqual(unnamed, []);
      assert.equal(await opened.attribute('#spoken', 'role'), 'status');
      await eventually('the verdict is read out', async () =>
        (await opened.text('#spoken')).startsWith('Healthy: Healthy: '),
      );
      assert.equal(await opened.attribute('html', 'lang'), 'en');
    });

    assert.deepEqual([...opened.origins], [`http://${addressOf(cluster, 0)}`]);
    assert.deepEqual([...opened.complaints], []);
    await page.close();
  });

  test('tells of a lost leader, of a lost quorum and of its own staleness, and what to do, and recovers', async (t) => {
    const cluster = await RealCluster.start(t);
    const leader = await cluster.leader();
    const [here, other] = cluster.indexes.filter((index) => index !== leader) as [number, number];
    const opened = await openConsole(browser, cluster, here);
    const { page } = opened;
    await sentence(opened, /^Healthy: /);

    await cluster.kill(leader);
    const away = addressOf(cluster, leader).replaceAll('.', '\\.');
    await sentence(
      opened,
      new RegExp(
        `^${away} does not respond\\. The cluster still works, but does not tolerate the loss of another voter\\.$`,
      ),
    );
    assert.match(
      await opened.text('#verdict .advice'),
      /^First find out whether and why it has stopped: .*OOMKilled.* Otherwise start it again/,
    );
    assert.match(await opened.text('#verdict .document'), /docs\/operate\/operations\.md#a-replica-is-down$/);
    assert.equal(await opened.attribute('.finding', 'data-level'), 'warning');
    const successor = addressOf(cluster, await cluster.leader());
    await eventually('it shows who leads now', async () =>
      (await opened.text('[data-figure=leader]')) === successor ? true : undefined,
    );
    await eventually('the event is told', async () =>
      (await opened.texts('#happenings li')).some((text) =>
        text.includes(`${successor} has a new leader: itself`),
      )
        ? true
        : undefined,
    );

    cluster.signal(other, 'SIGSTOP');
    await sentence(opened, /^No quorum: this replica reaches 1 of 3 voters \(quorum: 2\)\./);
    assert.equal(await opened.attribute('.finding', 'data-level'), 'critical');
    assert.match(
      await opened.text('#verdict .advice'),
      /^First look at the console of another replica .* find out whether and why they have stopped/,
    );
    assert.match(await opened.text('#members tbody'), /a diagnosis/);
    for (const scheme of ['light', 'dark'] as const) {
      await opened.look({ ...DESKTOP, scheme });
      assert.deepEqual(await page.evaluate(lowContrasts, RATIO_MIN), [], scheme);
    }
    await eventually('what came up is read out', async () =>
      (await opened.text('#spoken')).startsWith('Critical: No quorum') ? true : undefined,
    );
    assert.deepEqual([...opened.complaints], []);

    // Without a quorum, a linearizable read fails and the page reports that. A stale read succeeds.
    await page.type('input[name=prefix]', 'a');
    await page.keyboard.press('Enter');
    await eventually('a read is refused', async () =>
      /no leader|no quorum/.test(await opened.text('#keys .problem')) ? true : undefined,
    );
    await page.click('input[name=stale]');
    await page.click('#keys button.main');
    await eventually('a stale read is answered', async () =>
      (await opened.text('#keys .quiet')).startsWith('No such keys') ? true : undefined,
    );

    cluster.signal(other, 'SIGCONT');
    cluster.restart(leader);
    await sentence(opened, /^Healthy: .* leads, 3 of 3 voters reachable \(quorum: 2\)\.$/);

    cluster.signal(here, 'SIGSTOP');
    await sentence(opened, /^This page is stale: .* has not responded for \d+ s\.$/);
    assert.deepEqual(await spokenWhileTextChanges(opened), { sameRow: true, spoken: 0 });
    assert.equal(await opened.text('#connection'), 'stale');
    cluster.signal(here, 'SIGCONT');
    await sentence(opened, /^Healthy: /);
    assert.equal(await opened.text('#connection'), 'live');
    assert.deepEqual(
      opened.complaints.filter((text) => !/net::ERR_|status of 503/.test(text)),
      [],
    );
    await page.close();
  });

  test('asks for cluster secret and password, keeps them in this tab, and never sends them in a URL', async (t) => {
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-console-'));
    t.after(() => rmSync(directory, { recursive: true, force: true }));
    const [secret, password] = ['hush-'.repeat(8), 'open-sesame'];
    const file = (name: string, text: string): string => {
      writeFileSync(path.join(directory, name), `${text}\n`);
      return path.join(directory, name);
    };
    const access = {
      password: file('password', password),
      clusterSecret: file('secret', secret),
      tls: undefined,
    };
    const cluster = await RealCluster.start(t, 1, { access });
    const opened = await openConsole(browser, cluster, 0);
    const { page } = opened;
    const addresses: string[] = [];
    page.on('request', (request) => addresses.push(request.url()));

    await page.waitForSelector('#sign-in input');
    assert.equal(await opened.text('#verdict'), '');
    await page.type('#sign-in input', 'wrong');
    await page.keyboard.press('Enter');
    await eventually('it says that this was wrong', async () =>
      (await opened.text('#sign-in .problem')) === 'This cluster secret is not valid.' ? true : undefined,
    );
    await page.type('#sign-in input', secret);
    await page.keyboard.press('Enter');
    await sentence(opened, /^Healthy: /);

    await page.type('input[name=prefix]', 'a');
    await page.keyboard.press('Enter');
    await page.waitForSelector('#keys input[type=password]');
    await page.type('#keys input[type=password]', password);
    await page.keyboard.press('Enter');
    await eventually('keys are shown', async () =>
      (await opened.text('#keys .quiet')).startsWith('No such keys') ? true : undefined,
    );
    assert.equal(await opened.text('#keys h2 small'), 'read-only');

    await page.reload();
    await sentence(opened, /^Healthy: /);
    // After the secret is replaced, the page must hide its data and must not show it again.
    file('secret', 'other-'.repeat(8));
    await page.waitForSelector('#sign-in input');
    const shown = await page.evaluate(async () => {
      let count = 0;
      const observer = new MutationObserver(() => (count += 1));
      const verdict = document.querySelector('#verdict');
      if (verdict !== null) observer.observe(verdict, { subtree: true, childList: true, attributes: true });
      const sinceMs = performance.now();
      // Wait for two ticks of the page's own timer.
      while (performance.now() - sinceMs < 2_500) await new Promise(requestAnimationFrame);
      return [count, document.title];
    });
    assert.deepEqual(shown, [0, 'PaxosKV']);
    assert.deepEqual(await page.evaluate(() => [localStorage.length, document.cookie]), [0, '']);
    assert.ok(addresses.every((address) => !address.includes('hush') && !address.includes('sesame')));
    assert.deepEqual(
      opened.complaints.filter((text) => !text.includes('status of 401')),
      [],
    );
    await page.close();
  });
});
