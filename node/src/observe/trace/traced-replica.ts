/**
 * Wraps the replica to trace the requests of its servers. For a sampled request, it records the times of
 * arrival, submission and reply, and afterwards looks up when the request's slot reached each stage. The
 * driver therefore knows nothing about traces, and a request that is not sampled costs one random number.
 */
import { decodeAsUser } from '../../kv/wrappers/as-user-command.ts';
import { codeInDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import type { ReadonlyDefinitions } from '../../kv/state/definitions.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import {
  connectionOf,
  type Outcome,
  outcomeName,
  type LimitInputs,
  type ReplicaApi,
  type ReplicaStatus,
  type ReplySink,
  type Staleness,
  type PopReceipt,
} from '../../replica/replica-api.ts';
import type { WriteSink } from '../../replica/bundles/pending-writes.ts';
import { SlotTimes } from './slot-times.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';

/** The progress of the consensus core. */
type Progress = Pick<Paxos, 'window' | 'durableThrough' | 'chosen'>;

/**
 * A request from its arrival to its reply. Times come from `performance.now()`. An undefined time means that
 * the stage did not occur or is unknown.
 */
export interface RequestTrace {
  readonly command: string;
  readonly kind: 'read' | 'write';
  /** The client's trace context, or undefined if the trace begins here. */
  readonly traceparent: string | undefined;
  readonly outcome: 'ok' | 'error' | 'notDone' | 'unknown';
  readonly role: ReplicaStatus['role'];
  readonly ballot: ReplicaStatus['ballot'];
  /** The last applied slot at the time of the reply. */
  readonly slot: number;
  readonly arrivedMs: number;
  readonly submittedMs: number;
  readonly acceptedMs: number | undefined;
  readonly durableMs: number | undefined;
  readonly chosenMs: number | undefined;
  readonly answeredMs: number;
}

export interface TracingOptions {
  /** Decides whether to trace a request, given the client's trace context. */
  readonly isSampled: (traceparent: string | undefined) => boolean;
  readonly onTrace: (trace: RequestTrace) => void;
  /** Called for a sampled request that is not traced because too many are in flight. */
  readonly onUntraced: () => void;
  readonly nowMs: () => number;
}

/**
 * The limit for traced requests in flight, which take about 200 bytes each. Further requests are not traced.
 */
const TRACED_MAX = 1_000;
/**
 * A leader replies once a quorum has the entry, possibly before its own disk does. A trace waits this long
 * for the disk.
 */
const DURABLE_WAIT_MS = 1_000;

interface Request {
  readonly code: number;
  readonly kind: 'read' | 'write';
  readonly sink: WriteSink;
  readonly token: number;
  readonly traceparent: string | undefined;
  readonly arrivedMs: number;
  readonly submittedMs: number;
}

/** Records the traces of the requests between the servers and the replica. */
export class Tracing implements WriteSink {
  readonly #options: TracingOptions;
  readonly #times = new SlotTimes();
  readonly #requests = new Map<number, Request>();
  #unfinished: RequestTrace[] = [];
  #lastToken = 0;
  #replica: ReplicaApi | undefined;

  constructor(options: TracingOptions) {
    this.#options = options;
  }

  /** The number of traced requests that are in flight or whose traces are not complete yet. */
  get held(): number {
    return this.#requests.size + this.#unfinished.length;
  }

