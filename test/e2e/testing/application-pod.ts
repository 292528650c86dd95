/**
 * The program of a pod that uses ioredis with its default settings. It increments a counter, and passes
 * numbered jobs through a list, so every reply has exactly one correct value.
 */
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { CONTROL_PORT } from './load-protocol.ts';

const PACE_MS = 20;
const FAULTS_MAX = 20;

export interface ApplicationReport {
  readonly increments: number;
  readonly jobs: number;
  readonly closedConnections: number;
  /** Since the last request for `/mark`. */
  readonly longestWaitMs: number;
  /** Errors and wrong replies. */
  readonly faults: readonly string[];
}

const report = { increments: 0, jobs: 0, closedConnections: 0, longestWaitMs: 0, faults: [] as string[] };
/** With a hash tag, the program uses only one shard. */
const prefix = `${process.env['HASH_TAG'] ?? ''}${hostname()}`;
const [counter, queue] = [`${prefix}:counter`, `${prefix}:queue`];

function note(fault: unknown): void {
  if (report.faults.length < FAULTS_MAX) report.faults.push(String(fault));
}

function advance(field: 'increments' | 'jobs', value: number): void {
  if (value !== report[field] + 1) note(`${field}: ${value} follows ${report[field]}`);
  report[field] = value;
}

async function repeat(step: (client: Redis) => Promise<unknown>, pauseMs: number): Promise<never> {
  const { REDIS_URL: url = '', REDIS_CA: ca } = process.env;
  const client = new Redis(url, ca === undefined ? {} : { tls: { ca } });
  client.on('error', note).on('close', () => (report.closedConnections += 1));
  for (;;) {
    const startedMs = performance.now();
    await step(client).catch(note);
    report.longestWaitMs = Math.max(report.longestWaitMs, Math.round(performance.now() - startedMs));
    await pause(pauseMs);
  }
}

void repeat(async (client) => {
  advance('increments', await client.incr(counter));
  await client.lpush(queue, report.increments);
}, PACE_MS);
void repeat(async (client) => advance('jobs', Number((await client.brpop(queue, 0))?.[1])), 0);

createServer((request, response) => {
  if (request.url === '/mark') report.longestWaitMs = 0;
  response.end(JSON.stringify(report satisfies ApplicationReport));
}).listen(CONTROL_PORT);
