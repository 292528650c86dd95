import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GatewayBench, type PlayedReplica } from './testing/gateway-bench.ts';

function connectionsAt({ streams }: PlayedReplica): number[] {
  return [...streams.values()].map(({ opening }) => opening.connection);
}

test('after a failure, waiting requests move first, then listeners, then named clients, and idle ones when used', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  const [idle] = [{}, { state: '{"name":"worker"}' }, { isPinned: true }].map((fields, index) => {
    const application = bench.connect('a');
    first.send(index + 1, 'A', 1, fields);
    return application;
  });
  bench.connect('a');
  first.link.closed();
  assert.deepEqual(connectionsAt(second), [4]);
  bench.pass(50);
  assert.deepEqual(connectionsAt(second), [4, 3]);
  bench.pass(10_000);
  assert.deepEqual(connectionsAt(second), [4, 3, 2]);
  idle?.connection.receive('b');
  assert.partialDeepStrictEqual(second.stream(4), {
    input: 'b',
    opening: { connection: 1, isSettled: true },
  });
  assert.equal(second.stream(1).opening.isSettled, undefined, 'a request that was sent may have run');
});

test('the renewal confirms the replies of idle connections', () => {
  const bench = new GatewayBench();
  const [first, second] = bench.replicas;
  bench.connect('abc');
  first.send(1, 'A', 3);
  first.link.closed();
  bench.pass(50);
  assert.deepEqual([second.streams.size, second.answers], [0, [[[1, 3]]]]);
});

test('an idle connection follows a new leader only when it is used', () => {
  const bench = new GatewayBench();
  const [first, , third] = bench.replicas;
  const { connection } = bench.connect();
  bench.pass(2_000);
  bench.report({ leader: 3, ballot: { round: 2, replica: 3 } });
  bench.pass(5_000);
  assert.equal(third.streams.size, 0);
  connection.receive('a');
  first.send(1, 'A', 1);
  bench.pass(50);
  assert.equal(third.streams.size, 1);
});

test('new connections avoid a replica that is nearly full, and try all replicas if each is', () => {
  const bench = new GatewayBench();
  const [first, second, third] = bench.replicas;
  first.report({ isNearlyFull: true });
  bench.connect('a');
  bench.pass(5_000);
  assert.deepEqual(bench.replicas.map(connectionsAt), [[], [1], []]);
  bench.report({ isNearlyFull: true });
  bench.connect('a');
  first.link.detach(1, 'too many clients');
  second.link.detach(2, 'too many clients');
  bench.pass(50);
  assert.deepEqual([first, second, third].map(connectionsAt), [[2], [1, 2], [2]]);
});
