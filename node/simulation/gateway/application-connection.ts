/**
 * An unmodified Redis client. It may give up but never retries, and checks each reply and the end of its
 * connection.
 */
import { SESSION_GONE } from '../../src/kv/commands/internal/gateways.ts';
import { encodeCommands } from '../../lib/redis/encode-commands.ts';
import { InvalidResp, RespReader, type ValueBuilder } from '../../lib/redis/resp-reader.ts';
import type { TransportListener } from '../../src/servers/resp/output/client-transport.ts';
import { Violation } from '../violation.ts';
import type { ConnectionRecord, SimulatedGateway } from './gateway-process.ts';
import { AMPLE_BUFFER_BYTES, type GatewayWorld } from './world.ts';

/** Numbers are strings too. An error begins with `-`, which no value of the workload does. */
export type Value = string | null | readonly Value[];

export interface Request {
  /**
   * It is empty for a further reply to the previous request, like the second confirmation of `SSUBSCRIBE`.
   */
  readonly words: readonly string[];
  /** The invariant that an unexpected reply violates. */
  readonly invariant: string;
  /** Called in the order of the requests. It updates the model, and returns the reply that was due. */
  readonly expect: (reply: Value) => Value;
  /** Called if no reply will come, although the request may have been executed. */
  readonly inDoubt?: () => void;
}

export const VALUES: ValueBuilder<Value> = {
  nil: null,
  scalar: (type, text) => (type === 'error' ? `-${text}` : text),
  aggregate: (_type, items) => items,
};

/** Moving cannot cure a full disk, so the application gets this refusal. The request has had no effect. */
const DISK_FULL = /^-.*disk is full[:;] this request was not executed/;
/** The reply to a request that the gateway has dropped after the end of the input. */
const DROPPED = /^-CLUSTERDOWN the client ended its input/;
/** The same for a divided write, of which other parts have run. */
const PARTLY_DROPPED = /^-UNKNOWNOUTCOME .*: CLUSTERDOWN the client ended its input/;
const UNAVAILABLE = /^-(?:TRYAGAIN|TIMEOUT|UNKNOWN|CLUSTERDOWN|LOADING)|was not executed|may or may not/;
/** Matches the reasons for which a replica closes a subscriber instead of leaving a gap in its messages. */
const MISSED_MESSAGES = /was behind or cut off|cannot provide all messages/;

const POP = /^B?(?:[LRS]|[LZ]M)POP$|^B?ZPOPM/;
const BLOCKING_POP = /^B.*POP/;

export class ApplicationConnection implements TransportListener {
  readonly name: string;
  readonly record: ConnectionRecord;
  readonly unanswered: Request[] = [];
  /** Called when all requests have been answered, and when the connection has closed. */
  onIdle: () => void = () => undefined;
  /** Set for a subscriber, which is disconnected if it may have missed messages. */
  onMessage: ((payload: string, channel: string) => void) | undefined;
  /** The application has sent `QUIT` or ended its output, and expects all replies and then the end. */
  isLeaving = false;
  /** Set for a connection that writes during the faults, when a disk may be full. */
  mayFindDiskFull = false;
  isClosed = false;
  /** Set if the gateway has given up waiting for a quorum. */
  timedOutAtMs: number | undefined;
  readonly #gateway: SimulatedGateway;
  readonly #world: GatewayWorld;
  readonly #reader = new RespReader(VALUES);
  #answeredAtMs: number;
  /** The unanswered requests of the closed connection that are not in doubt so far. */
  #undecided: readonly Request[] = [];
  #isAborted = false;
  #hasGivenUp = false;
  /** Set after a write that was partly dropped, when the model no longer knows the values of its keys. */
  #isModelUncertain = false;
  /** When the oldest unanswered request was sent, or earlier. */
  #sentAtMs = 0;

  constructor(name: string, gateway: SimulatedGateway, world: GatewayWorld) {
    this.name = name;
    this.#gateway = gateway;
    this.#world = world;
    this.#answeredAtMs = world.time.now;
    this.record = gateway.connect(name);
    this.record.wire.start(this);
  }

  /** Describes what the connection is waiting for, if anything. */
  get fault(): string | undefined {
    const awaited = this.unanswered[0]?.words ?? (this.isLeaving ? 'its end' : undefined);
    return this.isClosed || awaited === undefined
      ? undefined
      : `ConnectionSurvives: ${this.name} still waits for ${brief(awaited)}`;
  }

