/**
 * Answers `fetch` messages with chosen entries from the log on disk, one chunk per peer at a time. If the log
 * no longer has the requested slot, or has it in a damaged file, it offers a snapshot.
 *
 * Transferring a chunk takes several passes of both event loops, and in each pass clients may write more than
 * a typical chunk holds. To let the peer catch up anyway, its next chunk is enlarged by twice the growth of
 * the log since the last one.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import { NotHeld, UnderRepair } from '../../storage/failures.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import { FETCH_BYTES, FETCH_BYTES_MAX, FETCH_ENTRIES_MAX } from '../limits.ts';
import type { Outbox } from './outbox.ts';

/** The last chunk that was sent to a peer. */
interface SentChunk {
  readonly from: Slot;
  /** The first slot after the chunk. */
  readonly next: Slot;
  /** The log's `writtenBytes` at the time of the request. */
  readonly writtenBytes: number;
}

export class CatchUpServer {
  readonly #log: WriteAheadLog;
  readonly #outbox: Outbox;
  readonly #observe: Observer;
  /** Returns false if no snapshot covers the slot `from`. */
  readonly offerSnapshot: (peer: ReplicaId, from: Slot) => boolean;
  readonly #chunkBytesMax: number;
  readonly #readingFor = new Set<ReplicaId>();
  readonly #lastChunks = new Map<ReplicaId, SentChunk>();

  constructor(
    log: WriteAheadLog,
    outbox: Outbox,
    observe: Observer,
    offerSnapshot: (peer: ReplicaId, from: Slot) => boolean,
    chunkBytesMax = FETCH_BYTES_MAX,
  ) {
    this.#chunkBytesMax = Math.min(chunkBytesMax, FETCH_BYTES_MAX);
    this.#log = log;
    this.#outbox = outbox;
    this.#observe = observe;
    this.offerSnapshot = offerSnapshot;
  }

  /**
   * `through` is the last slot that is chosen and durable here. A request is ignored while a read for the
   * same peer is in progress, and the peer retries it.
   */
  serve(peer: ReplicaId, from: Slot, through: Slot): void {
    if (from > through || this.#readingFor.has(peer)) return;
    this.#readingFor.add(peer);
    const last = this.#lastChunks.get(peer);
    const { writtenBytes } = this.#log;
    const grownBytes = last?.next === from ? writtenBytes - last.writtenBytes : 0;
    const bytesMax = Math.min(FETCH_BYTES + 2 * grownBytes, this.#chunkBytesMax);
    this.#log.read(from, Math.min(through, from + FETCH_ENTRIES_MAX - 1), bytesMax, (error, entries) => {
      this.#readingFor.delete(peer);
      if (error instanceof NotHeld && this.offerSnapshot(peer, from)) return;
      // The damage has been reported. The peer repeats its request until the repair has written a snapshot.
      if (error instanceof UnderRepair) return void this.offerSnapshot(peer, from);
      if (error !== undefined) {
        const text = `cannot read slot ${from} for a peer: ${error.message}`;
        this.#observe({ kind: 'notice', name: 'log-unreadable', text, slot: from });
        return;
      }
      // A peer retries while a long chunk is in flight, and then continues after that chunk. So a retry must
      // not replace the record of it.
      if (last?.from !== from)
        this.#lastChunks.set(peer, { from, next: from + entries.length, writtenBytes });
      this.#outbox.send(peer, { kind: 'chosen', entries });
    });
  }
}
