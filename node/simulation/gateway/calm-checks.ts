/** Mistakes and loads that a gateway must handle in a healthy cluster. They follow the faults of a run. */
import { START_MS_MAX } from '../../gateway/core/limits.ts';
import { Violation } from '../violation.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Random } from '../random.ts';
import { within } from '../run-context.ts';
import type { Applications } from './applications.ts';
import { SimulatedGateway } from './gateway-process.ts';
import { fixed } from './program.ts';
import type { GatewayWorld } from './world.ts';
import { zoneOf } from './zones.ts';

/** The connections that a replica accepts in a run with a crowd. */
export const CROWDED_CLIENTS_MAX = 200;
/** The replicas report their number of clients more often than the crowd fills their last 5 %. */
const ARRIVAL_MS = 60;
const ANSWERS_MS_MAX = 60_000;
/** The random delays of a link are then small beside the distance between zones. */
const STEADY_DELAY_MEAN_MS = 0.1;

/** A gateway that starts between two lineages, and was not told which is the right one, uses neither. */
export function checkUndecidedGateway(random: Random, world: GatewayWorld<Cluster>): void {
  const { time, count } = world;
  const gateway = new SimulatedGateway('undecided', random, world, { awaitsEndpoints: () => true });
  time.runUntil(time.now + 2 * START_MS_MAX);
  const { hasServed, ambiguity } = gateway.core;
  if (hasServed || ambiguity === undefined)
    throw new Violation(
      `NoGuessedLineage: a new gateway ${hasServed ? 'chose one' : 'saw none'} of two lineages`,
    );
  count('lineages refused');
  gateway.kill();
}

/** With three voters, a new gateway uses the one in its own zone, whether or not that leads. */
export function checkNearestReplica(random: Random, world: GatewayWorld<Cluster>): void {
  const { time, cluster, options, count } = world;
  const voters = cluster.chosen.configurations.newest?.members.filter(({ voter }) => voter) ?? [];
  if (options.zones?.isHasty !== false || voters.length !== 3) return;
  const steady = { ...world, options: { ...options, linkDelayMeanMs: STEADY_DELAY_MEAN_MS } };
  const gateway = new SimulatedGateway('newcomer', random, steady);
  const near = cluster.members.filter((machine) => zoneOf(machine) === gateway.zone);
  if (near.some((machine) => voters.some(({ id }) => id === machine.id))) {
    within(time, ANSWERS_MS_MAX, 100, () => {
      const id = gateway.core.shards.first.replicas.preferred?.lastStatus?.id;
      return near.some((machine) => machine.id === id)
        ? undefined
        : 'NearestReplicaIsUsed: a gateway does not use the voter in its own zone';
    });
    count('own zone used');
  }
  gateway.kill();
}

/** More connections than one replica accepts are all served, and every replica keeps room for new links. */
export function checkCrowd(world: GatewayWorld<Cluster>, applications: Applications): void {
  const { time, cluster, ports, count } = world;
  if (cluster.members.length < 3) return;
  const crowd = Array.from({ length: 1.2 * CROWDED_CLIENTS_MAX }, () => {
    const connection = applications.connect();
    connection.send([fixed(['EXISTS', 'absent'], '0')]);
    time.runUntil(time.now + ARRIVAL_MS);
    return connection;
  });
  within(time, ANSWERS_MS_MAX, 100, () => applications.fault);
  const full = cluster.members.find((machine) => ports.of(machine)?.clients.size === CROWDED_CLIENTS_MAX);
  if (full !== undefined)
    throw new Violation(
      `ReplicasKeepRoom: the gateways have filled replica ${full.place}, although others have room`,
    );
  count('crowd served');
  for (const connection of crowd) connection.abort();
}
