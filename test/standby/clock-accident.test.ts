/** Clocks that were ahead for a moment leave the log time of their cluster ahead for hours. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { FAULTY, haveAccident } from '../testing/clock-accident.ts';
import { jsonOf, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { Site, StandbyPair, startStandby } from '../testing/standby.ts';
import { assertFails } from './testing/replicator-checks.ts';
import { replyOf } from './testing/single-requests.ts';

async function startPair(t: TestContext): Promise<StandbyPair> {
  const pair = await StandbyPair.start(t, { primary: FAULTY, standby: FAULTY });
  await pair.caughtUp();
  return pair;
}

async function switchOver(pair: StandbyPair): Promise<void> {
  await poll('the switchover succeeds', async () => {
    const said = await pair.switchover();
    // On a busy machine, the standby may lag too much, which leaves the roles as they are.
    return !(said.code === 4 && /lags|unreachable/.test(said.error)) && succeeded(said);
  });
}

async function untilLagShows(standby: Site): Promise<void> {
  await standby.until('the lag shows', ({ following }) => (following?.lagMs ?? 0) > 1_000);
}

/** Loses one write in a forced promotion, which must report a time between `sinceMs` and that write. */
async function assertLosesWrite(
  primary: Site,
  standby: Site,
  sinceMs: number,
  args: readonly string[] = [],
): Promise<void> {
  assert.equal(await replyOf(primary.cluster, ['SET', 'order', 'paid']), 'OK');
  const acknowledgedAtMs = Date.now();
  await primary.cluster.kill(0);
  const said = await standby.paxosctl(['promote', '--primary-is-stopped', '--output=json', ...args]);
  const { completeThrough } = jsonOf(succeeded(said)) as { completeThrough: string };
  assert.equal(await replyOf(standby.cluster, ['GET', 'order']), null);
  const throughMs = Date.parse(completeThrough);
  assert.ok(sinceMs <= throughMs && throughMs < acknowledgedAtMs, `PromotionIsComplete: ${completeThrough}`);
}

test('after an accident of the primary, the lag shows, and a promotion reports what it has lost', async (t) => {
  const pair = await startPair(t);
  await haveAccident(pair.first);
  const sinceMs = Date.now();
  await replyOf(pair.first.cluster, ['INCR', 'counter']);
  await pair.second.until('it is current', ({ following }) => (following?.completeThroughMs ?? 0) > sinceMs);
  await pair.second.killReplicator();
  await untilLagShows(pair.second);
  await assertLosesWrite(pair.first, pair.second, sinceMs);
});

test('after an accident of the primary, switchovers succeed in both directions and keep a TTL', async (t) => {
  const pair = await startPair(t);
  await haveAccident(pair.first);
  assert.equal(await replyOf(pair.first.cluster, ['SET', 'lock', 'held', 'EX', '300']), 'OK');
  for (const next of [pair.second, pair.first]) {
    await switchOver(pair);
    const ttl = Number(await replyOf(next.cluster, ['TTL', 'lock']));
    assert.ok(ttl > 0 && ttl <= 300, `the lock has a TTL of ${ttl}`);
  }
});

test('after an accident of the standby, it shows no lag, and takes over only without TTLs', async (t) => {
  const pair = await startPair(t);
  await haveAccident(pair.second);
  await pair.second.until('it is current', ({ following }) => (following?.lagMs ?? Infinity) < 1_000);
  await replyOf(pair.first.cluster, ['HSET', 'locks', 'order', 'held']);
  await replyOf(pair.first.cluster, ['HEXPIRE', 'locks', '3600', 'FIELDS', '1', 'order']);
  await poll('the clock is the obstacle', async () => {
    const said = await pair.switchover(['--wait', '500ms']);
    assertFails(said, 4, /has not begun/);
    return /ms ahead, so keys would expire early/.test(said.error);
  });
  await replyOf(pair.first.cluster, ['HPERSIST', 'locks', 'FIELDS', '1', 'order']);
  await switchOver(pair);
  assert.equal(await replyOf(pair.second.cluster, ['HGET', 'locks', 'order']), 'held');
});

test('after an accident, the promotion of a giving cluster reports what it has lost', async (t) => {
  const { first, second } = await startPair(t);
  await haveAccident(first);
  await first.killReplicator();
  const { cluster: to } = await second.replication();
  const sinceMs = Date.now();
  assert.equal((await first.step({ step: 'open', number: 1, to, endpoints: [] })).refusal, null);
  assert.equal((await first.step({ step: 'give', number: 1, to })).refusal, null);
  await second.until('it has taken over', ({ role }) => role === 'primary');
  await assertLosesWrite(second, first, sinceMs);
});

test('an archive records the lead of the log time, for alerts and standbys', async (t) => {
  const archive = scratchDirectory();
  const primary = new Site(t, await RealCluster.start(t, 1, FAULTY));
  const archiver = await RunningArchiver.start(t, primary.cluster, ['--to', archive]);
  await archiver.caughtUp();
  const standby = await startStandby(t, ['--archive', archive]);
  standby.startReplicator();
  await haveAccident(primary);
  const sinceMs = Date.now();
  await standby.until('it is current', ({ following }) => (following?.completeThroughMs ?? 0) > sinceMs);
  assert.match(await archiver.metrics(), /^paxoskv_archive_log_time_lead_seconds (?:59\d|60\d)\b/m);
  await archiver.stop('SIGKILL');

  await untilLagShows(standby);
  await assertLosesWrite(primary, standby, sinceMs, ['--archive', archive, '--archive-quiet', '1s']);
});
