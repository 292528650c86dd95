/**
 * The program of a pod that keeps opening connections to the Services in `CONNECTOR_SERVICES`, and writes
 * through each connection. It never retries, so it records every failure that an application could see.
 */
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { RespConnection } from '../../testing/resp-connection.ts';
import { CONTROL_PORT, REDIS_PORT } from './load-protocol.ts';

const INTERVAL_MS = 100;
/** Longer than an election. */
const STALLED_MS = 3_000;

export interface Failure {
  readonly service: string;
  /** When the attempt began, counted from the last mark. */
  readonly atMs: number;
  readonly what: string;
}

export interface Attempts {
  /** All attempts that began up to this long after the last mark have ended. */
  readonly settledMs: number;
  readonly succeeded: number;
  readonly failures: readonly Failure[];
  /** The error replies on connections that stay open until the server closes them. */
  readonly errorReplies: readonly string[];
}

let period = newPeriod();

function newPeriod(): { sinceMs: number; succeeded: number; failures: Failure[]; errorReplies: string[] } {
  return { sinceMs: performance.now(), succeeded: 0, failures: [], errorReplies: [] };
}

/** Returns the first reply that is not `+OK`, or else `+OK` after `count` writes. */
async function write(service: string, count: number): Promise<string> {
  const connection = await RespConnection.open(REDIS_PORT, service);
  let reply = await connection.ask('AUTH', process.env['CONNECTOR_PASSWORD'] ?? '');
  for (let done = 0; done < count && reply === '+OK\r\n'; done += 1) {
    if (done > 0) await pause(INTERVAL_MS / 2);
    reply = await connection.ask('SET', 'connector', service);
  }
  connection.close();
  return reply?.trim() ?? 'closed';
}

async function attempt(service: string): Promise<void> {
  const own = period;
  const atMs = Math.round(performance.now() - own.sinceMs);
  const what = await Promise.race([write(service, 1).catch(String), pause(STALLED_MS, 'stalled')]);
  if (what === '+OK') own.succeeded += 1;
  else own.failures.push({ service, atMs, what });
}

async function stayConnected(service: string): Promise<never> {
  for (;;) {
    const what = await write(service, Infinity).catch(String);
    if (what.startsWith('-')) period.errorReplies.push(what);
    await pause(INTERVAL_MS);
  }
}

for (const service of (process.env['CONNECTOR_SERVICES'] ?? '').split(',')) {
  setInterval(() => void attempt(service), INTERVAL_MS);
  void stayConnected(service);
}

createServer((request, response) => {
  if (request.url === '/mark') period = newPeriod();
  const { sinceMs, ...counts } = period;
  const attempts: Attempts = { ...counts, settledMs: performance.now() - sinceMs - STALLED_MS };
  response.end(JSON.stringify(attempts));
}).listen(CONTROL_PORT);
