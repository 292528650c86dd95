/** Busy is not dead: who is replaced, and who is not, while replicas apply slowly or hang. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import type { AdminAnswer } from '../../src/replica/admin-api.ts';
import type { Outcome } from '../../src/replica/replica-api.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';
import type { ClusterOptions } from '../machine/cluster-options.ts';
import type { Machine } from '../machine/machine.ts';

const STORIES = THOROUGH ? 5 : 1;
/** Two election timeouts, in case the first two candidates prevent each other, on slow clocks. */
const REPLACED_MS = 3_000;
const FOREVER_MS = 600_000;

function stories(
  tell: (story: SmallStory, random: Random) => void,
  options: Partial<ClusterOptions> = {},
): void {
  for (let seed = 1, told = 0; told < STORIES; seed += 1) {
    const random = new Random(seed);
    const story = new SmallStory(random, options);
    const { timing, version } = story.cluster.options;
    if (version < VERSION || timing.electionMaxMs !== TIMING.electionMaxMs) continue;
    tell(story, random.fork('story'));
    told += 1;
  }
}

/** Writes through `machine`, and makes the next slot slow. The outcome of the write does not matter. */
function writeSlowly({ cluster }: SmallStory, { process, replica }: Machine, durationMs: number): void {
  const { code } = commandByName('DEL') ?? assert.fail();
  cluster.slowDownNextSlot(durationMs, Number.POSITIVE_INFINITY);
  process?.run(() => replica?.clients.write(code, ['key'], { settle: () => undefined }, 1));
}

function isReplacedWithin(story: SmallStory, old: Machine, durationMs: number): boolean {
  story.pass(durationMs);
  return story.cluster.machines.some((machine) => machine !== old && machine.replica?.core.role === 'leader');
}

test('a busy cluster without faults has no election, and all its replicas stay ready', () => {
  stories((story, random) => {
    const { cluster } = story;
    const ballots = () => cluster.machines.map(({ replica }) => replica?.core.promised);
    const [leader, before] = [story.leader(), ballots()];
    for (const durationMs of [300, 1_000, 30_000, 3_000, 700, 5_000]) {
      writeSlowly(story, random.pick(cluster.machines), durationMs);
      for (let passedMs = 0; passedMs < 3 * durationMs; passedMs += 50) {
        story.pass(50);
        assert.equal(cluster.leader, leader, `BusyIsNotDead: at ${story.time.now} ms`);
        assert.ok(cluster.machines.every(({ replica }) => replica?.clients.status().ready === true));
      }
    }
    story.pass(REPLACED_MS);
    assert.deepEqual(ballots(), before, 'BusyIsNotDead');
    assert.equal(story.ask(leader, 'DEL', 'key'), 0);
  });
});

test('a leader that hangs is replaced after ten seconds, and not before', () => {
  stories((story) => {
    const leader = story.leader();
    story.cluster.hang(leader.place, FOREVER_MS);
    assert.equal(isReplacedWithin(story, leader, 9_000), false);
    assert.equal(isReplacedWithin(story, leader, 2_000 + REPLACED_MS), true);
  });
});

const FAULTS: Readonly<Record<string, (story: SmallStory, place: number) => void>> = {
  killed: ({ cluster }, place) => cluster.crash(place, 'kill'),
  frozen: ({ cluster }, place) => cluster.pause(place),
  'cut off': ({ cluster, network }, place) => {
    for (const other of cluster.machines) if (other.place !== place) network.cut(place, other.place);
  },
};

for (const [name, strike] of Object.entries(FAULTS)) {
  test(`a leader that is ${name} while it is busy is replaced as soon as an idle one`, () => {
    stories((story) => {
      const leader = story.leader();
      leader.liveness?.block(FOREVER_MS, true);
      assert.equal(isReplacedWithin(story, leader, 5_000), false);
      strike(story, leader.place);
      assert.equal(isReplacedWithin(story, leader, REPLACED_MS), true);
    });
  });
}

test('a leader that is frozen while its followers are busy is replaced when they have finished', () => {
  stories((story) => {
    const leader = story.leader();
    for (const machine of story.cluster.machines)
      if (machine !== leader) machine.liveness?.block(5_000, true);
    story.pass(1_000);
    story.cluster.pause(leader.place);
    assert.equal(isReplacedWithin(story, leader, 4_000 + REPLACED_MS), true);
  });
});

/** Keeps every replica but `leader` busy, with about one tick between two commands. */
function readBackToBack(story: SmallStory, leader: Machine, readMs: number, durationMs: number): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 20) {
    for (const machine of story.cluster.machines)
      if (machine !== leader) machine.liveness?.block(readMs, true);
    story.pass(20);
  }
}

test('followers that run long reads back to back keep a live leader, and soon campaign against a frozen one', () => {
  stories((story) => {
    const leader = story.leader();
    const followers = story.cluster.machines.filter((machine) => machine !== leader);
    const areLoyal = () =>
      followers.every(({ replica }) => replica?.core.leader === leader.replica?.core.leader);
    readBackToBack(story, leader, 2_000, 10_000);
    assert.ok(story.cluster.leader === leader && areLoyal());
    story.cluster.pause(leader.place);
    readBackToBack(story, leader, 2_000, 7_000);
    assert.equal(areLoyal(), false);
  });
});

/** Makes a request at the leader, and blocks its followers for longer than any deadline. */
function whileFollowersAreBusy(
  story: SmallStory,
  request: (leader: NonNullable<Machine['replica']>) => void,
) {
  const leader = story.leader();
  for (const machine of story.cluster.machines) if (machine !== leader) machine.liveness?.block(8_000, true);
  leader.process?.run(() => request(leader.replica ?? assert.fail()));
  story.pass(8_000 + REPLACED_MS);
}

test('a change of members and a transfer of leadership wait for busy replicas', () => {
  // With a window of a few bytes, the follower that wakes up last has to catch up, so a removal is refused.
  const smallestRealWindow = { windowBytes: 2 * 1024 * 1024 };
  stories((story) => {
    const answers: AdminAnswer[] = [];
    const old = story.leader().replica?.clients.status().id ?? assert.fail();
    whileFollowersAreBusy(story, ({ admin }) => admin.transfer(undefined, (answer) => answers.push(answer)));
    whileFollowersAreBusy(story, ({ admin }) => admin.remove(old, (answer) => answers.push(answer)));
    assert.deepEqual(
      answers.map((answer) => (answer.kind === 'done' ? 'done' : answer.reason)),
      ['done', 'done'],
    );
  }, smallestRealWindow);
});

test('a leader that shuts down while its followers are busy still transfers its leadership', () => {
  stories((story) => {
    const roles: string[] = [];
    whileFollowersAreBusy(story, ({ drain, core }) => drain.begin(() => roles.push(core.role)));
    assert.deepEqual(roles, ['follower']);
  });
});

test('a busy follower does not delay publishers', () => {
  const { code } = commandByName('PUBLISH') ?? assert.fail();
  const payload = 'x'.repeat(1024);
  stories((story) => {
    const leader = story.leader();
    const [busy, idle] = story.cluster.machines.filter((machine) => machine !== leader);
    const outcomes: Outcome[] = [];
    const sink = { settle: (_token: number, outcome: Outcome) => void outcomes.push(outcome) };
    busy?.liveness?.block(8_000, true);
    for (let token = 0; token < 8; token += 1)
      idle?.process?.run(() => idle.replica?.clients.write(code, ['news', payload], sink, token));
    story.pass(7_000);
    assert.deepEqual(outcomes, [0, 0, 0, 0, 0, 0, 0, 0]);
  });
});
