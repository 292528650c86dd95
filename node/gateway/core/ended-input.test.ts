import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GatewayBench } from './testing/gateway-bench.ts';

const INCR = 'INCR n\r\n';
const POP = 'BRPOP q 0\r\n';
const REFUSAL = /-CLUSTERDOWN [^\r]*was not executed[^\r]*\r\n/g;

function inputsOf(bench: GatewayBench): string[] {
  return bench.replicas
    .flatMap(({ streams }) => [...streams.values()].map(({ input }) => input))
    .filter(Boolean);
}

test('requests that were held without a quorum are refused at the end of the input, and never sent', () => {
  const bench = new GatewayBench();
  const pooled = bench.connect();
  bench.report({ hasQuorum: false });
  const applications = [pooled, bench.connect()];
  for (const { connection } of applications) connection.receive(`${INCR}\r\n${POP}PING\r\n*2\r\n$4\r\nINCR`);
  bench.pass(2_000);
  for (const { connection } of applications) connection.finish();
  for (const { output, isClosed } of applications)
    assert.deepEqual([output.replaceAll(REFUSAL, '-'), isClosed], ['---', true]);
  bench.report({ hasQuorum: true });
  bench.pass(1_000);
  assert.deepEqual([inputsOf(bench), bench.gateway.budget.usedBytes], [[], 0]);
});

test('the end of the input is noticed behind a large request that is held', () => {
  const bench = new GatewayBench();
  bench.report({ hasQuorum: false });
  assert.equal(bench.connect(`*2\r\n$4\r\nECHO\r\n$500000\r\n${'x'.repeat(500_000)}\r\n`).isPaused, false);
});

test('requests that were sent get their replies before those that are refused', () => {
  const bench = new GatewayBench();
  const [leader, follower] = bench.replicas;
  const application = bench.connect(`${INCR}IN`);
  bench.report({ hasQuorum: false });
  application.connection.receive(`CR n\r\n${INCR}`);
  bench.pass(2_000);
  application.connection.finish();
  assert.deepEqual(leader.stream(1).signals, ['abandon']);
  follower.report({ hasQuorum: true });
  assert.partialDeepStrictEqual(follower.stream(1), { input: INCR, signals: ['finish'] });
  follower.send(1, ':1\r\n', INCR.length, { isResumable: false });
  follower.link.end(1, 'the input has ended');
  assert.deepEqual([application.output.replaceAll(REFUSAL, '-'), application.isClosed], [':1\r\n--', true]);
});

test('a client that sends and closes during an election has its requests run, up to the first pop', () => {
  const bench = new GatewayBench();
  bench.report({ hasQuorum: false });
  bench.connect(`${INCR}${POP}${INCR}`).connection.closed();
  bench.pass(500);
  bench.report({ hasQuorum: true });
  assert.deepEqual(inputsOf(bench), [INCR]);
});

test('a pop that never blocks is withdrawn only if its client has waited for it', () => {
  for (const [waitedMs, inputs] of [
    [0, [`${INCR}LPOP q\r\n`]],
    [2_000, [INCR]],
  ] as const) {
    const bench = new GatewayBench();
    bench.report({ version: 8 });
    const application = bench.connect(`${INCR}LPOP q\r\n`);
    bench.pass(waitedMs);
    application.connection.finish();
    assert.equal(inputsOf(bench).includes(inputs[0]), true);
    assert.equal(bench.replicas[0].stream(1).signals.includes('abandon'), waitedMs > 0);
  }
});

test('after the end of the input, a pop is not sent again, unless it is part of a transaction', () => {
  const transaction = `MULTI\r\n${POP}EXEC\r\n`;
  for (const [input, repeated] of [
    [POP, []],
    [`${INCR}PXKV.ONCE session 1 BLMOVE q r LEFT LEFT 0\r\n${INCR}`, [INCR]],
    [`${transaction}${POP}`, [transaction]],
  ] as const) {
    const bench = new GatewayBench();
    const application = bench.connect(input);
    application.connection.finish();
    bench.replicas[0].link.closed();
    assert.deepEqual(inputsOf(bench), [input, ...repeated]);
    assert.equal(application.output, '', 'the pop may have run, so it is not refused');
  }
});

test('a connection whose input has ended closes if its replica fails after the last reply', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const application = bench.connect(INCR);
  application.connection.finish();
  leader.send(1, ':1\r\n', INCR.length);
  leader.link.closed();
  assert.deepEqual([application.output, application.isClosed], [':1\r\n', true]);
});
