/** A standby has exactly the data of its primary after the operations that are the hardest to replay. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { installAll } from '../programs/testing/languages.ts';
import { Load } from '../testing/load.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { Site, startStandby } from '../testing/standby.ts';
import { SteadyJobs } from '../testing/standby-jobs.ts';
import { MixedCluster } from '../upgrade/testing/mixed-cluster.ts';
import { replyOf, staleValue } from './testing/single-requests.ts';

const RELEASE = releaseNamed('0.6.0');
const JOBS = THOROUGH ? 2_000 : 300;
const VALUE_BYTES = (THOROUGH ? 100 : 10) * 2 ** 20;
const CACHED_KEYS = 3_000;

type Operation = (primary: Site, standby: Site, t: TestContext) => Promise<void>;

const OPERATIONS: Readonly<Record<string, Operation>> = {
  async 'BullMQ jobs'({ cluster }, _, t) {
    const jobs = new SteadyJobs(cluster.address(0).redisPort);
    t.after(() => jobs.stop());
    await poll(`${JOBS} jobs are completed`, async () => (await jobs.setRate(Infinity)) >= JOBS);
    // The worker stays blocked on the empty queue, which is part of the data.
    await jobs.setRate(0);
  },

  async eviction({ cluster }) {
    const settings = ['db1-maxmemory-policy', 'allkeys-lru', 'db1-maxmemory', '1mb'];
    assert.equal(await replyOf(cluster, ['CONFIG', 'SET', ...settings]), 'OK');
    const writes = Array.from({ length: CACHED_KEYS }, (_, key) => [
      'SET',
      `cached:${key}`,
      'x'.repeat(1_000),
    ]);
    assert.equal(await replyOf(cluster, ['SELECT', '1'], ...writes), 'OK');
    await poll(
      'keys are evicted',
      async () => Number(await replyOf(cluster, ['SELECT', '1'], ['DBSIZE'])) < CACHED_KEYS / 2,
    );
  },

  async 'a large value'(primary, standby) {
    const value = randomBytes(VALUE_BYTES).toString('latin1');
    assert.equal(await replyOf(primary.cluster, ['SET', 'large', value]), 'OK');
    await standby.caughtUpWith(primary);
    const end = ['GETRANGE', 'large', String(VALUE_BYTES - 16), '-1'];
    assert.equal(await replyOf(standby.cluster, ['READONLY'], end), value.slice(-16));
  },

  async 'a script that is rolled back'(primary, standby) {
    const { cluster } = primary;
    const [, budget = ''] = (await replyOf(cluster, ['CONFIG', 'GET', 'work-budget'])) as string[];
    assert.equal(
      await replyOf(cluster, ['SET', 'kept', 'yes'], ['CONFIG', 'SET', 'work-budget', '10000000']),
      'OK',
    );
    const script = "redis.call('SET', 'kept', math.random()); redis.call('DEL', 'large'); while true do end";
    assert.match((await replyOf(cluster, ['EVAL', script, '0'])) as string, /budget/);
    await standby.caughtUpWith(primary);
    assert.equal(await staleValue(standby.cluster, 'kept'), 'yes');
    assert.equal(await replyOf(cluster, ['CONFIG', 'SET', 'work-budget', budget], ['DEL', 'large']), 1);
  },
};

test(
  'content digests agree before, during and after an upgrade of the primary',
  { skip: sourcesMissing(RELEASE) },
  async (t) => {
    assert.equal((await installAll(['node'])).get('node'), undefined);
    const mixed = await MixedCluster.start(t, 3, programsOf(RELEASE).replica);
    await mixed.agreesOn(RELEASE.version);
    const primary = new Site(t, mixed.cluster);
    const seedLoad = new Load(t, mixed.cluster, 2);
    await seedLoad.progress(100);
    const standby = await startStandby(t, primary.argumentsAs('primary'), THOROUGH ? 3 : 1);
    await seedLoad.stop();
    standby.startReplicator();
    const runOperations = async (release: string): Promise<void> => {
      for (const [name, operation] of Object.entries(OPERATIONS)) {
        await t.test(`after ${name} on ${release}`, async (step) => {
          await operation(primary, standby, step);
          await standby.assertSameContentAs(primary);
        });
      }
    };

    await runOperations(`release ${RELEASE.name}`);
    await t.test('after each step of a rolling upgrade under load', async (step) => {
      const load = new Load(step, mixed.cluster, 2);
      for (const index of mixed.cluster.indexes) {
        await mixed.restart(index, REPLICA_PROGRAM);
        await load.progress(100);
        await standby.assertSameContentAs(primary);
      }
      await mixed.finishUpgrade();
      await load.stop();
    });
    await runOperations('this release');

    primary.startReplicator(standby.argumentsAs('primary'));
    succeeded(await primary.paxosctl(['switchover', ...standby.argumentsAs('to')]));
    await primary.assertSameContentAs(standby);
  },
);
