/**
 * A client that fills a cluster, and runs in a pod. `/strings` sends MSETs, and `/hash` sends HSETs to one
 * key, until the cluster refuses them or `?mebibytes=` are written. `/ask?word=` sends one command.
 */
import { createServer } from 'node:http';
import { RespConnection } from '../../testing/resp-connection.ts';
import { CONTROL_PORT, REDIS_PORT } from './load-protocol.ts';

const VALUE = 'x'.repeat(4_000);
const VALUES_PER_COMMAND = 25;
const CONNECTIONS = 4;

export interface Filled {
  /** The number of acknowledged values since the pod started. */
  readonly values: number;
  /** The replies that have ended the connections early. */
  readonly errors: readonly string[];
}

let sent = 0;
let acknowledged = 0;

async function connect(): Promise<RespConnection> {
  const connection = await RespConnection.open(REDIS_PORT, process.env['LOAD_HOST']);
  await connection.ask('AUTH', process.env['LOAD_PASSWORD'] ?? '');
  return connection;
}

async function fill(command: readonly string[], bytes: number): Promise<Filled> {
  const end = sent + bytes / VALUE.length;
  const write = async (): Promise<string[]> => {
    const connection = await connect();
    try {
      for (let first = sent; first < end; first = sent) {
        sent += VALUES_PER_COMMAND;
        const pairs = Array.from({ length: VALUES_PER_COMMAND }, (_, index) => [`k${first + index}`, VALUE]);
        const reply = await connection.ask(...command, ...pairs.flat());
        if (!/^[+:]/.test(reply ?? '')) return [reply ?? 'the connection was closed'];
        acknowledged += VALUES_PER_COMMAND;
      }
      return [];
    } finally {
      connection.close();
    }
  };
  const errors = await Promise.all(Array.from({ length: CONNECTIONS }, write));
  return { values: acknowledged, errors: errors.flat() };
}

async function answer({ pathname, searchParams }: URL): Promise<unknown> {
  const bytes = Number(searchParams.get('mebibytes')) * 1024 * 1024;
  if (pathname === '/strings') return await fill(['MSET'], bytes);
  if (pathname === '/hash') return await fill(['HSET', 'hash'], bytes);
  if (pathname !== '/ask') return 'ready';
  const connection = await connect();
  return (await connection.ask(...searchParams.getAll('word')).finally(() => connection.close())) ?? null;
}

createServer((request, response) => {
  answer(new URL(request.url ?? '', 'http://pod')).then(
    (body) => response.end(JSON.stringify(body)),
    (error: unknown) => response.writeHead(500).end(String(error)),
  );
}).listen(CONTROL_PORT);
