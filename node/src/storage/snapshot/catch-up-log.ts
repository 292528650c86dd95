/**
 * Decides how much log to retain for members that are away or behind. Local snapshots are small and frequent,
 * but a peer takes long to fetch and load all data. Without the log since then, it would need another snapshot,
 * and under steady writes it would never catch up.
 */
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';

/** The retained log takes at most this share of the space that the log could have. */
const SPACE_SHARE = 3 / 4;
/** For a member that is away, a log beyond this share of the cold data takes longer than a snapshot. */
const AWAY_SHARE = 1 / 2;
/** A peer asks for nothing while it connects or applies entries, nor while it loads a snapshot at this rate. */
const PAUSE_MS_MAX = 20_000;
const LOADED_BYTES_PER_MS_MIN = 10_000;

export interface CatchUpFacts {
  readonly nowMs: number;
  /** See `referredBytes`. */
  readonly coldBytes: number;
  /** The size of the log, and the space that it could still take. */
  readonly spaceBytes: number;
  readonly isMemberAway: boolean;
  /** Returns the size of the log from a slot on. */
  readonly bytesFrom: (slot: Slot) => number;
}

interface Request {
  /** The first slot that the peer needs. */
  readonly from: Slot;
  readonly atMs: number;
  /** When it last asked for a piece of a snapshot, which it may still be loading. */
  readonly pieceAtMs: number;
}

export class CatchUpLog {
  readonly #requests = new Map<ReplicaId, Request>();
  #awayAtMs = -Infinity;

  noteFetch(peer: ReplicaId, from: Slot, nowMs: number): void {
    this.#requests.set(peer, {
      from,
      atMs: nowMs,
      pieceAtMs: this.#requests.get(peer)?.pieceAtMs ?? -Infinity,
    });
  }

  notePiece(peer: ReplicaId, snapshotSlot: Slot, nowMs: number): void {
    this.#requests.set(peer, { from: snapshotSlot + 1, atMs: nowMs, pieceAtMs: nowMs });
  }

  retainedBytes({ nowMs, coldBytes, spaceBytes, isMemberAway, bytesFrom }: CatchUpFacts): number {
    if (isMemberAway) this.#awayAtMs = nowMs;
    let bytes = nowMs - this.#awayAtMs <= PAUSE_MS_MAX ? AWAY_SHARE * coldBytes : 0;
    for (const [peer, { from, atMs, pieceAtMs }] of this.#requests) {
      const busyUntilMs = Math.max(atMs, pieceAtMs + coldBytes / LOADED_BYTES_PER_MS_MIN);
      if (coldBytes === 0 || nowMs > busyUntilMs + PAUSE_MS_MAX) this.#requests.delete(peer);
      else bytes = Math.max(bytes, bytesFrom(from));
    }
    return Math.min(bytes, SPACE_SHARE * spaceBytes);
  }
}
