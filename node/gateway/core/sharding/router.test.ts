import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LinkStatus } from '../../../lib/gateway-protocol/frames.ts';
import { CURSORS_PER_SHARD } from '../../../lib/gateway-protocol/shard-rules.ts';
import { Gateway } from '../gateway.ts';
import { GatewayBench, PlayedApplication, PlayedReplica } from '../testing/gateway-bench.ts';

// The key b is in the lower half of the hash slots, and a is in the upper half.
const SLOT_OF_A = 15_495;
const WHOLE = { shard: { number: 0, slots: { first: 0, last: 16_383 }, count: 1 } };
const LOWER = { shard: { number: 0, slots: { first: 0, last: 8191 }, count: 2 } };
const UPPER = {
  id: 1,
  cluster: 'upper',
  shard: { number: 1, slots: { first: 8192, last: 16_383 }, count: 2 },
};
const PUSH = '>2\r\n$10\r\ninvalidate\r\n*1\r\n$3\r\n\r\n>\r\n';
const inSession = (sessionId: number | null) => ({
  state: JSON.stringify({ user: 'default', sessionId, subscriptions: null }),
});

function twoShards(first: Partial<LinkStatus> = LOWER, second: Partial<LinkStatus> = {}) {
  const bench = new GatewayBench();
  bench.report(first);
  const upper = new PlayedReplica(bench.gateway, { ...UPPER, ...second }, false);
  return { bench, lower: bench.replicas[0], upper };
}

test('a request for another shard waits for the earlier replies, and a parked stream is used again', () => {
  const { bench, lower, upper } = twoShards();
  const application = bench.connect('GET b\nGET a\nGET b\n');
  assert.deepEqual([lower.stream(1).input, upper.streams.size], ['GET b\n', 0]);
  lower.send(1, 'A', 6, inSession(7));
  assert.partialDeepStrictEqual(upper.stream(1), {
    input: 'GET a\n',
    opening: { answered: 6, ...inSession(null) },
  });
  lower.send(1, 'pu');
  upper.send(1, 'B', 12, inSession(8));
  assert.partialDeepStrictEqual(lower.stream(1), {
    input: 'GET b\nGET b\n',
    reentry: { answered: 12, state: '' },
  });
  lower.send(1, 'sh', 6);
  lower.link.closed();
  assert.partialDeepStrictEqual(bench.replicas[1].stream(1).opening, { answered: 12, ...inSession(7) });
  assert.equal(application.output, 'ABpush');
});

test('an unanswered request returns to its shard after a split, until that shard redirects it', () => {
  for (const before of [{}, WHOLE]) {
    const { bench, lower, upper } = twoShards(before, { role: 'standby' });
    bench.connect('INCR a\nDECR a\n');
    bench.report(LOWER);
    upper.report({ role: 'primary' });
    lower.link.closed();
    const [, next] = bench.replicas;
    next.send(1, 'A', 7);
    assert.deepEqual([next.stream(1).input, upper.streams.size], ['INCR a\nDECR a\n', 0]);
    next.link.redirect(1, SLOT_OF_A);
    assert.equal(upper.stream(1).input, 'DECR a\n');
  }
});

test('a request for a hash slot without an owner waits until the quorum timeout', () => {
  const { bench, lower, upper } = twoShards(LOWER, { role: 'standby' });
  bench.connect('PING\n');
  lower.send(1, 'A', 5, inSession(1));
  [...bench.gateway.connections][0]?.receive('GET a\n');
  bench.pass(29_000);
  assert.deepEqual([bench.closings, lower.stream(1).input, upper.streams.size], [[], 'PING\n', 0]);
  bench.pass(2_000);
  assert.deepEqual([bench.closings, bench.gateway.budget.usedBytes], [['quorum_timeout'], 0]);
});

test('a fan-out waits for a shard that the gateway does not know yet, and passes pushes on', () => {
  const { bench, lower, upper } = twoShards(WHOLE, { role: 'standby' });
  const application = bench.connect('DBSIZE\nPING\n');
  lower.link.covered(1, 8191);
  lower.send(1, `${PUSH}:2\r\n${PUSH}`, 7);
  bench.pass(200);
  upper.report({ role: 'primary' });
  assert.deepEqual([lower.stream(1).input, upper.stream(1).input], ['DBSIZE\n', 'DBSIZE\n']);
  upper.link.covered(1, 16_383);
  upper.send(1, ':3\r\n', 7);
  assert.equal(application.output, `${PUSH}${PUSH}:5\r\n`);
});

test('a scan waits for a shard that shard 0 has not heard of', () => {
  const { bench, lower, upper } = twoShards(WHOLE, { role: 'standby' });
  const scan = `SCAN ${CURSORS_PER_SHARD}\n`;
  bench.connect(scan);
  bench.pass(200);
  upper.report({ role: 'primary' });
  bench.pass(200);
  assert.deepEqual([lower.stream(1).input, upper.stream(1).input], ['', scan]);
});

test('input is marked as unrouted while a lagging replica denies the shards, and only then', () => {
  const { bench, lower } = twoShards(WHOLE, { role: 'standby' });
  const { connection } = bench.connect('GET b\n');
  lower.send(1, 'A', 6);
  assert.equal(lower.stream(1).isUnrouted, undefined);
  bench.report({ shard: undefined });
  connection.receive('MGET a b\n');
  assert.partialDeepStrictEqual(lower.stream(1), { input: 'GET b\nMGET a b\n', isUnrouted: true });
});

