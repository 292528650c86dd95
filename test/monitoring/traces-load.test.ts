/**
 * Bursts of traced requests, as a busy replica reports them. The exporter and the collector are real, but the
 * requests are simulated.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { INTERNAL } from '../../node/src/kv/wrappers/internal-codes.ts';
import { ExportedTraces } from '../../node/src/observe/trace/exported-traces.ts';
import { openTracing } from '../../node/src/observe/trace/open-tracing.ts';
import type { RequestTrace } from '../../node/src/observe/trace/traced-replica.ts';
import { Collector } from '../testing/collector.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { freePort } from '../../node/lib/net/free-port.ts';

/** The maximum number of requests that are traced at a time. All of them may complete in one turn. */
const BURST = 1_000;
const BURSTS = 4;
/** One span for the request, and one for each of its phases. */
const SPANS = 6;

function story(): RequestTrace {
  const nowMs = performance.now();
  return {
    command: 'SET',
    kind: 'write',
    traceparent: undefined,
    outcome: 'ok',
    role: 'leader',
    ballot: { round: 1, replica: 1 },
    slot: 7,
    arrivedMs: nowMs - 5,
    submittedMs: nowMs - 4,
    acceptedMs: nowMs - 3,
    durableMs: nowMs - 2,
    chosenMs: nowMs - 1,
    answeredMs: nowMs,
  };
}

test('requests that are answered all at once are traced whole, burst after burst', async (t) => {
  const collector = await Collector.start(t);
  const lost: string[] = [];
  const traces = new ExportedTraces({
    url: `${collector.endpoint}/v1/traces`,
    replica: '000000000001',
    release: '0.1.0',
    attributes: { 'service.name': 'orders' },
    lost: (text) => lost.push(text),
  });
  for (let burst = 1; burst <= BURSTS; burst += 1) {
    for (let count = 0; count < BURST; count += 1) traces.record(story());
    await eventually(
      () => `the spans of burst ${burst} are there: ${collector.spans.length}; ${lost.join('; ')}`,
      () => (collector.spans.length === burst * BURST * SPANS ? true : undefined),
    );
  }
  await new Promise<void>((resolve) => traces.close(resolve));
  assert.deepEqual(lost, []);
  assert.partialDeepStrictEqual(collector.spans[0]?.resource, {
    'service.name': 'orders',
    'service.instance.id': '000000000001',
  });
});

test('every span that is lost is counted, at once and when the replica ends', async () => {
  const lost: string[] = [];
  const url = `http://127.0.0.1:${await freePort()}/v1/traces`;
  const traces = new ExportedTraces({
    url,
    replica: '000000000001',
    release: '0.1.0',
    attributes: {},
    lost: (text) => lost.push(text),
  });
  for (let burst = 0; burst < BURSTS; burst += 1) {
    for (let count = 0; count < BURST; count += 1) traces.record(story());
  }
  await eventually('the loss is told', () => (lost.length > 0 ? true : undefined));
  await new Promise<void>((resolve) => traces.close(resolve));
  const counts = lost.map((text) => Number(/^dropped (\d+) spans: the export /.exec(text)?.[1]));
  assert.equal(
    counts.reduce((sum, count) => sum + count, 0),
    BURSTS * BURST * SPANS,
    lost.join('\n'),
  );
});

test('requests that are not traced because too many are at that moment are counted', async () => {
  const lost: string[] = [];
  const traces = await openTracing({
    url: `http://127.0.0.1:${await freePort()}/v1/traces`,
    sampling: { ratio: 1, followsParent: true },
    attributes: {},
    release: '0.1.0',
    random: () => 0,
    lost: (text) => lost.push(text),
  });
  const replica = new StoreReplica('later');
  // The replica never replies.
  replica.write = () => undefined;
  const traced = traces.around(replica, 1);
  const sink = { settle: () => undefined };
  for (let token = 0; token < BURST + 7; token += 1) traced.write(INTERNAL.nop, [], sink, token);
  await new Promise<void>((resolve) => traces.close(resolve));
  assert.match(lost.join('\n'), /^did not trace 7 requests: /);
});
