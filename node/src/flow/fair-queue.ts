/**
 * Decides which client may submit the next request. While the replica has room, every client may. Otherwise
 * clients wait with their requests unread. The next turn goes to the one that will have been served least
 * after its request. This is weighted fair queueing, with cost in place of packet length.
 */
import { CREDIT_COST, DEBT_COST_MAX, QUANTUM_COST } from './limits.ts';

/** One client's position in a `FairQueue`. Only the queue changes it. */
export class Share {
  /** Called when it is the client's turn. It must submit its requests before it returns. */
  readonly resume: () => void;
  /** The virtual time up to which this client has been served. */
  servedUntil = 0;
  /** The client's rank among those that wait, or undefined if it is not waiting. */
  waitsAt: number | undefined = undefined;
  /** The expected cost of the requests with which it waits. */
  expectedCost = 0;
  /** True until its first request has been answered. */
  isNew = true;

  constructor(resume: () => void, servedUntil: number) {
    this.resume = resume;
    this.servedUntil = servedUntil;
  }
}

export class FairQueue {
  readonly #hasRoom: () => boolean;
  readonly #defer: (task: () => void) => void;
  /** The client whose turn is next comes last. */
  readonly #waiting: Share[] = [];
  #virtualTime = 0;
  /**
   * The virtual time at the front of the queue. It never decreases, because each light client would otherwise
   * overtake the one that arrived before it.
   */
  #frontTime = 0;
  /** The client whose turn it is, and the cost that it may still submit. */
  #resumed: Share | undefined;
  #quantumLeft = 0;
  /** The client that was admitted last, until its request is submitted. */
  #admitted: Share | undefined;
  #surplus = 0;
  #isResumeScheduled = false;

  /** `defer` runs a task outside of the replica's turn. */
  constructor(hasRoom: () => boolean, defer: (task: () => void) => void) {
    this.#hasRoom = hasRoom;
    this.#defer = defer;
  }

  /** The number of clients that wait for their turn. */
  get length(): number {
    return this.#waiting.length;
  }

  // --- Called by the servers --------------------------------------------------------------------

  /** A new client starts with half of the credit: behind the light clients, and ahead of the heavy ones. */
  open(resume: () => void): Share {
    return new Share(resume, this.#virtualTime - CREDIT_COST / 2);
  }

  /**
   * Whether the client may submit one request now. If not, it is resumed when its turn comes. `expectedCost`
   * is called only if the client has to wait.
   */
  admits(share: Share, expectedCost?: () => number): boolean {
    if (share.waitsAt !== undefined) return false;
    const isResumed = share === this.#resumed;
    const isAlone = this.#waiting.length === 0;
    // While no client is waiting, requests do not use up a client's credit.
    if (isAlone && !isResumed) share.servedUntil = this.#virtualTime - CREDIT_COST;
    if ((isAlone || (isResumed && this.#quantumLeft > 0)) && this.#hasRoom()) {
      this.#admitted = share;
      return true;
    }
    this.#beginWait(share, expectedCost?.() ?? 0);
    return false;
  }

  #beginWait(share: Share, expectedCost: number): void {
    // The cap ranks an expensive request behind the light clients without making it wait for many rounds.
    share.expectedCost = Math.min(expectedCost, CREDIT_COST);
    if (share !== this.#resumed) this.#limitCredit(share);
    this.#enqueue(share);
  }

  /** Charges the client for what its request cost beyond its size. Call it when the reply arrives. */
  noteAnswered(share: Share): void {
    share.servedUntil = Math.min(share.servedUntil + this.#surplus, this.#virtualTime + DEBT_COST_MAX);
    if (share.isNew) this.#advance(this.#surplus);
    share.isNew = false;
    this.#surplus = 0;
  }

  // --- Called by the replica --------------------------------------------------------------------

  /** Charges the client that was just admitted for the size of its request. */
  noteSubmitted(cost: number): void {
    const share = this.#admitted;
    if (share === undefined) return;
    this.#admitted = undefined;
    if (share.isNew) this.#advance(cost);
    this.#virtualTime = Math.max(this.#virtualTime, share.servedUntil);
    share.servedUntil += cost;
    this.#quantumLeft -= cost;
  }

  /** Records the cost, beyond its size, of the request whose reply is delivered next. */
  noteExecuted(surplus: number): void {
    this.#surplus = surplus;
  }

  /** Resumes waiting clients soon if there is room. */
  review(): void {
    if (this.#waiting.length === 0 || this.#isResumeScheduled || !this.#hasRoom()) return;
    this.#isResumeScheduled = true;
    this.#defer(this.#resumeWaiting);
  }

  readonly #resumeWaiting = (): void => {
    this.#isResumeScheduled = false;
    while (this.#hasRoom()) {
      const share = this.#waiting.pop();
      if (share === undefined) break;
      // The client was charged for earlier requests while it waited, so its rank is out of date.
      if (share.servedUntil + share.expectedCost > (share.waitsAt as number)) {
        this.#enqueue(share);
        continue;
      }
      share.waitsAt = undefined;
      this.#resumed = share;
      this.#quantumLeft = QUANTUM_COST;
      share.resume();
    }
    this.#resumed = undefined;
  };

  /**
   * New clients can advance the virtual time past the ranks of the waiting clients. A light client must still
   * be ranked ahead of the waiting ones.
   */
  #limitCredit(share: Share): void {
    const nextRank = this.#waiting.at(-1)?.waitsAt ?? Number.POSITIVE_INFINITY;
    this.#frontTime = Math.max(this.#frontTime, Math.min(this.#virtualTime, nextRank));
    const time = share.expectedCost < QUANTUM_COST ? this.#frontTime : this.#virtualTime;
    share.servedUntil = Math.max(share.servedUntil, time - CREDIT_COST);
  }

  /** Time must advance even while only new clients are served, or a stream of them would starve the rest. */
  #advance(cost: number): void {
    this.#virtualTime += cost / (2 * (this.#waiting.length + 1));
  }

  /** Clients that have been served equally keep their order of arrival. */
  #enqueue(share: Share): void {
    const waiting = this.#waiting;
    share.waitsAt = share.servedUntil + share.expectedCost;
    let [low, high] = [0, waiting.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (((waiting[middle] as Share).waitsAt as number) > share.waitsAt) low = middle + 1;
      else high = middle;
    }
    waiting.splice(low, 0, share);
  }
}

/** Reads have a queue of their own, because they neither wait for the disks nor need them. */
export interface Admission {
  expectedCost(code: number, args: readonly string[]): number;
  /** For requests that go through the log. */
  readonly writes: FairQueue;
  /** For linearizable reads and pub/sub messages. */
  readonly reads: FairQueue;
}
