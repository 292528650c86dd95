/** Valkey, alone or with three synced copies of the data. */
import path from 'node:path';
import { fill } from '../fill.ts';
import { untilWritten } from '../outage.ts';
import { ONE_HOST, type Placement } from '../placement.ts';
import { until } from '../processes.ts';
import { REDIS_BENCHMARK, runRedisBenchmark, VALKEY_BENCHMARK, VALKEY_SERVER } from '../redis-benchmark.ts';
import type { System } from '../system.ts';
import { runAwaitedWrites } from '../valkey-benchmark.ts';
import { programVersion } from '../versions.ts';
import { redis } from './redis.ts';
import { REDIS_CLI, SyncedServer } from './synced-server.ts';

export function valkeyAlone(): System {
  return { ...redis(VALKEY_SERVER), name: 'valkey_alone', setting: 'one valkey-server, appendfsync always' };
}

export function valkey(placement: Placement = ONE_HOST): System & Required<Pick<System, 'writeFor'>> {
  const serverAt = (index: number): SyncedServer => new SyncedServer(VALKEY_SERVER, placement, index);
  const primary = serverAt(0);
  const replicas = [serverAt(1), serverAt(2)] as const;
  const servers = [primary, ...replicas];
  const untilReplicated = (): Promise<true> =>
    until('both replicas of Valkey are online', async () => {
      const online = (await primary.ask('INFO', 'replication')).match(/state=online/g);
      const states = await Promise.all(replicas.map((replica) => replica.ask('INFO', 'persistence')));
      // A replica has no complete file until the rewrite that follows its synchronization has ended.
      const isBusy = /^(?:loading|aof_rewrite_in_progress|aof_rewrite_scheduled):1/m.test(states.join('\n'));
      return online?.length === replicas.length && !isBusy ? true : undefined;
    });
  const stop = async (): Promise<void> => {
    // A primary that stops first waits for its replicas.
    await Promise.all(replicas.map((replica) => replica.stop()));
    await primary.stop();
  };
  return {
    name: 'valkey',
    needs: [VALKEY_SERVER, VALKEY_BENCHMARK, REDIS_CLI, REDIS_BENCHMARK],
    setting:
      'a primary and two replicas, appendfsync always, WAITAOF 1 1 after writes; reads are not linearizable',
    hasFollowers: true,
    version: () => programVersion(VALKEY_SERVER),
    async start(directory, keys) {
      await primary.start(path.join(directory, 'primary'), { '--repl-diskless-sync-delay': 0 });
      for (const [index, replica] of replicas.entries()) {
        const settings = { '--replicaof': `127.0.0.1 ${primary.port}` };
        await replica.start(path.join(directory, `replica-${index}`), settings);
      }
      await untilReplicated();
      await fill(primary.port, keys);
    },
    pids: () => servers.flatMap((server) => server.pids()),
    run(load, operations, keys) {
      const { port } = load.at === 'follower' ? replicas[0] : primary;
      return runRedisBenchmark(port, load, operations, keys);
    },
    writeFor: (load, seconds, keys) => runAwaitedWrites(primary.port, load, seconds, keys),
    redisPorts: async () => servers.map(({ port }) => port),
    async restart() {
      await stop();
      for (const server of servers) server.startAgain();
      const milliseconds = await untilWritten(() => fill(primary.port, 1));
      await untilReplicated();
      return milliseconds;
    },
    stop,
  };
}
