import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RENEW_INTERVAL_MS } from '../../lib/gateway-protocol/limits.ts';
import { GatewayBench, PlayedReplica } from './testing/gateway-bench.ts';

test('a connection resumes at its checkpoint, and output after the checkpoint is delivered once', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const application = bench.connect('aabbcc');
  application.connection.finish();
  first.send(1, 'A', 2, { state: 'saved' });
  first.send(1, 'B', 4, { replayFrom: 2 });
  first.send(1, 'half');
  first.link.detach(1, 'stopping');
  first.send(1, 'late', 6);
  assert.partialDeepStrictEqual(second.stream(1), {
    opening: { connection: 1, attempt: 2, replayFrom: 2, answered: 4, state: 'saved' },
    input: 'bbcc',
    signals: ['finish'],
  });
  second.send(1, 'C', 6);
  second.link.end(1, 'done');
  assert.deepEqual(
    [application.output, application.isClosed, bench.gateway.budget.usedBytes],
    ['ABC', true, 0],
  );
});

test('a checkpoint is confirmed at once only if something may wait for it', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  bench.connect('ab');
  leader.send(1, 'A', 1);
  leader.send(1, 'B', 2);
  assert.equal(leader.stream(1).confirmed, 1);
  bench.pass(50);
  assert.equal(leader.stream(1).confirmed, 2);
  leader.send(1, '', 2, { wantsConfirmation: true });
  assert.equal(leader.stream(1).confirmed, 3);
});

test('a silent replica is left only if another member talks and does not report it as busy', () => {
  const bench = new GatewayBench();
  const [first, second, third] = bench.replicas;
  bench.connect('a');
  first.send(1, '', 0, { isBlocked: true });
  first.isSilent = true;
  third.report({ busyPeers: [1] });
  bench.pass(40_000);
  second.isSilent = third.isSilent = true;
  bench.pass(5_000);
  second.isSilent = third.isSilent = false;
  bench.report({ busyPeers: [] });
  // The gateway itself is paused.
  bench.nowMs += 5_000;
  bench.pass(500);
  assert.equal(second.streams.size, 0);
  bench.pass(200);
  assert.match(String(first.closeReason), /silent/);
  const { blockedMs } = second.stream(1).opening;
  assert.ok(blockedMs > 50_400 && blockedMs <= 50_700, `${blockedMs}`);
});

test('connections follow the leader with the highest ballot, unless they would notice', () => {
  const bench = new GatewayBench();
  const [first, , third] = bench.replicas;
  for (const [index, fields] of [{}, { isPinned: true }, { isResumable: false }].entries()) {
    bench.connect('ab');
    first.send(index + 1, 'A', 1, fields);
  }
  third.report({ leader: 3, ballot: { round: 2, replica: 3 } });
  bench.pass(5_000);
  assert.deepEqual([third.streams.size, first.stream(1).signals], [1, ['abandon']]);
  first.link.closed();
  assert.deepEqual([third.streams.size, bench.closings], [2, ['not_resumable']]);
});

test('a replica that has lost its quorum to the others counts as failed', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  for (const [index, isResumable] of [true, false].entries()) {
    bench.connect('a');
    first.send(index + 1, 'A', 1, { isPinned: true, isResumable });
  }
  first.report({ hasQuorum: false });
  bench.pass(500);
  assert.deepEqual([second.streams.size, bench.closings], [1, ['not_resumable']]);
});

test('a connection tries ever more rarely to follow a leader that refuses it', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  bench.connect('a');
  for (; bench.nowMs < 29_000; bench.pass(50)) leader.link.detach(leader.streams.size, 'too many clients');
  assert.equal(leader.streams.size, 5);
});

