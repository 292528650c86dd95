/**
 * The sessions of clients that need exactly-once writes. Each stores its highest sequence number, a
 * fingerprint of that request, and the reply. A client that gets no reply resends the request, to any replica
 * and at any time. If the request was already executed, the client gets the stored reply.
 *
 * The table is replicated state, like the keys: only logged commands change it. When it exceeds a limit, the
 * least recently used session is evicted. The log determines that order, so every replica evicts the same
 * session. Eviction is permanent: the client is refused, and must never be mistaken for a new one.
 */
import assert from 'node:assert/strict';
import { SESSION_BYTES, type SessionLimits } from './session-limits.ts';

/** An immutable copy of a session. */
export interface SessionImage {
  /** 16 hexadecimal digits, chosen at random by the server that opened the session. */
  readonly id: string;
  /** The highest sequence number that was executed, or 0 before the first request. */
  readonly sequence: number;
  /** The fingerprint of that request, as its server computed it, or '' before the first request. */
  readonly fingerprint: string;
  /**
   * The reply to that request (see `reply-text.ts`). Undefined if it was too long, or before the first
   * request.
   */
  readonly reply: string | undefined;
}

export class Sessions {
  readonly #limits: SessionLimits;
  readonly #onEviction: (id: string) => void;
  /**
   * Ordered from least to most recently used. A `Map` keeps insertion order, and each use reinserts the
   * session.
   */
  readonly #table = new Map<string, SessionImage>();
  #bytes = 0;
  #evicted = 0;

  constructor(limits: SessionLimits, onEviction: (id: string) => void) {
    assert(
      limits.sessionsMax >= 1 && limits.bytesMax >= SESSION_BYTES + limits.replyBytesMax,
      'newest-session-stays: the limits leave room for one session with the longest reply',
    );
    this.#limits = limits;
    this.#onEviction = onEviction;
  }

  get limits(): SessionLimits {
    return this.#limits;
  }

  get size(): number {
    return this.#table.size;
  }

  /** The approximate memory that the sessions use. The value is the same on every replica. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The number of sessions that this table has evicted. It is a statistic, not replicated state. */
  get evicted(): number {
    return this.#evicted;
  }

  /**
   * Opens a session. Returns false if the id is already in use. `affordableBytes` lowers `limits.bytesMax`.
   */
  open(id: string, affordableBytes = Infinity): boolean {
    if (this.#table.has(id)) return false;
    this.#add({ id, sequence: 0, fingerprint: '', reply: undefined });
    this.#evict(affordableBytes);
    return true;
  }

  /** Ends a session. Returns false if it does not exist. */
  end(id: string): boolean {
    const session = this.#table.get(id);
    if (session === undefined) return false;
    this.#remove(session);
    return true;
  }

  /** Returns the session without marking it as used. */
  peek(id: string): SessionImage | undefined {
    return this.#table.get(id);
  }

  /** Returns the session and marks it as the most recently used one. */
  touch(id: string): SessionImage | undefined {
    const session = this.#table.get(id);
    if (session === undefined) return undefined;
    this.#table.delete(id);
    this.#table.set(id, session);
    return session;
  }

  /** Replaces the session with the same id, which must exist. */
  replace(session: SessionImage, affordableBytes = Infinity): void {
    const before = this.#table.get(session.id);
    assert(before !== undefined, 'session-is-open: only an open session is replaced');
    this.#remove(before);
    this.#add(session);
    this.#evict(affordableBytes);
  }

  /**
   * Returns all sessions, least recently used first. This is cheap, because the immutable records are shared.
   */
  image(): readonly SessionImage[] {
    return [...this.#table.values()];
  }

  /** Loads an image into a new store, either whole or in consecutive parts. */
  restore(images: Iterable<SessionImage>): void {
    for (const session of images) this.#add(session);
  }

  #evict(affordableBytes: number): void {
    const bytesMax = Math.min(this.#limits.bytesMax, affordableBytes);
    for (const session of this.#table.values()) {
      if (this.#table.size <= this.#limits.sessionsMax && this.#bytes <= bytesMax) return;
      this.#remove(session);
      this.#evicted += 1;
      this.#onEviction(session.id);
    }
  }

  #add(session: SessionImage): void {
    this.#table.set(session.id, session);
    this.#bytes += costOf(session);
  }

  #remove(session: SessionImage): void {
    this.#table.delete(session.id);
    this.#bytes -= costOf(session);
  }
}

function costOf({ reply }: SessionImage): number {
  return SESSION_BYTES + (reply?.length ?? 0);
}
