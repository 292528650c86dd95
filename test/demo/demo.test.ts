/** Runs the demo on kind as its manual describes, and reads the dashboards in its Grafana. */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { KIND } from '../../scripts/kubernetes/provider.ts';
import { startBrowser, withoutBrowser } from '../monitoring/browser/browser.ts';
import { allPanelsLoad, type Panel, panelShows, withDashboard } from './testing/grafana-page.ts';

const ROOT = path.join(import.meta.dirname, '../..');
/** Includes the download and the build of all images. */
const START_MS = 30 * 60_000;
const env = { ...process.env, PAXOSKV_KIND_CLUSTER: 'paxoskv-demo' };

const isRunning = (): boolean => spawnSync(KIND, ['status'], { env }).status === 0;
const kill = (worker: string): unknown =>
  execFileSync(KIND, ['node', 'kill', `paxoskv-demo-${worker}`], { env });

/** Resolves to the address that the demo prints for Grafana. */
async function startDemo(t: TestContext): Promise<string> {
  assert.ok(!isRunning(), 'This test would destroy the running demo. First run "npm run demo -- --remove".');
  const demo = spawn(process.execPath, ['scripts/demo/main.ts'], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(demo, 'exit');
  t.after(async () => {
    demo.kill('SIGINT');
    await ended;
    assert.ok(!isRunning(), 'Ctrl-C removes the cluster');
  });
  let output = '';
  demo.stdout.on('data', (chunk) => (output += String(chunk))).pipe(process.stderr);
  const address = (): string | undefined => {
    assert.equal(demo.exitCode ?? demo.signalCode, null, 'The demo ended before it was ready.');
    return /^ +Grafana +(http\S+)\n/m.exec(output)?.[1];
  };
  return await eventually('the demo prints its addresses', address, START_MS);
}

test('the demo shows its cluster in Grafana', { skip: withoutBrowser }, async (t) => {
  const browser = await startBrowser();
  t.after(() => browser.close());
  const url = await startDemo(t);

  await t.test('the first screen shows a working cluster under load', () =>
    withDashboard(browser, url, 'serving', async (dashboard) => {
      await panelShows(dashboard, 'Status', /serving/);
      await panelShows(dashboard, 'Leader', /demo-\d/);
      await panelShows(dashboard, 'Round latency, p99', /\d\s*[µm]?s/);
    }),
  );

  for (const file of globSync('charts/paxoskv-operator/dashboards/*.json', { cwd: ROOT })) {
    const text = readFileSync(path.join(ROOT, file), 'utf8');
    const { uid, panels } = JSON.parse(text) as { uid: string; panels: Panel[] };
    await t.test(`all panels of ${uid} load with the default variables`, () =>
      withDashboard(browser, new URL(`/d/${uid}`, url).href, uid, (shown) => allPanelsLoad(shown, panels)),
    );
  }

  await t.test('the first screen follows the loss of each worker', () =>
    withDashboard(browser, url, 'outage', async (dashboard) => {
      kill('worker');
      await panelShows(dashboard, 'Status', /degraded/);
      kill('worker2');
      await panelShows(dashboard, 'Status', /no leader/);
      kill('worker3');
      await panelShows(dashboard, 'Status', /no response/);
      await panelShows(dashboard, 'Leader', /none/);
      for (const title of ['Failed commands', 'Round latency, p99', 'Replica lag'])
        await panelShows(dashboard, title, /no data/i);
    }),
  );
});