  /** Whether the cluster may have requeued a job that this connection has had. */
  get mayHaveRepeatedJobs(): boolean {
    const { options, cluster } = this.#world;
    return options.dropsUnconfirmedPops !== true && (this.#gateway.wasKilled || cluster.copies.wereAllCopies);
  }

  /** A connection that no fault disturbs must have all its replies once it has stopped waiting. */
  checkAnswered(): void {
    if (this.unanswered.length > 0)
      throw new Violation(`ConnectionSurvives: ${this.name} was closed without any fault`);
  }

  send(requests: readonly Request[]): void {
    if (this.unanswered.length === 0) this.#sentAtMs = this.#world.time.now;
    this.unanswered.push(...requests);
    this.record.wire.write(
      encodeCommands(requests.map(({ words }) => words).filter(({ length }) => length > 0)),
    );
  }

  /** Ends the output as a client does at its timeout, but still checks the replies. */
  giveUp(): void {
    this.isLeaving = this.#hasGivenUp = true;
    this.#world.count('client gave up');
    this.record.wire.endOutput();
  }

  abort(): void {
    this.#isAborted = true;
    this.record.wire.destroy();
  }

  received(buffer: Buffer): void {
    const cursor = { buffer, at: 0 };
    this.record.bytesInFlight -= buffer.length;
    try {
      for (let reply = this.#reader.read(cursor); reply !== undefined; reply = this.#reader.read(cursor))
        this.#check(reply);
    } catch (error) {
      throw error instanceof InvalidResp
        ? new Violation(`OutputOnce: ${this.name}: ${error.message}`)
        : error;
    }
  }

  inputEnded(): void {
    this.record.wire.destroy();
  }

  drained(): void {
    // The application buffers its requests without a limit.
  }

  closed(): void {
    this.isClosed = true;
    const { end } = this.record;
    if (!this.#mayClose())
      throw new Violation(
        `ConnectionSurvives: ${this.name} was closed with ${this.unanswered.length} requests open (${end?.reason}: ${end?.detail})`,
      );
    if (this.#isEndedByRestore) this.#world.count('session ended by a restore');
    if (end?.reason === 'quorum_timeout') this.timedOutAtMs = this.#world.time.now;
    // A gateway that stops delivers the reply to every request that was executed.
    const isDrained =
      this.#gateway.isDraining && (end?.reason === 'shutdown' || end?.reason === 'application');
    if (this.#isAborted || this.#hasGivenUp || this.#isEndedByRestore || !isDrained)
      this.#undecided = this.unanswered;
    this.noteDoubts();
    this.onIdle();
  }

  /** Call this again at the end, because a restore also drops an element that was waiting for its note. */
  noteDoubts(): void {
    for (const request of this.#undecided) if (this.#isInDoubt(request)) request.inDoubt?.();
    this.#undecided = this.#undecided.filter((request) => !this.#isInDoubt(request));
  }

  /** The element of an unanswered pop returns to its key, unless the gateway cannot say what it has written. */
  #isInDoubt(request: Request): boolean {
    if (this.#mustNotRun(request)) return false;
    if (!POP.test(request.words[0] ?? '')) return true;
    const { reason } = this.record.end ?? {};
    if (this.#world.cluster.copies.wereAllCopies) return true;
    if (reason !== 'killed' && reason !== 'memory') return false;
    return this.#world.options.dropsUnconfirmedPops === true || this.record.bytesInFlight > 0;
  }

  /** Whether the gateway has had no replica from the moment of the request until the end of the input. */
  #mustNotRun({ words }: Request): boolean {
    const outage = this.record.endedInOutage;
    return (
      outage !== undefined &&
      outage.sinceMs < this.#sentAtMs &&
      (outage.isLong || BLOCKING_POP.test(words[0] ?? ''))
    );
  }

  get #isEndedByRestore(): boolean {
    return this.#world.cluster.copies.wereAllCopies && this.record.end?.detail === SESSION_GONE.message;
  }

  get #isEndedByMissedMessages(): boolean {
    const detail = this.record.end?.detail;
    // If the reason is lost with its link, the next replica finds only that the session has ended.
    const cause = detail === SESSION_GONE.message ? this.#world.ports.closingNoticeOf(this.name) : detail;
    return this.onMessage !== undefined && MISSED_MESSAGES.test(cause ?? '');
  }

  #mayClose(): boolean {
    const { time, options } = this.#world;
    const { reason, detail = '' } = this.record.end ?? {};
    if (this.#isAborted || this.#gateway.isDraining || reason === 'killed') return true;
    if (this.#isEndedByRestore || this.#isEndedByMissedMessages) return true;
    // The application may have read its last reply late.
    if (reason === 'quorum_timeout') return time.now - this.#answeredAtMs >= 0.75 * options.quorumTimeoutMs;
    if (reason === 'memory' || detail.includes('did not fit'))
      return options.bufferBytes < AMPLE_BUFFER_BYTES;
    // A pop that blocks or is late ends the connection of a client that has left.
    return this.isLeaving && POP.test(this.unanswered[0]?.words[0] ?? 'BLPOP');
  }

  #check(reply: Value): void {
    const { time, trace, count } = this.#world;
    if (this.onMessage !== undefined && (reply?.[0] === 'message' || reply?.[0] === 'smessage'))
      return this.onMessage(reply[2] as string, reply[1] as string);
    if (this.onMessage !== undefined && reply?.[0] === 'pmessage')
      return this.onMessage(reply[3] as string, reply[2] as string);
    const request = this.unanswered.shift();
    const text = `${this.name} got ${brief(reply)} for ${brief(request?.words ?? 'no request')}`;
    if (request === undefined) throw new Violation(`OutputOnce: ${text}`);
    trace.event(text);
    count('reply');
    this.#answeredAtMs = time.now;
    if (this.isLeaving && typeof reply === 'string' && DROPPED.test(reply)) count('request dropped');
    else if (this.isLeaving && typeof reply === 'string' && PARTLY_DROPPED.test(reply))
      this.#isModelUncertain = true;
    else if (this.#mustNotRun(request)) throw new Violation(`HeldRequestsNeverRun: ${text}`);
    else if (this.mayFindDiskFull && typeof reply === 'string' && DISK_FULL.test(reply))
      count('write refused');
    else if (typeof reply === 'string' && UNAVAILABLE.test(reply))
      throw new Violation(`FailuresAreHidden: ${text}`);
    else {
      const expected = request.expect(reply);
      if (JSON.stringify(reply) !== JSON.stringify(expected) && !this.#isModelUncertain)
        throw new Violation(`${request.invariant}: ${text}, instead of ${brief(expected)}`);
    }
    if (this.unanswered.length === 0) this.onIdle();
  }
}

/** Abbreviates the padding of long values. */
function brief(value: Value): string {
  return JSON.stringify(value)
    .replaceAll(/\.{9,}/g, (padding) => `(${padding.length} dots)`)
    .slice(0, 200);
}
