/** Valkey, alone or with three synced copies of the data. */
import path from 'node:path';
import { fill } from '../fill.ts';
import { until } from '../processes.ts';
import { REDIS_BENCHMARK, runRedisBenchmark } from '../redis-benchmark.ts';
import type { System } from '../system.ts';
import { runAwaitedWrites } from '../valkey-benchmark.ts';
import { programVersion } from '../versions.ts';
import { redis } from './redis.ts';
import { REDIS_CLI, SyncedServer } from './synced-server.ts';

/** The tests take the server from the same variable. Its load generator is installed beside it. */
const SERVER = process.env['PAXOSKV_TEST_VALKEY'] || 'valkey-server';
const GENERATOR = path.join(path.dirname(SERVER), 'valkey-benchmark');

export function valkeyAlone(): System {
  return { ...redis(SERVER), name: 'valkey_alone', setting: 'one valkey-server, appendfsync always' };
}

export function valkey(): System {
  const primary = new SyncedServer(SERVER);
  const replicas = [new SyncedServer(SERVER), new SyncedServer(SERVER)] as const;
  const servers = [primary, ...replicas];
  return {
    name: 'valkey',
    needs: [SERVER, GENERATOR, REDIS_CLI, REDIS_BENCHMARK],
    setting:
      'a primary and two replicas, appendfsync always, WAITAOF 1 1 after writes; reads are not linearizable',
    hasFollowers: true,
    version: () => programVersion(SERVER),
    async start(directory, keys) {
      await primary.start(path.join(directory, 'primary'), { '--repl-diskless-sync-delay': 0 });
      for (const [index, replica] of replicas.entries()) {
        const settings = { '--replicaof': `127.0.0.1 ${primary.port}` };
        await replica.start(path.join(directory, `replica-${index}`), settings);
      }
      await until('both replicas of Valkey are online', async () => {
        const online = (await primary.ask('INFO', 'replication')).match(/state=online/g);
        return online?.length === replicas.length ? true : undefined;
      });
      await fill(primary.port, keys);
    },
    pids: () => servers.flatMap((server) => server.pids()),
    run(load, operations, keys) {
      const { port } = load.at === 'follower' ? replicas[0] : primary;
      return runRedisBenchmark(port, load, operations, keys);
    },
    writeFor: (load, seconds, keys) => runAwaitedWrites(GENERATOR, primary.port, load, seconds, keys),
    async stop() {
      // A primary that stops first waits for its replicas.
      await Promise.all(replicas.map((replica) => replica.stop()));
      await primary.stop();
    },
  };
}
