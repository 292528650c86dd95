/**
 * The interface between a replica and its peers. Frames are opaque bytes at this level.
 *
 * Every implementation guarantees that a frame arrives whole or not at all, and at most once. The frames of
 * one connection arrive in the order in which they were sent. A link may go down at any time, and frames in
 * flight are then lost without notice. Bulk frames use a separate connection, so they are not ordered with
 * the others.
 */
import type { ReplicaId } from '../paxos/ballot.ts';

export interface Links {
  /**
   * Queues one frame that consists of `parts`. Returns false and drops the frame if there is no link to the
   * peer or its queue is full. Consensus retransmits whatever it needs. The caller must not modify the bytes
   * afterwards.
   */
  send(peer: ReplicaId, ...parts: readonly Uint8Array[]): boolean;
  /**
   * Like `send`, on the bulk connection. If `sent` is given, the caller may reuse the bytes once it is
   * called. It is called only if this method returned true.
   */
  sendBulk(peer: ReplicaId, frame: Uint8Array, sent?: () => void): boolean;
  /** Sends the queued frames now. Otherwise they are sent when the caller returns to the event loop. */
  flush(): void;
  /** Ends the connections to the peer. Both ends may dial again. */
  disconnect?(peer: ReplicaId, reason: string): void;
  /** Returns the last measured round-trip time in milliseconds, or undefined if there is none yet. */
  roundTripMs(peer: ReplicaId): number | undefined;
  /** Returns the shortest round-trip time of the last minute, which shows the distance to the peer. */
  shortestRoundTripMs?(peer: ReplicaId): number | undefined;
  /** Returns the IP address behind the host name of this replica or of a linked peer, if it is known. */
  ipOf?(replica: ReplicaId): string | undefined;
  /** The bytes that wait in this process to be sent to peers. Absent if frames are never queued. */
  readonly queuedBytes?: number;
}

export interface LinkListener {
  /** Called when the handshake is complete and both directions work. */
  up(peer: ReplicaId): void;
  down(peer: ReplicaId): void;
  /** Called while the peer is busy and making progress. `leader` is the leader that it supports. */
  pulse?(peer: ReplicaId, leader: ReplicaId | undefined): void;
  /** The listener takes ownership of the bytes. */
  frame(peer: ReplicaId, bytes: Uint8Array): void;
}
