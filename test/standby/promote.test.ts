/** A forced promotion keeps every write up to the time that it reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { jsonOf, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { Site, StandbyPair, startStandby } from '../testing/standby.ts';
import { assertFails, logged } from './testing/replicator-checks.ts';
import { assertRefusesWrites, replyOf, staleValue } from './testing/single-requests.ts';

const PROMOTE = ['promote', '--primary-is-stopped', '--output=json'];

/** Increments a counter until the primary is gone. */
class Writer {
  readonly acknowledgedAtMs: number[] = [];
  readonly ended: Promise<void>;

  constructor({ cluster }: Site) {
    this.ended = this.#run(cluster.address(0).redisPort);
  }

  async progress(): Promise<void> {
    const target = this.acknowledgedAtMs.length + 50;
    await eventually('more writes are acknowledged', () => this.acknowledgedAtMs.length >= target);
  }

  /** Returns the number of writes that were kept. */
  async assertKept(promoted: Site, said: Said, earliestMs: number): Promise<number> {
    await this.ended;
    const { completeThrough } = jsonOf(succeeded(said)) as { completeThrough: string };
    const throughMs = Date.parse(completeThrough);
    assert.ok(throughMs >= earliestMs, `${completeThrough} is too early`);
    const promised = this.acknowledgedAtMs.filter((atMs) => atMs < throughMs).length;
    const kept = Number(await replyOf(promoted.cluster, ['INCR', 'counter'])) - 1;
    assert.ok(promised > 0 && kept >= promised, `${kept} of ${promised} writes were kept`);
    return kept;
  }

  async #run(port: number): Promise<void> {
    const connection = await RespConnection.open(port);
    while (!connection.isClosed) {
      if ((await connection.ask('INCR', 'counter'))?.startsWith(':') === true)
        this.acknowledgedAtMs.push(Date.now());
      await pause(5);
    }
  }
}

test('a standby is promoted only after its primary has stopped, which is fenced when it returns', async (t) => {
  const pair = await StandbyPair.start(t, { link: { roundTripMs: 20 }, standbyReplicas: 3 });
  const { first, second } = pair;
  const writer = new Writer(first);
  assertFails(await second.paxosctl(['promote']), 2, /--primary-is-stopped is missing/);
  assertFails(await second.paxosctl(PROMOTE), 4, /the primary is still running/);
  await assertRefusesWrites(second.cluster);
  const earliestMs = Date.now();
  await writer.progress();
  await pair.caughtUp();
  pair.link.cut();
  await writer.progress();
  await first.cluster.kill(0);
  assertFails(
    await second.paxosctl([...PROMOTE, '--cluster-id', 'f'.repeat(32)]),
    4,
    /--cluster-id is f+, but/,
  );
  assertFails(await second.paxosctl([...PROMOTE, '--term', '0.1']), 4, /has reached term 0.0/);

  const leader = await second.cluster.leader();
  await second.cluster.kill(leader);
  const said = await second.paxosctl([...PROMOTE, '--term', '0.0']);
  second.cluster.restart(leader);
  await second.cluster.allReady();
  assert.ok((await writer.assertKept(second, said, earliestMs)) < writer.acknowledgedAtMs.length);
  const again = jsonOf(succeeded(await second.paxosctl([...PROMOTE, '--term', '0.0'])));
  assert.deepEqual(again, { ...(jsonOf(said) as object), promoted: false });

  first.cluster.restart(0);
  pair.link.restore();
  await first.until('it is fenced', ({ role }) => role === 'fenced');
  await assertRefusesWrites(first.cluster);
  assert.ok(Number(await staleValue(first.cluster, 'counter')) >= writer.acknowledgedAtMs.length);
  assertFails(await first.paxosctl([...PROMOTE, ...first.peerArguments]), 4, /still running/);
  assert.partialDeepStrictEqual(await second.replication(), {
    role: 'primary',
    term: { promotions: 1 },
    problem: null,
  });
});

test('a standby proves its data by the archive alone, and its promotion replays the rest', async (t) => {
  const archive = scratchDirectory();
  const primary = new Site(t, await RealCluster.start(t, 1));
  const archiver = await RunningArchiver.start(t, primary.cluster, ['--to', archive]);
  await archiver.caughtUp();
  const standby = await startStandby(t, ['--archive', archive]);
  const seeded = (await standby.replication()).following?.slot ?? assert.fail();
  const writer = new Writer(primary);
  standby.startReplicator();
  await standby.until(
    'a digest is verified',
    ({ following }) => (following?.verifiedSlot ?? 0) > seeded + 10,
  );
  const { backups } = await archiver.backUp('proof');
  await logged(standby, new RegExp(`same content digest at slot ${backups.at(-1)?.slot}\\b`));
  assertFails(await standby.paxosctl([...PROMOTE, '--archive', archive]), 4, /its archive has just advanced/);

  await standby.killReplicator();
  await writer.progress();
  const earliestMs = Date.now();
  await archiver.caughtUp();
  await primary.cluster.kill(0);
  await primary.cluster.end();
  assertFails(
    await standby.paxosctl([...PROMOTE, '--archive', scratchDirectory()]),
    4,
    /has no log of cluster/,
  );
  const said = await standby.paxosctl([...PROMOTE, '--archive', archive, '--archive-quiet', '1s']);
  await writer.assertKept(standby, said, earliestMs);
});
