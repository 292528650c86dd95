/**
 * The program of a pod that answers `/HOST:PORT,HOST:PORT` with the outcome of connecting to each address.
 */
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { CONTROL_PORT } from './load-protocol.ts';

/** In this time, a connection attempt is sent at least three times. */
const TIMEOUT_MS = 4_000;

function probe(address: string): Promise<string> {
  const { hostname, port } = new URL(`tcp://${address}`);
  const socket = connect({ host: hostname, port: Number(port), timeout: TIMEOUT_MS });
  return new Promise<string>((resolve) => {
    socket.on('connect', () => resolve('connected'));
    socket.on('timeout', () => resolve('hangs'));
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
  }).finally(() => socket.destroy());
}

createServer(({ url = '/' }, response) => {
  const addresses = decodeURIComponent(url.slice(1)).split(',').filter(Boolean);
  void Promise.all(addresses.map(probe)).then((outcomes) => response.end(JSON.stringify(outcomes)));
}).listen(CONTROL_PORT);
