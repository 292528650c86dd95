import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCommands } from '../../../lib/redis/encode-commands.ts';
import { GatewayBench, type PlayedApplication } from '../testing/gateway-bench.ts';

const INCR = 'INCR n\r\n';
const POP = 'BRPOP q 0\r\n';
const TIMEOUT_MS = 1_000;

/** A gateway whose first replica answers when the test says so. */
class Bench extends GatewayBench {
  get lastStream(): number {
    return this.replicas[0].streams.size;
  }

  /** Sends the input, and waits for a reply in vain. */
  abandon(input: string, replies = '', answered = 0): { application: PlayedApplication; stream: number } {
    const application = this.connect();
    const stream = this.lastStream;
    this.replicas[0].link.credit(stream, input.length);
    application.connection.receive(input);
    this.replicas[0].send(stream, replies, answered);
    this.pass(TIMEOUT_MS);
    application.connection.finish();
    return { application, stream };
  }

  /** The same, but the requests run afterwards. */
  abandonAndRun(input: string): void {
    const { stream } = this.abandon(input);
    this.answer(stream, input.length);
  }

  answer(stream: number, answered: number): void {
    this.replicas[0].send(stream, ':1\r\n', answered);
    this.replicas[0].link.end(stream, 'the input has ended');
  }

  /** Returns what reaches the replica, with a short form for each refusal. */
  retry(input: string): string {
    const application = this.connect();
    const stream = this.lastStream;
    this.replicas[0].link.credit(stream, input.length + 1_000);
    for (let at = 0; at < input.length; at += 7_000)
      application.connection.receive(input.slice(at, at + 7_000));
    this.pass(200);
    return this.inputOf(stream);
  }

  inputOf(stream: number): string {
    return this.replicas[0]
      .stream(stream)
      .input.replaceAll(/\*3\r\n\$4\r\n(ECHO|EXEC)\r\n\$12\r\nPXKV\.RETRIED\r\n\$28\r\n.{28}\r\n/g, '<$1>');
  }
}

test('a retry waits for the first attempt, and only one is refused if that has run', () => {
  const bench = new Bench();
  const { stream } = bench.abandon(INCR);
  assert.equal(bench.retry(`GET n\r\n${INCR}PING\r\n`), 'GET n\r\n');
  const retried = bench.lastStream;
  assert.equal(bench.retry('INCR other\r\n'), 'INCR other\r\n');
  bench.answer(stream, INCR.length);
  bench.pass(50);
  assert.equal(bench.inputOf(retried), 'GET n\r\n<ECHO>PING\r\n');
  assert.equal(bench.retry(INCR), INCR);
});

test('the retry of a pipeline runs exactly the writes that have not run', () => {
  const bench = new Bench();
  const pipeline = 'INCR a\r\nGET a\r\nMULTI\r\nINCR b\r\nEXEC\r\nINCR c\r\n';
  const { application, stream } = bench.abandon(pipeline, ':1\r\n', 'INCR a\r\n'.length);
  bench.replicas[0].link.detach(stream, 'it is stopping');
  const [, second] = bench.replicas;
  assert.equal(second.stream(1).opening.isAbandoned, true);
  second.send(1, '(4 replies)', pipeline.indexOf('INCR c'));
  second.link.redirect(1, 0);
  assert.match(application.output, /^:1\r\n\(4 replies\)-CLUSTERDOWN .* not executed .*\r\n$/);
  assert.equal(bench.retry(pipeline), '<ECHO>GET a\r\nMULTI\r\nINCR b\r\n<EXEC>INCR c\r\n');
});

test('a long write is recognized, and none of it is sent', () => {
  const bench = new Bench();
  const [long, other] = ['a', 'b'].map((letter) => encodeCommands([['RPUSH', 'q', letter.repeat(200_000)]]));
  bench.abandonAndRun(long as string);
  assert.ok(bench.retry(other as string) === other);
  assert.equal(bench.retry(`${long}PING\r\n`), '<ECHO>PING\r\n');
});

test('a refusal that its client has not got is repeated', () => {
  const bench = new Bench();
  bench.abandonAndRun(INCR);
  const { stream } = bench.abandon(INCR);
  assert.equal(bench.inputOf(stream), '<ECHO>');
  bench.answer(stream, bench.replicas[0].stream(stream).input.length);
  assert.equal(bench.retry(INCR), '<ECHO>');
});

