/**
 * The setup for dashboard tests: two clusters under a light load, the operator, and a Prometheus that scrapes
 * them as the monitors specify.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { type Tiles, tilesOf } from './dashboard-colours.ts';
import {
  type Choices,
  type DashboardDocument,
  filledIn,
  labelValuesOf,
  type PanelQuery,
  queriesOf,
  queryOf,
} from './dashboard-queries.ts';
import { ObservedOperator } from './observed-operator.ts';
import { poll } from './poll.ts';
import { Prometheus, type ScrapeTarget, type Series } from './prometheus.ts';
import { RealCluster } from './real-cluster.ts';
import { RealGateway } from './real-gateway.ts';
import { RespConnection } from './resp-connection.ts';
import { scratchDirectory } from './scratch-directory.ts';

export const OPERATOR_NAMESPACE = 'paxoskv-system';
export const OPERATOR_POD = 'paxoskv-operator-0';
/** The window over which rates are computed. It holds one scrape per second. */
const WINDOW_SECONDS = 5;
/** The pause between a client's commands: every window sees some commands, but the load is negligible. */
const PACE_MS = 50;
const QUERIES_AT_ONCE = 4;
const TRIES = 4;
const NOTHING = 'nothing';

/** A query with its variables filled in. */
interface Asked extends PanelQuery {
  readonly about: string;
  readonly mayBeEmpty: boolean;
}

export class DashboardScene {
  /** Three replicas in the namespace `shop`. The operator manages a cluster of the same name. */
  readonly demo: RealCluster;
  readonly operator: ObservedOperator;
  readonly prometheus: Prometheus;

  private constructor(demo: RealCluster, operator: ObservedOperator, prometheus: Prometheus) {
    this.demo = demo;
    this.operator = operator;
    this.prometheus = prometheus;
  }

  /**
   * Resolves when all panels have data. The second cluster is `single` in the namespace `stage`, with one
   * replica.
   */
  static async set(t: TestContext): Promise<DashboardScene> {
    const demo = await RealCluster.start(t, 3);
    const single = await RealCluster.start(t, 1);
    const operator = await ObservedOperator.start(t, 'shop');
    const replicas = [...targetsOf(demo, 'shop', 'demo'), ...targetsOf(single, 'stage', 'single')];
    const archivers = await Promise.all([
      archiverOf(t, demo, 'shop', 'demo'),
      archiverOf(t, single, 'stage', 'single'),
    ]);
    const gateways = [
      await gatewayOf(t, demo, 'shop', 'demo'),
      await gatewayOf(t, single, 'stage', 'single'),
    ];
    const ofOperator = {
      address: `127.0.0.1:${operator.port}`,
      labels: { namespace: OPERATOR_NAMESPACE, pod: OPERATOR_POD },
    };
    const prometheus = await Prometheus.start(t, [
      { name: 'replicas', honorsLabels: false, targets: replicas },
      { name: 'archivers', honorsLabels: false, targets: archivers },
      { name: 'gateways', honorsLabels: false, targets: gateways },
      { name: 'operator', honorsLabels: true, targets: [ofOperator] },
    ]);
    for (const cluster of [demo, single]) {
      for (const index of cluster.indexes) {
        await watch(t, cluster, index);
        keepBusy(t, cluster, index);
        await takeSnapshot(cluster, index);
      }
    }
    await poll('every target has answered', async () => {
      const [answering] = await prometheus.now('sum(up)');
      return answering?.values[0] === replicas.length + archivers.length + gateways.length + 1
        ? true
        : undefined;
    });
    const scene = new DashboardScene(demo, operator, prometheus);
    await scene.window();
    return scene;
  }

  /** Waits until the rate window contains only samples taken after this call. */
  async window(): Promise<void> {
    const since = Date.now() / 1_000;
    await poll('the window is full', async () => {
      const [last] = await this.prometheus.now('min(timestamp(up))');
      return (last?.values[0] ?? 0) > since + WINDOW_SECONDS ? true : undefined;
    });
  }

