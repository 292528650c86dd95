import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { test } from 'node:test';
import { type ExportResult, ExportResultCode } from '@opentelemetry/core';
import type { ReadableSpan } from '@opentelemetry/sdk-trace';
import { EXPORTS_MAX, SpanQueue } from './span-queue.ts';

const SPAN = {} as ReadableSpan;

/** A collector that responds only when the test tells it to. */
function slowCollector() {
  const waiting: { readonly spans: number; readonly answer: (result: ExportResult) => void }[] = [];
  const exporter = {
    export: (spans: ReadableSpan[], answer: (result: ExportResult) => void) =>
      void waiting.push({ spans: spans.length, answer }),
    shutdown: async () => undefined,
  };
  return { waiting, exporter };
}

test('SpanQueue sends one batch per turn, limits the batches in flight, and counts the spans that it drops', async () => {
  const { waiting, exporter } = slowCollector();
  let lost = 0;
  const queue = new SpanQueue(exporter, (spans) => (lost += spans));
  for (let count = 0; count < 20_000; count += 1) queue.onEnd(SPAN);
  assert.equal(waiting.length, 0, 'nothing is written down in the turn of the replica');
  for (let turns = 1; turns <= EXPORTS_MAX; turns += 1) {
    await turn();
    assert.equal(waiting.length, turns);
  }
  await turn();
  assert.equal(waiting.length, EXPORTS_MAX);
  assert.equal(lost + queue.held, 20_000);

  let sent = 0;
  const flushed = queue.forceFlush();
  while (queue.held > 0) {
    const { spans, answer } = waiting.shift() ?? assert.fail('it sends on');
    sent += spans;
    answer({ code: sent === spans ? ExportResultCode.FAILED : ExportResultCode.SUCCESS });
    await turn();
  }
  await flushed;
  assert.equal(lost, 20_000 - sent + 512, 'what was refused is lost as well');
});
