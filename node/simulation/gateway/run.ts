/**
 * Runs one simulation of applications behind gateways. It has its own cluster and its own random streams, so
 * it does not affect the run of the same seed in `../run.ts`.
 */
import { RENEW_INTERVAL_MS } from '../../lib/gateway-protocol/limits.ts';
import { SESSION_LIMITS } from '../../src/kv/state/session-limits.ts';
import type { Store } from '../../src/kv/store.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { History } from '../clients/history.ts';
import { Violation } from '../violation.ts';
import { drawClusterWorld, form, startNemesis, startOperator } from '../cluster-world.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Time } from '../runtime/time.ts';
import { Random } from '../random.ts';
import { beginRun, type CountedResult, within } from '../run-context.ts';
import type { ApplicationConnection } from './application-connection.ts';
import { Applications } from './applications.ts';
import {
  checkCrowd,
  checkNearestReplica,
  checkUndecidedGateway,
  CROWDED_CLIENTS_MAX,
} from './calm-checks.ts';
import { GatewayFleet } from './gateway-fleet.ts';
import { leakAfterStop, leakOfRunning } from './leak-checker.ts';
import { RedisPorts } from './redis-ports.ts';
import { Stranger } from './stranger.ts';
import { drawGatewayRunOptions, type GatewayWorld } from './world.ts';
import { drawZones } from './zones.ts';

/** The faults end well within the default quorum timeout. */
const FAULTS_MS = 18_000;
const CALM_LOAD_MS = 2_000;
/** The time in which a gateway must find a quorum once the cluster has one. */
const RECOVERY_MS_MAX = 15_000;
/** A pipeline may need dozens of rounds of consensus, on a network that loses a third of the frames. */
const ANSWERS_MS_MAX = 60_000;
/** A dead gateway expires 30 s after its timeout, and the count starts again with each leader. */
const EXPIRY_MS_MAX = 300_000;
const NOTIFYING_SHARE = 0.25;
const STRANGER_SHARE = 0.3;
const CROWD_SHARE = 0.15;
const DROPPING_SHARE = 0.2;
/** Every gateway dials a new endpoint many times in this period. */
const MEETING_MS = 3_000;

/** Throws if a checker or an assertion fails. `readable` receives the trace, line by line. */
export function runGatewaySeed(seed: number, readable?: (line: string) => void): CountedResult {
  const random = new Random(seed).fork('gateways');
  const zones = drawZones(random.fork('zones'));
  const searchingConnections = random.fork('options').fork('searches').pick([0, 0, 0, 6]);
  const options = {
    ...drawGatewayRunOptions(random.fork('options')),
    zones,
    searchingConnections,
    dropsUnconfirmedPops: random.fork('options').fork('pops').chance(DROPPING_SHARE),
    notifies: random.fork('notifications').chance(NOTIFYING_SHARE),
  };
  const context = beginRun(readable);
  const clusterWorld = drawClusterWorld(random, context, {
    version: VERSION,
    dataQuotaBytes: undefined,
    measuresRoundTrips: zones !== undefined,
    sessionLimits: { ...SESSION_LIMITS, gatewayBytesMax: options.keptBytes },
  });
  const { time, trace, cluster } = clusterWorld;
  trace.event(JSON.stringify(options));
  if (zones !== undefined) clusterWorld.network.separate(zones.distanceMs);
  form(clusterWorld);

  const mistakes = random.fork('mistakes');
  const [hasStranger, hasCrowd] = [mistakes.chance(STRANGER_SHARE), mistakes.chance(CROWD_SHARE)];
  const ports = new RedisPorts(cluster, options.clientsBytes, hasCrowd ? CROWDED_CLIENTS_MAX : undefined);
  const world: GatewayWorld<Cluster> & typeof clusterWorld = { ...clusterWorld, ports, options };
  const fleet = new GatewayFleet(random.fork('fleet'), world);
  const applications = new Applications(random.fork('applications'), world, fleet);
  within(time, RECOVERY_MS_MAX, 50, () => fleet.fault);
  // Lost frames can stall a write for longer than the shortest quorum timeout.
  world.network.withoutLoss(() => complete(time, applications.createUsers()));
  if (hasStranger) world.network.withoutLoss(() => addStranger(mistakes, world, fleet));

  const calmMs = time.now + FAULTS_MS;
  const nemesis = startNemesis(random, world, calmMs);
  startOperator(random, world, calmMs);
  cluster.copies.begin({
    random: random.fork('copies'),
    untilMs: calmMs,
    history: new History(),
    requestCounts: new Map(),
  });
  fleet.injectFaultsUntil(calmMs);
  applications.runUntil(calmMs + CALM_LOAD_MS);
  time.runUntil(calmMs + CALM_LOAD_MS);
  checkRecovery(world, fleet, applications);
  world.stranger?.checkUnused();
  world.network.withoutLoss(() => {
    if (hasStranger) checkUndecidedGateway(mistakes.fork('gateway'), world);
    world.stranger?.stop();
    checkNearestReplica(random.fork('newcomer'), world);
    if (hasCrowd) checkCrowd(world, applications);
  });
  checkOutcome(world, fleet, applications);
  return {
    seed,
    hash: trace.hash,
    counts: { ...context.counts, ...nemesis.counts, 'leader change': cluster.leaderChanges },
  };
}

/** The running gateways meet the stranger while they have their cluster. Later ones are given its id. */
function addStranger(random: Random, world: GatewayWorld, fleet: GatewayFleet): void {
  world.stranger = new Stranger(random.fork('stranger'), world, world.options.clientsBytes);
  world.time.runUntil(world.time.now + MEETING_MS);
  fleet.clusterId = fleet.running[0]?.core.shards.first.identity.lineage;
}

function checkRecovery(
  { time, cluster, count }: GatewayWorld<Cluster>,
  fleet: GatewayFleet,
  applications: Applications,
): void {
  time.runUntil(time.now + cluster.diskBusyMs);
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
  if (fleet.fault !== undefined) count('gateway recovered after its cluster');
  within(time, RECOVERY_MS_MAX, 50, () => fleet.fault);
}

function checkOutcome(world: GatewayWorld<Cluster>, fleet: GatewayFleet, applications: Applications): void {
  const { time, cluster } = world;
  // A gateway renews its sessions only while it has a connection.
  for (const gateway of fleet.running) applications.connect(gateway);
  within(time, 4 * RENEW_INTERVAL_MS, 100, () => leakOfRunning(world, fleet.running));
  const store = (): Store | undefined => cluster.leader?.replica?.applier.store;
  // The jobs of a dead gateway return when it expires.
  if (world.options.dropsUnconfirmedPops !== true)
    within(time, EXPIRY_MS_MAX, 500, () =>
      store()?.state.deliveries.size === 0 ? undefined : 'PopsAreAccounted: a delivery has no verdict',
    );
  complete(time, applications.audit());
  within(time, ANSWERS_MS_MAX, 50, () => applications.ledger.fault);
  for (const connection of applications.connections) connection.noteDoubts();
  applications.ledger.check();
  for (const fate of ['returned', 'requeued'] as const)
    if ((store()?.tallies.poppedElements[fate] ?? 0) > 0) world.count(`job ${fate}`);
  for (const gateway of fleet.running) gateway.drain();
  within(time, EXPIRY_MS_MAX, 500, () => leakAfterStop(world, fleet.all));
  cluster.checkContents();
}

/** Waits for the replies to a connection that no fault disturbs. */
function complete(time: Time, connection: ApplicationConnection): void {
  within(time, ANSWERS_MS_MAX, 50, () => connection.fault);
  connection.checkAnswered();
}