  /** The current result of a panel's first query. */
  async shown(dashboard: DashboardDocument, title: string, choices: Choices = {}): Promise<Series[]> {
    const { expression } = queryOf(dashboard, title);
    return await this.prometheus.now(filledIn(expression, dashboard, choices, await this.listed(dashboard)));
  }

  /** Waits until the first number that a panel shows satisfies the predicate. */
  async shows(
    dashboard: DashboardDocument,
    title: string,
    is: (value: number) => boolean,
    choices: Choices = {},
  ): Promise<void> {
    let last: number | undefined;
    await poll(
      () => `${dashboard.title} / ${title} is ${last}`,
      async () => {
        last = (await this.shown(dashboard, title, choices))[0]?.values[0];
        return last !== undefined && is(last) ? true : undefined;
      },
    );
  }

  /** Waits until one of the series with these labels shows a number that satisfies the predicate. */
  async showsOf(
    dashboard: DashboardDocument,
    title: string,
    labels: Readonly<Record<string, string>>,
    is: (value: number) => boolean,
  ): Promise<void> {
    let last: readonly Series[] = [];
    await poll(
      () => `${dashboard.title} / ${title} is ${JSON.stringify(last)}`,
      async () => {
        last = await this.shown(dashboard, title);
        const meant = last.filter(({ metric }) =>
          Object.entries(labels).every(([name, value]) => metric[name] === value),
        );
        return meant.some(({ values: [value = Number.NaN] }) => is(value)) ? true : undefined;
      },
    );
  }

  /** Waits until the named tiles match their patterns, and all other tiles match `others`. */
  async looks(
    dashboard: DashboardDocument,
    named: Readonly<Record<string, RegExp>>,
    { others = /./, choices = {} }: { others?: RegExp; choices?: Choices } = {},
  ): Promise<void> {
    const listed = await this.listed(dashboard);
    let tiles: Tiles = {};
    const wrong = (): string[] =>
      Object.keys({ ...tiles, ...named }).filter(
        (title) => !(named[title] ?? others).test(tiles[title] ?? ''),
      );
    await poll(
      () => `${dashboard.title} shows the right ${wrong().join('; ')}: ${JSON.stringify(tiles)}`,
      async () => {
        tiles = await tilesOf(dashboard, (expression) =>
          this.prometheus.now(filledIn(expression, dashboard, choices, listed)),
        );
        return wrong().length === 0;
      },
    );
  }

  /** The panels that currently have a number to show. */
  async panelsWithData(dashboard: DashboardDocument, choices: Choices): Promise<string[]> {
    const listed = await this.listed(dashboard);
    const titles = new Set<string>();
    for (const { panel, expression } of queriesOf(dashboard))
      if ((await this.prometheus.now(filledIn(expression, dashboard, choices, listed))).length > 0)
        titles.add(panel);
    return [...titles];
  }

  /** The values of each variable when all preceding variables have their defaults. */
  async listed(dashboard: DashboardDocument): Promise<Record<string, string[]>> {
    const listed: Record<string, string[]> = {};
    for (const { name, type, definition = '' } of dashboard.templating.list) {
      if (type !== 'query') continue;
      const { selector, label } = labelValuesOf(definition);
      listed[name] = await this.prometheus.labelValues(label, filledIn(selector, dashboard, {}, listed));
    }
    return listed;
  }

  /** Runs every query of the dashboard for each of the choices, and returns the faults that persist. */
  async faults(
    dashboard: DashboardDocument,
    choices: readonly Choices[],
    mayBeEmpty: (query: PanelQuery, choice: Choices) => boolean = () => false,
  ): Promise<string[]> {
    const listed = await this.listed(dashboard);
    const asked = choices.flatMap((choice) =>
      queriesOf(dashboard).map((query): Asked => {
        const expression = filledIn(query.expression, dashboard, choice, listed);
        const about = `${dashboard.title} / ${query.panel}, ${JSON.stringify(choice)}: ${expression}`;
        return { ...query, expression, about, mayBeEmpty: mayBeEmpty(query, choice) };
      }),
    );
    let wrong = await this.#wrong(asked);
    // A busy machine may miss a scrape or two, so queries with an empty result are retried.
    for (let tries = 1; tries < TRIES && wrong.length > 0; tries += 1) {
      await this.window();
      wrong = await this.#wrong(wrong.map(({ query }) => query));
    }
    return wrong.map(({ query, fault }) => `${fault}: ${query.about}`);
  }

