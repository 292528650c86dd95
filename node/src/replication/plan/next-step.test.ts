import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  FollowingStatus,
  Handover,
  ProblemCause,
  ReplicationStatus,
} from '../../../lib/admin-api/replication.ts';
import { nextStep } from './next-step.ts';
import type { PeerObservation } from './readiness.ts';

type Fields = Partial<ReplicationStatus>;

const OPEN: Handover = {
  number: 3,
  from: 'S',
  to: 'T',
  phase: 'open',
  split: null,
  openedAtMs: 0,
  reason: null,
};
const GIVEN: Handover = { ...OPEN, phase: 'given' };
const PRIMARY: ReplicationStatus = {
  cluster: 'S',
  role: 'primary',
  lineage: 'S',
  term: { promotions: 0, handover: 2 },
  version: 5,
  timeMs: 1_000,
  peerEndpoints: [],
  following: null,
  problem: null,
  handover: OPEN,
  declined: 0,
  ownership: null,
  target: null,
  taken: null,
  promotion: null,
};
const GIVING: ReplicationStatus = { ...PRIMARY, role: 'giving', handover: GIVEN };
const PROMOTED: Fields = { role: 'primary', term: { promotions: 1, handover: 2 } };

function standby(fields: Fields = {}, position: Partial<FollowingStatus> = {}): ReplicationStatus {
  const following = {
    primary: 'S',
    slot: 9,
    checksum: 1,
    digest: '',
    verifiedSlot: 9,
    primarySlot: 9,
    completeThroughMs: 990,
    lagMs: 10,
    ...position,
  };
  return { ...PRIMARY, cluster: 'T', role: 'standby', following, ...fields };
}

function stepOf(
  own: ReplicationStatus,
  status?: ReplicationStatus,
  more?: Partial<PeerObservation>,
): string | undefined {
  return nextStep({ own, peer: status && { status, hasAllVoters: true, uncertaintyMs: 10, ...more } })?.step;
}

const stopped = (cause: ProblemCause): Fields => ({ problem: { cause, detail: '' } });
const took = (number: number): Fields => ({ taken: { number, receipt: '' } });

test('a primary gives its data only to a standby that is ready, and aborts after the deadline', () => {
  assert.equal(stepOf(PRIMARY, standby({ timeMs: 1_110 })), 'give');
  assert.equal(stepOf({ ...PRIMARY, timeMs: 20_000 }, standby()), 'give');
  const unready = [
    undefined,
    standby({ cluster: 'U' }),
    standby({ version: 6 }),
    standby({ timeMs: 1_111 }),
    standby({ handover: null }),
    standby(stopped('memory')),
    standby({}, { lagMs: 500 }),
    standby({}, { verifiedSlot: 8 }),
    standby({}, { primary: 'U' }),
  ];
  for (const peer of unready) {
    assert.equal(stepOf(PRIMARY, peer), undefined, JSON.stringify(peer));
    assert.equal(stepOf({ ...PRIMARY, timeMs: 30_001 }, peer), 'abort');
  }
  assert.equal(stepOf(PRIMARY, standby(), { hasAllVoters: false }), undefined);
  assert.equal(stepOf(PRIMARY, standby(), { uncertaintyMs: 5_000 }), undefined);
  assert.equal(stepOf(PRIMARY, standby({ declined: 3 })), 'abort');
});

const stepFor = (fields: Fields, timeMs: number, uncertaintyMs: number): unknown => {
  const own = { ...PRIMARY, version: 6, timeMs: 20_000, ...fields };
  const status = standby({ version: own.version, timeMs });
  return nextStep({ own, peer: { status, hasAllVoters: true, uncertaintyMs } });
};

