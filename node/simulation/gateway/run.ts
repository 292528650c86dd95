/**
 * Runs one simulation of applications behind gateways. It has its own cluster and its own random streams, so
 * it does not affect the run of the same seed in `../run.ts`.
 */
import { RENEW_INTERVAL_MS } from '../../src/gateway-protocol/limits.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { History } from '../checkers/history.ts';
import { Violation } from '../checkers/violation.ts';
import { Cluster } from '../cluster/cluster.ts';
import { Time } from '../cluster/time.ts';
import { drawDiskOptions } from '../disk/disk.ts';
import { drawNetworkOptions } from '../network/network-options.ts';
import { Network } from '../network/network.ts';
import { Random } from '../random.ts';
import { clearCaches, type CountedResult, form, SIZES, startNemesis, startOperator, within } from '../run.ts';
import { Trace } from '../trace.ts';
import type { ApplicationConnection } from './application-connection.ts';
import { Applications } from './applications.ts';
import { GatewayFleet } from './gateway-fleet.ts';
import { leakAfterStop, leakOfRunning } from './leak-checker.ts';
import { RedisPorts } from './redis-ports.ts';
import { drawGatewayRunOptions, type GatewayWorld } from './world.ts';

/** The faults end well within the default quorum timeout. */
const FAULTS_MS = 18_000;
const CALM_LOAD_MS = 2_000;
/** The time in which a gateway must find a quorum once the faults have ended. */
const RECOVERY_MS_MAX = 15_000;
/** A pipeline may need dozens of rounds of consensus, on a network that loses a third of the frames. */
const ANSWERS_MS_MAX = 60_000;
/** A dead gateway expires 30 s after its timeout, and the count starts again with each leader. */
const EXPIRY_MS_MAX = 300_000;

/** Throws if a checker or an assertion fails. `readable` receives the trace, line by line. */
export function runGatewaySeed(seed: number, readable?: (line: string) => void): CountedResult {
  clearCaches();
  const random = new Random(seed).fork('gateways');
  const shape = random.fork('shape');
  const time = new Time();
  const trace = new Trace(time, readable);
  const options = drawGatewayRunOptions(random.fork('options'));
  const [founders, machines] = shape.pick(SIZES);
  const network = new Network(time, random.fork('network'), machines, drawNetworkOptions(shape), trace);
  const cluster = new Cluster(
    machines,
    founders,
    time,
    random.fork('cluster'),
    network,
    drawDiskOptions(shape),
    trace,
  );
  cluster.options = {
    ...cluster.options,
    version: VERSION,
    dataQuotaBytes: undefined,
    sessionLimits: { ...cluster.options.sessionLimits, gatewayBytesMax: options.keptBytes },
  };
  trace.event(JSON.stringify(options));
  form(cluster, time);

  const counts: Record<string, number> = {};
  const count = (kind: string): void => void (counts[kind] = (counts[kind] ?? 0) + 1);
  const world = {
    time,
    trace,
    cluster,
    ports: new RedisPorts(cluster, options.clientsBytes),
    options,
    count,
  };
  const fleet = new GatewayFleet(random.fork('fleet'), world);
  const applications = new Applications(random.fork('applications'), world, fleet);
  within(time, RECOVERY_MS_MAX, 50, () =>
    fleet.running.every(({ core }) => core.hasServed) ? undefined : 'Liveness: a gateway finds no replica',
  );
  complete(time, applications.createUsers());

  const calmMs = time.now + FAULTS_MS;
  const nemesis = startNemesis(random, cluster, network, time, trace, calmMs);
  startOperator(random, cluster, time, trace, calmMs);
  cluster.copies.begin({
    random: random.fork('copies'),
    untilMs: calmMs,
    history: new History(),
    requestCounts: new Map(),
  });
  fleet.injectFaultsUntil(calmMs);
  applications.runUntil(calmMs + CALM_LOAD_MS);
  time.runUntil(calmMs + CALM_LOAD_MS);
  checkRecovery(world, applications);
  checkOutcome(world, fleet, applications);
  return {
    seed,
    hash: trace.hash,
    counts: { ...counts, ...nemesis.counts, 'leader change': cluster.leaderChanges },
  };
}

function checkRecovery({ time, cluster }: GatewayWorld<Cluster>, applications: Applications): void {
  // A sync that began on a slow disk can last for a minute, long after the fault has ended.
  time.runUntil(time.now + Math.max(...cluster.machines.map(({ disk }) => disk.busyMs)));
  const recoveredMs = time.now + RECOVERY_MS_MAX;
  within(time, ANSWERS_MS_MAX, 100, () => applications.fault);
  const late = applications.connections.find(({ timedOutAtMs = 0 }) => timedOutAtMs > recoveredMs);
  if (late !== undefined)
    throw new Violation(`ConnectionSurvives: ${late.name} timed out long after the faults had ended`);
  within(time, ANSWERS_MS_MAX, 100, () =>
    cluster.leader !== undefined &&
    cluster.members.every(({ replica }) => replica?.clients.status().ready === true)
      ? undefined
      : 'Liveness: the cluster has not recovered after the faults have ended',
  );
}

function checkOutcome(world: GatewayWorld<Cluster>, fleet: GatewayFleet, applications: Applications): void {
  const { time, cluster } = world;
  // A gateway renews its sessions only while it has a connection.
  for (const gateway of fleet.running) applications.connect(gateway);
  within(time, 4 * RENEW_INTERVAL_MS, 100, () => leakOfRunning(world, fleet.running));
  complete(time, applications.audit());
  applications.ledger.check();
  for (const gateway of fleet.running) gateway.drain();
  within(time, EXPIRY_MS_MAX, 500, () => leakAfterStop(world, fleet.all));
  cluster.checkContents();
}

/** Waits for the replies to a connection that no fault disturbs. */
function complete(time: Time, connection: ApplicationConnection): void {
  within(time, ANSWERS_MS_MAX, 50, () => connection.fault);
  if (connection.unanswered.length > 0)
    throw new Violation(`ConnectionSurvives: ${connection.name} was closed without any fault`);
}