test('a drain resumes a worker between two requests, and closes it only if it stays quiet', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const worker = bench.connect('a');
  bench.pass(5_000);
  first.send(1, 'job', 1);
  bench.gateway.drain();
  first.link.closed();
  bench.pass(1_000);
  worker.connection.receive('b');
  assert.deepEqual([second.stream(1).signals, worker.isClosed], [['drain'], false]);
  second.send(1, 'done', 2);
  second.link.closed();
  bench.pass(1_900);
  assert.deepEqual(bench.closings, []);
  bench.pass(100);
  assert.deepEqual(bench.closings, ['shutdown']);
});

test('the quorum timeout closes only the connections that wait, and renewals omit them after their notes', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const applications = ['', '', 'a', ''].map((input) => bench.connect(input));
  bench.report({ hasQuorum: false });
  first.link.closed();
  bench.pass(29_900);
  assert.equal(bench.closings.length, 0);
  bench.pass(100);
  assert.deepEqual(
    applications.map(({ isClosed }) => isClosed),
    [false, false, true, false],
  );
  bench.report({ hasQuorum: true });
  bench.pass(50);
  assert.equal(JSON.stringify(second.renewals), '[[4,[[1,4]]]]');
  second.link.noted([3]);
  bench.pass(RENEW_INTERVAL_MS);
  assert.equal(JSON.stringify(second.renewals.at(-1)), '[4,[[1,2],[4,4]]]');
});

test('a connection that every replica detaches is retried slowly, and not for ever', () => {
  const bench = new GatewayBench();
  bench.connect('a');
  while (bench.nowMs < 31_000) {
    for (const { link, streams } of bench.replicas) link.detach(streams.size, 'no');
    bench.pass(50);
  }
  assert.deepEqual(bench.closings, ['quorum_timeout']);
  assert.ok(bench.replicas.every(({ streams }) => streams.size < 50));
});

test('a request that always fails after a while closes its connection, but a blocked one keeps moving', () => {
  for (const [isBlocked, closings] of [
    [false, ['replica']],
    [true, []],
  ] as const) {
    const bench = new GatewayBench();
    bench.connect('a');
    for (let attempt = 0; attempt < 10; attempt += 1) {
      assert.equal(bench.closings.length, 0);
      for (const replica of bench.replicas)
        if (replica.streams.size > 0)
          replica.send(replica.streams.size, '', 0, { isBlocked, isPinned: true });
      bench.pass(2_000);
      const current = bench.replicas.map(({ link, streams }) => ({ link, stream: streams.size }));
      for (const { link, stream } of current) link.detach(stream, 'out of memory');
    }
    assert.deepEqual(bench.closings, closings);
  }
});

test('a drain continues at the next replica, and waits until the application has its replies', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const application = bench.connect('ab');
  application.reads = false;
  first.send(1, 'A', 1);
  bench.gateway.drain();
  first.link.closed();
  assert.deepEqual(second.stream(1).signals, ['drain']);
  second.send(1, 'B', 2);
  second.link.end(1, 'drained');
  assert.equal(bench.gateway.connections.size, 1);
  application.reads = true;
  application.connection.writable();
  assert.deepEqual([application.output, bench.gateway.connections.size], ['AB', 0]);
});

test('a blocked connection that the application has closed is not resumed', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  bench.connect('a').connection.finish();
  first.send(1, '', 0, { isBlocked: true });
  first.link.closed();
  assert.equal(second.streams.size, 0);
});

test('requests outlive their socket and their replica, until one of them blocks', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const application = bench.connect('abcd');
  application.connection.closed();
  first.send(1, 'A', 1);
  first.link.closed();
  assert.partialDeepStrictEqual(second.stream(1), { input: 'bcd', signals: ['finish'] });
  second.send(1, 'B', 2, { isBlocked: true });
  assert.deepEqual(second.stream(1).signals, ['finish', 'close']);
  assert.deepEqual([application.output, bench.gateway.budget.usedBytes], ['', 0]);
});

test('without a quorum, connections without a socket are limited in number and time', () => {
  const bench = new GatewayBench({ quorumTimeoutMs: 200 });
  bench.report({ hasQuorum: false });
  for (let round = 0; round < 2; round += 1) {
    for (let count = 0; count < 1_001; count += 1) bench.connect('a').connection.closed();
    assert.equal(bench.gateway.connections.size, 1_000);
    bench.pass(200);
    assert.equal(bench.gateway.connections.size, 0);
  }
});

