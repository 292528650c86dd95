/** The ways to send a load. Each spreads its connections over all the ports that it is given. */
import { setTimeout as pause } from 'node:timers/promises';
import type { BulkLoad } from './bulk-loads.ts';
import { LoadConnection, Outcomes } from './load-connection.ts';
import { RequestRing } from './request-ring.ts';

const SEND_INTERVAL_MS = 20;
const LIGHT_PAUSE_MS = 10;
/** A server that owes a reply for this long after the end of a load is considered hung. */
const LAST_REPLY_MS_MAX = 120_000;

/** A load that is being sent. */
export interface RunningLoad {
  /** It grows while the load runs. */
  readonly outcomes: Outcomes;
  stop(): Promise<void>;
}

/** Each client sends a pipeline when its previous one is answered. `stop` waits for the last replies. */
export async function startClosedLoop(ports: readonly number[], load: BulkLoad): Promise<RunningLoad> {
  const outcomes = new Outcomes();
  const connections = await LoadConnection.openMany(ports, load.clients, load.requests(), outcomes);
  return { outcomes, stop: repeat(connections, (connection) => connection.exchange(load.pipeline)) };
}

/**
 * Requests become due at a fixed rate, whether or not earlier ones are answered. Those that a socket does not
 * take stay due, as they would in the buffer of a client library. `stop` abandons the backlog, since working
 * it off could take many times as long as the load.
 */
export async function startOpenLoop(
  ports: readonly number[],
  load: BulkLoad,
  requestsPerSecond: number,
): Promise<RunningLoad> {
  const outcomes = new Outcomes();
  const connections = await LoadConnection.openMany(ports, load.clients, load.requests(), outcomes);
  const senders = connections.map((connection) => ({ connection, sent: 0 }));
  const startedAt = performance.now();
  const timer = setInterval(() => {
    const due = Math.floor(((performance.now() - startedAt) * requestsPerSecond) / 1_000 / load.clients);
    for (const sender of senders) {
      if (sender.connection.isBlocked) continue;
      sender.connection.send(due - sender.sent);
      sender.sent = due;
    }
  }, SEND_INTERVAL_MS);
  return {
    outcomes,
    async stop() {
      clearInterval(timer);
      for (const connection of connections) connection.abandon();
    },
  };
}

/** A client that alternates between a small `SET` and a `GET`, with a pause after each reply. */
export async function startLightClient(port: number): Promise<RunningLoad & { latenciesMs: number[] }> {
  const outcomes = new Outcomes();
  const ring = new RequestRing(2, (index) => (index === 0 ? ['SET', 'light', 'value'] : ['GET', 'light']));
  const latenciesMs: number[] = [];
  const stop = repeat(await LoadConnection.openMany([port], 1, ring, outcomes), async (connection) => {
    const sentAt = performance.now();
    await connection.exchange(1);
    latenciesMs.push(performance.now() - sentAt);
    await pause(LIGHT_PAUSE_MS);
  });
  return { outcomes, latenciesMs, stop };
}

/** Repeats a step on each connection, and returns the function that ends this and closes the connections. */
function repeat(
  connections: readonly LoadConnection[],
  step: (connection: LoadConnection) => Promise<void>,
): () => Promise<void> {
  const stopping = new AbortController();
  const loops = connections.map(async (connection) => {
    do await step(connection);
    while (!stopping.signal.aborted && !connection.isClosed);
  });
  return async () => {
    stopping.abort();
    const hung = pause(LAST_REPLY_MS_MAX, true, { ref: false });
    const isHung = await Promise.race([Promise.all(loops).then(() => false), hung]);
    for (const connection of connections) connection.abandon();
    if (isHung) throw new Error(`requests were unanswered ${LAST_REPLY_MS_MAX} ms after the end of the load`);
  };
}
