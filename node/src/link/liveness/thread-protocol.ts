/** What the main thread and the liveness thread share, and the messages between them. */
import type { ConnectionOptions, SecureContextOptions } from 'node:tls';
import type { MessagePort } from 'node:worker_threads';

/** Cells of shared memory. Only the main thread writes them. */
export interface SharedState {
  readonly ticks: Int32Array;
  /** 1 while the replica is idle, and `ticks` advances only about once per `CHECK_INTERVAL_MS`. */
  readonly isIdle: Int32Array;
  /** See `PROGRESS_COUNTER`. */
  readonly steps: Int32Array;
  /** `Paxos.supportedLeader`, or 0 for none. */
  readonly leader: Float64Array;
  /** 1 while the descriptors of the admin port are valid. */
  readonly isPortOpen: Int32Array;
}

export interface PulseTarget {
  /** An IP address. */
  readonly address: string;
  readonly port: number;
  /** Undefined if the link is not encrypted. */
  readonly tls: ConnectionOptions | undefined;
  /** The peer has issued it on the consensus connection. */
  readonly ticket: string;
}

export interface ProbeAnswers {
  /** Complete HTTP responses, by the target of a `GET` request. */
  readonly responses: ReadonlyMap<string, string>;
  /** Undefined if the port does not use TLS. */
  readonly tls: SecureContextOptions | undefined;
  /** Whether a port with TLS also accepts plaintext. */
  readonly allowsPlaintext: boolean;
}

/** What the main thread cannot learn from the bytes of a relayed connection. Sockets use the same names. */
export interface RelayedClient {
  readonly remoteAddress: string | undefined;
  readonly encrypted: boolean;
}

export type ToThread =
  | { readonly kind: 'connect'; readonly id: number; readonly target: PulseTarget }
  | { readonly kind: 'disconnect'; readonly id: number }
  | { readonly kind: 'sharePort'; readonly descriptors: readonly number[]; readonly connectionsMax: number }
  | { readonly kind: 'answers'; readonly answers: ProbeAnswers };

export type FromThread =
  | { readonly kind: 'started' }
  | { readonly kind: 'disconnected'; readonly id: number; readonly reason: string }
  /** A connection to the admin port that is not a probe. `port` carries its decrypted bytes. */
  | { readonly kind: 'relay'; readonly port: MessagePort; readonly client: RelayedClient };
