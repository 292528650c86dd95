/**
 * What the core of the gateway needs from its surroundings, and what it reports. Strings of bytes have one
 * character per byte. No method may call back into the core before it returns.
 */
import type { GatewayFrames } from '../../lib/gateway-protocol/frames.ts';
import type { ChoicePace } from './choice/limits.ts';

/** The socket of an application. It is being read when the core accepts it. */
export interface ApplicationSocket {
  readonly remoteAddress: string;
  readonly localAddress: string;
  /** Returns false if the core must wait for `Connection.writable` before it writes more. */
  write(bytes: string): boolean;
  pause(): void;
  resume(): void;
  /** Writes nothing. If the application has reset the connection, `Connection.closed` follows. */
  probe(): void;
  /** Closes the socket after everything written has been sent. */
  end(): void;
  destroy(): void;
}

/** A connection to a replica that has accepted `PXKV.LINK`. */
export interface LinkSocket {
  readonly address: string;
  /** Whether a configured endpoint resolves to this address, as opposed to only the name of a member. */
  readonly isEndpoint: boolean;
  readonly frames: GatewayFrames;
  /** While this is true, the core sends no input and waits for `Link.writable`. */
  readonly isCongested: boolean;
  /** The core has given up the link. The owner of the socket should connect again. */
  close(reason: string): void;
}

/** Times the probes, for which the ticks are too coarse. */
export interface Stopwatch {
  /** A monotonic time. */
  nowMs(): number;
  /** The total time for which the process has waited for events. */
  idleMs(): number;
}

export const PREFERENCES = ['nearest', 'leader'] as const;
export type Preference = (typeof PREFERENCES)[number];

export const MOVE_REASONS = ['failure', 'detached', 'leader', 'nearest', 'redirected'] as const;
export type MoveReason = (typeof MOVE_REASONS)[number];

export const CLOSE_REASONS = [
  'application',
  'replica',
  'not_resumable',
  'quorum_timeout',
  'memory',
  'shutdown',
] as const;
export type CloseReason = (typeof CLOSE_REASONS)[number];

export type GatewayEvent =
  | { readonly kind: 'moved'; readonly client: string; readonly reason: MoveReason; readonly detail: string }
  | {
      readonly kind: 'closed';
      readonly client: string;
      readonly reason: CloseReason;
      readonly detail: string;
    }
  /** The address is undefined if no replica with a quorum can be reached, and the shard if there are none. */
  | { readonly kind: 'preferred'; readonly address: string | undefined; readonly shard: number | undefined }
  /** The gateway uses this replica instead of the leader. If it `hasLed` until now, no connection moves. */
  | {
      readonly kind: 'nearest';
      readonly address: string;
      readonly shard: number;
      readonly roundTripMs: number;
      readonly leaderRoundTripMs: number;
      readonly hasLed: boolean;
    }
  /** The gateway gives up that replica, and follows the leader again. */
  | { readonly kind: 'left'; readonly address: string; readonly shard: number; readonly detail: string }
  | { readonly kind: 'primary'; readonly cluster: string }
  | { readonly kind: 'promotion' }
  | { readonly kind: 'divided' }
  /** A write is refused, because it may be the retry of one that has run. */
  | { readonly kind: 'retry'; readonly client: string }
  /** The order `connection` has slowed a pipeline down. Only a few of these events are logged. */
  | { readonly kind: 'slowed'; readonly client: string; readonly isLogged: boolean }
  | { readonly kind: 'ambiguity'; readonly detail: string }
  | { readonly kind: 'cluster'; readonly cluster: string; readonly previous: string | undefined };

export interface GatewayOptions {
  readonly quorumTimeoutMs: number;
  /** The limit for the requests and replies that all connections hold. */
  readonly bufferBytes: number;
  /**
   * The lineage to use, or one of its clusters. By default, it is the only one that the endpoints lead to.
   */
  readonly clusterId?: string | undefined;
  /** Whether some endpoints have yet to answer. By default, none is awaited. */
  readonly awaitsEndpoints?: () => boolean;
  /** How long input that is read now can have waited for a pause of the gateway. By default, it never pauses. */
  readonly unreadMs?: () => number;
  /** The default is `nearest`. */
  readonly preference?: Preference;
  /** Without it, the gateway measures nothing, and so follows the leader. */
  readonly stopwatch?: Stopwatch;
  /** The default is `CHOICE_PACE`. The simulator shortens it to match its short runs. */
  readonly choicePace?: ChoicePace;
  readonly observe: (event: GatewayEvent) => void;
}
