/**
 * Typical clients give up after 2 s, and some then resend the write. Every request must therefore get a reply
 * within that time, whatever has failed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import type { Machine } from '../machine/machine.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';

const SEEDS = 40;
const CLIENT_MS = 2_000;
/** The clocks of simulated machines run up to 10% slow, but those of clients do not. */
const SLOWEST = 1.1;

interface Answer {
  readonly tookMs: number;
  readonly outcome: Outcome;
}

/** Sends a write or a read every 50 ms, and records each outcome. */
function askAllTheTime(story: SmallStory, machines: readonly Machine[], durationMs: number): Answer[] {
  const answers: Answer[] = [];
  let asked = 0;
  for (let passedMs = 0; passedMs < durationMs; passedMs += 50) {
    for (const machine of machines) {
      for (const name of ['INCR', 'GET']) {
        const command = commandByName(name) ?? assert.fail(name);
        const sinceMs = story.time.now;
        const settle = (_token: number, outcome: Outcome): void => {
          answers.push({ tookMs: story.time.now - sinceMs, outcome });
        };
        asked += 1;
        machine.replica?.clients[command.access](command.code, ['n'], { settle }, 1);
      }
    }
    story.pass(50);
  }
  story.pass(CLIENT_MS * SLOWEST);
  assert.equal(answers.length, asked, 'each request is answered');
  return answers;
}

function stories(tell: (story: SmallStory) => void): void {
  let told = 0;
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const story = new SmallStory(new Random(seed));
    const { timing, version, dataQuotaBytes } = story.cluster.options;
    if (version < VERSION || timing !== TIMING || dataQuotaBytes !== undefined) continue;
    tell(story);
    if (!THOROUGH) return;
    told += 1;
  }
  assert.ok(told >= 5, `${told} stories`);
}

test('without a quorum every request is answered before usual clients give up', () => {
  stories((story) => {
    const { machines } = story.cluster;
    const left = story.leader();
    for (const { place } of machines) if (place !== left.place) story.cluster.crash(place, 'kill');
    const answers = askAllTheTime(story, [left], 5_000);
    for (const { tookMs } of answers) assert.ok(tookMs < CLIENT_MS * SLOWEST, `${tookMs} ms`);
    // The isolated leader serves reads for as long as its lease lasts.
    const failures = answers.filter(({ outcome }) => outcome instanceof Failure);
    assert.ok(failures.length > 0.9 * answers.length);
  });
});

test('when a leader falls silent the others elect one before the console reports it', () => {
  let failures = 0;
  let answered = 0;
  stories((story) => {
    const { place } = story.leader();
    story.cluster.crash(place, 'kill');
    const others = story.cluster.machines.filter((machine) => machine.place !== place);
    for (const { outcome } of askAllTheTime(story, others, 3_000)) {
      if (outcome instanceof Failure) failures += 1;
      answered += 1;
    }
  });
  // Two candidates occasionally block each other.
  assert.ok(failures < answered / 20, `${failures} of ${answered} requests failed`);
});