test('another cluster is used only if it has replaced the first one at an endpoint', () => {
  // A forced recovery may keep the lineage.
  for (const [clusterId, lineage] of [[], ['ours'], [undefined, 'ours'], ['ours', 'ours']]) {
    const bench = new GatewayBench({ clusterId });
    const application = bench.connect();
    const isUsed = (cluster: string, isEndpoint = true): boolean =>
      new PlayedReplica(bench.gateway, { id: 9, cluster, lineage: lineage ?? cluster }, isEndpoint)
        .closeReason === undefined;
    assert.ok(!isUsed('neighbour'));
    bench.report({ hasQuorum: false });
    bench.pass(29_000);
    assert.ok(!isUsed('restored'));
    bench.pass(1_000);
    assert.ok(!isUsed('neighbour') && !isUsed('restored', false));
    assert.equal(isUsed('restored'), clusterId === undefined);
    assert.equal(application.isClosed, clusterId === undefined);
  }
});

test('input waits for credit and for the link, and unused credit is returned', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect('x'.repeat(100_000));
  leader.isCongested = true;
  leader.link.credit(1, 101_000);
  assert.deepEqual([leader.stream(1).input.length, application.isPaused], [4_096, true]);
  leader.isCongested = false;
  leader.link.writable();
  assert.deepEqual([leader.stream(1).input.length, application.isPaused], [100_000, false]);
  leader.link.reclaim(1);
  leader.send(1, 'y'.repeat(4_096), 100_000);
  bench.pass(2_000);
  assert.deepEqual(leader.stream(1).signals, ['release 1000', 'reclaim']);
});

const PIECE = 'x'.repeat(50_000);

/** Each connection sends a request of `bytes`, and gets a reply of that size. Returns the peak of memory. */
function echoAll(
  bench: GatewayBench,
  count: number,
  bytes: number,
  check: (outputBytes: number) => void,
): number {
  const [leader] = bench.replicas;
  const all = Array.from({ length: count }, () => ({ application: bench.connect(), sent: 0, replied: 0 }));
  for (const number of leader.streams.keys()) leader.link.credit(number, bytes);
  let peakBytes = 0;
  for (let round = 1; all.some(({ application }) => application.output.length < bytes); round += 1) {
    for (const [index, each] of all.entries()) {
      const length = Math.min(leader.stream(index + 1).credit, PIECE.length, bytes - each.replied);
      if (each.sent < bytes && !each.application.isPaused) {
        each.sent += PIECE.length;
        each.application.connection.receive(PIECE);
      } else if (each.sent === bytes && length > 0) {
        each.replied += length;
        leader.send(index + 1, PIECE.slice(0, length), each.replied === bytes ? bytes : undefined);
        check(each.application.output.length);
      }
      peakBytes = Math.max(peakBytes, bench.gateway.budget.usedBytes);
    }
    if (round % 20 === 0) bench.pass(50);
    assert.ok(
      bench.closings.length === 0 && bench.nowMs < 20_000,
      `${bench.closings.join()} at ${bench.nowMs} ms`,
    );
  }
  return peakBytes;
}

test('long requests and replies take turns, so that each is held whole within the budget', () => {
  const bench = new GatewayBench();
  const peakBytes = echoAll(bench, 100, 300_000, (bytes) => assert.equal(bytes % 300_000, 0));
  assert.ok(peakBytes <= 3_000_000, `${peakBytes}`);
  assert.equal(bench.gateway.budget.usedBytes, 0);
});

test('requests and replies beyond the budget pass through, and their connections resume afterwards', () => {
  const bench = new GatewayBench();
  assert.ok(echoAll(bench, 3, 10_000_000, () => undefined) <= 3_100_000);
  bench.replicas[0].link.closed();
  for (const connection of bench.gateway.connections) connection.receive('a');
  assert.equal(bench.replicas[1].streams.size, 3);
});

