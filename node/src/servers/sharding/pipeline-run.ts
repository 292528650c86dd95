/**
 * Recognizes the pipelines of one connection that a gateway with the order `connection` slows down. A *run*
 * is a sequence of requests of which each arrives before the previous one is answered.
 */
import { SLOW_PIPELINE_WAITS } from '../../../lib/gateway-protocol/shard-rules.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';

/** With two shards, every second change of the hash slot is a change of the shard. */
const SLOT_CHANGES_MIN = 2 * SLOW_PIPELINE_WAITS;
/** Of a long run that stays in few hash slots, only the first requests of each period are hashed. */
const PERIOD_REQUESTS = 16_384;
const HASHED_REQUESTS_MAX = 1024;

export class PipelineRun {
  readonly #parser: ConnectionParts['parser'];
  readonly #replies: ConnectionParts['replies'];
  /** The input that had already arrived behind the request that was dispatched last. */
  #followingBytes = 0;
  #requests = 0;
  #slot: number | undefined;
  #slotChanges = 0;

  constructor({ parser, replies }: ConnectionParts) {
    this.#parser = parser;
    this.#replies = replies;
  }

  /** Must be called once for each request. */
  advance(): void {
    if (this.#followingBytes > 0 || this.#replies.length > 0) this.#requests += 1;
    else {
      this.#requests = this.#slotChanges = 0;
      this.#slot = undefined;
    }
    this.#followingBytes = this.#parser.heldBytes;
  }

  /** The current request is not worth hashing if its run looks too short, or has been counted. */
  get needsSlot(): boolean {
    if (this.#slot === undefined)
      return this.#followingBytes >= (SLOW_PIPELINE_WAITS - this.#requests) * this.#parser.bytes;
    return this.#slotChanges < SLOT_CHANGES_MIN && this.#requests % PERIOD_REQUESTS < HASHED_REQUESTS_MAX;
  }

  /** Returns true once in a run, when that has changed its hash slot too often. */
  noteSlot(slot: number): boolean {
    const previous = this.#slot;
    this.#slot = slot;
    if (previous === undefined || previous === slot) return false;
    this.#slotChanges += 1;
    return this.#slotChanges === SLOT_CHANGES_MIN;
  }
}