  /** The value for `ReplicaOptions.traceHook`. */
  readonly traceHook = ({ window, durableThrough, chosen }: Progress): void => {
    const nowMs = this.#options.nowMs();
    this.#times.note({ accepted: window.last, durable: durableThrough, chosen }, nowMs);
    if (this.#unfinished.length > 0) this.#finish(nowMs);
  };

  /** Returns a wrapper of `replica` that traces the requests to it. */
  around(replica: ReplicaApi): ReplicaApi {
    this.#replica = replica;
    return new TracedReplica(replica, this);
  }

  /**
   * For a sampled request, returns the token to submit it with, using this object as its sink. Otherwise
   * returns undefined.
   */
  begin(kind: 'read' | 'write', code: number, sink: ReplySink, token: number): number | undefined {
    const traceparent = sink.traceparent?.(token);
    if (!this.#options.isSampled(traceparent)) return undefined;
    if (this.held >= TRACED_MAX) {
      this.#options.onUntraced();
      return undefined;
    }
    const submittedMs = this.#options.nowMs();
    const arrivedMs = Math.min(sink.originMs?.(token) ?? submittedMs, submittedMs);
    this.#lastToken += 1;
    this.#requests.set(this.#lastToken, { code, kind, sink, token, traceparent, arrivedMs, submittedMs });
    return this.#lastToken;
  }

  /** Delegates to the server's sink. */
  readonly sinceMs = (token: number): number => {
    const request = this.#requests.get(token);
    return request?.sink.sinceMs?.(request.token) ?? Number.POSITIVE_INFINITY;
  };

  readonly takeSteps = (token: number, read: PausedRead): boolean => {
    const request = this.#requests.get(token);
    return request?.sink.takeSteps?.(request.token, read) ?? false;
  };

  readonly lacksRoom = (token: number): boolean => {
    const request = this.#requests.get(token);
    return request?.sink.lacksRoom?.(request.token) === true;
  };

  readonly connection = (token: number): object => {
    const request = this.#requests.get(token);
    return request === undefined ? this : connectionOf(request.sink, request.token);
  };

  readonly sessionTag: Required<WriteSink>['sessionTag'] = (token) => {
    const request = this.#requests.get(token);
    return request?.sink.sessionTag?.(request.token);
  };

  readonly requester: Required<WriteSink>['requester'] = (token) => {
    const request = this.#requests.get(token);
    return request?.sink.requester?.(request.token);
  };

  readonly takeReceipt = (token: number, receipt: PopReceipt): boolean => {
    const request = this.#requests.get(token);
    return request?.sink.takeReceipt?.(request.token, receipt) === true;
  };

  readonly holdLater = (token: number): void => {
    const request = this.#requests.get(token);
    request?.sink.holdLater?.(request.token);
  };

  readonly blockedMs = (token: number): number => {
    const request = this.#requests.get(token);
    return request?.sink.blockedMs?.(request.token) ?? 0;
  };

  readonly noteResolved = (token: number, args: readonly string[]): void => {
    const request = this.#requests.get(token);
    request?.sink.noteResolved?.(request.token, args);
  };

  readonly beginWait = (token: number, leave: () => void, isTaking?: () => boolean): void => {
    const request = this.#requests.get(token);
    request?.sink.beginWait?.(
      request.token,
      () => {
        this.#requests.delete(token);
        leave();
      },
      isTaking,
    );
  };

  settle(token: number, outcome: Outcome): void {
    const request = this.#requests.get(token);
    if (request === undefined || this.#replica === undefined)
      throw new Error('settled-once: the replica answers each request once');
    this.#requests.delete(token);
    const { role, applied: slot, ballot } = this.#replica.status();
    const trace = {
      command: commandByCode(request.code)?.name ?? String(request.code),
      kind: request.kind,
      traceparent: request.traceparent,
      outcome: outcomeName(outcome),
      role,
      ballot,
      slot,
      arrivedMs: request.arrivedMs,
      submittedMs: request.submittedMs,
      answeredMs: this.#options.nowMs(),
    };
    this.#unfinished.push(this.#withTimes(trace));
    request.sink.settle(request.token, outcome);
  }

  #withTimes(trace: Omit<RequestTrace, 'acceptedMs' | 'durableMs' | 'chosenMs'>): RequestTrace {
    // A failed request has no slot, and the slot of a read belongs to another client's write.
    const acceptedMs = this.#times.at('accepted', trace.slot) ?? 0;
    const settled = trace.outcome === 'ok' || trace.outcome === 'error';
    // A write that the replica refuses locally is answered at a slot that was accepted before the write
    // arrived.
    const hasSlot = trace.kind === 'write' && settled && acceptedMs >= trace.submittedMs;
    return {
      ...trace,
      acceptedMs: hasSlot ? acceptedMs : undefined,
      durableMs: hasSlot ? this.#times.at('durable', trace.slot) : undefined,
      chosenMs: hasSlot ? this.#times.at('chosen', trace.slot) : undefined,
    };
  }

  /** Emits the traces that are complete or have waited long enough. */
  #finish(nowMs: number): void {
    const unfinished = this.#unfinished;
    this.#unfinished = [];
    for (const each of unfinished) {
      const trace = this.#withTimes(each);
      const waits = trace.acceptedMs !== undefined && trace.durableMs === undefined;
      if (waits && nowMs - trace.answeredMs < DURABLE_WAIT_MS) this.#unfinished.push(trace);
      else this.#options.onTrace(trace);
    }
  }
}

/** Delegates every call to the replica, and routes sampled requests through `Tracing`. */
class TracedReplica implements ReplicaApi {
  readonly #replica: ReplicaApi;
  readonly #tracing: Tracing;

  constructor(replica: ReplicaApi, tracing: Tracing) {
    this.#replica = replica;
    this.#tracing = tracing;
  }

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const traced = this.#tracing.begin('write', tracedCode(code, args), sink, token);
    if (traced === undefined) this.#replica.write(code, args, sink, token);
    else this.#replica.write(code, args, this.#tracing, traced);
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const traced = this.#tracing.begin('read', tracedCode(code, args), sink, token);
    if (traced === undefined) this.#replica.read(code, args, sink, token);
    else this.#replica.read(code, args, this.#tracing, traced);
  }

  get pause(): ReplicaApi['pause'] {
    return this.#replica.pause;
  }

  get broker(): ReplicaApi['broker'] {
    return this.#replica.broker;
  }

  readStale(code: number, args: readonly string[], sink?: ReplySink, token?: number): Outcome {
    return this.#replica.readStale(code, args, sink, token);
  }

  get staleness(): Staleness {
    return this.#replica.staleness;
  }

  get pendingPops(): ReplicaApi['pendingPops'] {
    return this.#replica.pendingPops;
  }

  get definitions(): ReadonlyDefinitions {
    return this.#replica.definitions;
  }

  get admission(): ReplicaApi['admission'] {
    return this.#replica.admission;
  }

  status(): ReplicaStatus {
    return this.#replica.status();
  }

  takeScriptFinding(): ReturnType<ReplicaApi['takeScriptFinding']> {
    return this.#replica.takeScriptFinding();
  }

  get appliedRules(): ReplicaApi['appliedRules'] {
    return this.#replica.appliedRules;
  }

  get appliedRevision(): number {
    return this.#replica.appliedRevision;
  }

  limitInputs(): LimitInputs {
    return this.#replica.limitInputs();
  }
}

/** A span is named after the command of the client, whatever its user and its database are. */
function tracedCode(code: number, args: readonly string[]): number {
  const inner = code === INTERNAL.asUser ? decodeAsUser(args) : { code, args };
  return codeInDatabase(inner.code, inner.args);
}
