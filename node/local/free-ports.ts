/**
 * Checks the ports before the replicas start, so that the error message can name the option that changes
 * them, and finds the ports of test clusters.
 */
import { InvalidInput } from '../lib/errors.ts';
import { fromRandomStart, reserve, whyTaken } from '../lib/net/free-port.ts';
import { addressesOf } from './options.ts';

/** Throws `InvalidInput` that names the first port that is not free. */
export async function requireFreePorts(portBase: number, replicas: number): Promise<void> {
  for (let index = 0; index < replicas; index += 1) {
    const { host, redisPort, clusterPort, peerPort, httpPort, adminPort } = addressesOf(portBase, index);
    for (const port of [redisPort, clusterPort, peerPort, httpPort, adminPort]) {
      const reason = await whyTaken(host, port);
      if (reason === undefined) continue;
      throw new InvalidInput(
        '--port-base',
        portBase,
        `must leave port ${port} free for replica ${index}, which cannot listen on it (${reason})`,
      );
    }
  }
}

/** The same for the Sentinel ports, which begin at `first`. */
export async function requireFreeSentinelPorts(
  first: number,
  portBase: number,
  replicas: number,
): Promise<void> {
  for (let index = 0; index < replicas; index += 1) {
    const reason = await whyTaken(addressesOf(portBase, index).host, first + index);
    if (reason === undefined) continue;
    const rule = `must leave port ${first + index} free for replica ${index}, which cannot listen on it (${reason})`;
    throw new InvalidInput('--sentinel-port', first, rule);
  }
}

export async function requireFreeGatewayPort(port: number): Promise<void> {
  const reason = await whyTaken('127.0.0.1', port);
  if (reason !== undefined) throw new InvalidInput('--gateway-port', port, `must be a free port (${reason})`);
}

/**
 * These bases never share a port: a cluster uses up to ten ports in each of five blocks of a thousand. They
 * avoid the default ports and the kernel's ephemeral port range.
 */
const PORT_BASES = [17_000, 22_000, 27_000].flatMap((first) =>
  Array.from({ length: 100 }, (_, index) => first + 10 * index),
);

/**
 * Returns a random port base whose ports are free, and reserves it against callers in all processes until
 * this process exits. The reservation is needed because the ports of a starting or killed replica appear to
 * be free.
 */
export async function freePortBase(replicas: number): Promise<number> {
  for (const portBase of fromRandomStart(PORT_BASES)) {
    if (!(await reserve(portBase))) continue;
    try {
      await requireFreePorts(portBase, replicas);
      return portBase;
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
    }
  }
  throw new Error(`all ${PORT_BASES.length} port bases are in use: stop other tests or benchmarks`);
}
