/**
 * The events that a replica reports to its observers (metrics and logging). There is one union type and one
 * callback, so the code that emits an event does not know who consumes it.
 */
import type { Ballot, ReplicaId, Slot } from '../paxos/ballot.ts';

export type ClientPort = 'redis' | 'cluster' | 'http' | 'admin';

/**
 * The reason why the server refused or closed a connection. Invalid requests and shutdown are not included.
 */
export type DisconnectReason =
  | 'too-many'
  | 'memory'
  | 'large-request'
  | 'unread-answers'
  | 'slow-subscriber'
  | 'missed-messages'
  | 'unauthenticated'
  | 'idle'
  | 'no-quorum'
  | 'password-revoked';

/** The limits that cause an HTTP request to be rejected with status 503. */
export type ServerLimit = 'calls' | 'bodies' | 'unread-answers';

/** Why a sharded cluster refuses a request. */
export type ShardingRefusal = 'redis-port' | 'cross-slot' | 'cross-database' | 'divided' | 'pipeline';

export type ClientEvent =
  | { readonly kind: 'clientOpened'; readonly door: ClientPort }
  | { readonly kind: 'clientClosed'; readonly door: ClientPort }
  | { readonly kind: 'clientCut'; readonly reason: DisconnectReason }
  | { readonly kind: 'shardingRefusals'; readonly reason: ShardingRefusal; readonly requests: number }
  | { readonly kind: 'refusedForLimit'; readonly limit: ServerLimit };

/** Rare events, which carry a message instead of structured fields. */
export type NoticeName =
  | 'accept-failed'
  | 'apply-interrupted'
  | 'bootstrap-waits'
  | 'clients-closed'
  | 'closing-client'
  | 'cluster-role'
  | 'contents-checked'
  | 'copy-waits'
  | 'replication-resumed'
  | 'replication-stopped'
  | 'standby-awaited'
  | 'standby-silent'
  | 'switchover'
  | 'shard-slots'
  | 'shard-split'
  | 'digests-differ'
  | 'diverged'
  | 'histories-differ'
  | 'disk-handover'
  | 'disk-hung'
  | 'disk-resumed'
  | 'file-damaged'
  | 'file-repaired'
  | 'file-refused'
  | 'file-read-again'
  | 'founds-cluster'
  | 'fresh'
  | 'frame-dropped'
  | 'halted'
  | 'high-water-mark'
  | 'loading'
  | 'log-cut'
  | 'log-time-agrees'
  | 'log-time-ahead'
  | 'log-unreadable'
  | 'mark-failed'
  | 'no-space'
  | 'preallocation-failed'
  | 'retention-ended'
  | 'peer-port-failed'
  | 'peer-reached'
  | 'peer-unreachable'
  | 'shard-displaced'
  | 'shard-reached'
  | 'shard-unreachable'
  | 'shard-messages-lost'
  | 'plaintext-allowed'
  | 'possible-copy'
  | 'quarantine-ended'
  | 'gateway-expired'
  | 'gateway-refused'
  | 'pops-dropped'
  | 'pops-requeued'
  | 'quarantined'
  | 'read-failed'
  | 'request-refused'
  | 'script-budget-too-large'
  | 'version-not-served'
  | 'safe-quota-not-enforced'
  | 'data-quota-overridden'
  | 'upgrade-blocked'
  | 'upgrade-countdown'
  | 'upgrade-finished'
  | 'version-held'
  | 'memory-low'
  | 'memory-resized'
  | 'backup-aborted'
  | 'script-log'
  | 'script-too-large'
  | 'sentinel-event'
  | 'shutting-down'
  | 'snapshot-dropped'
  | 'snapshot-given-up'
  | 'started'
  | 'stranger'
  | 'tls'
  | 'traces-lost'
  | 'traces-variable-refused'
  | 'writes-refused'
  | 'writes-resumed';

/** A command has deleted all keys of a database. See `FlushReporter`. */
export interface FlushEvent {
  readonly kind: 'databaseFlushed';
  /** `SLOT:N`, as `--stop-at` takes it. */
  readonly position: string;
  readonly database: number;
  readonly keys: number;
  /** The log time of the command, in the format of RFC 3339. */
  readonly logTime: string;
  readonly shard: number | undefined;
  /** These three are known only at the replica that received the command. */
  readonly user: string | undefined;
  readonly client: string | undefined;
  readonly clientName: string | undefined;
  /** The number of flushes of this database that had no event since its previous one, if there were any. */
  readonly omitted: number | undefined;
}

export type ReplicaEvent =
  | ClientEvent
  | FlushEvent
  /** The duration is the time on the leader from proposing the slot until it is chosen. */
  | {
      readonly kind: 'roundDone';
      readonly slot: Slot;
      readonly durationMs: number;
      readonly commands: number;
    }
  | {
      readonly kind: 'logSynced';
      readonly durationMs: number;
      readonly bytes: number;
      readonly records: number;
    }
  | { readonly kind: 'readRoundDone'; readonly durationMs: number; readonly reads: number }
  | { readonly kind: 'peerRoundTrip'; readonly peer: ReplicaId; readonly durationMs: number }
  | { readonly kind: 'leaderChanged'; readonly leader: ReplicaId | undefined; readonly ballot: Ballot }
  | { readonly kind: 'linkUp'; readonly peer: ReplicaId }
  | { readonly kind: 'linkDown'; readonly peer: ReplicaId; readonly reason: string }
  | { readonly kind: 'sent'; readonly peer: ReplicaId; readonly bytes: number; readonly text: () => string }
  | {
      readonly kind: 'received';
      readonly peer: ReplicaId;
      readonly bytes: number;
      readonly text: () => string;
    }
  /** A peer's message was dropped because too much data is waiting for the disk. */
  | { readonly kind: 'droppedForDisk'; readonly peer: ReplicaId }
  | { readonly kind: 'applied'; readonly slot: Slot; readonly commands: number; readonly durationMs: number }
  | { readonly kind: 'caughtUp'; readonly slot: Slot; readonly slots: number }
  /** This replica has written a snapshot of its state up to the slot. */
  | {
      readonly kind: 'snapshotTaken';
      readonly slot: Slot;
      readonly bytes: number;
      readonly durationMs: number;
    }
  /** A peer's snapshot has replaced this replica's state. The duration starts at the first byte. */
  | {
      readonly kind: 'snapshotInstalled';
      readonly slot: Slot;
      readonly bytes: number;
      readonly durationMs: number;
    }
  | { readonly kind: 'refusedLink'; readonly reason: string }
  /** A wrong password, or a wrong or missing bearer token. */
  | { readonly kind: 'refusedAccess'; readonly door: 'redis' | 'http' | 'admin'; readonly from: string }
  | {
      readonly kind: 'commandDone';
      readonly name: string;
      readonly outcome: 'ok' | 'error' | 'notDone' | 'unknown';
      readonly durationMs: number;
      /** The number of commands that the event stands for. The default is 1. */
      readonly count?: number;
    }
  /** This replica has left the cluster permanently, and its process exits. */
  | {
      readonly kind: 'retired';
      readonly why: 'removed' | 'forgot' | 'superseded' | 'outdated';
      readonly reason: string;
    }
  | { readonly kind: 'notice'; readonly name: NoticeName; readonly text: string; readonly slot?: Slot };

export type Observer = (event: ReplicaEvent) => void;
