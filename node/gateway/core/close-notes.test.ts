import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GatewayBench } from './testing/gateway-bench.ts';

const POP = 'BRPOP jobs 0\r\n';
const JOB = '*2\r\n$4\r\njobs\r\n$1\r\na\r\n';

test('a client that half-closes behind a pop gets a prompt reply, which counts as written', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect(POP);
  application.connection.finish();
  bench.pass(200);
  leader.send(1, JOB, POP.length);
  leader.link.end(1, 'the input has ended');
  bench.pass(50);
  assert.equal(application.output, JOB);
  assert.deepEqual(leader.notes, [[{ connection: 1, written: POP.length, isUncertain: false }]]);
});

test('a late reply is not written after the input has ended', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect(POP);
  bench.pass(500);
  application.connection.finish();
  leader.send(1, JOB, POP.length);
  bench.pass(50);
  assert.deepEqual([application.output, application.isClosed], ['', true]);
  assert.deepEqual(leader.notes, [[{ connection: 1, written: 0, isUncertain: false }]]);
});

test('a pop that is read together with the end of its input after a pause is late', () => {
  const bench = new GatewayBench();
  bench.nowMs += 5_000;
  bench.pass(50);
  const application = bench.connect(POP);
  application.connection.finish();
  assert.deepEqual([application.output, application.isClosed], ['', true]);
});

test('a reply that is discarded for a closed socket does not count as written', () => {
  const bench = new GatewayBench();
  const [leader, follower] = bench.replicas;
  const write = 'INCR n\r\n';
  bench.connect(write + POP).connection.closed();
  leader.send(1, `:1\r\n${JOB}`, write.length + POP.length);
  assert.equal(follower.stream(1).input, write);
  follower.send(1, ':1\r\n', write.length);
  bench.pass(50);
  assert.deepEqual(leader.notes, [[{ connection: 1, written: write.length, isUncertain: false }]]);
});

test('a note is repeated, and its connection renewed, until a replica has applied it', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect(POP);
  application.connection.closed();
  bench.gateway.drain();
  bench.pass(6_000);
  assert.ok(leader.notes.length > 10);
  assert.deepEqual([leader.renewals.at(-1), bench.gateway.isDrained], [[1, [[1, 1]]], false]);
  leader.link.noted([1]);
  leader.notes.length = 0;
  bench.pass(6_000);
  assert.deepEqual([leader.notes, leader.renewals.at(-1), bench.gateway.isDrained], [[], [1, []], true]);
});

test('a reply that has partly passed through makes the note uncertain', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect(POP);
  leader.send(1, '', 0, { isResumable: false });
  leader.send(1, JOB);
  application.connection.closed();
  bench.pass(50);
  assert.deepEqual(leader.notes, [[{ connection: 1, written: 0, isUncertain: true }]]);
});

test('a half-closed client keeps its stream while a long reply passes through', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const input = `GET long\r\n${POP}`;
  const application = bench.connect(input);
  leader.send(1, '', 0, { isResumable: false });
  leader.send(1, '$4\r\nlo');
  application.connection.finish();
  bench.pass(1_000);
  leader.send(1, `ng\r\n${JOB}`, input.length);
  assert.equal(application.output, `$4\r\nlong\r\n${JOB}`);
});
