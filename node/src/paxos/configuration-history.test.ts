/** Which configuration applies to which slot, compared with an oracle that goes slot by slot. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../lib/testing/fast-check.ts';
import { ConfigurationHistory } from './configuration-history.ts';
import { A, B, C, configuration, D, E } from './testing/members.ts';

const THREE = configuration([A, B, C], 4);
const FOUR = configuration([A, B, C, D], 4);
const OTHERS = configuration([C, D, E], 4);

test('the first configuration rules from the next slot, a later one from its slot + alpha', () => {
  const configurations = new ConfigurationHistory([]);
  assert.equal(configurations.known, false);
  assert.equal(configurations.latest, undefined);
  configurations.learn(1, THREE);
  configurations.learn(10, FOUR);
  assert.deepEqual(
    configurations.all.map(({ from }) => from),
    [2, 14],
  );
  assert.equal(configurations.at(13), THREE);
  assert.equal(configurations.at(14), FOUR);
  assert.equal(configurations.lastSlotWith(5), 13);
  assert.equal(configurations.lastSlotWith(14), Number.POSITIVE_INFINITY);
  assert.equal(configurations.latest, FOUR);
  assert.equal(configurations.alpha, 4);
});

test('at() agrees with an oracle that remembers every configuration entry', async () => {
  await fc.assert(
    fc.property(
      fc.uniqueArray(fc.integer({ min: 2, max: 60 }), { maxLength: 8 }),
      fc.integer({ min: 2, max: 70 }),
      (unsorted, slot) => {
        const entries = [1, ...unsorted.toSorted((a, b) => a - b)].map((at, index) => ({
          at,
          value: configuration([A, B, C + index], 4),
        }));
        const configurations = new ConfigurationHistory([]);
        for (const { at, value } of entries) configurations.learn(at, value);
        const inForce = entries.filter(({ at }, index) => (index === 0 ? at + 1 : at + 4) <= slot);
        assert.equal(configurations.at(slot), inForce.at(-1)?.value);
      },
    ),
  );
});

test('learning the same entry twice changes nothing', () => {
  const configurations = new ConfigurationHistory([]);
  for (let time = 0; time < 2; time += 1) {
    configurations.learn(1, THREE);
    configurations.learn(10, FOUR);
  }
  assert.equal(configurations.all.length, 2);
});

test('alpha is fixed by the first configuration', () => {
  const configurations = new ConfigurationHistory([{ from: 2, configuration: THREE }]);
  assert.throws(() => configurations.learn(9, configuration([A, B, C], 8)), /AlphaFixed/);
});

test('a quorum from a slot on is one of every configuration that applies from there on', () => {
  const configurations = new ConfigurationHistory([
    { from: 2, configuration: THREE },
    { from: 14, configuration: OTHERS },
  ]);
  assert.equal(configurations.isQuorumFrom(13, new Set([A, B])), false);
  assert.equal(configurations.isQuorumFrom(13, new Set([D, E])), false);
  assert.equal(configurations.isQuorumFrom(13, new Set([A, C, D])), true);
  assert.equal(configurations.isQuorumFrom(14, new Set([D, E])), true);
  assert.equal(new ConfigurationHistory([]).isQuorumFrom(2, new Set([A, B, C])), false);
});

test('members from a slot on are each named once, with their newest record', () => {
  const configurations = new ConfigurationHistory([
    { from: 2, configuration: configuration([A, B, C], 4, [D]) },
    { from: 14, configuration: FOUR },
  ]);
  assert.deepEqual(
    configurations.membersFrom(5).map(({ id, voter }) => [id, voter]),
    [
      [A, true],
      [B, true],
      [C, true],
      [D, true],
    ],
  );
  assert.equal(configurations.isVoterFrom(5, D), true);
  assert.equal(configurations.isVoterFrom(5, E), false);
  assert.deepEqual(configurations.otherVotersFrom(5, B), [A, C, D]);
  assert.deepEqual(new ConfigurationHistory([]).membersFrom(2), []);
});

test('a snapshot carries the configurations of the slots within alpha of its own, and no others', () => {
  const configurations = new ConfigurationHistory([]);
  assert.deepEqual(configurations.through(0), []);
  configurations.learn(1, THREE);
  configurations.learn(10, FOUR);
  configurations.learn(20, OTHERS);
  const from = (slot: number): number[] => configurations.through(slot).map((active) => active.from);
  assert.deepEqual(from(9), [2]);
  assert.deepEqual(from(10), [2, 14]);
  assert.deepEqual(from(13), [2, 14]);
  // The old members apply through slot 13, and still count until slot 17 settles that slot.
  assert.deepEqual(from(16), [2, 14]);
  assert.deepEqual(from(17), [14]);
  assert.deepEqual(from(19), [14]);
  assert.deepEqual(from(20), [14, 24]);
  assert.deepEqual(from(26), [14, 24]);
  assert.deepEqual(from(27), [24]);
  // A replica that installs the snapshot needs the same quorums, from the first unsettled slot on.
  const restored = new ConfigurationHistory(configurations.through(16));
  for (const slot of [13, 14, 15, 16, 17, 18, 19, 20])
    assert.equal(restored.at(slot), configurations.at(slot));
});

test('what rules nothing any more is forgotten, what rules the next slot is kept', () => {
  const configurations = new ConfigurationHistory([
    { from: 2, configuration: THREE },
    { from: 14, configuration: FOUR },
  ]);
  configurations.forgetThrough(12);
  assert.equal(configurations.all.length, 2);
  configurations.forgetThrough(13);
  assert.deepEqual(
    configurations.all.map(({ from }) => from),
    [14],
  );
  configurations.forgetThrough(1_000);
  assert.equal(configurations.at(1_001), FOUR);
});
