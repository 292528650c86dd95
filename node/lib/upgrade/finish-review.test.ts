import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogReaderStatus } from '../admin-api/log-readers.ts';
import type { ShardUpgrade, UpgradeProgress } from '../admin-api/upgrade-progress.ts';
import { Countdown } from './countdown.ts';
import { FinishReview, type MemberAnswer } from './finish-review.ts';
import type { UpgradingMember } from './obstacles.ts';

const WAIT_MS = 100_000;
const NO_ANSWER = new Error('no answer');

interface Member {
  countdown: Countdown;
  state: Omit<UpgradingMember, 'id'>;
  isBusy: boolean;
  logReaders: LogReaderStatus[];
}

function member(): Member {
  const state = { connected: true, supports: 8 };
  return { countdown: new Countdown(WAIT_MS), state, isBusy: false, logReaders: [] };
}

/** Three members, whose leader has one round per second. */
class Cluster {
  readonly members = { a: member(), b: member(), c: member() };
  readonly shards = new Map<number, ShardUpgrade | Error>();
  role: 'primary' | 'standby' = 'primary';
  standbys: string[] = [];
  nowMs = 0;
  #leader: 'a' | 'b' | 'c' = 'a';
  review = new FinishReview(8, this.members.a.countdown);

  get progress(): UpgradeProgress {
    return this.review.progress(this.nowMs);
  }

  elect(id: 'a' | 'b' | 'c'): void {
    this.#leader = id;
    this.review = new FinishReview(8, this.members[id].countdown);
  }

  /** Returns the second in which the leader first wants to finish, counted from the first round. */
  run(seconds: number): number | undefined {
    for (let second = 0; second < seconds; second += 1) if (this.round() !== undefined) return second;
    return undefined;
  }

