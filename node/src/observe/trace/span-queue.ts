/**
 * Exports spans in batches. Several batches can be in flight, so that a slow response does not delay the
 * others. The queue is bounded, and spans that do not fit or that the collector does not accept are dropped
 * and counted.
 */
import { type ExportResult, ExportResultCode } from '@opentelemetry/core';
import type { ReadableSpan, SpanExporter, SpanProcessor } from '@opentelemetry/sdk-trace';

/**
 * A span takes about 1 KiB. One turn can complete 1,000 traced requests of six spans each, and the queue
 * holds a few such turns.
 */
const QUEUED_MAX = 16_384;
const BATCH_MAX = 512;
/** The limit for batches in flight. With a latency of 100 ms, it allows 40,000 spans a second. */
export const EXPORTS_MAX = 8;
/** A partial batch is sent after this delay. */
const DELAY_MS = 1_000;

/** `reason` is why the export failed, or undefined if the queue was full. */
export type OnDropped = (spans: number, reason: Error | undefined) => void;

export class SpanQueue implements SpanProcessor {
  readonly #exporter: SpanExporter;
  readonly #onDropped: OnDropped;
  #queued: ReadableSpan[] = [];
  #batchesInFlight = 0;
  /** The number of spans in the batches that are in flight. */
  #spansInFlight = 0;
  #timer: NodeJS.Timeout | undefined;
  #isSendScheduled = false;
  /** These callbacks run when no span is queued or in flight. */
  #flushWaiters: (() => void)[] = [];

  constructor(exporter: SpanExporter, onDropped: OnDropped) {
    this.#exporter = exporter;
    this.#onDropped = onDropped;
  }

  /** The number of spans that are queued or in flight. */
  get held(): number {
    return this.#queued.length + this.#spansInFlight;
  }

  onStart(): void {}

  onEnd(span: ReadableSpan): void {
    if (this.#queued.length >= QUEUED_MAX) {
      this.#onDropped(1, undefined);
      return;
    }
    this.#queued.push(span);
    if (this.#queued.length >= BATCH_MAX) this.#scheduleSend();
    else this.#timer ??= setTimeout(() => this.#sendOne(), DELAY_MS).unref();
  }

  async forceFlush(): Promise<void> {
    const flushed = new Promise<void>((resolve) => this.#flushWaiters.push(resolve));
    this.#scheduleSend();
    await flushed;
  }

  async shutdown(): Promise<void> {
    await this.forceFlush();
    await this.#exporter.shutdown();
  }

  /** Sends at most one batch per turn, because serializing it blocks the replica for milliseconds. */
  #scheduleSend(): void {
    if (this.#isSendScheduled) return;
    this.#isSendScheduled = true;
    setImmediate(() => {
      this.#isSendScheduled = false;
      const isFlushing = this.#flushWaiters.length > 0;
      if (this.#queued.length >= (isFlushing ? 1 : BATCH_MAX)) this.#sendOne();
      if (this.#queued.length > 0 || this.#batchesInFlight > 0) return;
      for (const wake of this.#flushWaiters.splice(0)) wake();
    });
  }

  /** Does nothing if too many batches are in flight. The next response resumes sending. */
  #sendOne(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#batchesInFlight >= EXPORTS_MAX || this.#queued.length === 0) return;
    const batch = this.#queued.splice(0, BATCH_MAX);
    this.#batchesInFlight += 1;
    this.#spansInFlight += batch.length;
    this.#exporter.export(batch, (result) => this.#onExported(batch.length, result));
    if (this.#queued.length >= BATCH_MAX || this.#flushWaiters.length > 0) this.#scheduleSend();
    else if (this.#queued.length > 0) this.#timer = setTimeout(() => this.#sendOne(), DELAY_MS).unref();
  }

  /**
   * The next batch is sent in a later turn, because in this one the exporter still counts this batch as in
   * flight.
   */
  #onExported(spans: number, { code, error }: ExportResult): void {
    this.#batchesInFlight -= 1;
    this.#spansInFlight -= spans;
    if (code !== ExportResultCode.SUCCESS) this.#onDropped(spans, error ?? new Error('no reason was given'));
    if (this.#queued.length > 0) this.#timer ??= setTimeout(() => this.#sendOne(), DELAY_MS).unref();
    this.#scheduleSend();
  }
}
