/**
 * The frames of a link between a gateway and a replica. Each direction is an interface with one method per
 * frame: a writer implements it, and a reader calls it. All strings have one character per byte, and all
 * numbers are integers from 0 to 2^48 − 1. See docs/internals/protocol.md for the encoding.
 */
import type { ClusterRole, Term } from '../admin-api/replication.ts';
import type { SlotRange } from '../sharding/ownership.ts';
import type { Topic, TopicChange } from './topics.ts';

/** Starts or resumes a connection of an application. */
export interface Opening {
  /** Increases with each connection that the gateway accepts. */
  readonly connection: number;
  /** 1 for the first stream of a connection, and higher for each later one. */
  readonly attempt: number;
  /** The addresses of the application's socket. They are only displayed, and never trusted. */
  readonly remoteAddress: string;
  readonly localAddress: string;
  /** These three come from the last adopted checkpoint. They are 0, 0 and '' if there is none. */
  readonly replayFrom: number;
  readonly answered: number;
  readonly state: string;
  /** How long the first unanswered request has been blocked. */
  readonly blockedMs: number;
  /** Set if no earlier stream has received an unanswered request. */
  readonly isSettled?: boolean;
  /** Set if the client has given up. The replica repeats the kept replies, and disowns the rest with `redirect`. */
  readonly isAbandoned?: boolean;
  /** Set if the opening lacks the `REQUIRED_OPENING_FLAGS`. The replica refuses such a gateway. */
  readonly isOutdated?: boolean;
}

/** Continues a parked stream, after other shards have answered requests. `state` is '' if it is unchanged. */
export interface Reentry extends Pick<Opening, 'replayFrom' | 'answered' | 'state' | 'blockedMs'> {
  /** False if a request to another shard may have changed which keys are watched. */
  readonly keepsWatches: boolean;
}

/** Declares that all output so far consists of complete replies and pushes. */
export interface Checkpoint {
  /** The offset in the connection's input of the end of the last answered request. */
  readonly answered: number;
  /** The offset from which input is sent again after a move. It stays at the start of an open `MULTI`. */
  readonly replayFrom: number;
  /** The state of the connection as JSON: see `StateFields`. Undefined if it has not changed. */
  readonly state: string | undefined;
  /** The replica waits for the confirmation of this checkpoint. */
  readonly wantsConfirmation: boolean;
  /** The last reply is a job that its client must record before it asks again, or else drops. */
  readonly awaitsReceipt: boolean;
  /** The first unanswered request is blocked. */
  readonly isBlocked: boolean;
  /** A move would be noticeable or costly, so the connection moves only after a failure. */
  readonly isPinned: boolean;
  /** If false, a failure closes the application's connection. */
  readonly isResumable: boolean;
}

/** The first and the last of consecutive connection numbers. */
export type ConnectionRange = readonly [first: number, last: number];

/** The gateway has the replies of this connection up to this position. */
export type Answer = readonly [connection: number, answered: number];

/** Reports how far the replies of a closed connection were written to its application. */
export interface CloseNote {
  readonly connection: number;
  /** The position of the last request whose reply was written. */
  readonly written: number;
  /** Set if a further reply may have been written, because it did not fit in the gateway's memory. */
  readonly isUncertain: boolean;
}

export interface MemberAddress {
  /** It is 0 for a member of another shard. */
  readonly id: number;
  readonly host: string;
  /** The Redis port. */
  readonly port: number;
}

/** Where the Redis port of a member is at present, whatever DNS says. */
export interface MemberLocation {
  readonly ip: string;
  readonly port: number;
}

export interface ShardStatus {
  readonly number: number;
  /** The target of a split reports its future range, with the role `standby`. */
  readonly slots: SlotRange;
  /** The number of shards that the replica knows of. */
  readonly count: number;
}

