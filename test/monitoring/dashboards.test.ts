/**
 * Tests the dashboards against a real Prometheus that scrapes live replicas and the operator, with the labels
 * that the monitors attach. Every query of every panel must return data for every choice of the variables,
 * also with a replica down and after a leader change. Injected faults must change what the panels show, and
 * missing data must never be green.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { test } from 'node:test';
import {
  type Choices,
  type DashboardDocument,
  filledIn,
  type PanelQuery,
} from '../testing/dashboard-queries.ts';
import { DashboardScene, OPERATOR_NAMESPACE, OPERATOR_POD } from '../testing/dashboard-scene.ts';
import { poll } from '../testing/poll.ts';
import { prometheusMissing } from '../testing/prometheus.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const FILES = path.join(import.meta.dirname, '../../charts/paxoskv-operator/dashboards');
const [FLEET, CLUSTER, OPERATOR] = ['fleet', 'cluster', 'operator'].map(
  (name) => JSON.parse(readFileSync(path.join(FILES, `paxoskv-${name}.json`), 'utf8')) as DashboardDocument,
) as [DashboardDocument, DashboardDocument, DashboardDocument];

/** More than a subscriber may leave unread. */
const [LARGE_BYTES, UNREAD_MESSAGES] = [1024 * 1024, 64];
const NO_DATA = /^#6e7079: no data$/;
const NOT_GREEN = /^(?!.*green)/;
const ZERO = /^green: 0$/;
const PODS = ['demo-0', 'demo-1', 'demo-2'];
const ONE_CLUSTER: Choices = { namespace: ['shop'], cluster: ['demo'] };
const FLEET_CHOICES: readonly Choices[] = [{}, ONE_CLUSTER];
const OPERATOR_CHOICES: readonly Choices[] = [
  {},
  { namespace: [OPERATOR_NAMESPACE] },
  { namespace: [OPERATOR_NAMESPACE], pod: [OPERATOR_POD] },
];

/** The default selection, which is all pods of `demo`, and each pod alone. */
function choicesOfCluster(pods: readonly string[]): Choices[] {
  return [{}, ...pods.map((pod) => ({ ...ONE_CLUSTER, pod: [pod] }))];
}

const FURTHER_CHOICES: readonly Choices[] = [
  { ...ONE_CLUSTER, pod: ['demo-0', 'demo-1'] },
  { namespace: ['stage'], cluster: ['single'] },
  { namespace: ['stage'], cluster: ['single'], pod: ['single-0'] },
];

test(
  'every panel has data, whatever is chosen and whoever leads',
  { skip: prometheusMissing() ?? false },
  async (t) => {
    const scene = await DashboardScene.set(t);
    for (const act of [
      variablesListWhatThereIs,
      whenAllIsWell,
      withAReplicaDown,
      withAnotherLeader,
      whenAClientGoesTooFar,
      whenTheOperatorFails,
      withoutAQuorum,
      withoutReplicas,
      withoutTheOperator,
      withoutScrapeTargets,
    ]) {
      const startedMs = performance.now();
      await act(scene);
      t.diagnostic(`${act.name}: ${Math.round(performance.now() - startedMs)} ms`);
    }
  },
);

async function variablesListWhatThereIs(scene: DashboardScene): Promise<void> {
  assert.deepEqual(await scene.listed(CLUSTER), {
    namespace: ['shop', 'stage'],
    cluster: ['demo'],
    pod: PODS,
  });
  assert.deepEqual(await scene.listed(FLEET), { namespace: ['shop'], cluster: ['demo'] });
  assert.deepEqual(await scene.listed(OPERATOR), { namespace: [OPERATOR_NAMESPACE], pod: [OPERATOR_POD] });
}

