/** Measures how much a build and long searches delay the other clients of the leader. */
import { setTimeout as pause } from 'node:timers/promises';
import { RespConnection } from '../../test/testing/resp-connection.ts';
import { untilQuiet } from '../cpu.ts';
import type { Cluster } from '../systems/paxoskv.ts';
import type { Figures, Table } from './figures.ts';
import { NEAREST_OF_ALL, VECTORS } from './loads.ts';

const PIPELINE_WRITES = 100;
/** The other clients pause between their requests, so that they add little load. */
const PROBE_PAUSE_MS = 2;
const POLL_MS = 100;
/** Each has about a megabyte of text. */
const BOOKS = Array.from({ length: 10 }, (_, at) => `book:${at}`);
const BOOK_WORDS = 170_000;
const BOOK_VOCABULARY = 10_000;

export async function measureDelays(cluster: Cluster, documents: number, seconds: number): Promise<Table> {
  const client = await RespConnection.open(cluster.redisPort(await cluster.leader()));
  try {
    for (let first = 0; first < documents; first += PIPELINE_WRITES) {
      const length = Math.min(PIPELINE_WRITES, documents - first);
      await Promise.all(Array.from({ length }, (_, at) => ask(client, VECTORS.write(first + at))));
    }
    const text = Array.from({ length: BOOK_WORDS }, (_, at) => `w${at % BOOK_VOCABULARY}`).join(' ');
    for (const key of BOOKS) await ask(client, ['HSET', key, 'text', text]);
    return {
      alone: await observe(cluster, 0, () => pause(seconds * 1_000)),
      build: await observe(cluster, 0, () => build(client, 'idx', VECTORS.definition)),
      search: await observe(cluster, seconds, () => ask(client, NEAREST_OF_ALL)),
      'build, books': await observe(cluster, 0, () =>
        build(client, 'books', 'PREFIX 1 book: SCHEMA text TEXT'),
      ),
      'phrase, books': await observe(cluster, seconds, () => ask(client, ['FT.SEARCH', 'books', '"w2 w1"'])),
      'DEL, books': await observe(cluster, 0, async () => {
        await ask(client, ['DEL', ...BOOKS]);
        await untilZero(client, 'books', 'num_records');
      }),
    };
  } finally {
    client.close();
  }
}

async function build(client: RespConnection, index: string, definition: string): Promise<void> {
  await ask(client, ['FT.CREATE', index, ...definition.split(' ')]);
  await untilZero(client, index, 'indexing');
}

async function untilZero(client: RespConnection, index: string, figure: string): Promise<void> {
  while (!(await ask(client, ['FT.INFO', index])).includes(`\n${figure}\r\n:0`)) await pause(POLL_MS);
}

/** Runs the work once, and repeats it until `seconds` have passed. */
async function observe(cluster: Cluster, seconds: number, work: () => Promise<unknown>): Promise<Figures> {
  await untilQuiet(cluster.pids());
  const port = cluster.redisPort(await cluster.leader());
  await cluster.disturbances();
  const done = new AbortController();
  const [meanMs, reads, writes] = await Promise.all([
    meanMsOf(work, seconds).finally(() => done.abort()),
    probe(port, ['GET', 'probe'], done.signal),
    probe(port, ['SET', 'probe', '1'], done.signal),
  ]);
  const { longestStopMs, leadersLost } = await cluster.disturbances();
  return {
    'duration, ms': meanMs,
    ...reads,
    ...writes,
    'longest pause of a replica, ms': longestStopMs,
    elections: leadersLost,
  };
}

async function meanMsOf(work: () => Promise<unknown>, seconds: number): Promise<number> {
  const beganMs = performance.now();
  for (let runs = 1; ; runs += 1) {
    await work();
    const elapsedMs = performance.now() - beganMs;
    if (elapsedMs >= seconds * 1_000) return elapsedMs / runs;
  }
}

async function probe(port: number, words: readonly string[], signal: AbortSignal): Promise<Figures> {
  const client = await RespConnection.open(port);
  const latenciesMs: number[] = [];
  try {
    do {
      latenciesMs.push(await meanMsOf(() => ask(client, words), 0));
      await pause(PROBE_PAUSE_MS);
    } while (!signal.aborted);
  } finally {
    client.close();
  }
  latenciesMs.sort((a, b) => a - b);
  return Object.fromEntries(
    Object.entries({ p50: 0.5, p99: 0.99, max: 1 }).map(([name, share]) => [
      `${words[0]} ${name}, ms`,
      latenciesMs[Math.ceil(share * latenciesMs.length) - 1] as number,
    ]),
  );
}

async function ask(client: RespConnection, words: readonly string[]): Promise<string> {
  const reply = (await client.ask(...words)) ?? '-the connection was closed';
  if (reply.startsWith('-')) throw new Error(`${words[0]} failed: ${reply.slice(1)}`);
  return reply;
}
