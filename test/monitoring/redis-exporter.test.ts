/** The real redis_exporter, which turns INFO and checks of keys into metrics, beside a real Redis. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';

/** The default is the name of the program in Debian. */
const EXPORTER = process.env['PAXOSKV_TEST_REDIS_EXPORTER'] ?? 'prometheus-redis-exporter';
const isInstalled = existsSync(REDIS) && spawnSync(EXPORTER, ['-version']).error === undefined;
const skip = !isInstalled && 'Redis or redis_exporter is not installed';

const OPTIONS = `-redis-only-metrics -check-keys=db0=* -check-streams=db0=stream -count-keys=db0=s*
  -check-key-groups=^(.) -export-client-list -include-system-metrics -include-config-metrics`.split(/\s+/);

const DATA =
  `SET number 5, SET string text EX 1000, RPUSH list a b, HSET hash a 1, SADD set a b c, ZADD zset 1 a,
  XADD stream 1-1 a 1, XGROUP CREATE stream g 0, XREADGROUP GROUP g c STREAMS stream >, GET list`.split(
    /,\s+/,
  );

/**
 * Metrics about mechanisms of Redis that have no counterpart here. `docs/reference/commands.md` lists them.
 */
const WITHOUT_VALUE =
  /^redis_(?:allocator_|lazyfree|expired_stale_|expired_time_cap_|expire_cycle_|replica_partial_resync_|mem_replication_backlog_|dump_payload_)/;

/** The metrics about keys that do not depend on memory or time. */
const ABOUT_KEYS =
  /^redis_(?:key_size|key_value|keys_count|key_group_count|db_keys\{db="db0"|stream_(?:length|groups|group_(?:consumers|messages_pending)))\b/;

/** Starts an exporter, and returns a function that fetches its samples by name and labels. */
async function exporterOf(t: TestContext, port: number): Promise<() => Promise<Map<string, number>>> {
  const address = `127.0.0.1:${await freePort()}`;
  const args = [`-redis.addr=redis://127.0.0.1:${port}`, `-web.listen-address=${address}`, ...OPTIONS];
  const exporter = spawn(EXPORTER, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  exporter.stderr.on('data', (chunk) => (log += String(chunk)));
  t.after(() => void exporter.kill());
  return async () => {
    const response = await eventually('the exporter listens', () =>
      fetch(`http://${address}/metrics`).catch(() => undefined),
    );
    const samples = (await response.text()).matchAll(/^(redis_.*) (\S+)$/gm);
    assert.doesNotMatch(log, /level=(?:error|warn)/);
    return new Map(Array.from(samples, ([, series = '', value]) => [series, Number(value)]));
  };
}

function namesOf(samples: ReadonlyMap<string, number>): Set<string> {
  return new Set(Array.from(samples.keys(), (series) => series.replace(/\{.*/, '')));
}

test('redis_exporter', { skip }, async (t) => {
  const cluster = await RealCluster.start(t);
  const ports = [cluster.address(0).redisPort, await startRedis(t, '--appendonly', 'yes')] as const;
  for (const port of ports)
    await (await PushClient.open(t, port)).ask('CONFIG SET slowlog-log-slower-than 0', ...DATA);
  const scrape = await exporterOf(t, ports[0]);
  const [ours, theirs] = [await scrape(), await (await exporterOf(t, ports[1]))()];

  await t.test('finds all metrics of Redis that have a true value', () => {
    const missing = [...namesOf(theirs).difference(namesOf(ours))];
    assert.deepEqual(
      missing.filter((name) => !WITHOUT_VALUE.test(name)),
      [],
    );
    assert.deepEqual([ours.get('redis_up'), ours.get('redis_exporter_last_scrape_error{err=""}')], [1, 0]);
  });

  await t.test('reports the same about keys and streams as on Redis', () => {
    const [found, expected] = [ours, theirs].map((samples) =>
      [...samples].filter(([series]) => ABOUT_KEYS.test(series)),
    );
    assert.deepEqual(found, expected);
    assert.equal(ours.get('redis_key_size{db="db0",key="set"}'), 3);
    assert.ok((ours.get('redis_key_group_memory_usage_bytes{db="db0",key_group="l"}') ?? 0) > 0);
  });

  await t.test('sees a snapshot, and the clients that wait with a timeout', async () => {
    assert.equal(ours.get('redis_aof_base_size_bytes'), 0);
    assert.equal(await (await PushClient.open(t, ports[0])).ask('SAVE'), 'OK');
    for (const request of ['BLPOP none 0', 'BLPOP none 1000', 'XREAD BLOCK 1000000 STREAMS none $'])
      void (await PushClient.open(t, ports[0])).connection.ask(...request.split(' '));
    const samples = await eventually('three clients are blocked', async () => {
      const now = await scrape();
      return now.get('redis_blocked_clients') === 3 ? now : undefined;
    });
    assert.equal(samples.get('redis_clients_in_timeout_table'), 2);
    assert.equal(samples.get('redis_aof_last_bgrewrite_status'), 1);
    const baseBytes = samples.get('redis_aof_base_size_bytes') ?? 0;
    assert.ok(baseBytes > 0 && (samples.get('redis_aof_current_size_bytes') ?? 0) > baseBytes);
  });
});
