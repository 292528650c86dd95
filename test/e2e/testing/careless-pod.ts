/**
 * The program of a pod whose clients treat a gateway as real applications do: they keep a large idle pool,
 * open a connection for each page, and close their connections when a short timeout ends.
 *
 *     /report   the counts and the faults so far
 *     /use      sends a request on every connection of the pool, and then reports
 */
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { type RawReply, RespConnection } from '../../testing/resp-connection.ts';
import { CONTROL_PORT } from './load-protocol.ts';

const POOL_SIZE = 2_000;
/** The pool is opened and used in groups of this size. */
const GROUP_SIZE = 100;
const PAGE_EVERY_MS = 200;
const WORKERS = 4;
/** This is shorter than a failover, so that requests are abandoned while the gateway holds them. */
const TIMEOUT_MS = 400;
/** A server needs a moment to notice a closed connection. A job that it pops before then is lost anywhere. */
const NOTICED_MS = 1_000;
const SHOWN_MAX = 20;

export interface CarelessReport {
  readonly pages: number;
  /** The pops that were abandoned, after which the next job was still there. */
  readonly abandonedPops: number;
  /** The connections of the pool that were found closed, and were replaced. */
  readonly reopened: number;
  /** Requests that failed because their connection was refused or closed. */
  readonly broken: number;
  /** Wrong replies, lost jobs and repeated writes. */
  readonly faults: readonly string[];
}

const url = new URL(process.env['REDIS_URL'] ?? '');
const report = { pages: 0, abandonedPops: 0, reopened: 0, broken: 0, faults: [] as string[] };
const pool: RespConnection[] = [];

/** A stopping gateway may refuse or close a connection, which the story judges by the count. */
class Broken extends Error {}

async function expect(reply: Promise<RawReply>, what: string, due: RegExp): Promise<void> {
  const raw = await reply;
  if (raw === undefined) throw new Broken();
  if (due.test(raw)) return;
  const fault = `${what}: ${raw.trim()}`;
  console.log(new Date().toISOString(), fault);
  if (report.faults.length < SHOWN_MAX) report.faults.push(fault);
}

async function connect(): Promise<RespConnection> {
  return await RespConnection.open(Number(url.port), url.hostname).catch((cause: unknown) => {
    throw new Broken('the connection was refused', { cause });
  });
}

function logIn(connection: RespConnection): Promise<RawReply> {
  return connection.ask('AUTH', decodeURIComponent(url.password));
}

async function open(): Promise<RespConnection> {
  const connection = await connect();
  await expect(logIn(connection), 'AUTH', /^\+OK/);
  return connection;
}

async function attempt(work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!(error instanceof Broken)) throw error;
    report.broken += 1;
    await pause(TIMEOUT_MS);
  }
}

async function usePooled(index: number): Promise<void> {
  const known = pool[index];
  if (known?.isClosed === true) report.reopened += 1;
  const connection = known?.isClosed === false ? known : await open();
  pool[index] = connection;
  await expect(connection.ask('GET', `absent:${index}`), 'a pooled GET', /^\$-1/);
}

async function usePool(): Promise<void> {
  for (let first = 0; first < POOL_SIZE; first += GROUP_SIZE)
    await Promise.all(Array.from({ length: GROUP_SIZE }, (_, offset) => attempt(usePooled(first + offset))));
}

async function servePage(): Promise<void> {
  const connection = await open();
  await expect(connection.ask('GET', `absent:${report.pages}`), 'the GET of a page', /^\$-1/);
  connection.close();
  report.pages += 1;
}

/** Gives up a write and a pop. The write may have run once, and the pop must not take a later job. */
async function abandonPop(name: string): Promise<void> {
  const [counter, queue] = [`{${name}}:counter`, `{${name}}:queue`];
  const impatient = await connect();
  void logIn(impatient);
  void impatient.ask('INCR', counter);
  void impatient.ask('BRPOP', queue, '0');
  await pause(TIMEOUT_MS);
  impatient.close();
  await pause(NOTICED_MS);
  const patient = await open();
  await expect(patient.ask('LPUSH', queue, 'job'), `the push to ${queue}`, /^:1\r/);
  await pause(TIMEOUT_MS);
  await expect(patient.ask('RPOP', queue), `the job of ${queue} is lost`, /^\$3\r\njob/);
  await expect(patient.ask('GETDEL', counter), `${counter} was incremented twice`, /^\$(?:-1|1\r\n1\r)/);
  patient.close();
  report.abandonedPops += 1;
}

async function runWorker(worker: number): Promise<never> {
  await pause(worker * TIMEOUT_MS);
  for (let turn = 0; ; turn += 1) await attempt(abandonPop(`abandoned:${worker}:${turn}`));
}

await usePool();
setInterval(() => void attempt(servePage()), PAGE_EVERY_MS);
for (let worker = 0; worker < WORKERS; worker += 1) void runWorker(worker);

createServer((request, response) => {
  const used = request.url === '/use' ? usePool() : Promise.resolve();
  void used.then(() => response.end(JSON.stringify(report satisfies CarelessReport)));
}).listen(CONTROL_PORT);
