/** Knows which keys a listing must and must not contain. Each key is written once. */
import { ALL_SLOTS, containsSlot, type SlotRange } from '../../lib/sharding/ownership.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import { Violation } from '../violation.ts';

/** The moments of a request and of its reply. The second is infinite while the outcome is unknown. */
interface Span {
  readonly sent: number;
  answered: number;
}

/** What a client of the cluster port knows about its flush. */
interface FlushDetails {
  /** The largest range that may have been flushed. */
  readonly possibleSlots: SlotRange;
  /** A key that the same connection wrote after the flush, without waiting for its reply. */
  readonly laterKey: string | undefined;
}

type Flush = Span & FlushDetails & { readonly slots: SlotRange };

export class KeyCensus {
  readonly #writes = new Map<string, Span>();
  readonly #flushes = new Set<Flush>();
  #moments = 0;

  /** Returns a number that is higher than those of all earlier events. */
  moment(): number {
    return (this.#moments += 1);
  }

  /** Returns the function that acknowledges the write. */
  beginWrite(key: string): () => void {
    const write = { sent: this.moment(), answered: Infinity };
    this.#writes.set(key, write);
    return () => void (write.answered = this.moment());
  }

  /** The returned function takes the range that was flushed, or undefined if the request was refused. */
  beginFlush(): (slots: SlotRange | undefined, details?: FlushDetails) => void {
    const unknown = { slots: ALL_SLOTS, possibleSlots: ALL_SLOTS, laterKey: undefined };
    const flush: Flush = { sent: this.moment(), answered: Infinity, ...unknown };
    this.#flushes.add(flush);
    return (slots, details) => {
      if (slots === undefined) this.#flushes.delete(flush);
      else Object.assign(flush, { slots, possibleSlots: slots, answered: this.moment() }, details);
    };
  }

  /** Stops checking the keys that were written after that moment. */
  forgetSince(moment: number): void {
    for (const [key, { sent }] of this.#writes) if (sent > moment) this.#writes.delete(key);
  }

  /** Checks a complete listing of `slots` that began at the moment `begun`. */
  check(lister: string, listed: readonly string[], slots: SlotRange, begun: number): void {
    for (const [key, write] of this.#writes) {
      const slot = keySlot(key);
      if (!containsSlot(slots, slot) || write.answered > begun) continue;
      const flushes = [...this.#flushes].filter(
        (flush) =>
          containsSlot(flush.possibleSlots, slot) && flush.answered > write.sent && flush.laterKey !== key,
      );
      if (!listed.includes(key) && flushes.length === 0)
        throw new Violation(`ListingIsComplete: ${lister} does not list ${key}`);
      if (
        listed.includes(key) &&
        flushes.some(
          (flush) => containsSlot(flush.slots, slot) && flush.sent > write.answered && flush.answered < begun,
        )
      )
        throw new Violation(`FlushIsComplete: ${lister} lists ${key}, which was flushed`);
    }
  }
}