test('a retry that is given up while it waits never runs', () => {
  const bench = new Bench();
  const first = bench.abandon(INCR);
  const second = bench.abandon(INCR);
  assert.equal(bench.inputOf(second.stream), '');
  assert.match(second.application.output, /^-CLUSTERDOWN/);
  bench.answer(first.stream, INCR.length);
  assert.equal(bench.retry(INCR), '<ECHO>');
});

test('a write to another database is no retry', () => {
  const bench = new Bench();
  bench.abandonAndRun(INCR);
  assert.equal(bench.retry(`SELECT 1\r\n${INCR}`), 'SELECT 1\r\n');
  bench.replicas[0].send(bench.lastStream, '+OK\r\n', 10, { state: '{"user":"default","database":1}' });
  bench.pass(50);
  assert.equal(bench.inputOf(bench.lastStream), `SELECT 1\r\n${INCR}`);
  assert.equal(bench.retry(INCR), '<ECHO>');
});

test('a client that sends and leaves neither abandons a write nor retries one', () => {
  const bench = new Bench();
  bench.connect(INCR).connection.finish();
  bench.pass(TIMEOUT_MS);
  bench.answer(bench.lastStream, INCR.length);
  assert.equal(bench.gateway.abandoned.size, 0);
  bench.abandonAndRun(INCR);
  bench.connect(INCR).connection.finish();
  assert.equal(bench.inputOf(bench.lastStream), INCR);
  assert.equal(bench.retry(INCR), '<ECHO>');
});

test('reads, blocking commands and writes with a session of their own are never refused', () => {
  for (const input of ['GET n', 'MULTI\r\nGET n\r\nEXEC', 'BLMOVE a b LEFT LEFT 1', 'PXKV.ONCE s 1 INCR n']) {
    const bench = new Bench();
    bench.abandonAndRun(`${input}\r\n`);
    assert.equal(bench.retry(`${input}\r\n`), `${input}\r\n`);
  }
});

test('a write whose connection the gateway has closed is refused, however long the outage lasts', () => {
  for (const [laterMs, expected] of [
    [29_000, '<ECHO>'],
    [30_000, INCR],
  ] as const) {
    const bench = new Bench();
    const application = bench.connect(INCR);
    bench.report({ hasQuorum: false });
    bench.pass(100_000);
    assert.ok(application.isClosed);
    bench.report({ hasQuorum: true });
    bench.pass(laterMs);
    assert.equal(bench.retry(INCR), expected);
  }
});

test('after a pause of the gateway, a retry is recognized although it is read before the end of the first attempt', () => {
  let unreadMs = TIMEOUT_MS;
  const bench = new Bench({ unreadMs: () => unreadMs });
  const first = bench.connect(INCR);
  bench.connect(INCR);
  first.connection.finish();
  unreadMs = 0;
  bench.answer(1, INCR.length);
  bench.pass(100);
  assert.deepEqual([bench.inputOf(1), bench.inputOf(2)], [INCR, '<ECHO>']);
});

test('after a pause of the gateway, a retry is recognized although the first attempt is answered before any tick', () => {
  let unreadMs = 0;
  const bench = new Bench({ unreadMs: () => unreadMs });
  const first = bench.connect(INCR);
  unreadMs = TIMEOUT_MS;
  bench.replicas[0].send(1, ':1\r\n', INCR.length);
  bench.connect(INCR);
  first.connection.closed();
  unreadMs = 0;
  bench.pass(200);
  assert.equal(bench.inputOf(2), '<ECHO>');
});

test('the retry of a pop is refused only if its elements do not return', () => {
  const bench = new Bench();
  bench.report({ version: 8 });
  bench.abandon('LPOP a\r\nLPOP b\r\n', '$1\r\nx\r\n', 'LPOP a\r\n'.length);
  bench.pass(50);
  assert.equal(bench.retry('LPOP a\r\nLPOP b\r\n'), '<ECHO>LPOP b\r\n');
});

test('the elements of a late reply return only if its client has provably not read them', () => {
  const pop = 'BRPOP q 0\r\n';
  for (const [events, written] of [
    [['finish', 'closed'], 0],
    [['finish'], pop.length],
    [['closed'], pop.length],
  ] as const) {
    const bench = new Bench();
    const [replica] = bench.replicas;
    const application = bench.connect(pop);
    replica.send(1, '', 0, { isBlocked: true });
    bench.pass(5_000);
    replica.send(1, '*2\r\n$1\r\nq\r\n$3\r\njob\r\n', pop.length, { wantsConfirmation: true });
    for (const event of events) {
      application.connection[event]();
      bench.pass(100);
    }
    bench.pass(1_000);
    assert.equal(replica.notes.at(-1)?.[0]?.written, written);
    assert.equal(replica.stream(1).confirmed, 1);
  }
});

