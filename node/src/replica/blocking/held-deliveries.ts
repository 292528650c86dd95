/**
 * The deliveries that this process holds for its direct clients (`kv/state/deliveries.ts`). It logs whether each
 * reply was written. Any delivery of its own that has no client and no verdict was never written.
 */
import { RecentPause } from '../../../lib/net/recent-pause.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { Delivery, DeliveryListener, Fate } from '../../kv/state/deliveries.ts';
import { returnsUnconfirmedPops } from '../../kv/state/unconfirmed-pops.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { rangesOf } from '../../kv/wrappers/number-ranges.ts';
import { withLeading } from '../../kv/wrappers/wrapped-arguments.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';
import type { Clock } from '../clock.ts';
import { WAIT_RETRY_MS } from '../limits.ts';
import { Failure, type Outcome, type PopReceipt, type ReplySink } from '../replica-api.ts';
import { DoubtfulPops } from './doubtful-pops.ts';
import { ObservedSink, type OutcomeObserver } from './observed-sink.ts';

/** Verdicts are logged alone after this time. */
const DELAY_MS = 250;
/** They ride with the next pop after this time, or once they are so many. */
const RIDING_MS = 20;
const RIDING_VERDICTS_MIN = 64;
/** A process shows that it is alive this often while a reply waits for a client that does not read. */
const RENEWAL_MS = 5_000;
/** This keeps the command far below the size of a batch. */
const VERDICTS_MAX = 8192;

/** A server has an `undecided` reply, but has neither written nor discarded it. */
type Verdict = 'undecided' | 'written' | 'abandoned';

export interface HeldDeliveriesOptions {
  /** The name of this process, and the prefix that all processes of this replica have. */
  readonly process: string;
  readonly prefix: string;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly observe: Observer;
  readonly wake: () => void;
  readonly write: (code: number, args: readonly string[], done: (outcome: Outcome) => void) => void;
  /** Whether the blocked client with this number still waits for its outcome. */
  readonly hasClient: (number: number) => boolean;
}