export interface LinkStatus {
  readonly id: number;
  /** The cluster id, or '' while the replica belongs to no cluster. */
  readonly cluster: string;
  /** These three are those of `ReplicationStatus`, as far as the replica has applied its log. */
  readonly role: ClusterRole;
  readonly lineage: string;
  readonly term: Term;
  /** The cluster version that the replica knows. */
  readonly version: number;
  readonly leader: number | undefined;
  /** Ballots are ordered by round, and then by replica. */
  readonly ballot: { readonly round: number; readonly replica: number };
  /** Whether the replica accepts streams while its cluster is the primary. */
  readonly isServing: boolean;
  readonly hasQuorum: boolean;
  /** Set near the limit on clients. The remaining room is meant for direct clients and for links. */
  readonly isNearlyFull?: boolean;
  /** Set if `pipeline-order` is `slot`. */
  readonly ordersBySlot?: boolean;
  /** Set unless `cross-slot-commands` is `refuse`. */
  readonly dividesCommands?: boolean;
  /** The members that are known to be alive although they do not answer. */
  readonly busyPeers: readonly number[];
  /** Absent unless the cluster is sharded. */
  readonly shard?: ShardStatus | undefined;
  /** Those of all shards. Undefined if they have not changed, or if the link may not see them yet. */
  readonly members: readonly MemberAddress[] | undefined;
}

/** The shortest round-trip time from a replica to another voter during the last minute. */
export interface VoterDistance {
  readonly id: number;
  readonly roundTripMicroseconds: number;
}

/** What a gateway needs to know in order to prefer a follower to the leader. */
export interface ReplicaCondition {
  /** The replica is ready, hears the leader or a quorum, and has a sound disk and free memory. */
  readonly isFit: boolean;
  /** Its vote and the leader's are a quorum, so a request needs only one round trip to the leader. */
  readonly isQuorumWithLeader: boolean;
  /** As the leader, it serves reads under a lease. */
  readonly usesLease: boolean;
  /**
   * Set if `cross-slot-commands` is `auto`, and database 0 of a sharded cluster does not evict. The status has no
   * bit left for this, so a replica that sets it sends its condition unasked, before the status.
   */
  readonly keepsAtomicity?: boolean;
  /** The last slot that it has applied. */
  readonly applied: number;
  readonly voters: readonly VoterDistance[];
}

/** The frames that both sides send. Credit is the payload that a side may still send on a stream. */
export interface CommonFrames {
  /** Adds to the credit of the other side. */
  credit(stream: number, bytes: number): void;
  /** Asks the other side to release its credit beyond `INITIAL_CREDIT_BYTES`. */
  reclaim(stream: number): void;
  /** Gives up credit. It answers each `reclaim`, possibly with 0 bytes. */
  release(stream: number, bytes: number): void;
  /**
   * An invalidation for a `REDIRECT` target, which the gateway passes from another shard to shard 0.
   * Null means all keys, and replaces a list that is too long.
   */
  invalidate(stream: number, keys: readonly string[] | null): void;
}

/** The frames that a gateway sends. `confirmed` counts the checkpoints of the stream that it has adopted. */
export interface GatewayFrames<Bytes = string> extends CommonFrames {
  /** The numbers of the streams of a link must increase. */
  open(stream: number, opening: Opening): void;
  data(stream: number, confirmed: number, bytes: Bytes): void;
  confirm(stream: number, confirmed: number): void;
  /** The application has ended its input. */
  finish(stream: number): void;
  /** The gateway is stopping, so the replica should end the connection between two requests. */
  drain(stream: number): void;
  /** The connection moves to another stream, and keeps its session. */
  abandon(stream: number): void;
  /** The connection is over, and its session ends. */
  close(stream: number): void;
  /** All input of the stream is answered, and the connection goes on at another shard. Pushes continue. */
  park(stream: number): void;
  enter(stream: number, reentry: Reentry): void;
  /** The gateway takes the request after this position to all shards. It sends nothing behind it. */
  visit(stream: number, after: number): void;
  /** The client subscribes or waits at another shard, so it does not count as idle until the next `enter`. */
  listen(stream: number): void;
  /** The client has this many shard channels at other shards. */
  channels(stream: number, count: number): void;
  /**
   * The input may have commands that the gateway would divide if it knew of the shards. The replica redirects
   * them instead of refusing them.
   */
  unrouted(stream: number): void;
  /** Answers `fetchTopics` with the next topics. The list is empty if the gateway has no more. */
  topics(stream: number, topics: readonly Topic[]): void;
  /** Keeps the listed sessions alive and ends the others up to `highestConnection`. The ranges ascend. */
  renew(highestConnection: number, liveRanges: readonly ConnectionRange[]): void;
  /** Confirms the replies that were delivered on streams which are lost. */
  answers(answers: readonly Answer[]): void;
  /**
   * Ends the sessions of closed connections, and returns the popped elements that they have not got. The gateway
   * repeats a note, and renews its connection, until `noted` names it.
   */
  notes(notes: readonly CloseNote[]): void;
  /** Asks for `locations`. `dialed` is the address that the gateway has connected to. */
  locate(dialed: MemberLocation): void;
  /** The order `connection` has recently slowed pipelines down. */
  slowed(): void;
  /** Asks for an `echo`, and for `condition` from now on. */
  probe(): void;
  ping(): void;
  /** The gateway stops, and all its sessions end. */
  goodbye(): void;
}

