/**
 * The replica as its servers call it while requests are traced. Of a request that is sampled it notes when it came, when it was
 * handed over and when it was answered, and finds out afterwards, from the slot that it was answered in, when that slot
 * got how far. So the driver knows nothing of traces, and requests that are not sampled cost one draw.
 */
import { decodeAsUser } from '../kv/wrappers/as-user-command.ts';
import { INTERNAL } from '../kv/wrappers/internal-codes.ts';
import { commandByCode } from '../kv/execution/registry.ts';
import type { ReadonlyDefinitions } from '../kv/state/definitions.ts';
import { ErrorReply } from '../redis/reply.ts';
import type { Paxos } from '../paxos/paxos.ts';
import {
  Failure,
  type Outcome,
  type ReplicaApi,
  type ReplicaStatus,
  type ReplySink,
  type Staleness,
} from '../replica/replica-api.ts';
import { SlotTimes } from './slot-times.ts';
import type { PausedRead } from '../kv/execution/paused-command.ts';

/** How far a replica's core is. */
type Progress = Pick<Paxos, 'window' | 'durableThrough' | 'chosen'>;

/** A request from its arrival to its answer. Times are those of `performance.now()`; what is undefined did not happen or is not known. */
export interface RequestTrace {
  readonly command: string;
  readonly kind: 'read' | 'write';
  /** As the client sent it; undefined: the trace begins here. */
  readonly traceparent: string | undefined;
  readonly outcome: 'ok' | 'error' | 'notDone' | 'unknown';
  readonly role: ReplicaStatus['role'];
  readonly ballot: ReplicaStatus['ballot'];
  /** The slot that it was answered at. */
  readonly slot: number;
  readonly arrivedMs: number;
  readonly handedOverMs: number;
  readonly acceptedMs: number | undefined;
  readonly durableMs: number | undefined;
  readonly chosenMs: number | undefined;
  readonly answeredMs: number;
}

export interface TracingOptions {
  /** Whether a request is traced, by what its client says of it. */
  readonly isSampled: (traceparent: string | undefined) => boolean;
  readonly tell: (story: RequestTrace) => void;
  /** A request that was to be traced is not: too many are under way. */
  readonly passedOver: () => void;
  readonly nowMs: () => number;
}

/** Requests under way that are traced, 200 bytes each: over it, new ones are not. */
const TRACED_MAX = 1_000;
/** A leader answers when a quorum has it, and its own disk may be the last: so long its story waits for it. */
const DURABLE_WAIT_MS = 1_000;

interface Request {
  readonly code: number;
  readonly kind: 'read' | 'write';
  readonly sink: ReplySink;
  readonly token: number;
  readonly traceparent: string | undefined;
  readonly arrivedMs: number;
  readonly handedOverMs: number;
}

/** What stands between a replica and its servers. */
export class Tracing implements ReplySink {
  readonly #options: TracingOptions;
  readonly #times = new SlotTimes();
  readonly #requests = new Map<number, Request>();
  #unfinished: RequestTrace[] = [];
  #lastToken = 0;
  #replica: ReplicaApi | undefined;

  constructor(options: TracingOptions) {
    this.#options = options;
  }

  /** Requests under way that are traced, and those whose stories are not told yet. */
  get held(): number {
    return this.#requests.size + this.#unfinished.length;
  }

