/** How the applications in this folder talk to the test: see ../README.md. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Redis } from 'ioredis';
import { createClient } from 'redis';

export const address = { host: '127.0.0.1', port: Number(process.env.REDIS_PORT) };

export function logError(error) {
  console.error(String(error));
}

export function connectIoredis() {
  return new Redis(address).on('error', logError);
}

export async function connectNodeRedis() {
  return await createClient({ socket: { ...address } })
    .on('error', logError)
    .connect();
}

/** Returns the URL of an HTTP server, on a free port. */
export async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${server.address().port}`;
}

export function done(number) {
  console.log(`@done ${number}`);
}

export async function serve(request) {
  for await (const line of createInterface({ input: process.stdin })) {
    try {
      console.log(`@ok ${(await request(Number(line))) ?? ''}`);
    } catch (error) {
      console.log(`@failed ${String(error)}`);
    }
  }
  process.exit();
}