async function whenAllIsWell(scene: DashboardScene): Promise<void> {
  assert.deepEqual(await scene.faults(CLUSTER, [...choicesOfCluster(PODS), ...FURTHER_CHOICES]), []);
  assert.deepEqual(await scene.faults(FLEET, FLEET_CHOICES), []);
  assert.deepEqual(await scene.faults(OPERATOR, OPERATOR_CHOICES), []);
  await scene.shows(CLUSTER, 'Commands', (rate) => rate > 5);
  await scene.shows(CLUSTER, 'Failed commands', (share) => share === 0);
  await scene.shows(CLUSTER, 'Spare voters', (count) => count === 1, ONE_CLUSTER);
  await scene.shows(CLUSTER, 'Backup size', (bytes) => bytes > 0);
  await scene.shows(CLUSTER, 'Available gateways', (count) => count === 1);
  await scene.showsOf(CLUSTER, 'Cluster role', { role: 'primary' }, (count) => count === 1);
  await scene.shows(FLEET, 'Clusters', (count) => count === 1);
  await scene.shows(FLEET, 'Unreachable replicas', (count) => count === 0);
  await scene.shows(OPERATOR, 'Leader', (count) => count === 1);
  await scene.shows(OPERATOR, 'Failed requests', (rate) => rate === 0);
  await scene.looks(
    CLUSTER,
    { Status: /^green: serving$/, Leader: /^green: demo-\d$/, 'Failed commands': ZERO },
    { others: /: \d/ },
  );
  await scene.looks(FLEET, {
    'Not available': ZERO,
    'Quorum lost or unknown': ZERO,
    Degraded: ZERO,
    'demo / Quorum': /^green/,
  });
}

async function withAReplicaDown(scene: DashboardScene): Promise<void> {
  const { demo } = scene;
  const lost = ((await demo.leader()) + 1) % PODS.length;
  const pod = `demo-${lost}`;
  await demo.kill(lost);
  await scene.shows(FLEET, 'Unreachable replicas', (count) => count === 1);
  await scene.shows(CLUSTER, 'Spare voters', (count) => count === 0, ONE_CLUSTER);
  await scene.looks(CLUSTER, { Status: /^orange: degraded$/ });
  await scene.window();
  const ofTheLost: Choices = { ...ONE_CLUSTER, pod: [pod] };
  const mayBeEmpty = ({ expression }: PanelQuery, choice: Choices): boolean =>
    choice === ofTheLost && expression.includes('$pod');
  const choices = [...choicesOfCluster(PODS.filter((each) => each !== pod)), ofTheLost];
  assert.deepEqual(await scene.faults(CLUSTER, choices, mayBeEmpty), []);
  assert.deepEqual(await scene.faults(FLEET, FLEET_CHOICES), []);
  // The lost replica itself is shown as lost.
  await scene.shows(CLUSTER, 'Replicas', (state) => state === 0, ofTheLost);
  demo.restart(lost);
  await demo.allReady();
}

async function withAnotherLeader(scene: DashboardScene): Promise<void> {
  const { demo, prometheus } = scene;
  const before = await demo.leader();
  await demo.kill(before);
  assert.notEqual(await demo.leader(), before);
  await namesTheLeader(scene);
  demo.restart(before);
  await demo.allReady();
  await scene.window();
  assert.deepEqual(await scene.faults(CLUSTER, choicesOfCluster(PODS)), []);
  assert.deepEqual(await scene.faults(FLEET, FLEET_CHOICES), []);
  await namesTheLeader(scene);
  await scene.shows(CLUSTER, 'Leader changes', (count) => count > 0, ONE_CLUSTER);
  await scene.looks(CLUSTER, { 'Leader changes': /^orange: \d+$/ });
  await scene.looks(FLEET, { 'demo / Leader changes': /^orange: \d+$/ });
  const [annotation] = CLUSTER.annotations.list;
  assert.ok(annotation !== undefined);
  assert.notDeepEqual(await prometheus.lately(filledIn(annotation.expr, CLUSTER, ONE_CLUSTER, {}), 60), []);
}

async function namesTheLeader(scene: DashboardScene): Promise<void> {
  await poll('the panel names who leads now', async () => {
    const leaders = (await scene.shown(CLUSTER, 'Leader', ONE_CLUSTER)).map(({ metric }) => metric['pod']);
    return leaders.length === 1 && leaders[0] === `demo-${await scene.demo.leader()}`;
  });
}

