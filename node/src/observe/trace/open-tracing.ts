/** Connects the recording of request traces to their export. */
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import type { ExportedTraces, Sampling } from './exported-traces.ts';
import { Tracing } from './traced-replica.ts';

export interface OpenTracingOptions {
  readonly url: string;
  readonly sampling: Sampling;
  readonly attributes: Readonly<Record<string, string>>;
  readonly release: string;
  readonly random: () => number;
  readonly lost: (text: string) => void;
}

export interface TracingParts {
  /** The value for `ReplicaOptions.traceHook`. */
  readonly traceHook: Tracing['traceHook'];
  /** Wraps the replica so that its requests are traced. Call this once, when its id is known. */
  around(replica: ReplicaApi, id: ReplicaId): ReplicaApi;
  close(done: () => void): void;
}

/** Loads OpenTelemetry, and rejects if it is not installed. */
export async function openTracing(options: OpenTracingOptions): Promise<TracingParts> {
  const exporter = await import('./exported-traces.ts');
  const { sampling, random } = options;
  let exported: ExportedTraces | undefined;
  const tracing = new Tracing({
    isSampled: (traceparent) => exporter.isSampled(traceparent, sampling, random),
    onTrace: (trace) => exported?.record(trace),
    onUntraced: () => exported?.countUntraced(),
    nowMs: () => performance.now(),
  });
  return {
    traceHook: tracing.traceHook,
    around: (replica, id) => {
      exported = new exporter.ExportedTraces({ ...options, replica: replicaText(id) });
      return tracing.around(replica);
    },
    close: (done) => (exported === undefined ? done() : exported.close(done)),
  };
}
