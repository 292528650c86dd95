/**
 * What a replica offers to its servers (RESP, HTTP, admin), and what a server must offer in return.
 * Nothing here is asynchronous in the language's sense: an answer is a call, in the turn in which
 * it is known, so that a server can gather a connection's answers into one write.
 */
import type { Halt } from '../admin-api/halt.ts';
import type { ReadonlyDefinitions } from '../kv/state/definitions.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Reply } from '../redis/reply.ts';
import type { Ballot, ReplicaId, Slot } from '../paxos/ballot.ts';
import type { Addresses } from '../paxos/configuration.ts';
import type { Broker } from '../pubsub/broker.ts';
import type { PausedRead } from '../kv/execution/paused-command.ts';
import type { Handovers } from './blocking/handovers.ts';

/**
 * `notDone`: this request is certainly not executed, and never will be. `unknown`: it may have been executed,
 * or still be. Neither says anything about an earlier attempt, which the replica does not know: clients that
 * get no answer in time may send a request again.
 */
export class Failure {
  readonly kind: 'notDone' | 'unknown';
  readonly reason: string;
  constructor(kind: 'notDone' | 'unknown', reason: string) {
    this.kind = kind;
    this.reason = reason;
  }
}

export type Outcome = Reply | Failure;

/** Where an answer goes. `token` is the one that the server gave with the request; each is settled once. */
export interface ReplySink {
  settle(token: number, outcome: Outcome): void;
  /**
   * When the client began to wait, as `performance.now()` says. The request may have waited at the server, and
   * has to be answered in time all the same. Unless given: when `write` or `read` is called.
   */
  readonly sinceMs?: (token: number) => number;
  /** When the request arrived at the server, as `performance.now()` says; only called for traced requests. */
  readonly originMs?: (token: number) => number;
  /**
   * The request has begun to wait for an element, such as `BLPOP`. When its client is gone the server calls `leave`, and there is no outcome.
   * While `isTaking`, an element may be on its way to the client.
   */
  readonly beginWait?: (token: number, leave: () => void, isTaking?: () => boolean) => void;
  /** The request is a long read. True when the server takes its steps, and answers with their result instead of the outcome that follows. */
  readonly takeSteps?: (token: number, read: PausedRead) => boolean;
  /** The trace that the request is part of, as its client sent it. */
  readonly traceparent?: (token: number) => string | undefined;
}

/** The outcome of a long read: see `takeSteps`. */
export function handOver(read: PausedRead, sink: ReplySink | undefined, token: number): Reply {
  return sink?.takeSteps?.(token, read) === true ? [] : read.atOnce();
}

export function waitingSinceMs(sink: ReplySink, token: number, nowMs: number): number {
  return Math.min(nowMs, sink.sinceMs?.(token) ?? nowMs);
}

/** The replica, as a server sees it. Arguments are latin1 strings without the command's name. */
export interface ReplicaApi {
  /**
   * Puts a command (by its code in `kv/execution/registry.ts`) into the log, here or by way of the leader,
   * and answers when it is applied here. A read-only command is allowed: it then keeps its place
   * behind the writes before it. Outcomes of one sink come in the order of its calls, unless they fail.
   */
  write(code: number, args: readonly string[], sink: ReplySink, token: number): void;
  /** A linearizable read: served from this replica, after a quorum round that began after the call. */
  read(code: number, args: readonly string[], sink: ReplySink, token: number): void;
  /**
   * Reads what this replica has applied, however old that is: one past state, answered at once. Refused (not
   * done) by an unjoined replica, and by one that has not caught up with a leader since it started.
   */
  readStale(code: number, args: readonly string[], sink?: ReplySink, token?: number): Outcome;
  /** How old what `readStale` reads may be. */
  readonly staleness: Staleness;
  /** As far as this replica has applied the log. A snapshot replaces them: ask anew each time. */
  readonly definitions: ReadonlyDefinitions;
  readonly handovers: Pick<Handovers, 'involves' | 'after'>;
  /** Sends a message to the subscribers of all replicas, without the log. Answers with their number when it is delivered here. */
  publish(message: ChannelMessage, sink: ReplySink, token: number): void;
  readonly broker: Broker;
  /** True when the queues are full: a server stops reading its sockets, `whenRelieved` wakes it once. */
  readonly congested: boolean;
  whenRelieved(wake: () => void): void;
  status(): ReplicaStatus;
}

export interface Staleness {
  /** What is read is the state after this slot, and maybe after some commands of the next. */
  readonly slot: Slot;
  /** This replica holds all that its leader was known to have so long ago; a leader asks its quorum. */
  readonly ageMs: number;
}

export interface PeerStatus {
  readonly id: ReplicaId;
  readonly voter: boolean;
  readonly addresses: Addresses;
  readonly connected: boolean;
  /** Slots behind the leader's last slot; known at the leader only. */
  readonly lagSlots: number | undefined;
  readonly roundTripMs: number | undefined;
}

/** How much data there is, and what holds it back. */
export interface DataStatus {
  /** What keys and values take in memory, about; the same on every replica at the same slot. */
  readonly bytes: number;
  /** What they may take; 0 without a quota. */
  readonly quotaBytes: number;
  /** The leader has no room on its disk: what makes the data larger is refused. */
  readonly diskFull: boolean;
}

export interface ReplicaStatus {
  readonly id: ReplicaId;
  /** Hexadecimal; undefined while this replica belongs to no cluster. */
  readonly cluster: string | undefined;
  /** What the cluster has agreed on being able to do, see `paxos/cluster-version.ts`; undefined while no configuration is known. */
  readonly version: number | undefined;
  readonly role: 'stranger' | 'follower' | 'candidate' | 'leader';
  readonly leader: ReplicaId | undefined;
  readonly ballot: Ballot;
  readonly promised: Ballot;
  readonly chosen: Slot;
  readonly applied: Slot;
  /** Highest slot durable here in the present ballot. */
  readonly durable: Slot;
  readonly members: readonly PeerStatus[];
  /** Ids that were removed for good; of the newest configuration that this replica knows, like the members. */
  readonly removed: readonly ReplicaId[];
  /**
   * Members of before are needed still: a change of the members is chosen, or on its way, and not complete. Only the leader
   * knows; undefined at all others.
   */
  readonly changeUnderWay: boolean | undefined;
  readonly revision: number;
  readonly keys: number;
  readonly keysByType: Readonly<Record<string, number>>;
  /** Those of them that have a deadline. */
  readonly expiringKeys: number;
  /** Of their deadlines, estimated when it is asked for; 0 without any. */
  readonly meanDeadlineMs: () => number;
  /** Keys that have expired since this process has this store. */
  readonly expiredKeys: number;
  readonly data: DataStatus;
  /** The memory that the cluster allows one script, and the most that this replica could allow. */
  readonly scriptMemory: { readonly budgetBytes: number; readonly affordableBytes: number };
  /** Of clients that want their writes done once: how many are open, and how many were evicted since this process has this store. */
  readonly sessions: { readonly open: number; readonly evicted: number };
  readonly digest: { readonly slot: Slot; readonly value: string };
  /** True while its votes are limited because its data directory is a copy. */
  readonly quarantined?: boolean;
  /** The content digest of the newest content check; undefined before the first. */
  readonly contents?: { readonly slot: Slot; readonly digest: string } | undefined;
  /** Set if the replica has stopped because it cannot apply an entry. */
  readonly halt?: Halt | undefined;
  readonly ready: boolean;
  /** Why it is not ready, one sentence each; empty when it is. */
  readonly unreadyReasons: readonly string[];
  readonly uptimeMs: number;
}
