/**
 * The interface between a replica and its servers (RESP, HTTP and admin). It uses no promises. Each reply is
 * a callback in the turn in which it becomes known, so a server can combine the replies for one connection
 * into one socket write.
 */
import type { ColdFigures } from '../kv/heap/cold/cold-tier.ts';
import type { Admission } from '../flow/fair-queue.ts';
import type { Divergence } from '../../lib/admin-api/divergence.ts';
import type { Halt } from '../../lib/admin-api/halt.ts';
import type {
  ClusterRole,
  FollowedRun,
  ReplicationStatus,
  StepOutcome,
  SubmittedStep,
} from '../../lib/admin-api/replication.ts';
import type { Ownership, SplitTarget } from '../../lib/sharding/ownership.ts';
import type { PauseMode } from '../kv/state/client-pause.ts';
import type { ReadonlyDefinitions } from '../kv/state/definitions.ts';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import type { Ballot, ReplicaId, Slot } from '../paxos/ballot.ts';
import type { Addresses } from '../paxos/configuration.ts';
import type { Broker } from '../pubsub/broker.ts';
import type { PausedRead } from '../kv/execution/paused-command.ts';
import type { ScriptFinding } from '../kv/execution/script-rehearsal.ts';
import type { SnapshotFigures } from '../storage/snapshot/keeper.ts';
import type { PendingPops } from './blocking/pending-pops.ts';
import type { Tallies } from '../kv/state/tallies.ts';
import type { Rules } from '../kv/keyspace/keyspace.ts';
import type { SearchIndexStatus } from '../../lib/admin-api/replica-status.ts';

/**
 * `notDone` means that this request was not executed and never will be. `unknown` means that it may have been
 * executed, or may still be. A client that times out may resend a request, and neither kind says anything
 * about such an earlier attempt, which the replica does not know about.
 */
export class Failure {
  readonly kind: 'notDone' | 'unknown';
  readonly reason: string;
  constructor(kind: 'notDone' | 'unknown', reason: string) {
    this.kind = kind;
    this.reason = reason;
  }
}

/** The label of an outcome in metrics and traces. */
export function outcomeName(outcome: Outcome): 'ok' | 'error' | Failure['kind'] {
  if (outcome instanceof Failure) return outcome.kind;
  return outcome instanceof ErrorReply ? 'error' : 'ok';
}

const NOT_PRIMARY_REASONS = {
  standby: 'this cluster is a standby',
  giving: 'this cluster is switching over to its standby',
  fenced: 'this cluster has been replaced by its promoted standby',
} as const;

/** The request was not executed, because only a primary cluster serves it. */
export class NotPrimary extends Failure {
  readonly role: Exclude<ClusterRole, 'primary'>;
  constructor(role: Exclude<ClusterRole, 'primary'>) {
    super('notDone', NOT_PRIMARY_REASONS[role]);
    this.role = role;
  }
}

/** The cause of a failure and its outcome, in the same words for Redis and HTTP clients. */
export function failureText(failure: Failure): string {
  const { kind, reason } = failure;
  if (failure instanceof NotPrimary)
    return `${reason}, so this request was not executed: send it to the primary cluster`;
  return kind === 'notDone'
    ? `${reason}; this request was not executed, but an earlier attempt may have been`
    : `${reason}; the write may or may not take effect`;
}

/**
 * The first word tells the client what happened. Some clients automatically retry after Redis's
 * `CLUSTERDOWN`, which is safe because this request was not executed. The guarantee covers only this attempt:
 * an earlier one, which the client abandoned or lost with its connection, may have been executed.
 */
export function failureReply(failure: Failure): ErrorReply {
  // Some clients recognize Redis's whole sentence, and then reconnect or ask Sentinel for the master again.
  if (failure instanceof NotPrimary) {
    return new ErrorReply(
      `READONLY You can't write against a read only replica. Reason: ${failureText(failure)}. For stale reads, send READONLY first.`,
    );
  }
  const code = failure.kind === 'notDone' ? 'CLUSTERDOWN' : 'UNKNOWNOUTCOME';
  return new ErrorReply(`${code} ${failureText(failure)}`);
}