test('the clocks are an obstacle only while a TTL could end early, and the log checks that again', () => {
  const give = { step: 'give', number: 3, to: 'T' };
  for (const [timeMs, uncertaintyMs] of [
    [620_000, 10],
    [20_000, 5_000],
  ] as const) {
    assert.deepEqual(stepFor({ hasTtls: false }, timeMs, uncertaintyMs), { ...give, withoutTtls: true });
    for (const fields of [{ hasTtls: true }, {}])
      assert.equal(stepFor(fields, timeMs, uncertaintyMs), undefined, JSON.stringify(fields));
  }
  assert.deepEqual(stepFor({ hasTtls: false }, 20_000, 10), give);
  assert.deepEqual(stepFor({ hasTtls: true }, 1_000, 5_000), give);
});

test('after giving, only the verdict of that standby on that handover counts', () => {
  assert.equal(stepOf(GIVING, standby({ ...took(3), declined: 5 })), 'drop');
  assert.equal(stepOf(GIVING, standby({ ...took(1), declined: 3 })), 'reclaim');
  for (const fields of [{ declined: 2 }, took(1), { ...took(5), declined: 7 }, { cluster: 'U', declined: 3 }])
    assert.equal(stepOf(GIVING, standby(fields)), undefined, 'OnePrimary');
  assert.equal(nextStep({ own: { ...GIVING, timeMs: 1e12 }, peer: undefined, isCancelled: true }), undefined);
});

test('a standby takes over only after it has replayed and verified the handover', () => {
  assert.equal(stepOf(standby({ handover: GIVEN })), 'take');
  assert.equal(stepOf(standby(), GIVING), undefined);
  assert.equal(stepOf(standby({ handover: GIVEN }, { verifiedSlot: 8 })), undefined);
  assert.equal(stepOf(standby({ handover: GIVEN, declined: 3 })), undefined);
  assert.equal(stepOf(standby({ handover: GIVEN, cluster: 'U' })), undefined);
  assert.equal(stepOf(standby({ handover: GIVEN }), { ...PRIMARY, ...PROMOTED }), undefined);
});

test('a standby takes over at the log time of its primary', () => {
  const peer = { status: { ...GIVING, timeMs: 9_000 }, hasAllVoters: true, uncertaintyMs: 10 };
  assert.deepEqual(nextStep({ own: standby({ handover: GIVEN }), peer }), {
    step: 'take',
    number: 3,
    primaryTimeMs: 9_000,
  });
});

test('a standby declines a handover that it cannot complete', () => {
  assert.equal(stepOf(standby({ ...stopped('gap'), handover: null }), GIVING), 'decline');
  assert.equal(stepOf(standby({ ...stopped('digest'), handover: GIVEN })), 'decline');
  assert.equal(stepOf(standby({ version: 6, handover: GIVEN }), GIVING), 'decline');
  assert.equal(stepOf(standby(stopped('unreachable'), { lagMs: 4_000 })), undefined);
  assert.equal(stepOf(standby(stopped('unreachable'), { lagMs: 11_000 })), 'decline');
});

test('only a promotion in its own lineage fences a primary', () => {
  for (const own of [PRIMARY, GIVING]) assert.equal(stepOf(own, standby(PROMOTED)), 'fence');
  assert.equal(stepOf(PRIMARY, standby({ ...PROMOTED, cluster: 'U', lineage: 'U' })), undefined);
});

test('a fence says since when writes are missing, if the promoted cluster can know that', () => {
  const promotion = { atMs: 900, completeThroughMs: 700 };
  const fenceOf = (promotions: number): unknown => {
    const status = standby({ role: 'primary', term: { promotions, handover: 2 }, promotion });
    return nextStep({
      own: PRIMARY,
      peer: { status, hasAllVoters: true, uncertaintyMs: 10 },
    });
  };
  const fence = { step: 'fence', lineage: 'S', promotions: 1 };
  assert.deepEqual(
    [fenceOf(1), fenceOf(2)],
    [
      { ...fence, completeThroughMs: 700 },
      { ...fence, promotions: 2 },
    ],
  );
});
