/**
 * Stories of requests → spans, by OpenTelemetry's own SDK, to a collector. Nothing waits for it: what the collector does not take is
 * dropped, counted and told. Loaded only when traces are switched on.
 */
import {
  type Attributes,
  type Context,
  diag,
  DiagLogLevel,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
  type Tracer,
  TraceFlags,
} from '@opentelemetry/api';
import { parseTraceParent } from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { resourceFromAttributes } from '@opentelemetry/resources';
import {
  AlwaysOnSampler,
  SamplingDecision,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from '@opentelemetry/sdk-trace';
import { ballotText } from '../paxos/ballot.ts';
import { LossReport } from './loss-report.ts';
import { EXPORTS_MAX, SpanQueue } from './span-queue.ts';
import type { RequestTrace } from './traced-replica.ts';

/** Which requests are traced. */
export interface Sampling {
  /** Share of the traces, from 0 to 1. */
  readonly ratio: number;
  /** A request that is part of a trace is traced if that one is, whatever the share. */
  readonly followsParent: boolean;
}

export interface ExportOptions {
  readonly url: string;
  /** This replica's id, as text. */
  readonly replica: string;
  readonly release: string;
  /** What the user says of this process; it counts before what we say. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Gets a sentence for the log when spans are lost, at most once a minute. */
  readonly lost: (text: string) => void;
}

/** A process that ends waits so long for a collector. */
const CLOSE_WAIT_MS = 1_000;

export class ExportedTraces {
  readonly #provider: TracerProvider;
  readonly #tracer: Tracer;
  readonly #queue: SpanQueue;
  readonly #losses: LossReport;

  constructor({ url, replica, release, attributes, lost }: ExportOptions) {
    this.#losses = new LossReport(url, lost);
    reportComplaints(this.#losses);
    const exporter = new OTLPTraceExporter({ url, concurrencyLimit: EXPORTS_MAX });
    this.#queue = new SpanQueue(exporter, (spans, reason) => this.#losses.addDroppedSpans(spans, reason));
    this.#provider = new TracerProvider({
      resource: resourceFromAttributes({
        'service.name': 'paxoskv',
        'service.version': release,
        'service.instance.id': replica,
        ...attributes,
      }),
      // Sampling was decided when the request came.
      sampler: new AlwaysOnSampler(),
      spanProcessors: [this.#queue],
    });
    this.#tracer = this.#provider.getTracer('paxoskv', release);
  }

  /** One span for the request, and one below it for each part of its way that is known. */
  tell(story: RequestTrace): void {
    const { kind, outcome, slot, arrivedMs, handedOverMs, acceptedMs, durableMs, chosenMs, answeredMs } =
      story;
    const attributes: Attributes = {
      'paxoskv.command': story.command,
      'paxoskv.outcome': outcome,
      'paxoskv.role': story.role,
      'paxoskv.ballot': ballotText(story.ballot),
      'paxoskv.slot': slot,
    };
    const span = this.#tracer.startSpan(
      story.command,
      { kind: SpanKind.SERVER, startTime: epochMs(arrivedMs), attributes },
      parentOf(story.traceparent),
    );
    const below = trace.setSpan(ROOT_CONTEXT, span);
    this.#part(below, 'parse', arrivedMs, handedOverMs, attributes);
    if (kind === 'read') this.#part(below, 'read', handedOverMs, answeredMs, attributes);
    if (acceptedMs !== undefined) {
      const proposed = story.role === 'leader' ? 'propose' : 'forward';
      this.#part(below, proposed, handedOverMs, acceptedMs, attributes);
      if (durableMs !== undefined) this.#part(below, 'durable', acceptedMs, durableMs, attributes);
      if (chosenMs !== undefined) {
        this.#part(below, 'chosen', acceptedMs, chosenMs, attributes);
        this.#part(below, 'applied', chosenMs, answeredMs, attributes);
      }
    }
    if (outcome !== 'ok') span.setStatus({ code: SpanStatusCode.ERROR, message: outcome });
    // A part may outlast the answer: the leader's own disk, when the others were quicker.
    span.end(epochMs(answeredMs));
  }

  /** A request that has no story, and so no spans. */
  passedOver(): void {
    this.#losses.addUntracedRequest();
  }

  /** Sends what waits, and completes soon whether or not the collector takes it. */
  close(done: () => void): void {
    let isDone = false;
    const once = (): void => {
      if (isDone) return;
      isDone = true;
      clearTimeout(timer);
      if (this.#queue.held > 0) this.#losses.addDroppedSpans(this.#queue.held, new Error('no answer'));
      this.#losses.flush();
      done();
    };
    const timer = setTimeout(once, CLOSE_WAIT_MS);
    void this.#provider.shutdown().then(once, (error: unknown) => {
      diag.error(String(error));
      once();
    });
  }

  #part(below: Context, name: string, fromMs: number, toMs: number, attributes: Attributes): void {
    const span = this.#tracer.startSpan(name, { startTime: epochMs(fromMs), attributes }, below);
    // Turns are what time is told by: two things of one turn may come in either order.
    span.end(epochMs(Math.max(fromMs, toMs)));
  }
}

/** Whether to trace a request: as its client has decided, where that counts, else a share of the traces. */
export function isSampled(
  traceparent: string | undefined,
  { ratio, followsParent }: Sampling,
  random: () => number,
): boolean {
  const parent = traceparent === undefined ? null : parseTraceParent(traceparent);
  if (parent === null) return random() < ratio;
  if (followsParent) return (parent.traceFlags & TraceFlags.SAMPLED) !== 0;
  // By its id, so that all services choose the same traces.
  const { decision } = new TraceIdRatioBasedSampler(ratio).shouldSample(ROOT_CONTEXT, parent.traceId);
  return decision === SamplingDecision.RECORD_AND_SAMPLED;
}

function parentOf(traceparent: string | undefined): Context {
  const parent = traceparent === undefined ? null : parseTraceParent(traceparent);
  return parent === null ? ROOT_CONTEXT : trace.setSpanContext(ROOT_CONTEXT, { ...parent, isRemote: true });
}

function epochMs(performanceMs: number): number {
  return performance.timeOrigin + performanceMs;
}

function ignore(): void {}

/** What the SDK complains of by itself: above all, that a collector has refused some of the spans that it took. */
function reportComplaints(losses: LossReport): void {
  const report = (_message: string, detail?: unknown): void => {
    const [, rejected = '0'] = /"rejectedSpans":"?(\d+)/.exec(String(detail)) ?? [];
    if (Number(rejected) > 0) losses.addDroppedSpans(Number(rejected), new Error('it refuses them'));
  };
  const logger = { error: report, warn: report, info: ignore, debug: ignore, verbose: ignore };
  diag.setLogger(logger, { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true });
}
