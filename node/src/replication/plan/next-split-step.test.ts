import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Handover, ReplicationStatus } from '../../../lib/admin-api/replication.ts';
import { ALL_SLOTS } from '../../../lib/sharding/ownership.ts';
import {
  mayDiscard,
  nextSplitStep,
  type SplitObservation,
  STALL_MS_MAX,
  waitsOnlyForLag,
} from './next-split-step.ts';

const SPLIT = { shard: 1, slots: { first: 8_192, last: 16_383 }, endpoints: [] };
const OWNERSHIP = { shard: 0, slots: ALL_SLOTS, shards: [], isSweeping: false, needsJoin: false };

function source(phase: Handover['phase']): ReplicationStatus {
  const to = phase === 'open' || phase === 'aborted' ? '' : 'T';
  return {
    cluster: 'S',
    role: 'primary',
    lineage: 'S',
    term: { promotions: 0, handover: 0 },
    version: 5,
    timeMs: 1_000,
    peerEndpoints: [],
    following: null,
    problem: null,
    handover: { number: 3, from: 'S', to, phase, split: SPLIT, openedAtMs: 0, reason: null },
    declined: 0,
    ownership: OWNERSHIP,
    target: null,
    taken: null,
    promotion: null,
  };
}

function target(fields: Partial<ReplicationStatus> = {}, lagMs = 10): ReplicationStatus {
  const following = {
    primary: 'S',
    slot: 9,
    checksum: 1,
    digest: '',
    verifiedSlot: 9,
    primarySlot: 9,
    completeThroughMs: 990,
    lagMs,
  };
  return {
    ...source('open'),
    cluster: 'T',
    role: 'standby',
    following,
    target: { ...SPLIT, number: 3 },
    ...fields,
  };
}

function next(
  phase: Handover['phase'],
  status: ReplicationStatus,
  more: Partial<SplitObservation> = {},
): string {
  const { step } =
    nextSplitStep({
      source: source(phase),
      target: { status, hasAllVoters: true, uncertaintyMs: 5 },
      ...more,
    }) ?? {};
  if (step === undefined) return 'wait';
  return 'reason' in step ? `${step.step}: ${step.reason}` : step.step;
}

test('the range is given only to a current, archived target of this split whose clock agrees', () => {
  assert.equal(next('open', target()), 'give');
  assert.equal(next('open', target({}, 300)), 'wait');
  assert.equal(next('open', target({ timeMs: 1_200 })), 'wait');
  assert.equal(next('open', target({ target: { ...SPLIT, number: 2 } })), 'wait');
  assert.equal(next('open', target(), { archiveObstacle: 'no backup' }), 'wait');
});

const stepAt = (hasTtls: boolean, leadMs: number): string =>
  next('open', target({ timeMs: 900_000 + leadMs }), {
    source: { ...source('open'), hasTtls, timeMs: 900_000 },
  });

test('a target may be behind, and a little ahead while no key has a TTL', () => {
  assert.equal(stepAt(true, -600_000), 'give');
  assert.deepEqual(
    [stepAt(false, 3_000), stepAt(true, 3_000), stepAt(false, 600_000)],
    ['give', 'wait', 'wait'],
  );
});

test('a split without progress accepts a longer lag, and is finally aborted with its reason', () => {
  assert.equal(next('open', target({}, 300), { stalledMs: 10_000 }), 'give');
  assert.match(
    next('open', target({}, 9_000), { stalledMs: STALL_MS_MAX + 1 }),
    /^abort: .* lags by 9000 ms/,
  );
  assert.match(next('open', target({ problem: { cause: 'memory', detail: '' } })), /^abort: .* lacks memory/);
});

test('a clock that is ahead is not mistaken for a lag that pacing could remove', () => {
  const verdicts = [target({}, 900), target({ timeMs: 1_900 }, 900)].map((status) =>
    waitsOnlyForLag({ source: source('open'), target: { status, hasAllVoters: true, uncertaintyMs: 5 } }),
  );
  assert.deepEqual(verdicts, [true, false]);
});

test('only the verdict of the named target closes a split that is given', () => {
  const impatient = { stalledMs: Infinity, isCancelled: true };
  assert.equal(next('given', target()), 'wait');
  assert.equal(next('given', target(), { ...impatient, target: undefined }), 'wait');
  assert.equal(next('given', target({ cluster: 'U', declined: 3 }), impatient), 'wait');
  assert.equal(next('given', target({ handover: source('given').handover }), { source: undefined }), 'take');
  assert.equal(next('given', target({ problem: { cause: 'gap', detail: '' } })), 'decline');
  assert.match(next('given', target({ declined: 3 })), /^reclaim/);
  assert.equal(next('given', target({ target: null, taken: { number: 3, receipt: '' } }), impatient), 'drop');
});

test('a target is kept while it may hold the only copy of its range', () => {
  const phases = ['open', 'given', 'completed', 'aborted', 'reclaimed'] as const;
  assert.deepEqual(
    phases.filter((phase) => mayDiscard(source(phase), target())),
    ['aborted', 'reclaimed'],
  );
  const recovered = target({ cluster: 'U', ownership: { ...OWNERSHIP, needsJoin: true } });
  assert.ok(!phases.some((phase) => mayDiscard(source(phase), recovered)));
});
