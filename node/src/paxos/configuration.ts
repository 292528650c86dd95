/**
 * The members of a cluster. A configuration is itself a value in the log: the entry at slot s applies from
 * slot s + alpha on. So each quorum uses the configuration of its slot, never a list of peers (Lamport,
 * Malkhi, Zhou: "Reconfiguring a State Machine").
 */
import type { ReplicaId, Slot } from './ballot.ts';

/** The addresses at which a member can be reached. They are opaque to Paxos. */
export interface Addresses {
  /** Host name or address that peers and clients can resolve. */
  readonly host: string;
  readonly peerPort: number;
  readonly redisPort: number;
  readonly clusterPort: number;
  readonly httpPort: number;
  readonly adminPort: number;
}

export interface Member {
  readonly id: ReplicaId;
  /** False for a learner, which receives all entries but does not vote. */
  readonly voter: boolean;
  readonly addresses: Addresses;
}

/**
 * The limit for voters and learners together. More than nine voters only slow a cluster down, so the rest is
 * room for learners.
 */
export const MEMBERS_MAX = 64;

/**
 * How many removed ids are remembered, which takes 16 KiB in each configuration. Beyond this the oldest are
 * forgotten, because a cluster could otherwise replace no more disks. Ids are 48 random bits, so a forgotten
 * id returns only if an operator adds its old disk again after 1,024 removals.
 */
export const REMOVED_MAX = 1_024;

export interface Configuration {
  /** The cluster version, which never decreases. See `cluster-version.ts`. */
  readonly version: number;
  /** The maximum number of slots in flight. The first configuration of a cluster fixes it. */
  readonly alpha: number;
  readonly members: readonly Member[];
  /** The ids of former members, oldest first. They can never be members again. */
  readonly removed: readonly ReplicaId[];
}

/** A configuration and the first slot that it applies to. */
export interface ActiveConfiguration {
  readonly from: Slot;
  readonly configuration: Configuration;
}

/**
 * True if `granted` contains a majority of the voters. It is a set, so that a duplicate reply counts only
 * once.
 */
export function isQuorum(configuration: Configuration, granted: ReadonlySet<ReplicaId>): boolean {
  let voters = 0;
  let votes = 0;
  for (const member of configuration.members) {
    if (!member.voter) continue;
    voters += 1;
    if (granted.has(member.id)) votes += 1;
  }
  return votes > voters / 2;
}

/**
 * Returns the highest mark that a majority of the voters has reached. `markOf` returns 0 for a silent voter.
 */
export function quorumMark(configuration: Configuration, markOf: (id: ReplicaId) => Slot): Slot {
  const marks: number[] = [];
  for (const { id, voter } of configuration.members) if (voter) marks.push(markOf(id));
  marks.sort((a, b) => b - a);
  return marks[Math.floor(marks.length / 2)] ?? 0;
}
