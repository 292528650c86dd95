/** Adds up the memory that connections use for one purpose, and knows which of them uses the most. */
import type { DisconnectReason } from '../../events/replica-events.ts';
import type { EventLoop } from '../event-loop.ts';

export interface PoolMember {
  /** The memory usage that the member last reported. */
  readonly memoryBytes: number;
  disconnect(reason: DisconnectReason, why: string): void;
}

/** The search for the largest members is not repeated sooner, because there may be ten thousand. */
const SEARCH_INTERVAL_MS = 1;

export class MemoryPool<Member extends PoolMember> {
  /** The members' usage. Whoever changes a member's `memoryBytes` must update it. */
  bytes = 0;
  readonly members = new Set<Member>();
  #largest: Member | undefined;
  #searchedAtMs = 0;
  readonly #loop: EventLoop;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  /** Returns false if it was not a member. */
  remove(member: Member): boolean {
    if (!this.members.delete(member)) return false;
    this.bytes -= member.memoryBytes;
    if (member === this.#largest) this.#largest = undefined;
    return true;
  }

  /** The member that uses the most, or did so a moment ago. */
  get largest(): Member | undefined {
    const nowMs = this.#loop.nowMs();
    if (this.#largest === undefined || nowMs - this.#searchedAtMs >= SEARCH_INTERVAL_MS) {
      this.#searchedAtMs = nowMs;
      [this.#largest] = this.twoLargest();
    }
    return this.#largest;
  }

  get bytesBesideLargest(): number {
    return this.bytes - (this.largest?.memoryBytes ?? 0);
  }

  twoLargest(among?: (member: Member) => boolean): [Member | undefined, Member | undefined] {
    let first: Member | undefined;
    let second: Member | undefined;
    for (const member of this.members) {
      if (among?.(member) === false) continue;
      if (member.memoryBytes > (first?.memoryBytes ?? 0)) [first, second] = [member, first];
      else if (member.memoryBytes > (second?.memoryBytes ?? 0)) second = member;
    }
    return [first, second];
  }
}
