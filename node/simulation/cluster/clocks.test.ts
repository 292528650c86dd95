/** Tests the log time while the machines' wall clocks are changed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';

/** Only the seeds whose cluster starts at the newest version count. */
const STORIES = 4;
const HOUR_MS = 3_600_000;
const LIFETIME_MS = 10_000;
/** Allows for clock rates that differ by a tenth, plus a round trip or two. */
const TOLERANCE_MS = 1_500;

function assertLeft(story: SmallStory, lifetimeMs: number): void {
  for (const machine of story.cluster.machines) {
    const leftMs = Number(story.ask(machine, 'PTTL', 'lock'));
    assert.ok(Math.abs(leftMs - lifetimeMs) < TOLERANCE_MS, `${leftMs} ms left instead of ${lifetimeMs}`);
  }
}

function stories(tell: (story: SmallStory, random: Random) => void): void {
  let told = 0;
  for (let seed = 1; told < STORIES; seed += 1) {
    const random = new Random(seed);
    const story = new SmallStory(random);
    if (story.cluster.options.version < VERSION) continue;
    tell(story, random);
    told += 1;
  }
}

test('when all clocks are set back, keys keep their TTLs through restarts and changes of leader', () => {
  stories((story, random) => {
    const { cluster } = story;
    story.ask(story.leader(), 'SET', 'before', '1', 'PX', String(LIFETIME_MS));
    for (const { clock } of cluster.machines) clock.jump(-2 * HOUR_MS);
    story.ask(random.pick(cluster.machines), 'SET', 'lock', 'mine', 'PX', String(LIFETIME_MS));
    assertLeft(story, LIFETIME_MS);
    const { place } = story.leader();
    cluster.crash(place, 'kill');
    story.pass(4_000);
    cluster.restart(place);
    story.pass(1_000);
    story.leader();
    assertLeft(story, LIFETIME_MS - 5_000);
    story.pass(LIFETIME_MS - 5_000 + TOLERANCE_MS);
    for (const machine of cluster.machines) {
      assert.equal(story.ask(machine, 'GET', 'lock'), null);
      assert.equal(story.ask(machine, 'GET', 'before'), null);
    }
  });
});

test('one clock that runs ahead expires no key early, whichever replica leads', () => {
  stories((story, random) => {
    const { cluster } = story;
    random.pick([story.leader(), ...cluster.machines]).clock.jump(2 * HOUR_MS);
    story.ask(story.leader(), 'SET', 'lock', 'mine', 'PX', String(LIFETIME_MS));
    story.pass(2_000);
    assertLeft(story, LIFETIME_MS - 2_000);
  });
});

test('clocks set forward and back leave the log time ahead, and keys keep their TTLs', () => {
  stories((story) => {
    const { machines } = story.cluster;
    for (const { clock } of machines) clock.jump(HOUR_MS);
    story.ask(story.leader(), 'SET', 'any', '1');
    story.pass(1_000);
    for (const { clock } of machines) clock.jump(-HOUR_MS);
    story.ask(story.leader(), 'SET', 'lock', 'mine', 'PX', String(LIFETIME_MS));
    assertLeft(story, LIFETIME_MS);
    const [seconds] = story.ask(story.leader(), 'TIME') as string[];
    const aheadMs = Number(seconds) * 1_000 - story.leader().clock.wallMs();
    assert.ok(aheadMs > HOUR_MS / 2, `${aheadMs} ms ahead`);
  });
});
