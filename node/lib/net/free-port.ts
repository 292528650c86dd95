/** Checks whether a port is free, and reserves ports for tests and benchmarks. */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/**
 * A port that the kernel assigns is not safe to hand to another program, because any outgoing connection may
 * take it in the meantime. These ports lie below the ephemeral range and below those of test clusters.
 */
const SINGLE_PORTS = Array.from({ length: 4_000 }, (_, index) => 12_000 + index);

/**
 * Returns a port that is free on 127.0.0.1, and reserves it against other callers until this process exits.
 */
export async function freePort(): Promise<number> {
  for (const port of fromRandomStart(SINGLE_PORTS)) {
    if ((await reserve(port)) && (await whyTaken('127.0.0.1', port)) === undefined) return port;
  }
  throw new Error(`all ${SINGLE_PORTS.length} single ports are in use: stop other tests or benchmarks`);
}

export function fromRandomStart(ports: readonly number[]): number[] {
  const first = Math.floor(Math.random() * ports.length);
  return [...ports.slice(first), ...ports.slice(0, first)];
}

/**
 * The UDP port with the same number serves as the lock, so the kernel releases it however the process exits.
 */
export function reserve(port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const lock = createSocket('udp4').unref();
    lock.once('error', (error: NodeJS.ErrnoException) => {
      lock.close();
      if (error.code === 'EADDRINUSE') resolve(false);
      else reject(error);
    });
    lock.bind(port, '127.0.0.1', () => resolve(true));
  });
}

/** The error that listening on the port causes, or undefined if the port is free. */
export function whyTaken(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error) => resolve(error.message));
    server.listen(port, host, () => server.close(() => resolve(undefined)));
  });
}
