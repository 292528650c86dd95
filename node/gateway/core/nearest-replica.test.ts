import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZonedBench } from './testing/zoned-bench.ts';

const MINUTE_MS = 60_000;
const SECOND_BALLOT = { round: 2, replica: 3 };

/** The gateway shares a zone with the second replica, uses it, and has a request waiting there. */
function atFollower(): ZonedBench {
  const zones = new ZonedBench([2, 0.1, 2]);
  assert.equal(zones.pass(4_000), 2);
  zones.bench.connect('BLPOP jobs 0\r\n');
  zones.bench.replicas[1].send(1, '', 0, { isBlocked: true });
  zones.pass(2_000);
  return zones;
}

test('a gateway moves its connections to a follower in its own zone, unless it is told not to', () => {
  const zones = new ZonedBench([2, 0.1, 2]);
  zones.bench.connect('BLPOP jobs 0\r\n');
  assert.deepEqual([zones.pass(2_000), zones.pass(2_000)], [1, 2]);
  assert.deepEqual(zones.moves, ['nearest']);
  assert.equal(zones.bench.replicas[1].stream(1).input, 'BLPOP jobs 0\r\n');
  assert.equal(new ZonedBench([2, 0.1, 2], { preference: 'leader' }).pass(MINUTE_MS), 1);
});

test('a follower is used only if it is clearly nearer and saves time, and slows down no leased read', () => {
  for (const [what, leaderMs, followerMs, betweenMs, quorumMs, usesLease, expected] of [
    ['close zones', 0.5, 0.1, 0.5, 0.5, false, 2],
    ['one zone', 0.3, 0.1, 0.3, 0.3, false, 1],
    ['a remote gateway', 21, 19, 2, 2, false, 1],
    ['replicas that are close to each other', 5, 0.1, 0.1, 0.1, false, 1],
    ['a follower that is far from the leader', 2, 0.5, 3, 0.5, false, 1],
    ['a lease', 2, 0.1, 2, 2, true, 2],
    ['a detour without a lease', 2, 0.5, 2, 2, false, 2],
    ['a detour with a lease', 2, 0.5, 2, 2, true, 1],
  ] as const) {
    const zones = new ZonedBench([leaderMs, followerMs, leaderMs]);
    zones.betweenMs = (one, other) => (one === 2 || other === 2 ? betweenMs : quorumMs);
    zones.places[0].condition = { usesLease };
    assert.equal(zones.pass(MINUTE_MS), expected, what);
  }
});

test('a learner, one of five voters or an unfit follower is not chosen', () => {
  for (const condition of [{ isQuorumWithLeader: false }, { isFit: false }]) {
    const zones = new ZonedBench([2, 0.1, 2]);
    zones.places[1].condition = condition;
    assert.equal(zones.pass(MINUTE_MS), 1);
  }
});

test('replicas are probed once a second', () => {
  const zones = new ZonedBench([0.1, 0.1, 0.1]);
  const [leader] = zones.bench.replicas;
  zones.pass(5_000);
  leader.probes = 0;
  zones.pass(10_000);
  assert.equal(leader.probes, 10);
});

test('waiting at a busy replica is not taken for distance', () => {
  for (const idleMs of [0, 5_000]) {
    for (const isGatewayBusy of [false, true]) {
      const zones = new ZonedBench([0.1, 0.1, 0.1]);
      zones.pass(idleMs);
      zones.isGatewayBusy = isGatewayBusy;
      Object.assign(zones.places[0], { roundTripMs: 8, busyPercent: isGatewayBusy ? 0 : 100 });
      assert.equal(zones.pass(5 * MINUTE_MS), 1);
    }
  }
});

test('a gateway stays while a follower is slightly better, and leaves it slowly when it is not', () => {
  const zones = atFollower();
  zones.places[1].roundTripMs = 1.3;
  assert.equal(zones.pass(5 * MINUTE_MS), 2);
  zones.places[1].condition = { isQuorumWithLeader: false };
  assert.deepEqual([zones.pass(9_000), zones.pass(2_000)], [2, 1]);
  zones.places[1].condition = {};
  assert.equal(zones.pass(5 * MINUTE_MS), 1);
  assert.deepEqual(zones.moves, ['leader']);
});