  /** For `ReplicaOptions.traceHook`. */
  readonly traceHook = ({ window, durableThrough, chosen }: Progress): void => {
    const nowMs = this.#options.nowMs();
    this.#times.note({ accepted: window.last, durable: durableThrough, chosen }, nowMs);
    if (this.#unfinished.length > 0) this.#finish(nowMs);
  };

  /** `server` itself answers; what it is asked is traced. */
  around(replica: ReplicaApi): ReplicaApi {
    this.#replica = replica;
    return new TracedReplica(replica, this);
  }

  /** Takes the place of the sink and the token of a request that is to be traced; undefined for one that is not. */
  begin(kind: 'read' | 'write', code: number, sink: ReplySink, token: number): number | undefined {
    const traceparent = sink.traceparent?.(token);
    if (!this.#options.isSampled(traceparent)) return undefined;
    if (this.held >= TRACED_MAX) {
      this.#options.passedOver();
      return undefined;
    }
    const handedOverMs = this.#options.nowMs();
    const arrivedMs = Math.min(sink.originMs?.(token) ?? handedOverMs, handedOverMs);
    this.#lastToken += 1;
    this.#requests.set(this.#lastToken, { code, kind, sink, token, traceparent, arrivedMs, handedOverMs });
    return this.#lastToken;
  }

  /** As the server says it, where it does. */
  readonly sinceMs = (token: number): number => {
    const request = this.#requests.get(token);
    return request?.sink.sinceMs?.(request.token) ?? Number.POSITIVE_INFINITY;
  };

  readonly takeSteps = (token: number, read: PausedRead): boolean => {
    const request = this.#requests.get(token);
    return request?.sink.takeSteps?.(request.token, read) ?? false;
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
    const story = {
      command: commandByCode(request.code)?.name ?? String(request.code),
      kind: request.kind,
      traceparent: request.traceparent,
      outcome: outcomeOf(outcome),
      role,
      ballot,
      slot,
      arrivedMs: request.arrivedMs,
      handedOverMs: request.handedOverMs,
      answeredMs: this.#options.nowMs(),
    };
    this.#unfinished.push(this.#withTimes(story));
    request.sink.settle(request.token, outcome);
  }

  #withTimes(story: Omit<RequestTrace, 'acceptedMs' | 'durableMs' | 'chosenMs'>): RequestTrace {
    // What failed has no slot, and a read shares the one that it was made safe for with whoever wrote it.
    const acceptedMs = this.#times.at('accepted', story.slot) ?? 0;
    const settled = story.outcome === 'ok' || story.outcome === 'error';
    // What the replica refuses by itself is answered at a slot that was there before.
    const hasSlot = story.kind === 'write' && settled && acceptedMs >= story.handedOverMs;
    return {
      ...story,
      acceptedMs: hasSlot ? acceptedMs : undefined,
      durableMs: hasSlot ? this.#times.at('durable', story.slot) : undefined,
      chosenMs: hasSlot ? this.#times.at('chosen', story.slot) : undefined,
    };
  }

  /** Tells the stories that are whole, or have waited long enough. */
  #finish(nowMs: number): void {
    const unfinished = this.#unfinished;
    this.#unfinished = [];
    for (const each of unfinished) {
      const story = this.#withTimes(each);
      const waits = story.acceptedMs !== undefined && story.durableMs === undefined;
      if (waits && nowMs - story.answeredMs < DURABLE_WAIT_MS) this.#unfinished.push(story);
      else this.#options.tell(story);
    }
  }
}

/** Passes everything on; sampled requests by way of the tracing. */
class TracedReplica implements ReplicaApi {
  readonly #replica: ReplicaApi;
  readonly #tracing: Tracing;

  constructor(replica: ReplicaApi, tracing: Tracing) {
    this.#replica = replica;
    this.#tracing = tracing;
  }

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const traced = this.#tracing.begin(
      'write',
      code === INTERNAL.asUser ? decodeAsUser(args).code : code,
      sink,
      token,
    );
    if (traced === undefined) this.#replica.write(code, args, sink, token);
    else this.#replica.write(code, args, this.#tracing, traced);
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const traced = this.#tracing.begin('read', code, sink, token);
    if (traced === undefined) this.#replica.read(code, args, sink, token);
    else this.#replica.read(code, args, this.#tracing, traced);
  }

  publish(...request: Parameters<ReplicaApi['publish']>): void {
    this.#replica.publish(...request);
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

  get handovers(): ReplicaApi['handovers'] {
    return this.#replica.handovers;
  }

  get definitions(): ReadonlyDefinitions {
    return this.#replica.definitions;
  }

  get congested(): boolean {
    return this.#replica.congested;
  }

  whenRelieved(wake: () => void): void {
    this.#replica.whenRelieved(wake);
  }

  status(): ReplicaStatus {
    return this.#replica.status();
  }
}

function outcomeOf(outcome: Outcome): RequestTrace['outcome'] {
  if (outcome instanceof Failure) return outcome.kind;
  return outcome instanceof ErrorReply ? 'error' : 'ok';
}
