/**
 * Decides how much log to retain for members that are away or behind. Local snapshots are small and frequent,
 * but a peer takes long to fetch and load all data. Without the log since then, it would need another snapshot,
 * and under steady writes it would never catch up. Writes slow down as that log uses up its space.
 */
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';

/** The retained log takes at most this share of the space that the log could have. */
const SPACE_SHARE = 3 / 4;
/** For a member that is away, a log beyond this share of the cold data takes longer than a snapshot. */
const AWAY_SHARE = 1 / 2;
/** A peer asks for nothing while it connects or applies entries, nor while it loads a snapshot at this rate. */
const PAUSE_MS_MAX = 20_000;
const LOADED_BYTES_PER_MS_MIN = 10_000;
/** The remaining space should last for as long as writing, sending and loading the data takes at this rate. */
const COPIED_BYTES_PER_MS = 20_000;
/** A peer that is too slow for this rate of writes loses its snapshot instead of slowing them further. */
const LOGGED_BYTES_PER_MS_MIN = 2_000;

export interface CatchUpFacts {
  readonly nowMs: number;
  /** See `referredBytes`. */
  readonly coldBytes: number;
  /** The size of the log, and the space that it could still take. */
  readonly spaceBytes: number;
  readonly isMemberAway: boolean;
  /** Only a leader knows that a peer is current. */
  readonly stateOf: (peer: ReplicaId) => 'away' | 'behind' | 'current';
  /** Returns the size of the log from a slot on. */
  readonly bytesFrom: (slot: Slot) => number;
}

export interface CatchUpNeeds {
  readonly retainedBytes: number;
  /** How fast the log may grow. */
  readonly bytesPerMsMax: number;
}

interface Request {
  /** The first slot that the peer needs. */
  readonly from: Slot;
  readonly atMs: number;
  /** When it last asked for a snapshot or one of its pieces, which it may still be loading. */
  readonly snapshotAtMs: number | undefined;
}

export class CatchUpLog {
  readonly #requests = new Map<ReplicaId, Request>();
  #awayAtMs = -Infinity;

  noteFetch(peer: ReplicaId, from: Slot, nowMs: number): void {
    this.#requests.set(peer, { from, atMs: nowMs, snapshotAtMs: this.#requests.get(peer)?.snapshotAtMs });
  }

  /** Records that the peer reads a snapshot of this slot, or waits for a later one. */
  noteSnapshot(peer: ReplicaId, slot: Slot, nowMs: number): void {
    this.#requests.set(peer, { from: slot + 1, atMs: nowMs, snapshotAtMs: nowMs });
  }

  review({ nowMs, coldBytes, spaceBytes, isMemberAway, stateOf, bytesFrom }: CatchUpFacts): CatchUpNeeds {
    if (isMemberAway) this.#awayAtMs = nowMs;
    const bytesMax = SPACE_SHARE * spaceBytes;
    let bytes = nowMs - this.#awayAtMs <= PAUSE_MS_MAX ? AWAY_SHARE * coldBytes : 0;
    let roomBytes = Infinity;
    for (const [peer, { from, atMs, snapshotAtMs }] of this.#requests) {
      const loadedAtMs = (snapshotAtMs ?? -Infinity) + coldBytes / LOADED_BYTES_PER_MS_MIN;
      const state = stateOf(peer);
      if (coldBytes === 0 || state === 'current' || nowMs > Math.max(atMs, loadedAtMs) + PAUSE_MS_MAX) {
        this.#requests.delete(peer);
        continue;
      }
      const neededBytes = bytesFrom(from);
      bytes = Math.max(bytes, neededBytes);
      if (snapshotAtMs !== undefined && state === 'behind')
        roomBytes = Math.min(roomBytes, bytesMax - neededBytes);
    }
    const durationMs = Math.max(PAUSE_MS_MAX, coldBytes / COPIED_BYTES_PER_MS);
    return {
      retainedBytes: Math.min(bytes, bytesMax),
      bytesPerMsMax: Math.max(LOGGED_BYTES_PER_MS_MIN, roomBytes / durationMs),
    };
  }
}