/** The first connection gets a job that awaits a receipt. */
function withJob(): { bench: Bench; worker: PlayedApplication; confirmed: () => number } {
  const bench = new Bench();
  const [replica] = bench.replicas;
  const worker = bench.connect(POP);
  replica.send(1, '*2\r\n$1\r\nq\r\n$3\r\njob\r\n', POP.length, {
    wantsConfirmation: true,
    awaitsReceipt: true,
  });
  return { bench, worker, confirmed: () => replica.stream(1).confirmed };
}

test('a job that awaits a receipt is confirmed by the next request, or after half a second', () => {
  const [prompt, busy] = [withJob(), withJob()];
  for (const { bench } of [prompt, busy]) bench.pass(300);
  assert.deepEqual([prompt.confirmed(), busy.confirmed()], [0, 0]);
  prompt.worker.connection.receive(POP);
  busy.bench.pass(300);
  assert.deepEqual([prompt.confirmed(), busy.confirmed()], [1, 1]);
});

test('a job returns if its worker leaves while the request that records it is waiting', () => {
  for (const [isRecorded, written] of [
    [true, POP.length],
    [false, 0],
  ] as const) {
    const { bench, worker, confirmed } = withJob();
    const [replica] = bench.replicas;
    bench.connect(INCR);
    bench.pass(10_000);
    assert.equal(confirmed(), 0);
    if (isRecorded) replica.send(2, ':1\r\n', INCR.length);
    bench.pass(1_000);
    worker.connection.finish();
    bench.pass(1_000);
    assert.equal(replica.notes.at(-1)?.[0]?.written, written);
  }
});

test('of several attempts that a pause of the gateway has hidden, only the first runs', () => {
  const bench = new Bench({ unreadMs: () => TIMEOUT_MS });
  for (const { connection } of [bench.connect(INCR), bench.connect(INCR)]) connection.finish();
  assert.deepEqual([bench.inputOf(1), bench.inputOf(2)], [INCR, '']);
});

test('a gateway that has read nothing for lack of memory treats that time like a pause', () => {
  const bench = new Bench();
  const { budget } = bench.gateway;
  const hog = bench.connect('x'.repeat(budget.limitBytes));
  bench.pass(TIMEOUT_MS);
  assert.ok(budget.isExhausted);
  hog.connection.destroy('memory', 'it holds the most');
  const first = bench.connect(INCR);
  bench.connect(INCR);
  first.connection.finish();
  bench.answer(2, INCR.length);
  bench.pass(100);
  assert.deepEqual([bench.inputOf(2), bench.inputOf(3)], [INCR, '<ECHO>']);
});

test('a late reply that its client has not read is remembered although memory is scarce', () => {
  const bench = new Bench();
  const first = bench.connect(INCR);
  bench.connect('x'.repeat(bench.gateway.budget.limitBytes / 2));
  bench.pass(TIMEOUT_MS);
  assert.ok(bench.gateway.budget.isScarce);
  bench.replicas[0].send(1, ':1\r\n', INCR.length);
  first.connection.closed();
  assert.equal(bench.retry(INCR), '<ECHO>');
});

test('a write may be retried if the replica has ended its idle connection instead of resuming it', () => {
  const bench = new Bench();
  const [first, second] = bench.replicas;
  const application = bench.connect('PING\r\n');
  first.send(1, '+PONG\r\n', 6);
  first.link.detach(1, 'it is stopping');
  application.connection.receive(INCR);
  assert.equal(second.stream(1).input, INCR);
  second.link.end(1, 'the session of the connection has ended or expired');
  assert.equal(bench.retry(INCR), INCR);
});

test('before cluster version 8, the retry of a pop that never blocks is refused, because nothing returns', () => {
  const bench = new Bench();
  bench.abandonAndRun('LPOP a\r\n');
  assert.equal(bench.retry('LPOP a\r\n'), '<ECHO>');
});

test('a write waits for an identical one whose client is not being read, and runs if that client stays', () => {
  const bench = new Bench();
  const input = INCR + 'PING\r\n'.repeat(20_000);
  const unread = bench.connect(input);
  bench.pass(TIMEOUT_MS);
  assert.ok(unread.isPaused);
  assert.equal(bench.retry(INCR), '');
  bench.replicas[0].link.credit(1, input.length);
  bench.pass(200);
  assert.equal(bench.inputOf(2), INCR);
});
