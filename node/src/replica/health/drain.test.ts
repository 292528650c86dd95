/** A replica that shuts down transfers leadership first. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AdminAnswer } from '../admin-api.ts';
import { Drain, SHUTTING_DOWN } from './drain.ts';
import { DRAIN_TRANSFER_MS_MAX, DRAIN_TRANSFERS_MAX } from '../limits.ts';

const SELF = 1;
const OTHER = 2;

class Scene {
  readonly core: { role: 'leader' | 'follower'; leader: number | undefined; pausableMs: number };
  hasTransferTarget = true;
  isDone = false;
  readonly notices: string[] = [];
  /** The requested transfers. The last one is still pending. */
  readonly transfers: ((answer: AdminAnswer) => void)[] = [];
  readonly drain: Drain;

  constructor(leader: number | undefined) {
    this.core = { role: leader === SELF ? 'leader' : 'follower', leader, pausableMs: 0 };
    this.drain = new Drain(
      this.core,
      { transfer: (_to, done) => this.transfers.push(done) },
      {
        hasTransferTarget: () => this.hasTransferTarget,
        observe: (event) => this.notices.push(event.kind === 'notice' ? event.text : event.kind),
      },
    );
  }

  begin(): this {
    this.drain.begin(() => {
      assert.ok(!this.isDone, 'it is told once');
      this.isDone = true;
    });
    return this;
  }

  lead(leader: number | undefined): void {
    this.core.leader = leader;
    this.core.role = leader === SELF ? 'leader' : 'follower';
    this.drain.review();
  }

  answer(answer: AdminAnswer): void {
    this.transfers.at(-1)?.(answer);
    this.drain.review();
  }
}

const DONE: AdminAnswer = { kind: 'done', already: false, text: 'another one leads' };

function refused(code: 'not-done' | 'not-caught-up'): AdminAnswer {
  return { kind: 'refused', code, reason: `it is ${code}` };
}

test('a replica is ready until it begins to drain', () => {
  const { drain } = new Scene(OTHER);
  drain.review();
  assert.deepEqual(drain.reasons, []);
  drain.begin(() => undefined);
  assert.deepEqual(drain.reasons, [SHUTTING_DOWN]);
});

test('a follower has no leadership to transfer', () => {
  for (const leader of [OTHER, undefined]) {
    const scene = new Scene(leader).begin();
    assert.ok(scene.isDone);
    assert.deepEqual(scene.transfers, []);
  }
});

test('a leader waits until another one is known to lead', () => {
  const scene = new Scene(SELF).begin();
  assert.equal(scene.transfers.length, 1);
  scene.drain.review();
  assert.equal(scene.transfers.length, 1);
  scene.lead(undefined);
  assert.equal(scene.isDone, false);
  scene.lead(OTHER);
  scene.answer(DONE);
  assert.ok(scene.isDone);
  assert.deepEqual(scene.notices, ['shutting down: 000000000002 leads']);
});

test('a leader without other voters goes on at once', () => {
  const alone = new Scene(SELF);
  alone.hasTransferTarget = false;
  assert.ok(alone.begin().isDone);
  assert.deepEqual(alone.transfers, []);
});

test('while no voter has caught up, a leader tries again until its time is over', () => {
  const scene = new Scene(SELF).begin();
  for (let asked = 0; asked < 10; asked += 1) scene.answer(refused('not-caught-up'));
  assert.equal(scene.transfers.length, 11);
  assert.equal(scene.isDone, false);
  scene.core.pausableMs += DRAIN_TRANSFER_MS_MAX;
  scene.drain.review();
  assert.ok(scene.isDone);
  assert.deepEqual(scene.notices, ['shutting down: leadership was not transferred: it is not-caught-up']);
});

test('transfers that fail, or come back, are not repeated for ever: each holds up everybody', () => {
  const scene = new Scene(SELF).begin();
  scene.answer(refused('not-done'));
  for (let round = 0; round < 5; round += 1) {
    scene.lead(OTHER);
    scene.answer(DONE);
    scene.lead(SELF);
  }
  assert.ok(scene.isDone);
  assert.equal(scene.transfers.length, DRAIN_TRANSFERS_MAX);
});