test('a gateway changes to a much nearer follower when that becomes fit', () => {
  const zones = new ZonedBench([20, 0.1, 2]);
  zones.betweenMs = () => 20;
  zones.places[1].condition = { isFit: false };
  assert.equal(zones.pass(4_000), 3);
  zones.places[1].condition = {};
  assert.deepEqual([zones.pass(9_000), zones.pass(2_000)], [3, 2]);
});

test('a follower that lags is left, and the wait for it doubles each time', () => {
  const zones = atFollower();
  zones.places[1].lagMs = 200;
  assert.equal(zones.pass(MINUTE_MS), 2);
  for (const waitMs of [10_000, 20_000, 40_000]) {
    zones.places[1].lagMs = 500;
    assert.deepEqual([zones.pass(1_500), zones.pass(MINUTE_MS)], [1, 1]);
    zones.places[1].lagMs = 0;
    assert.deepEqual([zones.pass(waitMs - 1_000), zones.pass(2_000)], [1, 2]);
  }
});

test('a follower that is unfit, cut off or stopping is left, unless the leader is unfit too', () => {
  const faults: ((zones: ZonedBench) => void)[] = [
    ({ places }) => (places[1].condition = { isFit: false }),
    ({ bench }) => bench.replicas[1].report({ hasQuorum: false, leader: undefined }),
    ({ bench }) => bench.replicas[1].report({ isServing: false }),
    ({ bench }) => bench.replicas[1].report({ role: 'fenced' }),
  ];
  for (const inject of faults) {
    const zones = atFollower();
    inject(zones);
    assert.equal(zones.pass(700), 1);
    assert.equal(zones.bench.replicas[0].stream(1).input, 'BLPOP jobs 0\r\n');
  }
  const zones = atFollower();
  for (const place of zones.places) place.condition = { isFit: false };
  assert.equal(zones.pass(MINUTE_MS), 2);
});

test('a follower may be busy for a while, but not for long', () => {
  const zones = atFollower();
  zones.bench.replicas[1].isSilent = true;
  zones.bench.report({ busyPeers: [2] });
  assert.deepEqual([zones.pass(2_000), zones.pass(1_000)], [2, 1]);
});

test('connections stay at a follower while the leader is replaced', () => {
  const zones = atFollower();
  const [former, near, successor] = zones.bench.replicas;
  former.isSilent = true;
  zones.places[1].condition = { isFit: false };
  zones.pass(600);
  near.report({ hasQuorum: false, leader: undefined });
  zones.pass(600);
  successor.report({ leader: 3, ballot: SECOND_BALLOT });
  zones.pass(100);
  near.report({ hasQuorum: true, leader: 3, ballot: SECOND_BALLOT });
  zones.places[1].condition = {};
  assert.equal(zones.pass(MINUTE_MS), 2);
  assert.deepEqual(zones.moves, []);
});

test('connections leave a follower without a quorum even if the leader cannot be reached', () => {
  const zones = atFollower();
  const [leader, near, other] = zones.bench.replicas;
  leader.isSilent = true;
  leader.link.closed();
  near.report({ hasQuorum: false, leader: undefined });
  zones.pass(3_000);
  assert.equal(other.stream(1).input, 'BLPOP jobs 0\r\n');
});

test('connections stay at a leader that hands over to a replica in another zone', () => {
  const zones = new ZonedBench([0.1, 2, 2]);
  zones.bench.connect('BLPOP jobs 0\r\n');
  zones.pass(4_000);
  zones.bench.report({ leader: 3, ballot: SECOND_BALLOT });
  assert.equal(zones.pass(MINUTE_MS), 1);
  assert.deepEqual(zones.moves, []);
});

test('new connections go to the leader while the nearest replica is nearly full', () => {
  const zones = atFollower();
  const [, near, leader] = zones.bench.replicas;
  zones.bench.report({ leader: 3, ballot: SECOND_BALLOT });
  near.report({ isNearlyFull: true });
  zones.bench.connect('PING\r\n');
  zones.pass(5_000);
  assert.deepEqual([leader.stream(1).input, zones.moves], ['PING\r\n', []]);
});
