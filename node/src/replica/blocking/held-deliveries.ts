/**
 * The deliveries that this process holds for its direct clients (`kv/state/deliveries.ts`). It logs whether each
 * reply was written. Any delivery of its own that has no client and no verdict was never written.
 */
import { RecentPause } from '../../../lib/net/recent-pause.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { Delivery, DeliveryListener, Fate } from '../../kv/state/deliveries.ts';
import { returningDatabasesOf } from '../../kv/state/unconfirmed-pops.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { Clock } from '../clock.ts';
import { WAIT_RETRY_MS } from '../limits.ts';
import { Failure, type Outcome, type PopReceipt, type ReplySink } from '../replica-api.ts';
import { DoubtfulPops } from './doubtful-pops.ts';

/** Verdicts are logged alone after this time. */
const DELAY_MS = 250;
/**
 * They ride with the next blocking command after this time, or once they are so many. Clients that
 * `Gathering` waits for reach that number in every round, so the rounds keep their size.
 */
const RIDING_MS = 20;
const RIDING_VERDICTS_MIN = 8;
/** A process shows that it is alive this often while a reply waits for a client that does not read. */
const RENEWAL_MS = 5_000;
/** This keeps the command far below the size of a batch. */
const VERDICTS_MAX = 8192;

export interface HeldDeliveriesOptions {
  /** The name of this process, and the prefix that all processes of this replica have. */
  readonly process: string;
  readonly prefix: string;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly observe: Observer;
  readonly wake: () => void;
  readonly write: (code: number, args: readonly string[], done: (outcome: Outcome) => void) => void;
  /** Whether the client with this number still waits for its outcome. */
  readonly hasClient: (number: number) => boolean;
}

export class HeldDeliveries implements DeliveryListener {
  readonly #options: HeldDeliveriesOptions;
  readonly #doubtful: DoubtfulPops;
  readonly #pause = new RecentPause();
  #store: Store;
  /** The deliveries whose replies a server has, but has neither written nor discarded. */
  readonly #undecided = new Set<number>();
  /** Whether each reply was written. A verdict is remembered until its delivery is gone. */
  readonly #verdicts = new Map<number, boolean>();
  readonly #unsent = new Set<number>();
  /** When the oldest of those was given. An urgent verdict counts as infinitely old. */
  #unsentSinceMs = 0;
  /** The earlier processes of this replica that have left deliveries. */
  readonly #predecessors = new Set<string>();
  #renewAtMs = 0;
  #retryAtMs = 0;
  #hasFailed = false;

  constructor(store: Store, options: HeldDeliveriesOptions) {
    this.#options = options;
    this.#doubtful = new DoubtfulPops(options.observe);
    this.#store = store;
  }

  /** True while verdicts are on their way through the log, and would be lost if the process ended. */
  get isReporting(): boolean {
    return this.#verdicts.size > 0 && !this.#hasFailed;
  }

