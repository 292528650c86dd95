/**
 * The client program, which runs in a pod. It reads and writes through the Service and records its requests
 * and their results. It checks only that every replica returns all acknowledged writes at the end; the test
 * checks the rest. The test controls it over HTTP:
 *
 *     /progress   the number of requests, and the longest time without a write since the last /mark
 *     /mark       resets this time
 *     /ask        sends one command with the words ?word= to ?host=
 *     /result     stops the load, reads all keys from the hosts ?through=, and returns the results
 */
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { Operation } from '../../testing/linearizability.ts';
import { type RawReply, type ReplyValue, RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { CONTROL_PORT, type LoadProgress, type LoadResult, REDIS_PORT } from './load-protocol.ts';

const REGISTERS = 4;
/** After this many calls, the client uses new keys, because long histories take longer to check. */
const CALLS_PER_REGISTER = 400;
/** A removed pod does not respond. */
const CONNECT_MS = 1_000;
/** Replicas reply within five seconds, if only with an error. */
const ANSWER_MS = 8_000;
const RECONNECT_MS = 20;
/** How long the final check waits for a replica. DNS may return its old address for 30 s. */
const SERVING_MS = 45_000;
/** The keys of this many turns share a hash tag, so that one MGET can read them in a sharded cluster. */
const TURNS_PER_TAG = 300;
const LOST_SHOWN_MAX = 20;

/** The outcome of a request: executed with a reply, certainly not executed, or unknown. */
type Fate = { readonly kind: 'done'; readonly value: ReplyValue } | { readonly kind: 'notDone' | 'unknown' };

const password = process.env['LOAD_PASSWORD'];
const service = process.env['LOAD_HOST'] ?? 'localhost';
const ca = process.env['LOAD_AUTHORITY'];
const tls = ca === undefined ? undefined : { ca, servername: service };
const paceMs = Number(process.env['LOAD_PACE_MS']);
const clients = Number(process.env['LOAD_CLIENTS'] ?? '4');

/** Part of every key, to separate the keys from those of earlier clients. */
const life = randomBytes(4).toString('hex');

const histories: Record<string, LoadResult['histories'][string]> = {};
/** Values of keys that are written once: acknowledged, and with an unknown outcome. */
const acknowledged = new Map<string, string>();
const perhaps = new Map<string, string>();
const undocumented = new Set<string>();
const counts = { done: 0, notDone: 0, unknown: 0, refusedConnections: 0 };
/** For each client, the time of its last acknowledged write. */
const lastWriteAt: number[] = [];
/** The longest time between two such writes of one client. */
let longestGap = { ms: 0, endedAt: 0 };
let registerCalls = 0;
const state = { stopped: false };

async function open(host: string, port = REDIS_PORT): Promise<RespConnection | undefined> {
  const opening =
    tls === undefined ? RespConnection.open(port, host) : RespConnection.openSecurely(port, tls, host);
  const late = new AbortController();
  const opened = await Promise.race([
    opening.catch(() => undefined),
    pause(CONNECT_MS, undefined, { signal: late.signal }).catch(() => undefined),
  ]);
  late.abort();
  if (opened === undefined) {
    counts.refusedConnections += 1;
    opening.then((connection) => connection.close()).catch(() => undefined);
    return undefined;
  }
  if (password === undefined) return opened;
  const answer = await ask(opened, 'AUTH', password);
  if (answer?.startsWith('+') === true) return opened;
  if (answer !== undefined) undocumented.add(`AUTH: ${answer}`);
  opened.close();
  return undefined;
}

/** Returns undefined if no reply arrives. */
async function ask(connection: RespConnection, ...words: string[]): Promise<RawReply> {
  const timer = setTimeout(() => connection.close(), ANSWER_MS);
  try {
    return await connection.ask(...words);
  } finally {
    clearTimeout(timer);
  }
}

function fateOf(raw: RawReply): Fate {
  if (raw === undefined) return failed('unknown');
  if (raw.startsWith('-CLUSTERDOWN ')) return failed('notDone');
  if (raw.startsWith('-UNKNOWNOUTCOME ')) return failed('unknown');
  if (raw.startsWith('-')) {
    undocumented.add(raw.trim());
    return failed('unknown');
  }
  counts.done += 1;
  return { kind: 'done', value: valueOf(raw) };
}

function failed(kind: 'notDone' | 'unknown'): Fate {
  counts[kind] += 1;
  return { kind };
}

function record(key: string, calledAt: number, operation: Operation, returnedAt: number | null): void {
  (histories[key] ??= []).push({ operation, calledAt, returnedAt });
}

function written(client: number): void {
  const now = performance.now();
  const ms = now - (lastWriteAt[client] ?? now);
  if (ms > longestGap.ms) longestGap = { ms, endedAt: now };
  lastWriteAt[client] = now;
}

function register(): string {
  registerCalls += 1;
  return `register:${life}:${Math.floor(registerCalls / (CALLS_PER_REGISTER * REGISTERS))}:${registerCalls % REGISTERS}`;
}

async function act(connection: RespConnection, client: number, turn: number): Promise<void> {
  const value = `${client}:${turn}`;
  const kind = ['unique', 'set', 'get', 'increment', 'unique'][turn % 5];
  if (kind === 'unique') {
    const key = `unique:{${life}:${Math.floor(turn / TURNS_PER_TAG)}}:${value}`;
    const { kind: fate } = fateOf(await ask(connection, 'SET', key, value));
    if (fate === 'done') {
      acknowledged.set(key, value);
      written(client);
    } else if (fate === 'unknown') perhaps.set(key, value);
    return;
  }
  const key = kind === 'increment' ? register().replace('register', 'counter') : register();
  const calledAt = performance.now();
  if (kind === 'get') {
    const fate = fateOf(await ask(connection, 'GET', key));
    if (fate.kind === 'done')
      record(key, calledAt, { kind, seen: fate.value as string | null }, performance.now());
    return;
  }
  const fate = fateOf(
    kind === 'set' ? await ask(connection, 'SET', key, value) : await ask(connection, 'INCR', key),
  );
  if (fate.kind === 'notDone') return;
  const isDone = fate.kind === 'done';
  const operation: Operation =
    kind === 'set'
      ? { kind, value }
      : { kind: 'increment', seen: isDone ? (fate.value as number) : undefined };
  record(key, calledAt, operation, isDone ? performance.now() : null);
  if (isDone) written(client);
}

async function run(client: number): Promise<void> {
  let connection: RespConnection | undefined;
  for (let turn = 0; !state.stopped; turn += 1) {
    if (connection === undefined || connection.isClosed) {
      connection = await open(service);
      if (connection === undefined) {
        await pause(RECONNECT_MS);
        continue;
      }
    }
    await act(connection, client, turn);
    await pause(paceMs);
  }
  connection?.close();
}

// --- The end ---------------------------------------------------------------------------------

/**
 * The status of a cluster may not show a crash yet, and the name of a new pod may still lead to the old one.
 */
async function openServing(host: string): Promise<RespConnection | undefined> {
  const deadlineMs = performance.now() + SERVING_MS;
  while (performance.now() < deadlineMs) {
    const connection = await open(host);
    if (connection !== undefined && fateOf(await ask(connection, 'GET', `absent:${life}`)).kind === 'done')
      return connection;
    connection?.close();
    await pause(RECONNECT_MS);
  }
  return undefined;
}

async function readThrough(host: string, lost: string[]): Promise<void> {
  const connection = await openServing(host);
  if (connection === undefined) {
    lost.push(`nothing can be read through ${host}`);
    return;
  }
  for (const [expected, mayLack] of [
    [acknowledged, false],
    [perhaps, true],
  ] as const) {
    for (const part of Map.groupBy(expected, ([key]) => key.split('}')[0]).values()) {
      const answer = await ask(connection, 'MGET', ...part.map(([key]) => key));
      const values = answer === undefined ? undefined : valueOf(answer);
      if (!Array.isArray(values)) {
        lost.push(`MGET through ${host}: ${answer ?? 'no answer'}`);
        return;
      }
      for (const [offset, [key, value]] of part.entries()) {
        const found = values[offset] as ReplyValue;
        if (found === value || (mayLack && found === null)) continue;
        lost.push(`${key} through ${host}: ${String(found)}`);
      }
    }
  }
  for (const key of Object.keys(histories)) {
    const calledAt = performance.now();
    const answer = await ask(connection, 'GET', key);
    const value = answer === undefined ? undefined : valueOf(answer);
    if (typeof value === 'string' || value === null) {
      record(key, calledAt, { kind: 'get', seen: value }, performance.now());
    } else lost.push(`GET ${key} through ${host}: ${answer ?? 'no answer'}`);
  }
  connection.close();
}

async function result(hosts: readonly string[]): Promise<LoadResult> {
  state.stopped = true;
  await running;
  const lost: string[] = [];
  for (const host of hosts) await readThrough(host, lost);
  return {
    ...counts,
    acknowledged: acknowledged.size,
    perhaps: perhaps.size,
    lost: lost.slice(0, LOST_SHOWN_MAX),
    undocumented: [...undocumented],
    histories,
  };
}

function progress(): LoadProgress {
  const now = performance.now();
  const openMs = lastWriteAt.reduce((longest, at) => Math.max(longest, now - at), 0);
  const { ms, endedAt } = openMs > longestGap.ms ? { ms: openMs, endedAt: now } : longestGap;
  return { ...counts, longestGapMs: Math.round(ms), sinceLongestGapMs: Math.round(now - endedAt) };
}

async function command(host: string, port: number, words: string[]): Promise<RawReply | null> {
  const connection = await open(host, port);
  if (connection === undefined) return null;
  const answer = await ask(connection, ...words);
  connection.close();
  return answer ?? null;
}

const server = createServer((request, response) => {
  const url = new URL(request.url ?? '/', 'http://load');
  const answer = async (): Promise<unknown> => {
    if (url.pathname === '/result') return await result(url.searchParams.getAll('through'));
    if (url.pathname === '/ask') {
      const port = Number(url.searchParams.get('port') ?? REDIS_PORT);
      return await command(url.searchParams.get('host') ?? service, port, url.searchParams.getAll('word'));
    }
    if (url.pathname === '/mark') longestGap = { ms: 0, endedAt: 0 };
    return progress();
  };
  void answer().then((body) => response.end(JSON.stringify(body)));
});

const running = Promise.all(Array.from({ length: clients }, (_, client) => run(client)));
server.listen(CONTROL_PORT);
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => process.exit(0));
