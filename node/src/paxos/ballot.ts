/**
 * A ballot identifies one attempt to become leader. Rounds increase, and the replica's ID makes the ballots
 * of different replicas distinct, so that no two leaders ever share one (Lamport, "Paxos Made Simple").
 */

/** The identity of a disk: 48 random bits, generated when a data directory is formatted and never reused. */
export type ReplicaId = number;

/** One position of the replicated log. The first slot is 1; 0 means "none yet". */
export type Slot = number;

export interface Ballot {
  /** 0 only in `BALLOT_NONE`; at most 2^48 − 1. */
  readonly round: number;
  readonly replica: ReplicaId;
}

/** Lower than every real ballot. It is the promised ballot of an acceptor that has not promised anything. */
export const BALLOT_NONE: Ballot = { round: 0, replica: 0 };

/** Returns a negative number if `a` is lower, a positive number if it is higher, and 0 if they are equal. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round === b.round ? a.replica - b.replica : a.round - b.round;
}

export function sameBallot(a: Ballot, b: Ballot): boolean {
  return a.round === b.round && a.replica === b.replica;
}

/** Formats a ballot for display, for example `7.3f9a00c1d2e4`. */
export function ballotText(ballot: Ballot): string {
  return `${ballot.round}.${replicaText(ballot.replica)}`;
}

/** Formats a replica id for display, as twelve hexadecimal digits. */
export function replicaText(replica: ReplicaId): string {
  return replica.toString(16).padStart(12, '0');
}
