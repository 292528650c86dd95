import assert from 'node:assert/strict';
import { test } from 'node:test';
import { B, status } from '../testing/console-world.ts';
import type { ConsoleStatus } from './console-status.ts';
import { waitsFor } from './waiting-reasons.ts';

type Facts = Parameters<typeof waitsFor>[0];

function facts(changes: Partial<Facts>, said: Partial<ConsoleStatus> = {}): Facts {
  return {
    id: B,
    name: 'shop-1',
    address: 'shop-1:9379',
    voter: true,
    isHere: false,
    state: 'answers',
    isElsewhere: false,
    alive: true,
    why: '',
    lagSlots: 0,
    linked: true,
    status: status(B, said),
    ...changes,
  };
}

const CASES: readonly (readonly [string, Facts, readonly string[]])[] = [
  ['has caught up', facts({}), []],
  [
    'does not answer',
    facts({ state: 'silent', alive: false, why: 'no process listens at its address', status: undefined }),
    ['a diagnosis: no process listens at its address'],
  ],
  [
    'is linked and does not answer',
    facts({ state: 'silent', why: 'no answer', status: undefined }),
    ['its admin port: no answer'],
  ],
  ['is a learner of which no lag is known', facts({ voter: false, lagSlots: undefined }), []],
  [
    'has lost its disk',
    facts({ state: 'lost', why: 'another replica answers at its address', status: undefined }),
    ['a replacement: another replica answers at its address'],
  ],
  ['campaigns', facts({}, { role: 'candidate', leader: undefined }), ['the votes of a quorum']],
  ['knows no leader', facts({}, { leader: undefined }), ['a leader']],
  ['is behind', facts({ lagSlots: 1_234 }), ['1,234 slots from the leader']],
  ['has much to apply', facts({}, { applied: 4_200 }), ['CPU time to apply 800 slots']],
  [
    'leads without enough others',
    facts({ linked: undefined }, { role: 'leader', durable: 5_300 }),
    ['a quorum to accept 300 slots'],
  ],
  ['has no link', facts({ linked: false }), ['a connection to the leader']],
  ['is a learner that has caught up', facts({ voter: false }), ['its promotion to voter']],
  ['is not ready', facts({}, { ready: false, unreadyReasons: ['it shuts down'] }), ['it shuts down']],
];

for (const [name, given, expected] of CASES) {
  test(`what a member waits for that ${name}`, () => assert.deepEqual(waitsFor(given), expected));
}
