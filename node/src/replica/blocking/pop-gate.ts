/**
 * Keeps the pops of this replica's clients out of the log for a while, in two cases:
 *
 * - Every replica keeps a popped element in memory until its delivery ends, so large pops wait for room.
 * - All pops wait while a split or a switchover waits for the deliveries to end.
 */
import { LOAD_BYTES_MAX } from '../../kv/state/deliveries.ts';
import type { Applier } from '../apply/applier.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';
import { NOT_ACCEPTED } from '../quorum-failures.ts';
import { Failure } from '../replica-api.ts';
import { ObservedSink, type OutcomeObserver } from './observed-sink.ts';
import { expectedPopBytes, type PopRequest } from './pop-size.ts';

/** Flow control bounds the memory of pops up to this size. */
const SMALL_BYTES_MAX = 2048;
/** Above this share of the memory budget, a replica logs one large pop at a time, and above the budget none. */
const BUDGET_SHARE = 1 / 3;
/** The replica that logs `give` repeats it at once, so it has given up if there is no attempt for this long. */
const GIVE_GAP_MS_MAX = 500;

export interface PopGateOptions {
  readonly applier: Pick<Applier, 'store'>;
  readonly availability: { readonly isCutOff: boolean };
  readonly wake: () => void;
  readonly write: (code: number, args: readonly string[], sink: WriteSink, token: number) => void;
}

const LEFT = new Failure('notDone', 'the client has left');

interface HeldPop {
  readonly request: PopRequest;
  readonly code: number;
  readonly args: readonly string[];
  readonly sink: WriteSink;
  readonly token: number;
}

export class PopGate implements OutcomeObserver {
  readonly #options: PopGateOptions;
  /** Oldest first. */
  readonly #held = new Set<HeldPop>();
  /** The expected size of the large pops that are on their way through the log. */
  #loggedBytes = 0;
  #refusedGives = 0;
  #awaitsGive = false;
  #refusedAtMs = 0;

  constructor(options: PopGateOptions) {
    this.#options = options;
  }

  /** Returns false if the pop is held. The caller must then keep later requests from overtaking it. */
  write(request: PopRequest, code: number, args: readonly string[], sink: WriteSink, token: number): boolean {
    const bytes = this.#largeBytes(request);
    const mayPass =
      !this.#awaitsGive && (bytes === 0 || (!this.#waitsForTurn(bytes) && this.#hasRoom(bytes)));
    if (mayPass) this.#pass(bytes, code, args, sink, token);
    else this.#held.add({ request, code, args, sink, token });
    return mayPass;
  }

  /** Called in every turn, after applying. It is cheap when idle. */
  work(nowMs: number): void {
    const { applier, availability } = this.#options;
    const { refusedGives } = applier.store.state.deliveries;
    if (refusedGives !== this.#refusedGives) this.#refusedAtMs = nowMs;
    this.#refusedGives = refusedGives;
    this.#awaitsGive = refusedGives > 0 && nowMs - this.#refusedAtMs < GIVE_GAP_MS_MAX;
    if (this.#held.size === 0) return;
    if (availability.isCutOff) return this.refuseAll(NOT_ACCEPTED);
    if (this.#awaitsGive) return;
    let isFull = false;
    for (const pop of this.#held) {
      const bytes = this.#largeBytes(pop.request);
      if (this.#awaitsHugeJob(bytes)) continue;
      isFull ||= bytes > 0 && !this.#hasRoom(bytes);
      if (isFull && bytes > 0) continue;
      this.#held.delete(pop);
      this.#pass(bytes, pop.code, pop.args, pop.sink, pop.token);
    }
  }

  /** Refuses a pop that is still held, because nobody would get its elements. */
  withdraw(sink: WriteSink): void {
    const pop = this.#held.values().find((each) => each.sink === sink);
    if (pop !== undefined && this.#held.delete(pop)) sink.settle(pop.token, LEFT);
  }

  refuseAll(reason: string): void {
    const held = [...this.#held];
    this.#held.clear();
    for (const { sink, token } of held) sink.settle(token, new Failure('notDone', reason));
  }

  observe(bytes: number): void {
    this.#loggedBytes -= bytes;
    if (this.#held.size > 0) this.#options.wake();
  }

  /** Returns 0 for a small pop. */
  #largeBytes(request: PopRequest): number {
    const bytes = expectedPopBytes(this.#options.applier.store, request);
    return bytes > SMALL_BYTES_MAX ? bytes : 0;
  }

  #waitsForTurn(bytes: number): boolean {
    if (this.#held.size === 0) return false;
    return (
      bytes > LOAD_BYTES_MAX ||
      this.#held.values().some(({ request }) => !this.#awaitsHugeJob(this.#largeBytes(request)))
    );
  }

  /** A huge job whose gateway has died stays for a minute. It holds up only the pops of other huge ones. */
  #awaitsHugeJob(bytes: number): boolean {
    const { state, units } = this.#options.applier.store;
    return bytes > LOAD_BYTES_MAX && state.deliveries.bytes > units.memoryBudgetBytes;
  }

  #hasRoom(bytes: number): boolean {
    const { state, account } = this.#options.applier.store;
    const heldBytes = bytes > LOAD_BYTES_MAX ? state.deliveries.bytes : state.deliveries.load;
    const budgetBytes = account.stateBytesMax(heldBytes, account.budgetBytes);
    return this.#loggedBytes === 0
      ? heldBytes < budgetBytes
      : heldBytes + this.#loggedBytes + bytes <= BUDGET_SHARE * budgetBytes;
  }

  #pass(bytes: number, code: number, args: readonly string[], sink: WriteSink, token: number): void {
    this.#loggedBytes += bytes;
    this.#options.write(code, args, bytes === 0 ? sink : new ObservedSink(sink, this, bytes), token);
  }
}
