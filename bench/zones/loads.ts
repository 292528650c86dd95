/** The loads that clients send from within a zone. */
import { type Load, load } from '../load.ts';
import type { Queue } from '../queues.ts';

export const ZONES = 3;
/** A typical time between the zones of one region. */
export const ROUND_TRIP_MS = 2;

/** The role of the server in the client's zone. */
export const PLACES = ['leader', 'follower'] as const;
export type Place = (typeof PLACES)[number];
export const ROUTES = ['gateway', 'direct'] as const;
export type Route = (typeof ROUTES)[number];

/** Each takes about half a second. The servers have been warmed up before. */
const ONE_CLIENT = { warmUpOperations: 100 };
const FIFTY_CLIENTS = { warmUpOperations: 2_000 };

const WRITES: readonly Load[] = [
  { ...load('put', 1), ...ONE_CLIENT },
  { ...load('put', 50), ...FIFTY_CLIENTS },
];
const READS: readonly Load[] = [
  { ...load('get', 1), ...ONE_CLIENT },
  { ...load('get', 50), ...FIFTY_CLIENTS },
  { ...load('get', 1), ...ONE_CLIENT, name: 'get_c1_contended', hasWriter: true },
];

export function zoneLoadName(name: string, place: Place, route: Route): string {
  return `${name}_${place}_${route}`;
}

/** The loads for servers with their default settings. */
export function zoneLoads(queues: readonly Queue[], jobs: number): readonly Load[] {
  const queueLoads = queues.map((queue) => ({
    ...load('put', 1),
    name: queue,
    queue,
    operations: jobs,
    warmUpOperations: 2 * jobs,
  }));
  return fromEverywhere([...WRITES, ...READS, ...queueLoads]);
}

/** The loads for replicas with `--lease`. */
export const LEASE_LOADS: readonly Load[] = fromEverywhere(
  READS.map((each) => ({ ...each, name: `${each.name}_lease` })),
);

function fromEverywhere(loads: readonly Load[]): Load[] {
  return loads.flatMap((each) =>
    PLACES.flatMap((place) =>
      ROUTES.map((route) => ({
        ...each,
        name: zoneLoadName(each.name, place, route),
        ...(place === 'follower' && { at: place }),
        ...(route === 'gateway' && { via: route }),
      })),
    ),
  );
}

/** The zones of the followers take turns. */
export function followerZone(leader: number, turn: number): number {
  return (leader + 1 + (turn % (ZONES - 1))) % ZONES;
}
