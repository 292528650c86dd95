/** A request that waits behind other work gets its reply: it neither times out nor waits forever. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { Failure, type Outcome, type ReplySink } from '../../src/replica/replica-api.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';
import type { Machine } from '../machine/machine.ts';

const STORIES = THOROUGH ? 3 : 1;
const IGNORED: ReplySink = { settle: () => undefined };

function stories(tell: (story: SmallStory, follower: Machine) => void): void {
  for (let seed = 1, told = 0; told < STORIES; seed += 1) {
    const story = new SmallStory(new Random(seed));
    const { timing, version } = story.cluster.options;
    if (version < VERSION || timing !== TIMING) continue;
    const leader = story.leader();
    tell(story, story.cluster.machines.find((machine) => machine !== leader) ?? assert.fail());
    told += 1;
  }
}

function send({ process, replica }: Machine, name: 'GET' | 'DEL', sink: ReplySink): void {
  const { access, code } = commandByName(name) ?? assert.fail(name);
  process?.run(() => replica?.clients[access](code, ['key'], sink, 1));
}

test('requests that have waited behind reads do not time out, although the log is idle', () => {
  stories((story, follower) => {
    for (let passedMs = 0; passedMs < 3_000; passedMs += 100) {
      send(follower, 'GET', IGNORED);
      story.pass(100);
    }
    const outcomes: Outcome[] = [];
    const sink: ReplySink = {
      settle: (_token, outcome) => void outcomes.push(outcome),
      sinceMs: () => -60_000,
    };
    for (const name of ['GET', 'DEL'] as const) send(follower, name, sink);
    story.pass(1_000);
    assert.equal(outcomes.length, 2);
    assert.deepEqual(
      outcomes.filter((outcome) => outcome instanceof Failure),
      [],
    );
  });
});

test('a follower answers a read while it is busy with one long command after another', () => {
  stories((story, follower) => {
    const outcomes: Outcome[] = [];
    send(follower, 'GET', { settle: (_, outcome) => void outcomes.push(outcome) });
    for (let passedMs = 0; passedMs < 10_000 && outcomes.length === 0; passedMs += 0.1) {
      story.pass(0.1);
      follower.liveness?.block(1_000, true);
    }
    assert.deepEqual(outcomes, [null]);
  });
});