  /** Switches to a store loaded from the disk or from a peer. */
  attach(store: Store): void {
    this.#store = store;
    store.state.deliveries.listener = this;
    for (const number of this.#verdicts.keys()) if (this.#find(number) === undefined) this.#forget(number);
    for (const delivery of store.state.deliveries.all()) this.added(delivery);
  }

  /** Called just before a client gets its outcome. */
  answering(number: number, outcome: Outcome, sink: ReplySink, token: number): void {
    if (this.#find(number) === undefined) return;
    if (outcome instanceof Failure || outcome instanceof ErrorReply) return this.abandon(number);
    const nowMs = this.#options.clock.nowMs();
    const pause = this.#pause;
    pause.note(nowMs);
    const receipt: PopReceipt = {
      followsPause: pause.hasJustEnded(nowMs),
      earliestArrivalMs: (readMs) => pause.earliestArrivalMs(readMs),
      settle: (isWritten) => this.#decide(number, isWritten),
    };
    this.#undecided.add(number);
    if (sink.takeReceipt?.(token, receipt) !== true) receipt.settle(true);
  }

  abandon(number: number): void {
    this.#decide(number, false);
  }

  /** Called in every turn, after applying. It is cheap when idle. */
  work(nowMs: number): void {
    this.#pause.note(nowMs);
    this.#doubtful.report(nowMs);
    if (this.#undecided.size === 0) this.#renewAtMs = nowMs + RENEWAL_MS;
    if (nowMs < this.#retryAtMs) return;
    if (nowMs >= this.#renewAtMs || (this.#unsent.size > 0 && this.#hasWaited(DELAY_MS, nowMs))) this.#send();
    if (this.#predecessors.size > 0) this.#expirePredecessors();
  }

  /** Called before a command that may pop. Urgent verdicts precede it in the log (RepeatsAreBounded). */
  sendAhead(): void {
    const { size } = this.#unsent;
    if (size >= RIDING_VERDICTS_MIN || (size > 0 && this.#hasWaited(RIDING_MS, this.#options.clock.nowMs())))
      this.#send();
  }

  // --- Called by the store while commands are applied ---------------------------------------------

  added({ holder, number }: Delivery): void {
    const { process, prefix, hasClient } = this.#options;
    if (holder !== process) {
      if (holder.startsWith(prefix)) this.#predecessors.add(holder);
    } else if (!hasClient(number) && !this.#undecided.has(number) && !this.#verdicts.has(number))
      this.abandon(number);
  }

  settled(delivery: Delivery, fate: Fate, reason = ''): void {
    const isOwn = delivery.holder === this.#options.process;
    // A switchover takes all replies for written. Only their holder knows better.
    if (isOwn && fate === 'written' && this.#verdicts.get(delivery.number) === false)
      return this.settled(delivery, 'dropped', 'the client gave up during a switchover');
    this.#store.tallies.poppedElements[fate] += delivery.elements.length;
    if (fate === 'dropped' || fate === 'requeued') this.#doubtful.add(delivery, fate, reason);
    if (isOwn) this.#forget(delivery.number);
  }

  // --- Verdicts -----------------------------------------------------------------------------------

  #find(number: number): Delivery | undefined {
    return this.#store.state.deliveries.holder(this.#options.process)?.deliveries.get(number);
  }

  #hasWaited(durationMs: number, nowMs: number): boolean {
    return nowMs - this.#unsentSinceMs >= durationMs;
  }

  #forget(number: number): void {
    this.#verdicts.delete(number);
    this.#unsent.delete(number);
  }

  #decide(number: number, isWritten: boolean): void {
    this.#undecided.delete(number);
    const delivery = this.#find(number);
    if (delivery === undefined) return;
    if (this.#unsent.size === 0) this.#unsentSinceMs = this.#options.clock.nowMs();
    this.#verdicts.set(number, isWritten);
    this.#unsent.add(number);
    // With `return`, a crash would repeat every job whose verdict is still here.
    if (isWritten && !returningDatabasesOf(this.#store.state.definitions).has(delivery.database)) return;
    this.#unsentSinceMs = Number.NEGATIVE_INFINITY;
    this.#options.wake();
  }

  #send(): void {
    const { process, clock } = this.#options;
    const numbers = [...this.#unsent].slice(0, VERDICTS_MAX);
    const written: string[] = [];
    const abandoned: string[] = [];
    for (const number of numbers) {
      this.#unsent.delete(number);
      (this.#verdicts.get(number) === true ? written : abandoned).push(String(number));
    }
    this.#renewAtMs = clock.nowMs() + RENEWAL_MS;
    this.#write(
      INTERNAL.settleDeliveries,
      [process, String(written.length)].concat(written, abandoned),
      () => {
        for (const number of numbers) if (this.#verdicts.has(number)) this.#unsent.add(number);
      },
    );
  }

  /** A pop of such a process may follow its expiry in the log, and then `added` names it again. */
  #expirePredecessors(): void {
    const processes = [...this.#predecessors];
    this.#predecessors.clear();
    for (const process of processes) {
      if (this.#store.state.deliveries.holder(process) !== undefined)
        this.#write(INTERNAL.expireDeliveries, [process, '0'], () => this.#predecessors.add(process));
    }
  }

  #write(code: number, args: readonly string[], retry: () => void): void {
    this.#options.write(code, args, (outcome) => {
      this.#hasFailed = outcome instanceof Failure;
      if (!this.#hasFailed) return;
      this.#retryAtMs = this.#options.clock.nowMs() + WAIT_RETRY_MS;
      retry();
    });
  }
}
