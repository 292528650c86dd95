/** Slow, hung and full disks in virtual time. Simulations also end with them: see `../sick-disks.ts`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { OK } from '../../lib/redis/reply.ts';
import type { AdminAnswer } from '../../src/replica/admin-api.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';
import type { ClusterOptions } from '../machine/cluster-options.ts';
import type { Machine } from '../machine/machine.ts';

const TOLERATED = 'SickMinorityIsTolerated';
const STEADY = 'TransferHelps';

const OPTIONS: Partial<ClusterOptions> = {
  version: VERSION,
  timing: TIMING,
  lease: false,
  alpha: 16,
  segmentBytes: 64 * 1024,
  unwrittenBytesMax: 2 ** 26,
  windowBytes: 2 ** 24,
  dataQuotaBytes: undefined,
};

interface Scene {
  readonly story: SmallStory;
  readonly leader: Machine;
  readonly one: Machine;
  readonly other: Machine;
}

function scene(options: Partial<ClusterOptions> = {}): Scene {
  const story = new SmallStory(new Random(1), { ...OPTIONS, ...options });
  for (const { disk } of story.cluster.machines) disk.calm();
  const leader = story.leader();
  const [one, other] = story.cluster.machines.filter((machine) => machine !== leader);
  assert(one !== undefined && other !== undefined);
  return { story, leader, one, other };
}

/** Sends a write every 200 ms without waiting for the replies, and calls `each` after it. */
function load({ story, other }: Scene, durationMs: number, each?: () => void, key = 'key'): void {
  const { code } = commandByName('DEL') ?? assert.fail();
  for (let passedMs = 0; passedMs < durationMs; passedMs += 200) {
    other.process?.run(() => other.replica?.clients.write(code, [key], { settle: () => undefined }, 1));
    story.pass(200);
    each?.();
  }
}

function isCaughtUp(leader: Machine, member: Machine): boolean | undefined {
  return leader.replica?.clients.status().members.find(({ id }) => id === member.id)?.caughtUp;
}

function transfer({ story, leader }: Scene, to?: Machine): string | undefined {
  const answers: AdminAnswer[] = [];
  leader.replica?.admin.transfer(to?.id, (answer) => answers.push(answer));
  story.pass(1_500);
  return answers[0]?.kind === 'refused' ? answers[0].code : answers[0]?.kind;
}

test('in an idle cluster a follower with a hung disk gets no leadership, and is ready again when it recovers', () => {
  const given = scene();
  const { story, one, other } = given;
  one.disk.hang();
  story.pass(8_000);
  assert.equal(one.replica?.clients.status().ready, false, TOLERATED);
  assert.equal(transfer(given, one), 'not-caught-up');
  assert.equal(transfer(given), 'done');
  assert.equal(story.leader(), other);
  one.disk.calm();
  story.pass(1_000);
  assert.deepEqual([one.replica?.clients.status().ready, isCaughtUp(other, one)], [true, true]);
});

test('the probes of an idle cluster take no slot and no space', () => {
  const { story, one } = scene();
  const sizes = (): unknown[] => [story.cluster.chosen.last, one.log?.writtenBytes];
  const [before, syncs] = [sizes(), one.disk.counts.syncs];
  story.pass(7_000);
  assert.deepEqual(sizes(), before);
  assert.ok(one.disk.counts.syncs >= syncs + 3 && one.disk.counts.syncs <= syncs + 4);
});

test('a follower that is much slower than the others stays ready, but does not count as caught up', () => {
  const { story, leader, one, other } = scene();
  one.disk.syncDelayMs = 1_500;
  story.pass(6_000);
  for (let look = 0; look < 10; look += 1) {
    story.pass(300);
    assert.deepEqual([isCaughtUp(leader, one), isCaughtUp(leader, other)], [false, true], TOLERATED);
    assert.equal(one.replica?.clients.status().ready, true);
  }
});

test('equally slow disks keep their leader, and all replicas stay ready', () => {
  const given = scene();
  const { cluster } = given.story;
  const changes = cluster.leaderChanges;
  for (const delayMs of [3_000, 400, 1_200, 0]) {
    for (const { disk, place } of cluster.machines) disk.syncDelayMs = delayMs * (1 + place / 10);
    load(given, 12_000, () => {
      assert.ok(cluster.leader === given.leader && cluster.leaderChanges === changes, STEADY);
      // Even a transfer that fails makes clients wait.
      assert.equal(given.leader.replica?.core.leadership?.transferTarget, undefined, STEADY);
      assert.ok(cluster.machines.every(({ replica }) => replica?.clients.status().ready === true));
    });
  }
});

test('a leader on a machine that keeps pausing does not blame its disk', () => {
  const given = scene();
  const { cluster } = given.story;
  const changes = cluster.leaderChanges;
  load(given, 6_000, () => {
    cluster.pause(given.leader.place);
    given.story.pass(400);
    cluster.resume(given.leader.place);
  });
  assert.equal(cluster.leaderChanges, changes, STEADY);
});

test('leadership does not keep moving if leading is what makes a disk slow', () => {
  const given = scene();
  const { cluster } = given.story;
  const before = cluster.leaderChanges;
  load(given, 50_000, () => {
    for (const machine of cluster.machines) machine.disk.syncDelayMs = machine === cluster.leader ? 800 : 0;
  });
  const changes = cluster.leaderChanges - before;
  assert.ok(changes >= 1 && changes <= 3, `${STEADY}: ${changes} changes`);
});

test('a leader with a hung disk holds a bounded amount of unwritten entries until it is replaced', () => {
  const given = scene({ unwrittenBytesMax: 5_000, batchEagerBytes: 1 });
  const { story, leader, other } = given;
  leader.disk.hang();
  for (let count = 0; count < 30; count += 1) {
    assert.equal(story.ask(other, 'SET', 'key', 'v'.repeat(2_000)), OK, TOLERATED);
    assert.ok(
      (leader.log?.unwrittenBytes ?? Infinity) < 10_000,
      'the limit is exceeded by at most one batch',
    );
  }
  assert.notEqual(story.leader(), leader);
});

test('a leader whose disk fills up transfers leadership before any write is refused', () => {
  const { story, leader, other } = scene();
  leader.disk.capacityBytes = 0;
  for (let count = 0; count < 80; count += 1)
    assert.equal(story.ask(other, 'SET', 'key', 'v'.repeat(2_000)), OK, TOLERATED);
  assert.notEqual(story.leader(), leader);
  assert.equal(isCaughtUp(story.leader(), leader), false);
});

test('a leader with a full disk stays if the other disks are full too', () => {
  const given = scene();
  const { cluster } = given.story;
  const changes = cluster.leaderChanges;
  for (const { disk } of cluster.machines) disk.capacityBytes = 0;
  load(given, 8_000, undefined, 'k'.repeat(2_000));
  assert.equal(given.other.replica?.clients.status().data.diskFull, true);
  assert.equal(cluster.leaderChanges, changes, STEADY);
});

test('after a slow election, failover on healthy disks is as fast as documented', () => {
  const { story, leader } = scene();
  const { cluster } = story;
  for (const { disk } of cluster.machines) disk.syncDelayMs = 1_000;
  cluster.crash(leader.place, 'kill');
  story.leader();
  for (const { disk } of cluster.machines) disk.calm();
  cluster.restart(leader.place);
  story.pass(4_000);
  const frozen = story.leader();
  cluster.pause(frozen.place);
  story.pass(1_500);
  assert.notEqual(cluster.leader, frozen);
});
