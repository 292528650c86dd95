/** The systems with one server in each zone, whose clients run in the zone that a load names. */
import { setTimeout as pause } from 'node:timers/promises';
import { freePort } from '../../node/lib/net/free-port.ts';
import { fill } from '../fill.ts';
import { completeJobs } from '../job-rates.ts';
import { type Load, load as plainLoad, QUICK_LOADS } from '../load.ts';
import type { Placement } from '../placement.ts';
import { launchedBy, ServerProcess, until } from '../processes.ts';
import { generatorOptions, REDIS_BENCHMARK, runRedisBenchmark } from '../redis-benchmark.ts';
import type { LoadResult, System } from '../system.ts';
import { etcd } from '../systems/etcd.ts';
import { spawnGateway } from '../systems/gateway.ts';
import { otherCheckout, paxoskv } from '../systems/paxoskv.ts';
import { valkey } from '../systems/valkey.ts';
import { followerZone, ZONES } from './loads.ts';

/** For each load, at each gateway and each replica. V8 compiles their code meanwhile. */
const WARM_UP_OPERATIONS = 5_000;
/** The time that the writer needs to start and to connect. */
const WRITER_START_MS = 50;
/** More than one client can write during the longest run. */
const WRITER_OPERATIONS = 1_000_000;

/** Runs the programs that `work` starts in the load's zone. `follower` is the zone of a follower. */
type FromZone = <T>(load: Load, work: (zone: number, follower: number) => Promise<T>) => Promise<T>;

function clientsOf(system: System, network: Placement): FromZone {
  const turns = new Map<string, number>();
  return async (load, work) => {
    const leader = (await system.leader?.()) ?? 0;
    const turn = turns.get(load.name) ?? 0;
    turns.set(load.name, turn + 1);
    const follower = followerZone(leader, turn);
    const zone = load.at === 'follower' ? follower : leader;
    return await launchedBy(network.launcher(zone), () => work(zone, follower));
  };
}

function send(port: number, load: Load, operations: number, keys: number): Promise<LoadResult> {
  return load.queue === undefined
    ? runRedisBenchmark(port, load, operations, keys)
    : completeJobs(load.queue, port, operations);
}

/** One client writes to the port until `work` is done, or until its server stops. */
async function whileWriting<T>(
  launcher: readonly string[],
  port: number,
  keys: number,
  work: () => Promise<T>,
): Promise<T> {
  const options = generatorOptions(port, plainLoad('put', 1), keys, { '-n': WRITER_OPERATIONS });
  const writer = launchedBy(launcher, () => new ServerProcess(REDIS_BENCHMARK, [...options, '-t', 'set']));
  try {
    await pause(WRITER_START_MS);
    const result = await work();
    if (!writer.isRunning) throw new Error('the writer ended before the reads did');
    return result;
  } finally {
    await writer.stop();
  }
}

/** Whether the load applies to a system other than PaxosKV. */
function isGeneral({ via, hasWriter }: Load): boolean {
  return via === undefined && hasWriter === undefined;
}

/** Clients use the member in their zone. */
export function etcdInZones(network: Placement): System {
  const system = etcd(network);
  const fromZone = clientsOf(system, network);
  return {
    ...system,
    accepts: (load) => isGeneral(load) && load.queue === undefined,
    run: (load, operations, keys) => fromZone(load, (zone) => system.runAt(zone, load, operations, keys)),
  };
}

/** Clients use the primary, in whichever zone they are. */
export function valkeyInZones(network: Placement): System {
  const system = valkey(network);
  const fromZone = clientsOf(system, network);
  return {
    ...system,
    accepts: isGeneral,
    run: (load, operations, keys) =>
      fromZone(load, async () => send((await system.redisPorts?.())?.[0] ?? 0, load, operations, keys)),
    writeFor: (load, seconds, keys) => fromZone(load, () => system.writeFor(load, seconds, keys)),
  };
}

/** Clients use the gateway or the replica in their zone. `against` is another checkout. */
export function paxoskvInZones(network: Placement, options: readonly string[], against?: string): System {
  const setup = { placement: network, options };
  const system = against === undefined ? paxoskv(undefined, setup) : otherCheckout(against, setup);
  const fromZone = clientsOf(system, network);
  const gateways: ServerProcess[] = [];
  const gatewayPorts: number[] = [];
  let replicaPorts: readonly number[] = [];
  const portOf = ({ via }: Load, zone: number): number =>
    (via === 'gateway' ? gatewayPorts : replicaPorts)[zone] ?? 0;

  async function startZone(zone: number, keys: number): Promise<void> {
    const port = (gatewayPorts[zone] = await freePort());
    gateways.push(await spawnGateway(port, replicaPorts, against));
    await network.publish(zone, [port]);
    await until('a gateway serves writes', () =>
      fill(port, 1).then(
        () => true,
        () => undefined,
      ),
    );
    for (const each of [port, replicaPorts[zone] ?? 0])
      for (const load of QUICK_LOADS) await send(each, load, WARM_UP_OPERATIONS, keys);
  }

  return {
    ...system,
    setting: `${system.setting}, a gateway in each zone`,
    async start(directory, keys) {
      await system.start(directory, keys);
      replicaPorts = (await system.redisPorts?.()) ?? [];
      const starts = Array.from({ length: ZONES }, (_, zone) =>
        launchedBy(network.launcher(zone), () => startZone(zone, keys)),
      );
      // All starts must have finished before a failure stops the gateways.
      await Promise.allSettled(starts);
      await Promise.all(starts);
    },
    pids: () => [...system.pids(), ...gateways.map(({ pid }) => pid)],
    run: (load, operations, keys) =>
      fromZone(load, (zone, follower) => {
        const work = (): Promise<LoadResult> => send(portOf(load, zone), load, operations, keys);
        return load.hasWriter
          ? whileWriting(network.launcher(follower), portOf(load, follower), keys, work)
          : work();
      }),
    async stop() {
      await Promise.all(gateways.map((gateway) => gateway.stop()));
      await system.stop();
    },
  };
}