/** The frames that a replica sends. */
export interface ReplicaFrames extends CommonFrames {
  /** The checkpoint follows the bytes, which may be empty. Only the bytes use credit. */
  output(stream: number, bytes: string, checkpoint: Checkpoint | undefined): void;
  /** The replica has accepted the stream, and has attached its session if it is resumed. */
  attached(stream: number): void;
  /** The stream is over, and the connection should resume elsewhere or later. */
  detach(stream: number, reason: string): void;
  /** The connection is over. The gateway delivers the output up to the last checkpoint, and closes it. */
  end(stream: number, reason: string): void;
  /**
   * The stream is over. No unanswered request has run or will run here, and the first needs this hash slot.
   */
  redirect(stream: number, slot: number): void;
  /** Precedes the reply to a visit, which covers the hash slots up to `lastSlot`. */
  covered(stream: number, lastSlot: number): void;
  /** These changes of the subscriptions take effect with the next checkpoint. */
  topicChanges(stream: number, changes: readonly TopicChange[]): void;
  /** Asks for more of the topics that the state in the opening counts but does not list. */
  fetchTopics(stream: number): void;
  /** The notes on these connections have taken effect. */
  noted(connections: readonly number[]): void;
  status(status: LinkStatus): void;
  /** The replica and its linked peers. It is sent after `locate`, and whenever they change. */
  locations(locations: readonly MemberLocation[]): void;
  /** Answers a `probe`. The replica has worked for `busyPercent` of the last status interval. */
  echo(busyPercent: number): void;
  /** Follows a status if the condition has changed, once the gateway has sent a `probe`. */
  condition(condition: ReplicaCondition): void;
}

/** A frame begins with its type in one byte and the length of its body in three. */
export const HEADER_BYTES = 4;

/** Replica ids and offsets need 48 bits. */
export const NUMBER_BYTES = 6;

export const FRAME_TYPE = {
  open: 1,
  data: 2,
  confirm: 3,
  credit: 4,
  finish: 5,
  abandon: 6,
  close: 7,
  renew: 8,
  ping: 9,
  goodbye: 10,
  output: 11,
  attached: 12,
  detach: 13,
  end: 14,
  status: 15,
  drain: 16,
  reclaim: 17,
  release: 18,
  park: 19,
  enter: 20,
  visit: 21,
  redirect: 22,
  covered: 23,
  listen: 24,
  invalidate: 25,
  locate: 26,
  locations: 27,
  answers: 28,
  slowed: 29,
  channels: 30,
  unrouted: 31,
  probe: 32,
  echo: 33,
  condition: 34,
  notes: 35,
  noted: 36,
  topicChanges: 37,
  fetchTopics: 38,
  topics: 39,
} as const;

export const OPENING_FLAG = { isSettled: 1, isAbandoned: 8 } as const;
/** Gateways of release 0.6.0 and later set both in every opening. The handshake does not show the release. */
export const REQUIRED_OPENING_FLAGS = 2 | 4;

export const OUTPUT_FLAG = {
  hasCheckpoint: 1,
  hasState: 2,
  wantsConfirmation: 4,
  isBlocked: 8,
  isPinned: 16,
  isResumable: 32,
  awaitsReceipt: 64,
} as const;

export const CONDITION_FLAG = { isFit: 1, isQuorumWithLeader: 2, usesLease: 4, keepsAtomicity: 8 } as const;

export const STATUS_FLAG = {
  isServing: 1,
  hasQuorum: 2,
  hasLeader: 4,
  hasMembers: 8,
  hasShard: 16,
  dividesCommands: 32,
  isNearlyFull: 64,
  ordersBySlot: 128,
} as const;

/** From this cluster version on, replicas have `PXKV.REVISION`, with which a divided read is confirmed. */
export const REVISION_VERSION = 8;

/** Before this cluster version, only the elements of blocking pops from lists return to their keys. */
export const ALL_POPS_VERSION = 8;
