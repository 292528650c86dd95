/** A cluster of its own, whose clients all connect through one gateway. */
import path from 'node:path';
import { freePort } from '../../node/lib/net/free-port.ts';
import { fill } from '../fill.ts';
import { untilWritten } from '../outage.ts';
import { ServerProcess } from '../processes.ts';
import { runRedisBenchmark } from '../redis-benchmark.ts';
import type { System } from '../system.ts';
import { paxoskv, THIS_CHECKOUT } from './paxoskv.ts';

const PROGRAM = 'node/bin/paxoskv-gateway.mjs';
/** The smallest limit that a gateway accepts. It must suffice for 1,000 connections. */
const MEMORY_LIMIT = '128MiB';

export async function spawnGateway(
  port: number,
  replicaPorts: readonly number[],
  checkout = THIS_CHECKOUT,
): Promise<ServerProcess> {
  const options = {
    '--endpoints': replicaPorts.map((each) => `127.0.0.1:${each}`).join(','),
    '--port': port,
    '--admin-port': await freePort(),
    '--memory-limit': MEMORY_LIMIT,
    '--log-level': 'warn',
  };
  return new ServerProcess(process.execPath, [
    path.join(checkout, PROGRAM),
    ...Object.entries(options).flat().map(String),
  ]);
}

export function paxoskvWithGateway(): System {
  // Outages are timed with direct connections, so they would show nothing about the gateway.
  const { restart: _restart, killLeader: _killLeader, ...cluster } = paxoskv();
  const replicaPorts = async (): Promise<number[]> => (await cluster.redisPorts?.()) ?? [];
  let gateway: ServerProcess | undefined;
  let port = 0;
  return {
    ...cluster,
    name: 'gateway',
    setting: `${cluster.setting}, through a gateway with --memory-limit ${MEMORY_LIMIT}`,
    hasFollowers: false,
    suspension: undefined,
    async start(directory, keys) {
      await cluster.start(directory, keys);
      port = await freePort();
      gateway = await spawnGateway(port, await replicaPorts());
      await untilWritten(() => fill(port, 1));
    },
    pids: () => [...cluster.pids(), ...(gateway === undefined ? [] : [gateway.pid])],
    gatewayPid: () => gateway?.pid,
    run: (load, operations, keys) => runRedisBenchmark(port, load, operations, keys),
    redisPorts: async () => (await replicaPorts()).fill(port),
    async stop() {
      await gateway?.stop();
      await cluster.stop();
    },
  };
}
