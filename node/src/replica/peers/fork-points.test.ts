import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochPosition } from '../../paxos/rollback-detector.ts';
import { ForkPoints } from './fork-points.ts';

function at(applied: number, round: number): EpochPosition {
  return { applied, epoch: { round, replica: 1 } };
}

test('the earliest slot of each leap of the round is saved, and only when it is new', () => {
  const saved: (readonly EpochPosition[])[] = [];
  const points = new ForkPoints(
    { joined: 'cluster' },
    { load: () => [at(20, 5_000)], save: (_cluster, all) => void saved.push(all) },
  );
  points.noteLeadership(at(0, 5_000).epoch, at(30, 5_003));
  points.adopt([at(20, 5_000), at(25, 5_000)]);
  assert.deepEqual(saved, []);
  points.adopt([at(18, 5_000)]);
  points.noteLeadership(at(0, 5_003).epoch, at(40, 9_000));
  assert.deepEqual(saved, [[at(18, 5_000)], [at(18, 5_000), at(40, 9_000)]]);
});

test('a point that is ahead, or that belongs to a replaced history, is not used', () => {
  const points = new ForkPoints({ joined: 'cluster' }, { load: () => [at(20, 5_000)], save: () => {} });
  assert.deepEqual(
    [at(19, 5_000), at(90, 4)].flatMap((position) => points.passedBy(position)),
    [],
  );
  assert.deepEqual(points.passedBy(at(90, 5_001)), [at(20, 5_000)]);
});
