/**
 * Makes reads wait whose memory is not known in advance, such as searches. Such a read holds memory from the
 * moment when it is executed, and may take more with each step. While memory is short, only the oldest one
 * takes steps, and further reads of the same command are not executed. The oldest one waits only for replies
 * that are being sent, so reads never wait for each other in a cycle.
 */

/** One read, from its execution until its end. */
export interface GrowingRead {
  /** Returns true if the read may take a step. Otherwise its holder is resumed later. */
  mayGrow(): boolean;
  /** Gives up the read's place, because it has produced output or has ended. */
  stopGrowing(): void;
}

/** What `ReplyMemory` provides. */
export interface GrowthOwner<Holder> {
  /** The memory that the new reads of one command may always hold. */
  commandBytesMin(): number;
  isShortFor(holder: Holder): boolean;
  /** Whether the replies that are being sent leave room for one growing read. */
  hasRoomForOldest(): boolean;
  requestTick(): void;
  review(): void;
}

/** The reads of one command that have no output yet. */
interface NewReads<Holder> {
  /** The memory that they held when they were executed. */
  bytes: number;
  readonly executed: Set<{ readonly holder: Holder }>;
  /** The holders with an admitted read that waits for its execution. */
  readonly delayed: Set<Holder>;
}

interface Resumable {
  resume(): void;
}

export class GrowingReads<Holder extends Resumable> {
  readonly #owner: GrowthOwner<Holder>;
  /** It has an entry for each command that has ever had such a read. */
  readonly #byCommand = new Map<string, NewReads<Holder>>();
  /** The holders whose current read is growing, oldest first, and those of them that wait. */
  readonly #growing = new Set<Holder>();
  readonly #waiting = new Set<Holder>();

  constructor(owner: GrowthOwner<Holder>) {
    this.#owner = owner;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  isGrowing(holder: Holder): boolean {
    return this.#growing.has(holder);
  }

  /** Records a read that has been executed, and holds `bytes` before its next step. */
  open(holder: Holder, command: string, bytes: number): GrowingRead {
    const reads = this.#byCommand.get(command) ?? { bytes: 0, executed: new Set(), delayed: new Set() };
    this.#byCommand.set(command, reads);
    const entry = { holder };
    reads.executed.add(entry);
    reads.bytes += bytes;
    let hasPlace = false;
    return {
      mayGrow: () => {
        hasPlace = true;
        return this.#mayGrow(holder);
      },
      stopGrowing: () => {
        if (reads.executed.delete(entry)) reads.bytes -= bytes;
        // A read that has failed while it waited is resumed, so that it sends its error.
        if (hasPlace) this.#growing.delete(holder);
        hasPlace = false;
        this.#owner.review();
      },
    };
  }

  /** Whether a request may leave its socket. It must not overtake those that wait for their execution. */
  admits(holder: Holder, command: string): boolean {
    const reads = this.#byCommand.get(command);
    return reads === undefined || (reads.delayed.size === 0 && !this.#isFull(reads, holder));
  }

  /** Whether an admitted read must not be executed yet. If so, `endDelay` must follow when it is. */
  delays(holder: Holder, command: string): boolean {
    const reads = this.#byCommand.get(command);
    if (reads === undefined || !this.#isFull(reads, holder)) return false;
    reads.delayed.add(holder);
    return true;
  }

  endDelay(holder: Holder): void {
    for (const { delayed } of this.#byCommand.values()) if (delayed.delete(holder)) this.#owner.review();
  }

  /** Resumes the waiting reads that may take a step. */
  resume(): void {
    // A resumed holder may begin to wait again, so this iterates over a copy.
    for (const holder of Array.from(this.#waiting)) {
      if (this.#growing.has(holder) && !this.#hasRoomToGrow(holder)) continue;
      this.#waiting.delete(holder);
      holder.resume();
    }
  }

  /** Whether the steps of other reads wait for the client of this holder, which has begun a read in steps. */
  awaitsStreamOf(holder: Holder): boolean {
    if (this.#waiting.size === Number(this.#waiting.has(holder))) return false;
    return this.#growing.has(holder) ? this.#isOldest(holder) : !this.#owner.hasRoomForOldest();
  }

  /** Whether the request of `other` waits for reads that are queued for the client of `holder`. */
  awaitsReadsOf(holder: Holder, other: Holder, command: string): boolean {
    const reads = this.#byCommand.get(command);
    if (reads === undefined || other === holder || this.admits(other, command)) return false;
    return reads.delayed.has(holder) || reads.executed.values().some((read) => read.holder === holder);
  }

  #isFull({ bytes }: NewReads<Holder>, holder: Holder): boolean {
    return bytes > this.#owner.commandBytesMin() && this.#owner.isShortFor(holder);
  }

  #mayGrow(holder: Holder): boolean {
    // The oldest read may have waited for this one while it counted as a reply that is being sent.
    if (!this.#growing.has(holder)) this.#owner.review();
    this.#growing.add(holder);
    if (this.#hasRoomToGrow(holder)) {
      this.#waiting.delete(holder);
      return true;
    }
    this.#waiting.add(holder);
    this.#owner.requestTick();
    return false;
  }

  #hasRoomToGrow(holder: Holder): boolean {
    return !this.#owner.isShortFor(holder) || (this.#isOldest(holder) && this.#owner.hasRoomForOldest());
  }

  #isOldest(holder: Holder): boolean {
    return this.#growing.values().next().value === holder;
  }
}
