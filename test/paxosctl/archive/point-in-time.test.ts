/** `PAXOSKV_TEST_ROUNDS=600` selects a long run, and `PAXOSKV_TEST_SEED` repeats the requests of a run. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { SEED } from '../../../node/lib/testing/seed.ts';
import { FAMILIES } from '../../testing/families/all-families.ts';
import type { Words } from '../../testing/families/family.ts';
import { addressesFor, jsonOf, paxosctl, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { destinationAt, replyAt } from './testing/past-state.ts';
import { RunningArchiver } from './testing/running-archiver.ts';

const ROUNDS = Number(process.env['PAXOSKV_TEST_ROUNDS'] ?? 16);

/** Returns the log's time, followed by every key with its expiry time and a hash of its value. */
const EVERY_KEY = `
  local time, keys = redis.call('TIME'), redis.call('KEYS', '*')
  for index, key in ipairs(keys) do
    keys[index] = key .. ' ' .. redis.call('PEXPIRETIME', key) .. ' ' .. redis.sha1hex(redis.call('DUMP', key))
  end
  return {time[1] * 1000 + time[2] / 1000, keys}`;

type Moment = [timeMs: number, keys: string[]];

async function send(cluster: RealCluster, index: number, requests: readonly Words[]): Promise<unknown> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const replies = await connection.pipeline(requests).finally(() => connection.close());
  return valueOf(replies.at(-1) ?? '-no reply\r\n');
}

/** Returns after the log's time has advanced, so that no later write has the same timestamp. */
async function observe(cluster: RealCluster, index: number): Promise<Moment> {
  const after = (timeMs: number, script: string): Promise<Moment> =>
    eventually('the cluster answers', async () => {
      const reply = await send(cluster, index, [['EVAL', script, '0']]);
      return Array.isArray(reply) && reply[0] > timeMs && (reply as Moment);
    });
  const moment = await after(0, EVERY_KEY);
  await after(moment[0], EVERY_KEY.replace('*', 'none'));
  return moment;
}

const numbers = (length: number): string[] => Array.from({ length }, (_, index) => String(index));

/** The sort is long enough for replicas to apply it in steps. */
async function writeLargeKeys(cluster: RealCluster): Promise<void> {
  const requests = [
    ['SADD', 'large:set', ...numbers(1_200)],
    ['ZADD', 'large:zset', ...numbers(2_400)],
    ['HSET', 'large:hash', ...numbers(2_400)],
    ['SADD', 'long', ...numbers(20_000)],
    ['SORT', 'long', 'ALPHA', 'LIMIT', '0', '1200', 'STORE', 'large:list'],
    ['DEL', 'long'],
  ];
  for (const words of requests) {
    await eventually(
      `${words[0]} is done`,
      async () => typeof (await send(cluster, 0, [words])) === 'number',
    );
  }
}

/**
 * One pipeline for each command family, on separate keys, and one pipeline for commands that depend on time,
 * are random or run for a long time.
 */
async function loadOf(round: number): Promise<Words[][]> {
  const families = await Array.fromAsync(
    Object.entries(FAMILIES),
    async ([family, { requests, prepare = (all: readonly Words[]) => all }]) =>
      prepare(await fc.sample(requests, { numRuns: 12, seed: SEED + round }))
        .filter((words) => !/^(?:B[LRZ]|FLUSH)| BLOCK /i.test(words.join(' ')))
        .map((words) => words.map((word) => (/^[a-d]$/.test(word) ? `${family}:${word}` : word))),
  );
  const others = [
    ['INCR', 'round'],
    ['SET', `brief:${round}`, 'x', 'PX', String(1 + ((round * 37) % 300))],
    ['SPOP', 'large:set'],
    ['XADD', 'events', '*', 'round', String(round)],
    ['EVAL', "redis.call('RPUSH', 'drawn', math.random(1e6), redis.call('TIME')[2])", '0'],
    ['ZUNIONSTORE', 'union', '2', 'large:zset', 'large:set'],
  ];
  return [...families, others];
}

