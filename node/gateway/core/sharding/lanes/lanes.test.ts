import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LinkStatus } from '../../../../lib/gateway-protocol/frames.ts';
import { request } from '../../../../src/servers/resp/testing/raw-client.ts';
import { GatewayBench, PlayedReplica } from '../../testing/gateway-bench.ts';

// The keys b and c are in the lower half of the hash slots, and a and d are in the upper half.
const SLOT_OF_A = 15_495;
const SETTINGS = { dividesCommands: true, ordersBySlot: true };
const LOWER = { shard: { number: 0, slots: { first: 0, last: 8191 }, count: 2 } };
const WHOLE = { shard: { ...LOWER.shard, slots: { first: 0, last: 16_383 } } };
const UPPER = {
  id: 1,
  cluster: 'upper',
  shard: { number: 1, slots: { first: 8192, last: 16_383 }, count: 2 },
};
const INVALIDATION = '>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n';

function twoShards(first: Partial<LinkStatus> = {}, second: Partial<LinkStatus> = {}) {
  const bench = new GatewayBench();
  bench.report({ ...LOWER, ...SETTINGS, ...first });
  const upper = new PlayedReplica(bench.gateway, { ...UPPER, ...second }, false);
  const pass = (timeMs: number): void => {
    for (const endMs = bench.nowMs + timeMs; bench.nowMs < endMs; upper.report({})) bench.pass(50);
  };
  return { bench, lower: bench.replicas[0], upper, pass };
}

function lastStream({ streams }: PlayedReplica) {
  return { number: streams.size, ...(streams.get(streams.size) ?? assert.fail('no stream was opened')) };
}

/** Sends output on the replica's last stream, with a checkpoint after `bytes` of the stream's input. */
function answer(replica: PlayedReplica, output: string, bytes = lastStream(replica).input.length): void {
  const { number, opening } = lastStream(replica);
  replica.send(number, output, opening.answered + bytes);
}

test('an invalidation does not overtake a reply that waits for another shard', () => {
  const { bench, lower, upper, pass } = twoShards();
  const application = bench.connect('GET b\nGET a\n');
  answer(upper, `${INVALIDATION}$3\r\nold\r\n${INVALIDATION}`);
  pass(200);
  answer(upper, INVALIDATION);
  assert.equal(application.output, INVALIDATION);
  answer(lower, '_\r\n');
  assert.equal(application.output, `${INVALIDATION}_\r\n$3\r\nold\r\n${INVALIDATION}${INVALIDATION}`);
});

test('a hash slot stays in its lane after a split, and what is redirected keeps its order', () => {
  const { bench, lower, upper } = twoShards(WHOLE, { role: 'standby' });
  const application = bench.connect('INCR a\nINCR b\n');
  bench.report(LOWER);
  upper.report({ role: 'primary' });
  application.connection.receive('DECR a\nINCR d\n');
  assert.deepEqual(
    [lastStream(lower).input, lastStream(upper).input],
    ['INCR a\nINCR b\nDECR a\n', 'INCR d\n'],
  );
  lower.link.redirect(lastStream(lower).number, SLOT_OF_A);
  assert.deepEqual(
    [lastStream(lower).input, lastStream(upper).input],
    ['INCR b\n', 'INCR d\nINCR a\nDECR a\n'],
  );
  answer(upper, ':4\r\n:1\r\n:3\r\n');
  answer(lower, ':2\r\n');
  assert.equal(application.output, ':1\r\n:2\r\n:3\r\n:4\r\n');
});

test('only the lane of the oldest request may receive a reply of any size', () => {
  const { bench, lower, upper, pass } = twoShards();
  const application = bench.connect(`GET b\n${'GET a\n'.repeat(100)}`);
  const value = `$50000\r\n${'x'.repeat(50_000)}\r\n`;
  let replies = 0;
  while (lastStream(upper).credit > 0) answer(upper, value, 6 * (replies += 1));
  assert.ok(replies < 50, `${replies} replies wait in memory`);
  const { number } = lastStream(lower);
  lower.send(number, '$6000000\r\n');
  for (let piece = 0; piece < 100; piece += 1) {
    pass(50);
    assert.ok(lastStream(lower).credit > 0);
    lower.send(number, 'y'.repeat(60_000));
  }
  answer(lower, '\r\n');
  assert.deepEqual([application.output.length, bench.closings], [6_000_012 + replies * value.length, []]);
});

test('a shard that redirects a part forever closes the connection at the quorum timeout', () => {
  const { bench, lower, upper, pass } = twoShards();
  bench.connect('MGET b a\n');
  answer(lower, '*1\r\n_\r\n');
  while (bench.closings.length === 0 && bench.nowMs < 60_000) {
    upper.link.redirect(lastStream(upper).number, SLOT_OF_A);
    pass(50);
  }
  assert.deepEqual([bench.closings, bench.gateway.budget.usedBytes], [['quorum_timeout'], 0]);
});

test('a client may take its time to send a command that is to be divided', () => {
  const { bench, lower, upper, pass } = twoShards();
  const command = request('MSET', 'a', 'x'.repeat(100_000), 'b', 'y');
  const application = bench.connect(command.slice(0, 70_000));
  pass(40_000);
  assert.deepEqual([application.isPaused, lastStream(lower).input, bench.closings], [false, '', []]);
  application.connection.receive(command.slice(70_000));
  assert.equal(lastStream(lower).input, request('MSET', 'b', 'y'));
  assert.ok(lastStream(upper).input.startsWith('*3\r\n$4\r\nMSET\r\n$1\r\na\r\n$100000\r\n'));
});

