/** The timeouts of peer connections. */
import type { BackoffPolicy } from '../../lib/retry/backoff.ts';

export interface LinkTiming {
  /** The interval between two pings on one connection. */
  readonly pingIntervalMs: number;
  /** A connection on which nothing arrives for this long is closed. */
  readonly silenceMsMax: number;
  /**
   * The timeout from the start of a connection attempt, including name resolution, to the peer's hello and
   * proofs.
   */
  readonly handshakeMsMax: number;
  /** The delays between connection attempts. Jitter keeps replicas from reconnecting at the same moment. */
  readonly backoff: BackoffPolicy;
  /** The replica with the higher id dials only after this time without a link. */
  readonly yieldMs: number;
  /** A removed member keeps its link for this time, to learn of its removal. */
  readonly removalGraceMs: number;
}

export const LINK_TIMING: LinkTiming = {
  // Six pings fit into the silence timeout, so a few late turns of an event loop close no connection.
  pingIntervalMs: 500,
  // Consensus detects a dead leader much sooner, by its missing heartbeats. This timeout only frees the
  // socket. It stops while pulses show that the peer is blocked.
  silenceMsMax: 3_000,
  // Name resolution, TCP, TLS, the upgrade, the hello and the proofs take six or seven round trips. This
  // allows 0.3 s for each, which is enough between continents.
  handshakeMsMax: 2_000,
  backoff: {
    // A peer that restarts on the same machine is back within a few hundred milliseconds.
    initialMs: 50,
    // A peer that stays down is dialled once per second on average.
    maxMs: 2_000,
    jitter: 'full',
  },
  // This is longer than a handshake on a local network, and short compared with an election.
  yieldMs: 150,
  // This spans many heartbeats. A removed member that was down learns of its removal from a refusal.
  removalGraceMs: 2_000,
};