export type Outcome = Reply | Failure;

/** Accompanies the reply to a pop whose elements return to their key unless it is written. */
export interface PopReceipt {
  /** The process has just been paused or busy, so it may not have noticed that the client has left. */
  readonly followsPause: boolean;
  /** See `RecentPause`. */
  earliestArrivalMs(readMs: number): number;
  /** Must be called once: when the reply has been written, or when it is certain that it never will be. */
  settle(isWritten: boolean): void;
}

/** Receives outcomes. The server passes a `token` with each request, and each token is settled once. */
export interface ReplySink {
  /** `endMs` is the time at which the request was executed, if the replica has just read its clock. */
  settle(token: number, outcome: Outcome, endMs?: number): void;
  /**
   * Returns when the client began to wait, on the `performance.now()` clock. Time spent queued in the server
   * counts toward the deadline. The default is the time at which `write` or `read` is called.
   */
  readonly sinceMs?: (token: number) => number;
  /**
   * Called when a write that a leader may have is about to time out. If it returns true, the write is
   * answered when its outcome is known instead.
   */
  readonly awaitsOutcome?: (token: number) => boolean;
  /** Returns when the request reached the server, on the `performance.now()` clock. Only tracing calls it. */
  readonly originMs?: (token: number) => number;
  /**
   * Called when the request blocks, as `BLPOP` does. If the client disconnects, the server calls `leave`, and
   * no outcome follows. While `isTaking` returns true, an element may be on its way to the client.
   */
  readonly beginWait?: (token: number, leave: () => void, isTaking?: () => boolean) => void;
  /** Called just before `settle`. Unless it returns true, the reply counts as written. */
  readonly takeReceipt?: (token: number, receipt: PopReceipt) => boolean;
  /** Called during `write` if a pop has to wait. No later request may be sent until it has its outcome. */
  readonly holdLater?: (token: number) => void;
  /** Returns how long a blocking command had waited before its connection was resumed. */
  readonly blockedMs?: (token: number) => number;
  /**
   * Called when `XREAD` has found nothing and blocks, with its arguments after `$` has been resolved. They
   * are wrapped like those of the request, and end with the ids.
   */
  readonly noteResolved?: (token: number, args: readonly string[]) => void;
  /**
   * Called for a read that runs in steps. If it returns true, the server runs the steps itself, and replies
   * with their result instead of the outcome that follows.
   */
  readonly takeSteps?: (token: number, read: PausedRead) => boolean;
  /**
   * Returns true while the server has no memory for the reply to this request. The replica then delays its
   * execution and asks again with the next tick at the latest (see `ReplyMemory`). Other reads overtake a
   * delayed one, unless their sink delays them too.
   */
  readonly lacksRoom?: (token: number) => boolean;
  /**
   * Returns an object that stands for the requests whose order must be kept. While a read waits for the disk,
   * the later ones with the same object wait too. The default is the sink.
   */
  readonly connection?: (token: number) => object;
  /** Returns the `traceparent` header that the client sent with the request. */
  readonly traceparent?: (token: number) => string | undefined;
  /** Returns who sent the request. It is called only for a write that has flushed a database. */
  readonly requester?: (token: number) => Requester | undefined;
}

export interface Requester {
  readonly user: string;
  /** As in `CLIENT LIST`. Behind a gateway, this is the address of the application. */
  readonly address: string;
  /** Empty unless the client has set a name. */
  readonly name: string;
}

/** Passes a paused read to the server (see `takeSteps`), or completes it now if the server declines. */
export function streamRead(read: PausedRead, sink: ReplySink | undefined, token: number): Reply {
  return sink?.takeSteps?.(token, read) === true ? [] : read.atOnce();
}

export function connectionOf(sink: ReplySink, token: number): object {
  return sink.connection?.(token) ?? sink;
}

export function waitingSinceMs(sink: ReplySink, token: number, nowMs: number): number {
  return Math.min(nowMs, sink.sinceMs?.(token) ?? nowMs);
}

