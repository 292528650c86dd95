/** Compares the resident memory of many five-field hashes in our store and in redis-server. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Store } from '../../node/src/kv/store.ts';
import { residentBytes } from '../memory.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { runTool, ServerProcess, until } from '../processes.ts';
import { codeOf, CONTEXT } from './execute.ts';

const BATCH = 100_000;

/** A user record, in which `#` is replaced with the user's number. */
const WORDS = [
  'user:#',
  'name',
  'User #',
  'email',
  'user#@example.com',
  'visits',
  '#',
  'country',
  'DE',
  'created',
  '1800000000',
];

const FILL_SCRIPT = `for n = ARGV[1], ARGV[2] - 1 do redis.call('HSET', ${WORDS.map((word) => `'${word.replace('#', "'..n..'")}'`).join()}) end`;

export async function measureHashMemory(hashes: number): Promise<void> {
  const [ours, redis] = [await inStore(hashes), await inRedis(hashes)];
  const row = (bytes: number): object => ({
    'process, MB': Math.round(bytes / 1e6),
    'bytes per hash': Math.round(bytes / hashes),
    ratio: Number((bytes / redis).toFixed(2)),
  });
  console.table({ PaxosKV: row(ours), 'redis-server': row(redis) });
}

async function inStore(hashes: number): Promise<number> {
  const store = new Store();
  const code = codeOf('HSET');
  for (let index = 0; index < hashes; index += 1) {
    store.executor.execute(
      code,
      WORDS.map((word) => word.replace('#', String(index))),
      CONTEXT,
    );
    if (index % BATCH === 0) await nextTurn();
  }
  return process.memoryUsage.rss();
}

async function inRedis(hashes: number): Promise<number> {
  const port = String(await freePort());
  const server = new ServerProcess('redis-server', ['--port', port, '--bind', '127.0.0.1', '--save', '']);
  const ask = (...words: string[]): Promise<string> => runTool('redis-cli', ['-e', '-p', port, ...words]);
  try {
    await until('redis-server answers', () => ask('PING').catch(() => undefined));
    for (let first = 0; first < hashes; first += BATCH)
      await ask('EVAL', FILL_SCRIPT, '0', String(first), String(Math.min(hashes, first + BATCH)));
    return residentBytes([server.pid]) ?? Number.NaN;
  } finally {
    await server.stop();
  }
}