const lasting = (keys: readonly string[]): string[] =>
  keys.filter((key) => key.includes(' -1 ') && !key.startsWith('hashes:'));

test('random moments are restored with every key, after kills of leaders and of two archivers that run at once', async (t) => {
  t.diagnostic(`seed ${SEED}`);
  const cluster = await RealCluster.start(t);
  const archive = scratchDirectory();
  const start = (): Promise<RunningArchiver> =>
    RunningArchiver.start(t, cluster, ['--to', archive, '--keep', '1000']);
  let [older, newer] = await Promise.all([start(), start()]);
  await older.caughtUp();
  await writeLargeKeys(cluster);

  const moments: Moment[] = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    const leader = await cluster.leader();
    const survivor = (leader + 1) % 3;
    const load = (await loadOf(round)).map((requests) => send(cluster, survivor, requests));
    await Promise.race(load);
    if (round % 7 === 0) await cluster.kill(leader);
    if (round % 9 === 0) await newer.backUp(`round-${round}`);
    if (round % 12 === 0) {
      await older.stop('SIGKILL');
      [older, newer] = [newer, await start()];
    }
    await Promise.all(load);
    moments.push(await observe(cluster, survivor));
    if (!cluster.isRunning(leader)) cluster.restart(leader);
    await cluster.allReady();
  }
  await newer.caughtUp();
  await newer.until('there is no gap', ({ windows }) => windows.length === 1);
  const { revision } = (await newer.backUp('last')).backups.at(-1) ?? assert.fail();
  await Promise.all([older.stop('SIGKILL'), newer.stop('SIGKILL'), cluster.end()]);

  const picked = await fc.sample(fc.constantFrom(...moments), { numRuns: ROUNDS / 2, seed: SEED });
  for (const moment of picked) {
    assert.ok(moment[1].length > 5);
    assert.deepEqual(
      await replyAt(destinationAt(archive), { timeMs: moment[0] }, 'EVAL', EVERY_KEY, '0'),
      moment,
    );
  }

  const [timeMs, keys] = picked[0] ?? assert.fail();
  const [directory, portBase] = [scratchDirectory(), await freePortBase(1)];
  const into = ['--dir', path.join(directory, 'replica-0'), ...addressesFor(portBase, 1), '--output=json'];
  const said = succeeded(
    await paxosctl(['restore', '--from', archive, '--time', new Date(timeMs).toISOString(), ...into]),
  );
  assert.ok((jsonOf(said) as [{ revision: number }])[0].revision > revision);
  const restored = await RealCluster.start(t, 1, { directory, portBase });
  assert.deepEqual(lasting((await observe(restored, 0))[1]), lasting(keys));
});

test('a large value and another database are restored from the log and from a backup', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const archive = scratchDirectory();
  const archiver = await RunningArchiver.start(t, cluster, ['--to', archive, '--keep', '1000']);
  await archiver.caughtUp();
  const value = randomBytes(12 * 2 ** 20).toString('latin1');
  assert.equal(await send(cluster, 0, [['SET', 'large', value]]), 'OK');
  await send(cluster, 0, [
    ['SELECT', '2'],
    ['SET', 'job', 'queued'],
  ]);
  const timeMs = Date.now() + 1;
  await eventually('that moment has passed', () => Date.now() > timeMs + 100);
  await send(cluster, 0, [['SWAPDB', '2', '5']]);
  await archiver.caughtUp();
  const { name } = (await archiver.backUp('after')).backups.at(-1) ?? assert.fail();
  for (const target of [{ timeMs }, { backup: name }])
    assert.ok((await replyAt(destinationAt(archive), target, 'GET', 'large')) === value);
  const jobs =
    "local jobs = {} for _, db in ipairs({2, 5}) do redis.call('select', db) jobs[#jobs + 1] = redis.call('get', 'job') end return jobs";
  assert.deepEqual(await replyAt(destinationAt(archive), { timeMs }, 'EVAL_RO', jobs, '0'), ['queued', null]);
  assert.deepEqual(await replyAt(destinationAt(archive), { backup: name }, 'EVAL_RO', jobs, '0'), [
    null,
    'queued',
  ]);
});