/** Returns when a blocking command times out. A timeout of 0 never ends. */
export function blockingDeadlineMs(timeoutMs: number, sink: ReplySink, token: number, nowMs: number): number {
  return timeoutMs === 0 ? Number.POSITIVE_INFINITY : nowMs + timeoutMs - (sink.blockedMs?.(token) ?? 0);
}

/** The replica as a server sees it. Arguments are latin1 strings, and exclude the command's name. */
export interface ReplicaApi {
  /**
   * Appends a command to the log, directly or through the leader, and replies when it has been applied here.
   * `code` identifies the command in `kv/execution/registry.ts`. A read-only command is allowed, and then
   * stays ordered after earlier writes. A sink gets its outcomes in the order of its calls, except for
   * failures and large writes. Later writes can overtake one that `mayBeUploaded`, so a server that promises
   * an order waits for its outcome.
   */
  write(code: number, args: readonly string[], sink: ReplySink, token: number): void;
  /**
   * Serves a linearizable read from this replica, once it has applied everything that was acknowledged before
   * the call.
   */
  read(code: number, args: readonly string[], sink: ReplySink, token: number): void;
  /**
   * Reads the local state immediately, however old it is. A replica refuses with `notDone` if it is unjoined,
   * or has not caught up with a leader since it started.
   */
  readStale(code: number, args: readonly string[], sink?: ReplySink, token?: number): Outcome;
  /** An upper bound on the age of the state that `readStale` reads. */
  readonly staleness: Staleness;
  /** The definitions as of the last applied slot. A snapshot replaces the object, so do not keep it. */
  readonly definitions: ReadonlyDefinitions;
  /** The rules as of the same slot. On a standby, they are those of the primary. */
  readonly appliedRules: Rules;
  readonly appliedRevision: number;
  readonly pendingPops: Pick<PendingPops, 'isEmpty' | 'involves' | 'after'>;
  readonly broker: Broker;
  readonly pause: PauseApi;
  /** A server asks here before each call of `write` or `read`. */
  readonly admission: Admission;
  status(): ReplicaStatus;
  /** This is much cheaper than `status`. */
  limitInputs(): LimitInputs;
  /** Returns the call that sharding forbids in a script of the request that is being answered. */
  takeScriptFinding(): ScriptFinding | undefined;
}

/** `CLIENT PAUSE`, which covers all replicas of a group. */
export interface PauseApi {
  /** The requests that a server must hold back. Undefined while clients are not paused. */
  readonly mode: PauseMode | undefined;
  readonly remainingMs: number;
  /** Calls `resume` when the pause ends, unless the returned function is called first. */
  hold(resume: () => void): () => void;
  /** Once `done` has been called without a failure, no replica executes a client's write until the end. */
  begin(mode: PauseMode, durationMs: number, done: (failure: Failure | undefined) => void): void;
  end(done: (failure: Failure | undefined) => void): void;
}

/** The parts of the status that determine the limits of requests. */
export interface LimitInputs {
  readonly version: number | undefined;
  readonly affordableBytes: number;
  /** The memory that a request could use now. See `MemoryAccount`. */
  readonly requestBytes: number;
}

/** Tells a server when the replica cannot serve its clients. */
export interface AvailabilityApi {
  /** True while the replica catches up after its start. Requests should wait, because they could fail. */
  readonly isStarting: boolean;
  /** Calls `listener` when `isStarting` becomes false, which it then remains. */
  onStarted(listener: () => void): void;
  /**
   * Calls `listener` repeatedly while the replica has had no quorum for too long. The clients that connected
   * by `beforeMs`, on the `performance.now()` clock, should be disconnected so that they try another replica.
   */
  onCutOff(listener: (beforeMs: number) => void): void;
}