test('shard channels that move during the first command of a connection keep its user', () => {
  const { bench, lower, upper } = twoShards(WHOLE, { role: 'standby' });
  bench.connect('SSUBSCRIBE a b\n');
  upper.report({ role: 'primary' });
  const subscriptions = { topics: [['shard', 'a']] };
  lower.link.covered(1, 8191);
  lower.send(1, '>3\r\n$10\r\nssubscribe\r\n$1\r\na\r\n:1\r\n', 15, {
    state: JSON.stringify({ user: 'alice', sessionId: 7, subscriptions }),
  });
  assert.deepEqual(JSON.parse(upper.stream(1).opening.state), {
    user: 'alice',
    sessionId: null,
    subscriptions,
  });
});

test('a part of a reply is never delivered, even if it does not fit in memory', () => {
  const { bench, lower } = twoShards();
  const application = bench.connect('KEYS *\n');
  for (let count = 0; count < 40; count += 1) lower.send(1, 'x'.repeat(60_000));
  assert.deepEqual([application.output, bench.closings, bench.gateway.budget.usedBytes], ['', ['memory'], 0]);
});

test('a push from a parked stream waits for the end of a reply that is passed through', () => {
  const { bench, lower, upper } = twoShards();
  const application = bench.connect('GET a\n');
  for (let count = 0; count < 40; count += 1) upper.send(1, 'x'.repeat(60_000));
  lower.send(1, 'push', 0);
  upper.send(1, 'end', 6);
  assert.equal(application.output.slice(40 * 60_000), 'endpush');
});

test('a half-closed connection gives up its blocked request, although a later one is held back', () => {
  const { bench, lower } = twoShards();
  bench.connect('BLPOP b 0\nGET a\n').connection.finish();
  lower.send(1, '', 0, { isBlocked: true });
  bench.pass(50);
  assert.deepEqual(lower.stream(1).signals, ['abandon']);
  assert.deepEqual(lower.notes, [[{ connection: 1, written: 0, isUncertain: false }]]);
});

test('a stopping gateway completes a fan-out before it lets a replica close the connection', () => {
  const { bench, lower, upper } = twoShards();
  bench.connect('FLUSHDB\n');
  bench.gateway.drain();
  lower.link.covered(1, 8191);
  lower.send(1, '+OK\r\n', 8);
  assert.deepEqual([lower.stream(1).signals, upper.stream(1).signals], [['visit 0', 'abandon'], ['visit 0']]);
  upper.send(1, '+OK\r\n', 8);
  assert.equal(upper.stream(1).signals.at(-1), 'drain');
});

test('a recovered shard closes only the connections that have used it, and a foreign one is refused', () => {
  const { bench, upper } = twoShards();
  const [user, bystander] = [bench.connect('GET a\n'), bench.connect()];
  upper.send(1, 'A', 6);
  bench.pass(100);
  assert.deepEqual(upper.renewals, [[2, [[1, 2]]]]);
  upper.link.closed();
  bench.pass(31_000);
  const foreign = new PlayedReplica(bench.gateway, { ...UPPER, cluster: 'other', lineage: 'theirs' });
  assert.match(foreign.closeReason ?? '', /a shard of the cluster theirs/);
  assert.equal(bench.gateway.isAvailable, false);
  const recovered = new PlayedReplica(bench.gateway, { ...UPPER, cluster: 'recovered' }, false);
  assert.equal(bench.gateway.shards.get(1).replicas.preferred, recovered.link);
  assert.deepEqual([user.isClosed, bystander.isClosed], [true, false]);
});

test('a gateway starts while shard 0 is down', () => {
  const gateway = new Gateway({ quorumTimeoutMs: 1000, bufferBytes: 100_000, observe: () => undefined });
  const application = new PlayedApplication(gateway);
  application.connection.receive('GET a\n');
  assert.equal(new PlayedReplica(gateway, UPPER).stream(1).input, 'GET a\n');
  const lower = new PlayedReplica(gateway, { id: 1, ...LOWER });
  assert.deepEqual([lower.closeReason, gateway.isAvailable, application.isClosed], [undefined, true, false]);
});

const TRACKING = { state: JSON.stringify({ user: 'default', protocol: 3, tracking: [] }) };

test('replies from one shard do not keep a cache alive that another shard can no longer invalidate', () => {
  const { bench, lower, upper } = twoShards();
  const { connection } = bench.connect('GET a\nGET b\n');
  upper.send(1, 'A', 6, TRACKING);
  upper.link.closed();
  for (let second = 0; second < 30; second += 1) {
    assert.deepEqual(bench.closings, []);
    lower.send(2, 'B', 12 + 6 * second);
    connection.receive('GET b\n');
    bench.pass(1_000);
  }
  bench.pass(200);
  assert.deepEqual(bench.closings, ['quorum_timeout']);
});

test('invalidations for a congested link to shard 0 become one invalidation of all keys', () => {
  const { bench, lower, upper } = twoShards();
  bench.connect('GET b\nGET a\n');
  lower.send(1, 'B', 6, TRACKING);
  for (const key of ['a', 'd', 'e']) {
    upper.link.invalidate(1, [key]);
    lower.isCongested = true;
  }
  lower.isCongested = false;
  bench.pass(200);
  assert.deepEqual(lower.stream(1).signals, ['park', 'invalidate a', 'invalidate all']);
});
