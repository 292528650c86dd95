/** Clients of all replicas count up, while one replica pauses them and another one fails. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import type { Failure, Outcome } from '../../src/replica/replica-api.ts';
import type { Machine } from '../machine/machine.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';

const SEEDS = THOROUGH ? 10 : 2;
const INCR = commandByName('INCR')?.code ?? assert.fail();
const PAUSE_MS = 15_000;
/** Replicas that are behind catch up from the log, because a snapshot would fail their writes. */
const LONG_LOG = {
  windowBytes: 16 * 1024 * 1024,
  snapshotSizes: { everyBytes: 10_000, logRetainedBytes: 16 * 1024 * 1024, pieceBytes: 1_000 },
};

class Story extends SmallStory {
  readonly outcomes: Outcome[] = [];

  constructor(seed: number) {
    super(new Random(seed), { version: VERSION, timing: TIMING, ...LONG_LOG });
  }

  /** Like a Redis port, each replica admits writes until it has learned of the pause. */
  writeFor(durationMs: number, intervalMs: number): void {
    const settle = (_token: number, outcome: Outcome): void => void this.outcomes.push(outcome);
    for (let passedMs = 0; passedMs < durationMs; passedMs += intervalMs) {
      for (const { process, replica } of this.cluster.machines) {
        if (replica?.clients.pause.mode === undefined)
          process?.run(() => replica?.clients.write(INCR, ['n'], { settle }, 0));
      }
      this.pass(intervalMs);
    }
  }

  /** Returns the revision at which the pause has been confirmed. */
  pauseAt({ process, replica }: Machine, intervalMs: number): number {
    let revision: number | undefined;
    const done = (failure: Failure | undefined): void => {
      assert.equal(failure, undefined);
      revision = replica?.clients.appliedRevision;
    };
    process?.run(() => replica?.clients.pause.begin('write', PAUSE_MS, done));
    for (let passedMs = 0; passedMs < 5_000; passedMs += intervalMs) {
      if (revision !== undefined) return revision;
      this.writeFor(intervalMs, intervalMs);
    }
    return assert.fail('Liveness: the pause was not confirmed');
  }

  revisions(): (number | undefined)[] {
    return this.cluster.machines.map(({ replica }) => replica?.clients.appliedRevision);
  }
}

test('the writes that replicas have admitted before a pause succeed', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const story = new Story(seed);
    story.writeFor(100, 1);
    const revision = story.pauseAt(story.cluster.machines[seed % 3] as Machine, 1);
    story.writeFor(2_000, 50);
    assert.deepEqual(story.revisions(), [revision, revision, revision], `PauseStopsWrites: seed ${seed}`);
    assert.deepEqual(
      story.outcomes.filter((outcome) => typeof outcome !== 'number'),
      [],
    );
  }
});

test('a pause stops a replica that has missed it, outlasts its leader, and ends in time', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const story = new Story(seed);
    const leader = story.leader();
    const [frozen, other] = story.cluster.machines.filter((each) => each !== leader) as [Machine, Machine];
    story.cluster.pause(frozen.place);
    story.writeFor(200, 50);
    const revision = story.pauseAt(other, 50);
    story.cluster.resume(frozen.place);
    story.writeFor(3_000, 100);
    story.cluster.crash(leader.place, 'kill');
    story.writeFor(5_000, 500);
    leader.start();
    story.writeFor(PAUSE_MS - 9_000, 500);
    assert.deepEqual(story.revisions(), [revision, revision, revision], `PauseStopsWrites: seed ${seed}`);
    story.writeFor(4_000, 500);
    assert.ok(story.revisions().every((each) => (each ?? 0) > revision));
  }
});