  round(): string | undefined {
    this.nowMs += 1_000;
    const isCounting = this.members[this.#leader].countdown.isRunning(this.nowMs);
    const members = new Map<string, MemberAnswer | Error>();
    for (const [id, { countdown, state, isBusy, logReaders }] of Object.entries(this.members)) {
      if (id === this.#leader || !state.connected) continue;
      members.set(
        id,
        isBusy ? NO_ANSWER : { remainingMs: countdown.note(isCounting, this.nowMs), logReaders },
      );
    }
    const leader = {
      id: this.#leader,
      members: Object.entries(this.members).map(([id, { state }]) => ({ id, ...state })),
      replication: { role: this.role, handover: null, standbys: this.standbys },
    };
    return this.review.review({ leader, members, shards: this.shards }, this.nowMs);
  }
}

/** The followers start their countdowns one round after the leader. */
const FULL_WAIT = 101;

test('an upgrade without obstacles finishes after the wait, and says when', () => {
  const cluster = new Cluster();
  assert.match(cluster.progress.obstacles.join(), /has not checked/);
  assert.equal(cluster.run(41), undefined);
  assert.deepEqual(cluster.progress, { finishesInMs: 61_000, obstacles: [] });
  assert.equal(cluster.run(200), 60);
});

const OBSTACLES: [RegExp, Partial<Member>][] = [
  [/replica c is not connected/, { state: { connected: false, supports: 8 } }],
  [/replica c does not support/, { state: { connected: true, supports: 7 }, isBusy: true }],
  [/replica c holds the cluster/, { state: { connected: true, supports: 8, versionMax: 7 } }],
  [/the archiver at x/, { logReaders: [{ standby: undefined, address: 'x', supports: 7, ageMs: 0 }] }],
];

for (const [text, change] of OBSTACLES) {
  test(`an obstacle holds the countdown, and restarts it even if it is brief: ${text.source}`, () => {
    for (const seconds of [1, 300]) {
      const cluster = new Cluster();
      const { c } = cluster.members;
      cluster.run(90);
      cluster.members.c = { ...c, ...change };
      assert.equal(cluster.run(seconds), undefined);
      assert.equal(cluster.progress.finishesInMs, null);
      assert.match(cluster.progress.obstacles.join(), text);
      cluster.members.c = c;
      assert.equal(cluster.run(200), FULL_WAIT);
    }
  });
}

test('a new leader continues the countdown', () => {
  const cluster = new Cluster();
  cluster.run(50);
  cluster.nowMs += 10_000;
  cluster.elect('b');
  assert.equal(cluster.run(200), 41);
});

test('a new leader learns of an obstacle that only its predecessor has seen', () => {
  const cluster = new Cluster();
  const { b } = cluster.members;
  cluster.run(90);
  cluster.members.b = { ...b, state: { connected: false } };
  cluster.round();
  cluster.members.b = b;
  cluster.elect('b');
  assert.equal(cluster.run(200), 100);
});

test('the countdown starts again after a long time without a leader, and after an unnoticed restart', () => {
  const cluster = new Cluster();
  cluster.run(90);
  cluster.nowMs += 31_000;
  assert.equal(cluster.run(90), undefined);
  cluster.members.c = member();
  assert.equal(cluster.run(200), 100);
});

test('a busy member delays the finish, but restarts the countdown only if it stays silent', () => {
  const cluster = new Cluster();
  const { c } = cluster.members;
  cluster.standbys = ['east'];
  c.logReaders = [{ standby: 'east', address: 'x', supports: 8, ageMs: 0 }];
  cluster.run(95);
  c.isBusy = true;
  assert.equal(cluster.run(20), undefined);
  assert.deepEqual(cluster.progress, { finishesInMs: 0, obstacles: [] });
  c.isBusy = false;
  assert.equal(cluster.round(), 'countdown');
  c.isBusy = true;
  assert.equal(cluster.run(31), undefined);
  assert.match(cluster.progress.obstacles.join(), /unknown who reads the log of replica c: no answer/);
  c.isBusy = false;
  assert.equal(cluster.run(200), FULL_WAIT);
});

test('a standby never finishes, even if a shard has', () => {
  const cluster = new Cluster();
  cluster.role = 'standby';
  cluster.shards.set(1, { version: 8, finishesInMs: 0, obstacles: [] });
  assert.equal(cluster.run(300), undefined);
  assert.match(cluster.progress.obstacles.join(), /is a standby/);
});

test('a shard waits for the others, but tells them only of itself', () => {
  const cluster = new Cluster();
  cluster.shards.set(1, { version: 7, finishesInMs: null, obstacles: ['a split is in progress'] });
  assert.equal(cluster.run(200), undefined);
  assert.deepEqual(cluster.progress, { finishesInMs: null, obstacles: ['shard 1: a split is in progress'] });
  assert.deepEqual(cluster.review.ownProgress(cluster.nowMs), { finishesInMs: 0, obstacles: [] });
  cluster.shards.set(1, { version: 7, finishesInMs: 5_000, obstacles: [] });
  assert.equal(cluster.round(), undefined);
  cluster.shards.set(1, NO_ANSWER);
  assert.equal(cluster.run(2), undefined);
  assert.equal(cluster.progress.finishesInMs, 3_000);
  assert.equal(cluster.run(30), undefined);
  assert.match(cluster.progress.obstacles.join(), /^shard 1: no leader .*no answer/);
  cluster.shards.set(1, { version: 7, finishesInMs: 0, obstacles: [] });
  assert.equal(cluster.round(), 'countdown');
});

test('a shard follows one that has finished as soon as its own members can', () => {
  const cluster = new Cluster();
  cluster.shards.set(1, { version: 8, finishesInMs: 0, obstacles: [] }).set(2, NO_ANSWER);
  cluster.members.c.state = { connected: true, supports: 8, versionMax: 7 };
  assert.equal(cluster.run(200), undefined);
  cluster.members.c = member();
  assert.equal(cluster.round(), 'other-shard');
});
