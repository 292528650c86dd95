/**
 * Keeps the retries of one connection's client from repeating a write unnoticed. It remembers the writes that
 * the client abandons, and screens its input for those that other connections have abandoned.
 *
 * Clients retry a whole *pipeline*, which is the input since the connection was last idle. Offsets count the
 * bytes that have passed the screen, and so do not change when the input is renumbered.
 */
import type { BufferBudget } from '../buffer-budget.ts';
import { ChunkQueue } from '../chunk-queue.ts';
import {
  LATE_REPLY_TICKS,
  PIPELINE_BYTES_MAX,
  PIPELINE_TICKS_MAX,
  RETRY_WAIT_MS,
  SHORT_PIPELINE_BYTES_MAX,
  SUSPECT_TICKS,
  TICK_MS,
} from '../limits.ts';
import type { AbandonedWrite, AbandonedWrites } from './abandoned-writes.ts';
import { RetryScreen, type ScreenedConnection } from './retry-screen.ts';
import { findWrites, type Requests, type Write } from './write-finder.ts';

export interface GuardContext {
  readonly abandoned: AbandonedWrites;
  readonly budget: BufferBudget;
  /** Whether input that is read now may have waited for the gateway, because of a pause or a lack of memory. */
  followsPause(): boolean;
}

export interface GuardedConnection extends ScreenedConnection {
  /** Whether all input is answered, and no transaction is open. */
  readonly isIdle: boolean;
  /** The offset up to which the input is answered. */
  readonly answeredOffset: number;
  /** The input that a resumption would send again, unless its beginning did not fit in memory. */
  readonly keptRequests: Requests | undefined;
}

type Remembered = Map<AbandonedWrite, { readonly end: number; readonly kind: Write['kind'] }>;

export class RetryGuard {
  /** How long the client has waited for its next reply, without the pauses of the gateway. */
  waitedMs = 0;
  readonly #connection: GuardedConnection;
  readonly #context: GuardContext;
  readonly #host: string;
  #screen: RetryScreen | undefined;
  /** The beginning of the pipeline, as far as there is room for it. */
  readonly #pipeline = new ChunkQueue();
  #pipelineStart = 0;
  #pipelineTicks = 0;
  #end = 0;
  /** How long it has waited since its last input. Some clients have one timeout for all replies together. */
  #silentMs = 0;
  /** Set if the gateway has paused while the client may have been waiting. */
  #hasPaused = false;
  /** Counts down after a reply that may have crossed the client's timeout. */
  #lateTicks = 0;
  /** The undecided writes. Undefined until the client has stopped waiting. */
  #abandoned: Remembered | undefined;

  /** Set while the end of the input may be hidden behind input that has not been read. See `noteReading`. */
  #unread: { readonly first: AbandonedWrite | undefined; readTicks: number } | undefined;

  constructor(connection: GuardedConnection, context: GuardContext, remoteAddress: string) {
    this.#connection = connection;
    this.#context = context;
    this.#host = remoteAddress.replace(/:\d+$/, '');
  }

