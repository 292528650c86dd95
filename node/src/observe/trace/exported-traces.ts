/**
 * Converts request traces to spans and exports them with the OpenTelemetry SDK. Requests never wait for the
 * export: spans that the collector does not accept are dropped and counted. This module is loaded only if
 * tracing is enabled.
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
import { ballotText } from '../../paxos/ballot.ts';
import { LossReport } from './loss-report.ts';
import { EXPORTS_MAX, SpanQueue } from './span-queue.ts';
import type { RequestTrace } from './traced-replica.ts';

/** Which requests are traced. */
export interface Sampling {
  /** The fraction of traces that is sampled, from 0 to 1. */
  readonly ratio: number;
  /**
   * If true, a request with a parent span follows the parent's sampling decision, regardless of the ratio.
   */
  readonly followsParent: boolean;
}

export interface ExportOptions {
  readonly url: string;
  /** This replica's id, as text. */
  readonly replica: string;
  readonly release: string;
  /** Resource attributes from the user. They override the default ones. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Receives a log message about dropped spans or untraced requests, each at most once a minute. */
  readonly lost: (text: string) => void;
}

/** At shutdown, the process waits this long for the collector. */
const CLOSE_WAIT_MS = 1_000;

export class ExportedTraces {
  readonly #provider: TracerProvider;
  readonly #tracer: Tracer;
  readonly #queue: SpanQueue;
  readonly #losses: LossReport;

  constructor({ url, replica, release, attributes, lost }: ExportOptions) {
    this.#losses = new LossReport(url, lost);
    countRejectedSpans(this.#losses);
    const exporter = new OTLPTraceExporter({ url, concurrencyLimit: EXPORTS_MAX });
    this.#queue = new SpanQueue(exporter, (spans, reason) => this.#losses.addDroppedSpans(spans, reason));
    this.#provider = new TracerProvider({
      resource: resourceFromAttributes({
        'service.name': 'paxoskv',
        'service.version': release,
        'service.instance.id': replica,
        ...attributes,
      }),
      // The sampling decision was already made when the request arrived.
      sampler: new AlwaysOnSampler(),
      spanProcessors: [this.#queue],
    });
    this.#tracer = this.#provider.getTracer('paxoskv', release);
  }

  /** Exports a span for the request, and a child span for each stage whose times are known. */
  record(request: RequestTrace): void {
    const { kind, outcome, slot, arrivedMs, submittedMs, acceptedMs, durableMs, chosenMs, answeredMs } =
      request;
    const attributes: Attributes = {
      'paxoskv.command': request.command,
      'paxoskv.outcome': outcome,
      'paxoskv.role': request.role,
      'paxoskv.ballot': ballotText(request.ballot),
      'paxoskv.slot': slot,
    };
    const span = this.#tracer.startSpan(
      request.command,
      { kind: SpanKind.SERVER, startTime: epochMs(arrivedMs), attributes },
      parentOf(request.traceparent),
    );
    const parent = trace.setSpan(ROOT_CONTEXT, span);
    this.#childSpan(parent, 'parse', arrivedMs, submittedMs, attributes);
    if (kind === 'read') this.#childSpan(parent, 'read', submittedMs, answeredMs, attributes);
    if (acceptedMs !== undefined) {
      const proposed = request.role === 'leader' ? 'propose' : 'forward';
      this.#childSpan(parent, proposed, submittedMs, acceptedMs, attributes);
      if (durableMs !== undefined) this.#childSpan(parent, 'durable', acceptedMs, durableMs, attributes);
      if (chosenMs !== undefined) {
        this.#childSpan(parent, 'chosen', acceptedMs, chosenMs, attributes);
        this.#childSpan(parent, 'applied', chosenMs, answeredMs, attributes);
      }
    }
    if (outcome !== 'ok') span.setStatus({ code: SpanStatusCode.ERROR, message: outcome });
    // A child span may end after its parent, for example if a quorum was faster than the leader's disk.
    span.end(epochMs(answeredMs));
  }

  /** Counts a sampled request that could not be traced. */
  countUntraced(): void {
    this.#losses.addUntracedRequest();
  }

  /** Flushes the queue. Completes within `CLOSE_WAIT_MS`, even if the collector does not respond. */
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

  #childSpan(parent: Context, name: string, fromMs: number, toMs: number, attributes: Attributes): void {
    const span = this.#tracer.startSpan(name, { startTime: epochMs(fromMs), attributes }, parent);
    // Times are taken once per turn of the event loop, so two events of one turn may be out of order.
    span.end(epochMs(Math.max(fromMs, toMs)));
  }
}

/** Decides whether to trace a request: by its parent's decision if that applies, otherwise by the ratio. */
export function isSampled(
  traceparent: string | undefined,
  { ratio, followsParent }: Sampling,
  random: () => number,
): boolean {
  const parent = traceparent === undefined ? null : parseTraceParent(traceparent);
  if (parent === null) return random() < ratio;
  if (followsParent) return (parent.traceFlags & TraceFlags.SAMPLED) !== 0;
  // The decision depends on the trace id, so that all services sample the same traces.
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

/**
 * The SDK reports a partial success, in which the collector rejects some spans, only to its diagnostic log.
 */
function countRejectedSpans(losses: LossReport): void {
  const report = (_message: string, detail?: unknown): void => {
    const [, rejected = '0'] = /"rejectedSpans":"?(\d+)/.exec(String(detail)) ?? [];
    if (Number(rejected) > 0)
      losses.addDroppedSpans(Number(rejected), new Error('the collector rejected them'));
  };
  const logger = { error: report, warn: report, info: ignore, debug: ignore, verbose: ignore };
  diag.setLogger(logger, { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true });
}
