import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply, OK } from '../../../lib/redis/reply.ts';
import { contentDigestOf } from '../../storage/snapshot/format/content-digest.ts';
import { restored, snapshotOf } from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { SnapshotWriter } from '../../storage/snapshot/format/snapshot.ts';
import { TrialLoad } from '../../storage/snapshot/trial-load.ts';
import { Failure, type Outcome, type ReplySink } from '../replica-api.ts';
import { Uploader } from './uploader.ts';

const KIB = 1024;
const SET = commandByName('SET')?.code ?? 0;
const VALUE = Array.from({ length: 100_000 }, (_, index) => index).join();

/** A log that applies one command at a time, each in a batch of its own. */
class Log {
  caller = new Caller();
  readonly waiting: { code: number; args: readonly string[]; sink: ReplySink }[] = [];
  readonly #uploaders: Uploader[] = [];
  #slot = 0;

  uploader(self: number, incarnation = 1, hasTurn = (): boolean => true): Uploader {
    const uploader = new Uploader({
      self,
      incarnation,
      admitsPiece: hasTurn,
      pieceBytes: 50 * KIB,
      write: (code, args, sink) => void this.waiting.push({ code, args, sink }),
    });
    this.#uploaders.push(uploader);
    return uploader;
  }

  /** Stops all uploaders, as if their processes had been killed. */
  crash(): void {
    this.#uploaders.length = this.waiting.length = 0;
  }