async function whenAClientGoesTooFar(scene: DashboardScene): Promise<void> {
  const { redisPort } = scene.demo.address(0);
  const deaf = connect({ port: redisPort, host: '127.0.0.1' });
  // The replica is expected to close the connection.
  deaf.on('error', () => undefined);
  deaf.write('SUBSCRIBE news\r\n');
  await once(deaf, 'data');
  deaf.pause();
  const publisher = await RespConnection.open(redisPort);
  const publish = async (): Promise<void> => {
    for (let count = 0; count < UNREAD_MESSAGES; count += 1)
      assert.match((await publisher.ask('PUBLISH', 'news', 'v'.repeat(LARGE_BYTES))) ?? '', /^:/);
  };
  // The panel shows the closure only for one window, which can end before the last message is published.
  const shown = scene.showsOf(
    CLUSTER,
    'Closed or refused connections',
    { reason: 'slow-subscriber' },
    (count) => count > 0,
  );
  await Promise.all([publish(), shown]);
  publisher.close();
  deaf.destroy();
}

async function whenTheOperatorFails(scene: DashboardScene): Promise<void> {
  const { operator } = scene;
  operator.forgetVersions();
  await scene.showsOf(OPERATOR, 'Full lists', { why: 'recovery' }, (count) => count > 0);
  operator.refuseSecondCluster();
  await operator.loseSight();
  await scene.shows(OPERATOR, 'Failed requests', (rate) => rate > 0);
  await scene.shows(OPERATOR, 'Failed reconciles', (rate) => rate > 0);
  await scene.shows(FLEET, 'Clusters', (count) => count === 2);
  await scene.shows(FLEET, 'Quorum lost or unknown', (count) => count === 2);
  await scene.looks(FLEET, { 'Not available': NOT_GREEN });
  assert.deepEqual(await scene.faults(OPERATOR, OPERATOR_CHOICES), []);
  operator.refuseThirdClusterAndEvents();
  await scene.showsOf(OPERATOR, 'Dropped events', {}, (count) => count > 0);
}

async function withoutAQuorum(scene: DashboardScene): Promise<void> {
  await scene.demo.kill(0);
  await scene.demo.kill(1);
  await scene.shows(CLUSTER, 'Available gateways', (count) => count === 0);
  await scene.looks(
    CLUSTER,
    {
      Status: /^red: no leader$/,
      Leader: /^red: none$/,
      'Spare voters': /^red: quorum lost$/,
      // The surviving replica still measures its disk.
      'Free disk space': /: \d/,
    },
    { others: NOT_GREEN },
  );
}

/** The other cluster is healthy, and must not hide the dead one. */
async function withoutReplicas(scene: DashboardScene): Promise<void> {
  await scene.demo.kill(2);
  await scene.looks(CLUSTER, { Status: /^red: no response$/, Leader: /^red: none$/ }, { others: NO_DATA });
  await scene.looks(FLEET, { 'demo / Status': /^red: no response$/, 'single / Status': /^green: serving$/ });
}

async function withoutTheOperator(scene: DashboardScene): Promise<void> {
  await scene.operator.stopMetrics();
  await scene.looks(
    FLEET,
    {
      'Unreachable replicas': /^orange: 3$/,
      'demo / Status': /^red: no response$/,
      'demo / Quorum': NO_DATA,
    },
    { others: NO_DATA, choices: ONE_CLUSTER },
  );
  await scene.looks(OPERATOR, { Leader: /^red: 0$/ }, { others: NO_DATA });
}

/** When pods are deleted, even `up` disappears. No graph may then draw a line at 0. */
async function withoutScrapeTargets(scene: DashboardScene): Promise<void> {
  const choices: Choices = { namespace: ['gone'] };
  await scene.looks(
    CLUSTER,
    { Status: /^red: no response$/, Leader: /^red: none$/ },
    { others: NO_DATA, choices },
  );
  assert.deepEqual(await scene.panelsWithData(CLUSTER, choices), ['Status', 'Leader']);
  assert.deepEqual(await scene.panelsWithData(FLEET, choices), []);
  assert.deepEqual(await scene.panelsWithData(OPERATOR, choices), ['Leader']);
}
