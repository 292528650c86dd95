/** One unreplicated server of Redis, or of a program with the same options. */
import { fill } from '../fill.ts';
import { REDIS_BENCHMARK, runRedisBenchmark } from '../redis-benchmark.ts';
import type { System } from '../system.ts';
import { programVersion } from '../versions.ts';
import { REDIS_CLI, SyncedServer } from './synced-server.ts';

export function redis(program = 'redis-server'): System {
  const server = new SyncedServer(program);
  return {
    name: 'redis',
    needs: [program, REDIS_CLI, REDIS_BENCHMARK],
    setting: 'one redis-server, appendfsync always',
    hasFollowers: false,
    version: () => programVersion(program),
    async start(directory, keys) {
      await server.start(directory);
      await fill(server.port, keys);
    },
    pids: () => server.pids(),
    run: (load, operations, keys) => runRedisBenchmark(server.port, load, operations, keys),
    redisPorts: async () => [server.port],
    stop: () => server.stop(),
  };
}