  /** The unanswered part of the pipeline shares its memory with the connection's input. */
  get heldBytes(): number {
    const answeredBytes = this.#connection.answeredOffset - this.#pipelineStart;
    return Math.min(this.#pipeline.memoryBytes, Math.max(0, answeredBytes)) + (this.#screen?.heldBytes ?? 0);
  }

  /** The input that waits for the decision on an abandoned write. */
  get withheldBytes(): number {
    return this.#screen?.isWaiting === true ? this.#screen.heldBytes : 0;
  }

  /** Whether a client that leaves now has given up a write which is still withheld as a possible retry. */
  get hasRetryTimedOut(): boolean {
    return this.withheldBytes > 0 && (this.waitedMs >= RETRY_WAIT_MS || this.#screen?.holdsOldRetry === true);
  }

  get hasUndecided(): boolean {
    return (this.#abandoned?.size ?? 0) > 0;
  }

  /** Whether a client that leaves now may have timed out. */
  get mayRetry(): boolean {
    const isWaiting = !this.#isIdle() && this.#isLate();
    return isWaiting || this.#lateTicks > 0 || this.#unread !== undefined || this.#context.followsPause();
  }

  /** Returns the input that may be sent. */
  add(bytes: string): string {
    this.#silentMs = 0;
    if (this.#unread !== undefined) this.#unread.readTicks = 0;
    if (this.#isIdle()) this.#beginPipeline();
    else if (this.#pipelineTicks > PIPELINE_TICKS_MAX) this.#pipeline.clear();
    return this.#record(this.#screen === undefined ? bytes : this.#screen.add(bytes));
  }

  /** Returns the input that was withheld. */
  endInput(): string {
    const rest = this.#record(this.#screen?.open() ?? '');
    this.#screen = undefined;
    return rest;
  }

  noteReply(): void {
    // After a pause, a reply can come before the tick that notices it.
    if (this.#isLate() || this.#context.followsPause()) this.#lateTicks = LATE_REPLY_TICKS;
    this.waitedMs = 0;
    this.#hasPaused = false;
  }

  /** Frees the pipeline if no retry can need it any more, or if it is long and its memory is needed. */
  trim(): void {
    if (this.#lateTicks > 0) return;
    const isCostly = this.#context.budget.isScarce && this.#pipeline.memoryBytes > SHORT_PIPELINE_BYTES_MAX;
    if (isCostly || this.#isIdle()) this.#pipeline.clear();
  }

  /** Returns the input that may be sent. */
  tick(gapMs: number): string {
    const { abandoned } = this.#context;
    if (this.#lateTicks > 0) this.#lateTicks -= 1;
    if (this.waitedMs < RETRY_WAIT_MS) this.#pipelineTicks += 1;
    if (this.#connection.hasUnanswered || this.withheldBytes > 0) {
      this.waitedMs += TICK_MS;
      this.#silentMs += TICK_MS;
      this.#hasPaused ||= gapMs >= RETRY_WAIT_MS;
    }
    const passed = this.#record(this.#screen?.tick() ?? '');
    if (passed !== '') return passed;
    if (this.#screen?.isClear === true && !abandoned.hasHost(this.#host)) this.#screen = undefined;
    this.trim();
    return '';
  }

  /**
   * Call this in every tick. A client that waits while it is not read may have given up unnoticed. Its first
   * write therefore counts as undecided until the input has been read, which holds up a retry of the pipeline.
   */
  noteReading(isReading: boolean): void {
    const unread = this.#unread;
    const isPipeline = this.#pipelineTicks <= PIPELINE_TICKS_MAX;
    if (unread !== undefined) {
      unread.readTicks = isReading ? unread.readTicks + 1 : 0;
      if (unread.readTicks > SUSPECT_TICKS || !isPipeline) this.#endUnread();
    } else if (!isReading && isPipeline && this.waitedMs >= RETRY_WAIT_MS && this.withheldBytes === 0)
      this.#unread = { first: this.#remember(1).keys().next().value, readTicks: 0 };
  }

  /** Remembers the writes of the pipeline. */
  abandon(): void {
    this.#endUnread();
    this.#abandoned ??= this.#remember(Number.POSITIVE_INFINITY);
  }

  /** Forgets the abandoned writes whose retries may run. */
  forget(mayRun: (end: number, kind: Write['kind']) => boolean): void {
    for (const [write, { end, kind }] of this.#abandoned ?? []) {
      if (!mayRun(end, kind)) continue;
      this.#context.abandoned.remove(write);
      this.#abandoned?.delete(write);
    }
  }

  /**
   * Called when the connection is over. No request that ends after `sentEnd` has run, and the elements of the
   * pops after `writtenEnd` return.
   */
  decide(sentEnd: number, writtenEnd: number): void {
    this.#screen = undefined;
    this.#pipeline.clear();
    this.#endUnread();
    // The write behind a refusal has run, whatever becomes of the refusal.
    this.forget((end, kind) => kind !== 'refusal' && end > (kind === 'pop' ? writtenEnd : sentEnd));
    for (const write of this.#abandoned?.keys() ?? []) this.#context.abandoned.keep(write);
  }

  #isIdle(): boolean {
    return this.#connection.isIdle && this.#screen?.isClear !== false;
  }

  #isLate(): boolean {
    return Math.max(this.waitedMs, this.#silentMs) >= RETRY_WAIT_MS || this.#hasPaused;
  }

  #beginPipeline(): void {
    const { abandoned } = this.#context;
    this.#pipeline.clear();
    this.#pipelineStart = this.#end;
    this.#pipelineTicks = this.#lateTicks = this.waitedMs = 0;
    this.#hasPaused = this.#context.followsPause();
    const isSuspect = this.#hasPaused || abandoned.hasHost(this.#host);
    this.#screen = isSuspect
      ? new RetryScreen(this.#connection, abandoned, this.#host, this.#hasPaused)
      : undefined;
  }

  #record(bytes: string): string {
    const pipeline = this.#pipeline;
    if (this.#pipelineStart + pipeline.bytes === this.#end && pipeline.bytes < PIPELINE_BYTES_MAX)
      pipeline.push(bytes);
    this.#end += bytes.length;
    return bytes;
  }

  #endUnread(): void {
    if (this.#unread?.first !== undefined) this.#context.abandoned.remove(this.#unread.first);
    this.#unread = undefined;
  }

  /** Enters the first writes of the pipeline in the table. The kept input supplies those that it lacks. */
  #remember(countMax: number): Remembered {
    const { abandoned } = this.#context;
    const { caller, keptRequests } = this.#connection;
    const remembered: Remembered = new Map();
    if (caller === undefined) return remembered;
    const sources: Requests[] = [{ start: this.#pipelineStart, chunks: this.#pipeline }];
    if (keptRequests !== undefined && this.#pipelineStart + this.#pipeline.bytes < this.#end)
      sources.push(keptRequests);
    let from = 0;
    for (const requests of sources) {
      const found = findWrites(
        this.#host,
        requests,
        from,
        Math.min(countMax - remembered.size, abandoned.room),
      );
      for (const { digest, kind, end } of found.writes)
        remembered.set(abandoned.add(this.#host, digest, found.hasChangedCaller ? undefined : caller), {
          end,
          kind,
        });
      from = found.seenEnd;
    }
    return remembered;
  }
}