for (const [name, firstBytes] of [
  ['was too long to keep', 2_000_000],
  ['has only just begun', 30],
] as const) {
  test(`requests that wait for the replica do not stop one that it is reading, which ${name}`, () => {
    const bench = new GatewayBench();
    const [leader] = bench.replicas;
    const blocked = Array.from({ length: 200 }, () => bench.connect('b'));
    for (const number of leader.streams.keys()) leader.send(number, '', 0, { isBlocked: true });
    const admitted = bench.connect();
    const number = leader.streams.size;
    leader.link.credit(number, 5_000_000);
    admitted.connection.receive('x'.repeat(firstBytes));
    // The replica takes these only after the first request is complete.
    for (let count = 0; count < 45; count += 1) bench.connect(PIECE);
    const idle = bench.connect();
    while (leader.stream(number).input.length < 5_000_000) {
      bench.pass(50);
      assert.deepEqual(bench.closings, []);
      assert.ok(idle.isPaused && blocked.every(({ isPaused }) => isPaused));
      if (!admitted.isPaused) admitted.connection.receive(PIECE.repeat(2));
      assert.ok(bench.gateway.budget.usedBytes <= 3_100_000, 'BuffersAreCounted');
    }
  });
}

test('a failure closes a connection whose request or reply was not kept', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const { connection } = bench.connect();
  first.link.credit(1, 2_000_000);
  connection.receive(PIECE.repeat(40));
  bench.connect('a');
  first.send(2, PIECE.repeat(40));
  first.link.closed();
  assert.deepEqual([bench.closings, second.streams.size], [['not_resumable', 'not_resumable'], 0]);
});

test('an application that does not read delays nobody, and is disconnected if memory stays scarce', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  bench.connect('a'.repeat(1_000)).reads = false;
  for (let answered = 1; leader.stream(1).credit >= 4_000; answered += 1)
    leader.send(1, PIECE.slice(0, 4_000), answered);
  assert.ok(leader.stream(1).confirmed > 250 && bench.gateway.budget.usedBytes < 2_000_000);
  const other = bench.connect('b');
  leader.send(2, 'B', 1);
  assert.deepEqual([other.output, other.isPaused], ['B', false]);
  bench.pass(30_000);
  assert.deepEqual([bench.closings, bench.gateway.budget.usedBytes], [['memory'], 0]);
});

test('an application that reads only after its pipeline may keep sending for five minutes', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect('a'.repeat(1_000));
  application.reads = false;
  for (let answered = 1; leader.stream(1).credit >= 4_000; answered += 1)
    leader.send(1, PIECE.slice(0, 4_000), answered);
  const sendFor = (seconds: number): void => {
    for (let second = 0; second < seconds && !application.isClosed; second += 1) {
      leader.link.credit(1, 20_000);
      application.connection.receive('b'.repeat(20_000));
      leader.send(1, '', leader.stream(1).input.length);
      bench.pass(1_000);
    }
  };
  sendFor(290);
  assert.deepEqual(bench.closings, []);
  sendFor(20);
  assert.deepEqual(bench.closings, ['memory']);
});

test('a short pause of a reader is tolerated while another application exhausts the memory', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  bench.connect('a').reads = false;
  leader.send(1, 'A', 1);
  bench.connect('x'.repeat(2_100_000));
  assert.ok(bench.gateway.budget.isExhausted);
  bench.pass(5_000);
  assert.deepEqual(bench.closings, []);
});

test('if blocked pipelines exhaust the memory, the largest is closed', () => {
  const bench = new GatewayBench();
  const applications = [1, 1_100_000, 1_000_000].map((bytes) => bench.connect('x'.repeat(bytes)));
  bench.pass(11_000);
  assert.deepEqual(
    applications.map(({ isClosed }) => isClosed),
    [false, true, false],
  );
  assert.equal(applications[0]?.isPaused, false);
});
