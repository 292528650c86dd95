/**
 * Checks the ports before the replicas start, so that the error message can name the option that changes
 * them, and finds the ports of test clusters.
 */
import { InvalidInput } from '../lib/errors.ts';
import { fromRandomStart, reserve, whyTaken } from '../lib/net/free-port.ts';
import { addressesOf, LOCAL_HOST, portsOf } from './options.ts';

/** Throws `InvalidInput` that names the first port that is not free. */
export async function requireFreePorts(
  portBase: number,
  replicas: number,
  gatewayPort?: number,
): Promise<void> {
  if (gatewayPort !== undefined)
    await requireFree(
      gatewayPort,
      'the gateway',
      gatewayPort === portBase ? '--port-base' : '--gateway-port',
      gatewayPort,
    );
  for (let index = 0; index < replicas; index += 1) {
    for (const port of portsOf(addressesOf(portBase, index, gatewayPort)))
      await requireFree(port, `replica ${index}`, '--port-base', portBase);
  }
}

/** The same for the Sentinel ports, which begin at `first`. */
export async function requireFreeSentinelPorts(first: number, replicas: number): Promise<void> {
  for (let index = 0; index < replicas; index += 1)
    await requireFree(first + index, `replica ${index}`, '--sentinel-port', first);
}

async function requireFree(port: number, listener: string, option: string, value: number): Promise<void> {
  const reason = await whyTaken(LOCAL_HOST, port);
  if (reason === undefined) return;
  const rule = `must leave port ${port} free for ${listener}, which cannot listen on it (${reason})`;
  throw new InvalidInput(option, value, rule);
}

/**
 * These bases never share a port: a cluster uses up to nine ports in each of five blocks of a thousand, and
 * the port below its base. They avoid the default ports and the kernel's ephemeral port range.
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
      await requireFreePorts(portBase, replicas, portBase);
      return portBase;
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
    }
  }
  throw new Error(`all ${PORT_BASES.length} port bases are in use: stop other tests or benchmarks`);
}