test('each part of a divided JSON command has the paths of its keys', () => {
  for (const [line, forLower, forUpper] of [
    ['JSON.MGET a b {a}c $.x', 'JSON.MGET b $.x', 'JSON.MGET a {a}c $.x'],
    ['JSON.MSET a $ 1 b $.x 2', 'JSON.MSET b $.x 2', 'JSON.MSET a $ 1'],
  ] as const) {
    const { bench, lower, upper } = twoShards();
    bench.connect(request(...line.split(' ')));
    assert.equal(lastStream(lower).input, request(...forLower.split(' ')));
    assert.equal(lastStream(upper).input, request(...forUpper.split(' ')));
  }
});

test('a stopping gateway delivers the replies to all requests that its lanes have sent, and sends no more', () => {
  const { bench, lower, upper, pass } = twoShards();
  const application = bench.connect('INCR b\nINCR a\n');
  bench.gateway.drain();
  application.connection.receive('MSET c 1 d 1\n');
  answer(upper, ':2\r\n');
  pass(3_000);
  assert.deepEqual(bench.closings, []);
  answer(lower, ':1\r\n');
  assert.deepEqual([application.output, bench.closings], [':1\r\n:2\r\n', ['shutdown']]);
  assert.deepEqual([lastStream(lower).input, lastStream(upper).input], ['INCR b\n', 'INCR a\n']);
});

test('a gateway reports slowed pipelines for a minute', () => {
  const { bench, lower, upper, pass } = twoShards({ ordersBySlot: false });
  const application = bench.connect('GET b\nGET a\n'.repeat(20));
  for (let count = 1; count <= 40; count += 1) (count % 2 === 1 ? lower : upper).send(1, '_\r\n', 6 * count);
  assert.equal(application.output, '_\r\n'.repeat(40));
  pass(90_000);
  assert.equal(lower.slowedReports, 12);
});

test('the next request waits for all parts of a divided command', () => {
  const { bench, lower, upper } = twoShards({ ordersBySlot: false });
  const application = bench.connect('DEL a b\nDEL c d\n');
  answer(lower, ':1\r\n');
  assert.deepEqual(
    [lastStream(lower).input, lastStream(upper).input],
    [request('DEL', 'b'), request('DEL', 'a')],
  );
  answer(upper, ':1\r\n');
  assert.deepEqual(
    [application.output, lastStream(lower).input],
    [':2\r\n', request('DEL', 'b') + request('DEL', 'c')],
  );
});

test('a divided write succeeds only if all of its parts do', () => {
  for (const [command, lowerReply, upperReply, expected] of [
    ['MSET a 1 b 1', '+OK', '+OK', '+OK'],
    ['MSET a 1 b 1', '+OK', '-OOM', '-UNKNOWNOUTCOME'],
    ['MSET a 1 b 1', '-OOM', '-OOM', '-OOM'],
    ['DEL a b', '-NOPERM', ':1', '-UNKNOWNOUTCOME'],
    ['DEL a b', '-NOPERM', ':0', '-NOPERM'],
    ['EXISTS a b', '-NOPERM', ':1', '-NOPERM'],
  ]) {
    const { bench, lower, upper } = twoShards();
    const application = bench.connect(`${command}\n`);
    answer(lower, `${lowerReply}\r\n`);
    answer(upper, `${upperReply}\r\n`);
    assert.equal(/^\S+/.exec(application.output)?.[0], expected, `${command}: ${lowerReply} ${upperReply}`);
  }
});

test('redirected parts go before those that are waiting for a shard', () => {
  const { bench, lower, upper } = twoShards(WHOLE, { role: 'standby' });
  const application = bench.connect('PING\n');
  lower.send(1, '+PONG\r\n', 5, { state: JSON.stringify({ user: 'default' }) });
  application.connection.receive('INCR a\nINCR b\n');
  bench.report(LOWER);
  application.connection.receive('INCR d\nDECR a\n');
  lower.link.redirect(lastStream(lower).number, SLOT_OF_A);
  upper.report({ role: 'primary' });
  assert.equal(lastStream(upper).input, 'INCR a\nINCR d\nDECR a\n');
});

test('commands that never arrive whole do not take more than the buffers', () => {
  const { bench, pass } = twoShards();
  const { budget } = bench.gateway;
  const applications = Array.from({ length: 20 }, () =>
    bench.connect('*5\r\n$4\r\nMSET\r\n$1\r\na\r\n$900000\r\n'),
  );
  const chunks = new Map(applications.map((application) => [application, 14]));
  for (let round = 0; round < 150; round += 1) {
    for (const [application, left] of chunks) {
      if (application.isPaused || left === 0) continue;
      application.connection.receive('x'.repeat(60_000));
      chunks.set(application, left - 1);
    }
    pass(50);
    assert.ok(budget.usedBytes < 1.25 * budget.limitBytes, `${budget.usedBytes} bytes are held`);
  }
});

test('a message does not wait for a reply, because the next one may come from another shard', () => {
  const { bench, upper } = twoShards();
  const application = bench.connect('MGET a b\n');
  const message = '>3\r\n$8\r\nsmessage\r\n$1\r\na\r\n$1\r\n1\r\n';
  answer(upper, `*1\r\n_\r\n${message}`);
  assert.equal(application.output, message);
});