/** What gateways need to know to choose a replica. */
export interface RoutingApi {
  readonly clusterVersion: number;
  /** False until the replica has caught up, while it stops, and while the cluster version is too low. */
  readonly servesGateways: boolean;
  readonly hasQuorum: boolean;
  /** The peers that currently report being busy. */
  readonly busyPeers: readonly ReplicaId[];
  /** True while the disk is slow, hung or full. */
  readonly hasSickDisk: boolean;
  /** Whether this replica serves reads under a lease when it leads. */
  readonly usesLease: boolean;
  /** See `Links`. */
  shortestRoundTripMs(peer: ReplicaId): number | undefined;
  /** Calls `listener` within a tick after the leader, the cluster's role or `servesGateways` has changed. */
  onChange(listener: () => void): void;
}

/** The role of this replica's cluster, and the steps that change it. See `docs/internals/standby.md`. */
export interface ReplicationApi {
  /** True unless the applied log shows another role. This is much cheaper than `status`. */
  readonly isPrimary: boolean;
  /** The hash slots that the store serves now. Null without sharding, and on a target until `take`. */
  readonly ownership: Ownership | null;
  /** Null unless this cluster was seeded for a split and has not taken it. */
  readonly target: SplitTarget | null;
  /** True on the source of a split from `give` until `drop` or `reclaim`. */
  readonly isSplitPending: boolean;
  /** The state as of the last applied slot, or undefined while this replica has applied none. */
  status(): ReplicationStatus | undefined;
  /**
   * Logs a step, and calls `done` once its slot has been applied here. The step is refused unless `cluster`
   * is the ID of this cluster. `done` may be called before this method returns.
   */
  submit(cluster: string, step: SubmittedStep, done: (outcome: StepOutcome | Failure) => void): void;
  /** Notes that the replicator of a standby reads the log, and that the standby has replayed this slot. */
  noteReader(standby: string, replayed: number): void;
  /** Like `submit`, for entries of the primary. A run with damaged records is refused. */
  follow(cluster: string, run: FollowedRun, done: (outcome: StepOutcome | Failure) => void): void;
  /**
   * Calls `listener` after each slot or installed snapshot that has changed the role or the term. The role
   * may be the same as before, because a snapshot can skip several changes.
   */
  onChange(listener: (change: RoleChange) => void): void;
  /**
   * Calls `listener` after each slot or installed snapshot that may have changed the ownership or the state
   * of a split. The hash slots may be the same as before.
   */
  onOwnershipChange(listener: (change: OwnershipChange) => void): void;
}

/** Writes and linearizable reads wait while it is `checking`, and are refused while it is `suspended`. */
export type GateState = 'open' | 'checking' | 'suspended';

/** Stops the clients of a shard that another group may have displaced. */
export interface ServingGateApi {
  set(state: GateState): void;
}

export interface OwnershipChange {
  readonly from: Ownership | null;
  readonly to: Ownership | null;
}

export interface RoleChange {
  readonly from: ClusterRole;
  readonly to: ClusterRole;
}

/** Queries between the servers of different replicas. They need neither a leader nor a quorum. */
export interface PeerQueryApi {
  /** The peers that are connected. Empty while a member runs a release that does not know queries. */
  readonly peers: readonly ReplicaId[];
  /**
   * Calls `done` once, possibly before returning, and with undefined if the peer has not answered in time.
   */
  ask(peer: ReplicaId, words: readonly string[], done: (answer: readonly string[] | undefined) => void): void;
  /** Sets the handler of the queries whose first word is `name`. Unknown queries get an empty answer. */
  handle(name: string, handler: QueryHandler): void;
}

/** Takes the words after the name of a query, and returns the answer or calls `answerLater` once. */
export type QueryHandler = (
  words: readonly string[],
  answerLater: (answer: readonly string[]) => void,
) => readonly string[] | 'later';

export interface Staleness {
  /** Reads see the state after this slot, possibly with some commands of the next slot. */
  readonly slot: Slot;
  /**
   * The age of the state: this replica has applied everything that its leader was known to have `ageMs` ago.
   * On a leader, the age counts from its last contact with a quorum.
   */
  readonly ageMs: number;
}

