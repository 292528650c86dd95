/** The operator's console in a real browser, through a forwarded port. */
import assert from 'node:assert/strict';
import { OpenPage, startBrowser, withoutBrowser } from '../monitoring/browser/browser.ts';
import { sentence } from '../monitoring/browser/testing/console-page.ts';
import type { KubeObject } from './testing/kube.ts';
import { portForward } from './testing/kubectl-listening.ts';
import { story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const PORT = 8082;
const SEEN_MS = 60_000;
const HEALED_MS = 180_000;

story('the console shows all clusters and each of them, also while a replica is missing', async (world) => {
  if (withoutBrowser !== false) {
    world.context.skip(withoutBrowser);
    return;
  }
  const { context, namespace, operator } = world;
  await operator.install(undefined, { console: { port: PORT } });
  const cluster = await world.createCluster(3);
  const port = await portForward(context, namespace.name, 'deployment/paxoskv-operator', PORT);
  const browser = await startBrowser();
  context.after(() => browser.close());

  const fleet = await OpenPage.open(browser, `http://localhost:${port}/`);
  const fleetSays = async (expected: RegExp): Promise<void> =>
    await until(`the page of all clusters says ${expected}`, SEEN_MS, async () => {
      const text = await fleet.text('body');
      return expected.test(text) ? { done: true } : { yet: text };
    });
  await fleetSays(/The cluster is healthy\.[^]*demo[^]*3\/3 ready, leader: demo-\d/);
  const link = await fleet.page.$eval('.cluster a', (found) => found.href);
  const shown = await OpenPage.open(browser, link);
  const leader = await cluster.leader();
  await sentence(shown, new RegExp(`^Healthy: ${leader} leads, 3 of 3 voters reachable \\(quorum: 2\\)\\.$`));
  world.log('both pages report a healthy cluster');

  await shown.page.type('input[name=prefix]', 'nothing');
  await shown.page.keyboard.press('Enter');
  // The operator adds no credentials to requests for keys, so the page asks for the password.
  await shown.page.waitForSelector('#keys input[type=password]');
  const { data } = await namespace.get<KubeObject & { readonly data: { readonly password: string } }>(
    'secret',
    'demo-auth',
  );
  await shown.page.type('#keys input[type=password]', Buffer.from(data.password, 'base64').toString().trim());
  await shown.page.keyboard.press('Enter');
  await shown.page.waitForFunction(() => document.querySelector('#keys .quiet')?.textContent !== '');
  assert.match(await shown.text('#keys .quiet'), /^No such keys/);

  // A paused operator changes nothing, but still updates the status.
  await cluster.patch({ paused: true });
  await namespace.must('scale', 'statefulset', 'demo', '--replicas=2');
  await sentence(
    shown,
    /^demo-2 does not respond\. The cluster still works, but does not tolerate the loss of another voter\.$/,
  );
  await fleetSays(/1 of 1 clusters needs attention, shown first\./);
  await cluster.names('VoterMissing');
  world.log('both pages report that demo-2 is missing');
  await cluster.patch({ paused: false });
  await cluster.healthy(HEALED_MS);
  await sentence(shown, /^Healthy: demo-\d leads, 3 of 3 voters reachable \(quorum: 2\)\.$/);
  await fleetSays(/The cluster is healthy\./);
  world.log('both pages report a healthy cluster again');
});