  run(steps: number, stepMs = 10): void {
    const { caller } = this;
    for (let step = 0; step < steps; step += 1) {
      caller.nowMs += stepMs;
      for (const uploader of this.#uploaders) uploader.work(caller.nowMs);
      const next = this.waiting.shift();
      if (next === undefined) continue;
      this.#slot += 1;
      caller.store.executor.beginBatch(this.#slot, 0);
      caller.store.state.timeMs = caller.nowMs;
      next.sink.settle(
        0,
        caller.store.executor.execute(next.code, next.args, { nowMs: caller.nowMs, random: 0 }),
      );
    }
  }

  limitMemory(bytes: number): void {
    this.caller.store.executor.execute(INTERNAL.scriptMemory, [String(bytes)], { nowMs: 0, random: 0 });
  }

  get uploads(): number {
    return this.caller.store.state.uploads.size;
  }
}

function set(uploader: Uploader, key: string, value = VALUE): Outcome[] {
  const outcomes: Outcome[] = [];
  uploader.add(SET, [key, value], { settle: (_, outcome) => void outcomes.push(outcome) }, 0);
  return outcomes;
}

function assertNotDone([outcome, ...more]: readonly Outcome[]): void {
  assert.ok(outcome instanceof Failure && more.length === 0);
  assert.equal(outcome.kind, 'notDone');
}

test('a request takes effect with its last step, and a short one does not wait for a long one', () => {
  const log = new Log();
  const uploader = log.uploader(1);
  const [long, short] = [set(uploader, 'long'), set(uploader, 'short', 'v')];
  log.run(12);
  assert.deepEqual([long, short, log.caller.call('GET long')], [[], [OK], null]);
  log.run(20);
  assert.deepEqual([long, log.caller.call('GET long'), log.uploads], [[OK], VALUE, 0]);
  assert.ok(uploader.isIdle);
});

test('a piece with an unknown outcome means that the request was not done, and its memory is freed', () => {
  const log = new Log();
  const outcomes = set(log.uploader(1), 'k');
  log.run(4);
  log.waiting.shift()?.sink.settle(0, new Failure('unknown', 'timed out'));
  log.run(30);
  assertNotDone(outcomes);
  assert.deepEqual([log.caller.call('GET k'), log.uploads], [null, 0]);
});

test('an unknown outcome of the last step stays unknown', () => {
  const log = new Log();
  const uploader = log.uploader(1);
  const outcomes = set(uploader, 'k', 'v');
  log.run(2);
  uploader.work(0);
  const unknown = new Failure('unknown', 'timed out');
  log.waiting.shift()?.sink.settle(0, unknown);
  assert.deepEqual(outcomes, [unknown]);
});

test('uploads that do not fit the memory together run in order, and one that never fits is refused', () => {
  const log = new Log();
  log.limitMemory(1.5 * VALUE.length);
  const [first, second] = [set(log.uploader(1), 'k', VALUE), set(log.uploader(2), 'k', `${VALUE}!`)];
  const refused = set(log.uploader(3), 'k', VALUE + VALUE);
  log.run(3);
  assert.ok(refused[0] instanceof ErrorReply);
  assert.match(
    refused[0].message,
    /^ERR this request was not executed, because it needs \d+ bytes of memory/,
  );
  while (first.length === 0) {
    assert.ok(
      log.waiting.every(({ code, args }) => code !== INTERNAL.uploadPiece || args[0]?.startsWith('1-')),
    );
    log.run(1);
  }
  log.run(40);
  assert.deepEqual([first, second, log.caller.call('GET k')], [[OK], [OK], `${VALUE}!`]);
});

test('the upload of a dead replica expires, or ends as soon as that replica begins another', () => {
  for (const [self, steps] of [
    [2, 1_700],
    [1, 20],
  ] as const) {
    const log = new Log();
    log.limitMemory(1.5 * VALUE.length);
    set(log.uploader(1), 'dead');
    log.run(5);
    log.crash();
    const outcomes = set(log.uploader(self, 2), 'k');
    log.run(steps);
    assert.deepEqual([outcomes, log.caller.call('GET dead'), log.uploads], [[OK], null, 0]);
  }
});

test('a long pause of the whole cluster does not drop an upload', () => {
  const log = new Log();
  const outcomes = set(log.uploader(1), 'k');
  log.run(40, 60_000);
  assert.deepEqual(outcomes, [OK]);
});

test('an upload that waits long for its turn sends no pieces, and is not dropped', () => {
  const log = new Log();
  const busyUntilMs = log.caller.nowMs + 60_000;
  const outcomes = set(
    log.uploader(1, 1, () => log.caller.nowMs > busyUntilMs),
    'k',
  );
  const other = log.uploader(2);
  while (log.caller.nowMs < busyUntilMs - 1_000) {
    set(other, 'other', 'v');
    log.run(5, 100);
  }
  assert.deepEqual(outcomes, []);
  log.run(60, 100);
  assert.deepEqual(outcomes, [OK]);
});

test('a replica that shuts down refuses its unfinished uploads', () => {
  const log = new Log();
  const uploader = log.uploader(1);
  const all = Array.from({ length: 10 }, (_, index) => set(uploader, `k${index}`));
  log.run(12);
  uploader.refuseAll('shutting down');
  log.run(30);
  all.forEach(assertNotDone);
  assert.deepEqual([log.caller.call('DBSIZE'), log.uploads], [0, 0]);
});

test('an upload continues from a snapshot, which keeps its pieces even if it ends meanwhile', () => {
  const log = new Log();
  const outcomes = set(log.uploader(1), 'k');
  log.run(8);
  const { store, nowMs } = log.caller;
  const bytes = snapshotOf(store, () => store.state.uploads.drop('1-1-1'));
  log.caller = Object.assign(restored(bytes), { nowMs });
  log.caller.store.state.timeMs = nowMs;
  assert.deepEqual(snapshotOf(log.caller.store), bytes);
  log.run(20);
  assert.deepEqual([outcomes, log.caller.call('GET k')], [[OK], VALUE]);
});

test('a backup with an unfinished upload has the same content digest when it is checked in parts', () => {
  const log = new Log();
  set(log.uploader(1), 'k');
  log.run(8);
  const load = new TrialLoad(100 * KIB);
  load.add(snapshotOf(log.caller.store));
  const { header, contentDigest } = load.finish();
  const view = log.caller.store.openView();
  assert.equal(contentDigest, contentDigestOf(new SnapshotWriter(header, view)));
  view.close();
});
