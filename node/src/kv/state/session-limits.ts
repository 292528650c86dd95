/**
 * The limits of the session table. They decide what is evicted, so they must be the same on every replica.
 */

export interface SessionLimits {
  /** At least 1. */
  readonly sessionsMax: number;
  /** Memory of all sessions, each counted as `SESSION_BYTES` and its reply. */
  readonly bytesMax: number;
  /**
   * The longest reply that is stored. For a longer one, the session records only that the request was
   * executed.
   */
  readonly replyBytesMax: number;
  /**
   * Lowers what one gateway may keep (`gateway-limits.ts`). The simulator sets it above its longest reply.
   */
  readonly gatewayBytesMax?: number;
}

/** The memory of a session without its reply: the record, its table entry, its id and its fingerprint. */
export const SESSION_BYTES = 256;

export const SESSION_LIMITS: SessionLimits = {
  // This covers the connections of six servers, so each client of a large cluster can have a session.
  sessionsMax: 65_536,
  // This allows 1 KiB per session. Every snapshot includes all sessions.
  bytesMax: 64 * 1024 * 1024,
  // Replies of writes take tens of bytes. This limit is for transactions that also read.
  replyBytesMax: 64 * 1024,
};
