/**
 * Answers `fetch`: reads chosen entries from the log on disk, one chunk per peer at a time. Where the log
 * begins later, it offers a snapshot.
 *
 * A chunk takes several passes of both event loops, in each of which clients may write more than a usual chunk holds. So that a peer
 * gains all the same, its next chunk is longer by twice what the log has grown since the last one.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import { NotHeld } from '../../storage/failures.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import { FETCH_BYTES, FETCH_BYTES_MAX, FETCH_ENTRIES_MAX } from '../limits.ts';
import type { Outbox } from './outbox.ts';

/** The last chunk that a peer got. */
interface Served {
  readonly from: Slot;
  /** The slot behind it. */
  readonly next: Slot;
  /** How far the log had grown when the peer asked. */
  readonly writtenBytes: number;
}

export class CatchUpServer {
  readonly #log: WriteAheadLog;
  readonly #outbox: Outbox;
  readonly #observe: Observer;
  readonly #offerSnapshot: (peer: ReplicaId, from: Slot) => boolean;
  readonly #busy = new Set<ReplicaId>();
  readonly #served = new Map<ReplicaId, Served>();

  /** `offerSnapshot` answers whether there is one that holds `from`. */
  constructor(
    log: WriteAheadLog,
    outbox: Outbox,
    observe: Observer,
    offerSnapshot: (peer: ReplicaId, from: Slot) => boolean,
  ) {
    this.#log = log;
    this.#outbox = outbox;
    this.#observe = observe;
    this.#offerSnapshot = offerSnapshot;
  }

  /** `through`: the last slot that is chosen and durable here. A peer that is busy asks again. */
  serve(peer: ReplicaId, from: Slot, through: Slot): void {
    if (from > through || this.#busy.has(peer)) return;
    this.#busy.add(peer);
    const last = this.#served.get(peer);
    const { writtenBytes } = this.#log;
    const grownBytes = last?.next === from ? writtenBytes - last.writtenBytes : 0;
    const bytesMax = Math.min(FETCH_BYTES + 2 * grownBytes, FETCH_BYTES_MAX);
    this.#log.read(from, Math.min(through, from + FETCH_ENTRIES_MAX - 1), bytesMax, (error, entries) => {
      this.#busy.delete(peer);
      if (error instanceof NotHeld && this.#offerSnapshot(peer, from)) return;
      if (error !== undefined) {
        const text = `can't read slot ${from} for a peer: ${error.message}`;
        this.#observe({ kind: 'notice', name: 'log-unreadable', text, slot: from });
        return;
      }
      // A peer repeats its request while a long chunk is on its way, and goes on behind that one.
      if (last?.from !== from) this.#served.set(peer, { from, next: from + entries.length, writtenBytes });
      this.#outbox.send(peer, { kind: 'chosen', entries });
    });
  }
}