export interface PeerStatus {
  readonly id: ReplicaId;
  readonly voter: boolean;
  readonly addresses: Addresses;
  readonly connected: boolean;
  /** See `Links.ipOf`. */
  readonly ip?: string | undefined;
  /** How many of the leader's slots are not on the member's disk. Only the leader knows this. */
  readonly lagSlots: number | undefined;
  /** See `MemberHealth.caughtUp`. Only the leader knows this. */
  readonly caughtUp?: boolean | undefined;
  readonly roundTripMs: number | undefined;
  /** The highest cluster version that it supports, and its `--max-cluster-version`, from its last hello. */
  readonly supports?: number | undefined;
  readonly versionMax?: number | undefined;
}

/** The size of the data, and the limits on its growth. */
export interface DataStatus {
  /** The estimated memory of keys and values. It is equal on all replicas at the same slot. */
  readonly bytes: number;
  /** The estimated part of `bytes` that eviction could free. */
  readonly evictableBytes: number;
  /** The replicated state that does not count as data. */
  readonly stateBytes: Readonly<Record<'waits' | 'sessions' | 'uploads' | 'cursors', number>>;
  /** The quota for `bytes` that is in effect, or 0 if there is none. */
  readonly quotaBytes: number;
  /** The quota of `maxmemory` or `--data-quota`, or 0 if there is none. */
  readonly configuredQuotaBytes: number;
  /** The data size that the smallest member can hold in memory, or 0 until the cluster has agreed on it. */
  readonly safeQuotaBytes: number;
  /** The same for the smallest volume. It is 0 before cluster version 8, and in an exempt cluster. */
  readonly volumeQuotaBytes: number;
  /** See `Quota.neededBytes`. */
  readonly neededBytes: number;
  /** The memory that the data takes in this replica, and the values that it keeps on disk. */
  readonly residentBytes: number;
  readonly cold: Readonly<ColdFigures>;
  /** False while the cluster is exempt from the safe quota, as after an upgrade. */
  readonly isBudgetEnforced: boolean;
  /** The values of the settings that the operator manages. */
  readonly managedSettings: ReadonlyMap<string, string>;
  /** The number of function libraries. */
  readonly libraries: number;
  /** The setting `search-default-dialect`. */
  readonly searchDialect: number;
  /** True while the leader's disk is full. Commands that would grow the data are then refused. */
  readonly diskFull: boolean;
  /** The databases that are read-only because a live import is unfinished, if there are any. */
  readonly importedDatabases?: 'all' | readonly number[] | undefined;
}

/** A database that is above its own quota, and has no key to evict. */
export interface FullDatabase {
  readonly index: number;
  readonly bytes: number;
  readonly quotaBytes: number;
}

/** The reason why a replica refuses writes that add data. */
export type WriteRefusal =
  /** `members` are those whose disks this replica knows to be full. */
  | { readonly cause: 'disk'; readonly members: readonly ReplicaId[] }
  | { readonly cause: 'quota' | 'memory' }
  | { readonly cause: 'databaseQuota'; readonly databases: readonly FullDatabase[] };

export interface DatabaseStatus {
  readonly index: number;
  readonly keys: number;
  /** The number of keys that have a TTL. */
  readonly expiringKeys: number;
  /** An estimate of the mean expiry time of those keys, or 0 if there are none. */
  readonly meanExpiryMs: number;
  /** Its part of `DataStatus.bytes`. */
  readonly bytes: number;
}

/** The replicated state of resumable connections. It is equal on all replicas at the same slot. */
export interface GatewayStatus {
  /** The gateways that have a session, including dead ones that have not expired yet. */
  readonly count: number;
  readonly sessions: number;
  readonly sessionsBytes: number;
  /** The memory of the replies that gateways have not confirmed. */
  readonly keptBytes: number;
  /** The longest reply to a write that survives the failure of its replica. */
  readonly replyBytesMax: number;
}