  async #wrong(asked: readonly Asked[]): Promise<{ query: Asked; fault: string }[]> {
    const work = [...asked];
    const wrong: { query: Asked; fault: string }[] = [];
    const worker = async (): Promise<void> => {
      for (let query = work.pop(); query !== undefined; query = work.pop()) {
        const fault = await this.#faultOf(query);
        if (fault !== undefined && !(fault === NOTHING && query.mayBeEmpty)) wrong.push({ query, fault });
      }
    };
    await Promise.all(Array.from({ length: QUERIES_AT_ONCE }, worker));
    return wrong;
  }

  async #faultOf({ isInstant, expression }: PanelQuery): Promise<string | undefined> {
    try {
      const found = isInstant
        ? await this.prometheus.now(expression)
        : await this.prometheus.lately(expression, 2);
      return found.some(({ values }) => values.some((value) => !Number.isNaN(value))) ? undefined : NOTHING;
    } catch (error) {
      return String(error);
    }
  }
}

/** The replicas under their Kubernetes names, with the labels that our monitors attach. */
function targetsOf(cluster: RealCluster, namespace: string, name: string): ScrapeTarget[] {
  return cluster.addresses.map(({ host, adminPort }, index) => ({
    address: `${host}:${adminPort}`,
    labels: { namespace, pod: `${name}-${index}`, paxoskv_dev_cluster: name },
  }));
}

async function archiverOf(
  t: TestContext,
  cluster: RealCluster,
  namespace: string,
  name: string,
): Promise<ScrapeTarget> {
  const archiver = await RunningArchiver.start(t, cluster, [
    '--to',
    scratchDirectory(),
    '--log-interval',
    '1s',
  ]);
  await archiver.caughtUp();
  const labels = { namespace, pod: `${name}-archiver`, container: 'archiver', paxoskv_dev_cluster: name };
  return { address: new URL(archiver.url).host, labels };
}

async function gatewayOf(
  t: TestContext,
  cluster: RealCluster,
  namespace: string,
  name: string,
): Promise<ScrapeTarget> {
  const { adminPort } = await RealGateway.start(cluster, { t });
  const labels = { namespace, pod: `${name}-gateway`, container: 'gateway', paxoskv_dev_cluster: name };
  return { address: `127.0.0.1:${adminPort}`, labels };
}

async function watch(t: TestContext, cluster: RealCluster, index: number): Promise<void> {
  const end = new AbortController();
  t.after(() => end.abort());
  const { host, httpPort } = cluster.address(index);
  const response = await fetch(`http://${host}:${httpPort}/v1/watch?prefix=`, { signal: end.signal });
  assert.equal(response.status, 200);
  // Read the stream, so that the watcher does not count as slow. The replica or the test closes it.
  response.bytes().catch(() => undefined);
}

/** A client that writes and reads at one replica, and reconnects when the replica restarts. */
function keepBusy(t: TestContext, cluster: RealCluster, index: number): void {
  const end = new AbortController();
  const run = async (): Promise<void> => {
    let connection: RespConnection | undefined;
    while (!end.signal.aborted) {
      if (connection === undefined || connection.isClosed) connection = await opened(cluster, index);
      await connection?.ask('SET', `busy:${index}`, 'a value');
      await connection?.ask('GET', `busy:${index}`);
      await pause(PACE_MS);
    }
    connection?.close();
  };
  const running = run();
  t.after(async () => {
    end.abort();
    await running;
  });
}

async function opened(cluster: RealCluster, index: number): Promise<RespConnection | undefined> {
  try {
    return await RespConnection.open(cluster.address(index).redisPort);
  } catch {
    // The replica is down at the moment.
    return undefined;
  }
}

async function takeSnapshot(cluster: RealCluster, index: number): Promise<void> {
  const { host, adminPort } = cluster.address(index);
  const response = await fetch(`http://${host}:${adminPort}/v1/snapshot`, { method: 'POST' });
  assert.equal(response.status, 200, await response.text());
}
