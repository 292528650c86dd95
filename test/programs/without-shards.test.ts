/** Programs that depend on details of a single server, in a cluster without shards. See README.md. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonOf, paxosctlAt } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { askOnce } from '../testing/topology.ts';
import { inJava, JudgingApplication } from './testing/judging-application.ts';
import { GO_APPLICATIONS, installAll, JAVA_LIBRARIES, PYTHON } from './testing/languages.ts';

/**
 * rueidislock first renews a lock after 2.5 s. That script reads the key before it changes it, so from then
 * on the lock spins unless it has `NoLoopTracking`, also with Redis and Valkey.
 */
const HOLDS = [
  { how: 'until it first renews its lock', options: [], holdMs: 2000 },
  { how: 'between renewals, with NoLoopTracking', options: ['NoLoopTracking'], holdMs: 4000 },
] as const;
/** A lock has three keys. The last is acquired in the background, and a renewal takes up to two requests. */
const SCRIPTS_MAX = 8;
const REDISSON_LOCKS = 4;
/** Redisson first renews its locks after 10 s. */
const RENEWAL_MS_MAX = 60_000;
/** When it connects, Redisson tests with one `EVAL` whether the server refuses keys in several hash slots. */
const PROBES = 1;

const missing = await installAll(['go', 'python', 'java']);

async function crossSlotRequests(cluster: RealCluster): Promise<number> {
  let requests = 0;
  for (const { adminPort } of cluster.addresses) {
    const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
    requests += Number(
      /^paxoskv_sharding_refusals_total\{reason="cross-slot"\} (\d+)/m.exec(metrics)?.[1] ?? 0,
    );
  }
  return requests;
}

test('programs in a cluster without shards', async (suite) => {
  const cluster = await RealCluster.start(suite, 3, LIMITED_REPLICAS);
  const { port } = await RealGateway.start(cluster, { t: suite });

  for (const { how, options, holdMs } of HOLDS) {
    await suite.test(`rueidislock is idle ${how}`, { skip: missing.get('go') ?? false }, async (t) => {
      const command = [GO_APPLICATIONS, 'rueidislock', ...options] as const;
      const scripts = Number(await new JudgingApplication(t, { language: 'go', command }, port).ask(holdMs));
      assert(scripts <= SCRIPTS_MAX, `it ran ${scripts} scripts while it held one lock for ${holdMs} ms`);
      t.diagnostic(`${scripts} scripts in ${holdMs} ms`);
    });
  }

  await suite.test('coredis sends HEXPIRE', { skip: missing.get('python') ?? false }, async (t) => {
    const client = new JudgingApplication(
      t,
      { language: 'python', command: [PYTHON, 'coredis_client.py'] },
      port,
    );
    const seconds = Number(await client.ask(1000));
    assert(seconds > 900 && seconds <= 1000, `HTTL returned ${seconds} after HEXPIRE 1000`);
  });

  await suite.test(
    "the rehearsal of sharding finds the script that renews Redisson's locks",
    { skip: missing.get('java') ?? false },
    async (t) => {
      const before = await crossSlotRequests(cluster);
      const redisson = new JudgingApplication(t, inJava(JAVA_LIBRARIES, 'RedissonLocks.java'), port);
      for (let lock = 0; lock < REDISSON_LOCKS; lock += 1) await redisson.ask(lock);
      await poll(
        `the renewal of ${REDISSON_LOCKS} locks raises paxoskv_sharding_refusals_total{reason="cross-slot"}`,
        async () => (await crossSlotRequests(cluster)) > before + PROBES,
        RENEWAL_MS_MAX,
      );
      const said = await paxosctlAt(cluster, cluster.indexes, ['shards', 'check', '--output=json']);
      const report = `paxosctl shards check ended with ${said.code}, and said:\n${said.out}${said.error}`;
      assert.equal(said.code, 1, report);
      const { findings } = jsonOf(said) as { findings: Record<string, unknown>[] };
      const renewal = findings.find(
        ({ reason, command }) => reason === 'cross-slot' && command === 'evalsha',
      );
      const script = String(renewal?.['script']);
      assert.match(script, /^[0-9a-f]{40}$/, report);
      await poll(
        `Redisson has loaded the script ${script}`,
        async () => (await askOnce(port, `SCRIPT EXISTS ${script}`)) === '*1\r\n:1\r\n',
      );
    },
  );
});