export class HeldDeliveries implements DeliveryListener, OutcomeObserver {
  readonly #options: HeldDeliveriesOptions;
  readonly #doubtful: DoubtfulPops;
  readonly #pause = new RecentPause();
  #store: Store;
  /** What has become of the reply of each delivery. It is remembered until the delivery is gone. */
  readonly #verdicts = new Map<number, Verdict>();
  /** The pops that never block, until they have their outcomes. */
  readonly #unanswered = new Set<number>();
  /** The number of verdicts that are `undecided`. */
  #undecided = 0;
  /** The deliveries whose verdicts must be sent, unless they are gone by then. */
  readonly #unsent: number[] = [];
  /** When the oldest of those was given. An urgent verdict counts as infinitely old. */
  #unsentSinceMs = 0;
  /** The earlier processes of this replica that have left deliveries. */
  readonly #predecessors = new Set<string>();
  #lastNumber = 0;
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
    return this.#verdicts.size > this.#undecided && !this.#hasFailed;
  }

  /** Switches to a store loaded from the disk or from a peer. */
  attach(store: Store): void {
    this.#store = store;
    store.state.deliveries.listener = this;
    for (const number of this.#verdicts.keys()) if (this.#find(number) === undefined) this.#forget(number);
    for (const delivery of store.state.deliveries.all()) this.added(delivery);
  }

  /** Returns the number of the next pop of this process. */
  nextNumber(): number {
    return (this.#lastNumber += 1);
  }

  /** Returns the arguments of `kv.delivery.pop` for a pop that never blocks, and the sink for its outcome. */
  wrap(code: number, args: readonly string[], sink: WriteSink): { args: string[]; sink: WriteSink } {
    const number = this.nextNumber();
    this.#unanswered.add(number);
    return {
      args: withLeading([this.#options.process, `${number}`, `${code}`], args),
      sink: new ObservedSink(sink, this, number),
    };
  }

  observe(number: number, outcome: Outcome, sink: ReplySink, token: number): void {
    this.#unanswered.delete(number);
    this.answering(number, outcome, sink, token);
  }

  /** Called just before a client gets its outcome. */
  answering(number: number, outcome: Outcome, sink: ReplySink, token: number): void {
    const delivery = this.#find(number);
    if (delivery === undefined) return;
    if (outcome instanceof Failure || outcome instanceof ErrorReply) return this.abandon(number);
    const nowMs = this.#options.clock.nowMs();
    const pause = this.#pause;
    pause.note(nowMs);
    const receipt: PopReceipt = {
      followsPause: pause.hasJustEnded(nowMs),
      earliestArrivalMs: (readMs) => pause.earliestArrivalMs(readMs),
      settle: (isWritten) => {
        if (this.#verdicts.has(number)) this.#decide(delivery, isWritten ? 'written' : 'abandoned');
      },
    };
    this.#setVerdict(number, 'undecided');
    if (sink.takeReceipt?.(token, receipt) !== true) receipt.settle(true);
  }

  abandon(number: number): void {
    const delivery = this.#find(number);
    if (delivery !== undefined) this.#decide(delivery, 'abandoned');
  }

  /** Called in every turn, after applying. It is cheap when idle. */
  work(nowMs: number): void {
    this.#pause.note(nowMs);
    this.#doubtful.report(nowMs);
    if (this.#undecided === 0) this.#renewAtMs = nowMs + RENEWAL_MS;
    if (nowMs < this.#retryAtMs) return;
    if (nowMs >= this.#renewAtMs || (this.#unsent.length > 0 && this.#hasWaited(DELAY_MS, nowMs)))
      this.#send();
    if (this.#predecessors.size > 0) this.#expirePredecessors();
  }

  /** Called before a command that may pop. Urgent verdicts precede it in the log (RepeatsAreBounded). */
  sendAhead(): void {
    const size = this.#unsent.length;
    if (size >= RIDING_VERDICTS_MIN || (size > 0 && this.#hasWaited(RIDING_MS, this.#options.clock.nowMs())))
      this.#send();
  }

  // --- Called by the store while commands are applied ---------------------------------------------

  added({ holder, number }: Delivery): void {
    const { process, prefix, hasClient } = this.#options;
    if (holder !== process) {
      if (holder.startsWith(prefix)) this.#predecessors.add(holder);
    } else if (!this.#unanswered.has(number) && !hasClient(number) && !this.#verdicts.has(number))
      this.abandon(number);
  }

  settled(delivery: Delivery, fate: Fate, reason = ''): void {
    const isOwn = delivery.holder === this.#options.process;
    // Before version 8, a switchover takes all replies for written. Only their holder knows better.
    if (isOwn && fate === 'written' && this.#verdicts.get(delivery.number) === 'abandoned')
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
    if (this.#verdicts.get(number) === 'undecided') this.#undecided -= 1;
    this.#verdicts.delete(number);
    if (this.#verdicts.size === 0) this.#unsent.length = 0;
  }

  #setVerdict(number: number, verdict: Verdict): void {
    this.#undecided += Number(verdict === 'undecided') - Number(this.#verdicts.get(number) === 'undecided');
    this.#verdicts.set(number, verdict);
  }

  #decide({ number, database }: Delivery, verdict: 'written' | 'abandoned'): void {
    if (this.#unsent.length === 0) this.#unsentSinceMs = this.#options.clock.nowMs();
    this.#setVerdict(number, verdict);
    this.#unsent.push(number);
    // With `return`, a crash would repeat every job whose verdict is still here.
    if (verdict === 'written' && !returnsUnconfirmedPops(this.#store.state, database)) return;
    this.#unsentSinceMs = Number.NEGATIVE_INFINITY;
    this.#options.wake();
  }

  #send(): void {
    const { process, clock } = this.#options;
    const numbers = this.#unsent.splice(0, VERDICTS_MAX);
    const rangesWith = (verdict: Verdict): string[] =>
      rangesOf(numbers.filter((number) => this.#verdicts.get(number) === verdict));
    const [written, abandoned] = [rangesWith('written'), rangesWith('abandoned')];
    this.#renewAtMs = clock.nowMs() + RENEWAL_MS;
    this.#write(
      INTERNAL.settleDeliveries,
      [process, String(written.length)].concat(written, abandoned),
      () => {
        for (const number of numbers) if (this.#verdicts.has(number)) this.#unsent.push(number);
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