/** The figures that only `INFO` reports. */
export interface ReplicaDetails {
  /** `firstSlot` is 0 while the log has no entry. */
  readonly log: { readonly bytes: number; readonly unwrittenBytes: number; readonly firstSlot: Slot };
  readonly snapshots: SnapshotFigures;
  /** The number of keys after the snapshot and the log were loaded at startup. */
  readonly loadedKeys: number;
  /** The bytes that wait to be sent to peers. */
  readonly peerQueueBytes: number;
  /** The number of blocked clients that have a timeout. */
  readonly timedWaits: number;
  /** Counts the keys of database 0 in the hash slots that this replica serves. */
  readonly countServedKeys: () => number;
  readonly ticksPerSecond: number;
}

/** Servers cache it. It must not refer to the store, or it would keep flushed or replaced data in memory. */
export interface ReplicaStatus {
  readonly id: ReplicaId;
  /** The cluster id in hexadecimal, or undefined while this replica belongs to no cluster. */
  readonly cluster: string | undefined;
  /** The cluster version (see `paxos/cluster-version.ts`), or undefined while no configuration is known. */
  readonly version: number | undefined;
  /** The value of `--max-cluster-version`, if it is given. */
  readonly versionMax?: number | undefined;
  readonly role: 'stranger' | 'follower' | 'candidate' | 'leader';
  readonly leader: ReplicaId | undefined;
  readonly ballot: Ballot;
  readonly promised: Ballot;
  readonly chosen: Slot;
  readonly applied: Slot;
  /** The highest slot that is durable here in the current ballot. */
  readonly durable: Slot;
  readonly members: readonly PeerStatus[];
  /** The ids of removed members. Like `members`, they come from the newest configuration known here. */
  readonly removed: readonly ReplicaId[];
  /**
   * True while a membership change is proposed or chosen but not complete, so that the old members are still
   * needed. It is undefined on every replica but the leader.
   */
  readonly changeUnderWay: boolean | undefined;
  readonly revision: number;
  /** The number of keys in all databases. */
  readonly keys: number;
  readonly keysByType: Readonly<Record<string, number>>;
  /** The number of keys that have a TTL. */
  readonly expiringKeys: number;
  /** The databases that have keys, in ascending order. */
  readonly databases: readonly DatabaseStatus[];
  /** They are ordered by database and name. */
  readonly searchIndexes: readonly SearchIndexStatus[];
  /** The number of keys that have expired since this process created or loaded its store. */
  readonly expiredKeys: number;
  /** The keys that this process has evicted. */
  readonly evictedKeys: number;
  readonly tallies: Readonly<Tallies>;
  /** The scripts of `EVAL` that this process has evicted. */
  readonly evictedScripts: number;
  readonly data: DataStatus;
  /** Set while this replica refuses writes that add data for lack of room. */
  readonly refusal?: WriteRefusal | undefined;
  /** The memory that the cluster allows one script, and the most that this replica could allow. */
  readonly scriptMemory: { readonly budgetBytes: number; readonly affordableBytes: number };
  /**
   * Sessions for exactly-once writes: how many are open, and how many have been evicted since this process
   * created or loaded its store.
   */
  readonly sessions: { readonly open: number; readonly evicted: number };
  readonly gateways: GatewayStatus;
  /** Undefined until this replica has applied a slot. */
  readonly replication?: ReplicationStatus | undefined;
  readonly digest: { readonly slot: Slot; readonly value: string };
  /** True while its votes are limited because its data directory is a copy. */
  readonly quarantined?: boolean;
  /** The content digest of the newest content check; undefined before the first. */
  readonly contents?: { readonly slot: Slot; readonly digest: string } | undefined;
  /** Set if the replica has stopped because it cannot apply an entry. */
  readonly halt?: Halt | undefined;
  /** Set if the replica has stopped because a quorum has other data. */
  readonly divergence?: Divergence | undefined;
  /** One sentence for each peer that has recently had other data or another history. */
  readonly differences?: readonly string[];
  readonly ready: boolean;
  /** One sentence for each reason why the replica is not ready. Empty if it is ready. */
  readonly unreadyReasons: readonly string[];
  readonly uptimeMs: number;
  /** Computed on demand, because it visits every blocked client. */
  readonly details: () => ReplicaDetails;
}
