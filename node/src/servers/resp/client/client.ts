/** What the server knows about one client: its name, its addresses, and the modes that it has switched on. */
import type { Bookmark, ResumableSubscriber } from '../../../pubsub/resumable-subscriber.ts';
import type { ClientLogin } from '../../../auth/passwords.ts';
import { ANONYMOUS } from '../../../kv/acl/users.ts';
import type { DisconnectReason } from '../../../events/replica-events.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { Protocol } from '../wire/client-reply.ts';
import type { SubscriberMode, TrackingMode } from './push-modes.ts';
import type { SyncOptions } from './sync-options.ts';

/** `skipNext` suppresses the reply to the command after `CLIENT REPLY SKIP`, which itself has no reply. */
export type ReplyMode = 'on' | 'off' | 'skipNext';

/** What CLIENT LIST shows of MULTI and WATCH. */
export interface TransactionCounts {
  /** Commands queued since MULTI; -1 outside of a transaction. */
  readonly queuedCommands: number;
  readonly watchedKeys: number;
}

const NO_TRANSACTION: TransactionCounts = { queuedCommands: -1, watchedKeys: 0 };

export class Client {
  /** Unique in the cluster: see `ClientIds`. A resumed connection gets its earlier id back. */
  id: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  /** Wall clock. */
  readonly connectedAtMs: number;
  name = '';
  libraryName = '';
  libraryVersion = '';
  protocol: Protocol = 2;
  /** The database that `SELECT` has chosen. */
  database = 0;
  replyMode: ReplyMode = 'on';
  /** After `READONLY`, this replica answers reads from its local data, which may be stale. */
  readOnly = false;
  syncOptions: SyncOptions | undefined;
  /** False until the client has given a password, if the server requires one. */
  authenticated = true;
  login: ClientLogin = ANONYMOUS;
  /** Kept only for a resumable connection, which authenticates again after each move. */
  password: string | undefined;
  /** Whether the connection can continue at another replica after a failure, which a gateway arranges. */
  isResumable = false;
  isOnClusterPort = false;
  /** Set if the target of a `REDIRECT` would be at another shard, which the client's gateway can reach. */
  forwardInvalidation: ((keys: readonly string[] | null) => void) | undefined;
  /** The shard channels that the client's gateway keeps for it at other shards. */
  shardChannelsElsewhere = 0;
  /** Unlike `subscriber`, it survives `RESET`, whose reply needs a bookmark too. */
  resumableSubscriber: ResumableSubscriber | undefined;
  lastCommand = '';
  /** Wall clock. */
  lastRequestAtMs = 0;
  transaction = NO_TRANSACTION;
  /** Undefined until the client sends its first pub/sub subscription command. */
  subscriber: SubscriberMode | undefined;
  /** Undefined while `CLIENT TRACKING` is off. */
  tracking: TrackingMode | undefined;
  /** Undefined unless the client has sent MONITOR. */
  endMonitor: (() => void) | undefined;

  constructor(id: number, remoteAddress: string, localAddress: string, connectedAtMs: number) {
    this.id = id;
    this.remoteAddress = remoteAddress;
    this.localAddress = localAddress;
    this.connectedAtMs = connectedAtMs;
    this.lastRequestAtMs = connectedAtMs;
  }

  /** Resets the state that RESET affects in this object. */
  reset(): void {
    this.name = '';
    this.password = undefined;
    this.protocol = 2;
    this.database = 0;
    this.replyMode = 'on';
    this.readOnly = false;
    this.endPushes();
  }

  /** Ends subscriptions, tracking and MONITOR, so that the client receives no more pushes. */
  endPushes(): void {
    this.subscriber?.end();
    this.tracking?.end();
    this.endMonitor?.();
  }
}

/** What CLIENT LIST shows of a connection's buffers, in bytes. */
export interface ConnectionUsage {
  readonly isWaiting: boolean;
  /** The size of the current or the last request. */
  readonly request: number;
  readonly input: number;
  readonly transaction: number;
  readonly output: number;
  /** The number of unsent replies. This is a count, not a size. */
  readonly replies: number;
}

/** A connection as the rest of the server sees it: it can be listed and closed. */
export interface ClientHandle {
  readonly client: Client;
  /** Whether the client is behind a gateway, and is using another shard. */
  readonly isParked: boolean;
  /** True from `kill` on, although the port lists the connection until its transport has closed. */
  readonly isClosed: boolean;
  usage(): ConnectionUsage;
  /**
   * Unblocks a blocked client with this reply. Returns false if the client is not blocked, or if an element
   * may already be in flight to it.
   */
  unblock(reply: Reply): boolean;
  /** Sends an encoded push. A client that leaves too many pushes unread is disconnected. */
  push(encoded: string, bookmark?: Bookmark): void;
  /** Closes the connection at once. */
  kill(): void;
  /** Called after `kill`. Calls back when no gateway can resume the connection, or when that has failed. */
  whenKilled(done: () => void): void;
  /** Like `kill`, but a gateway resumes the connection and repeats its unanswered requests. */
  interrupt(reason: string): void;
  /** Makes a gateway close the connection after a failure, because the client would miss pushes. */
  forbidResumption(): void;
  /** Closes the connection at once because it exceeded a limit of the server. `why` is logged. */
  disconnect(reason: DisconnectReason, why?: string): void;
}

/** The operations that a request may perform on its connection. */
export interface DispatcherOwner extends ClientHandle {
  /** Whether the connection takes no more requests. */
  readonly isEnding: boolean;
  /** Whether the client is known to read on after the end of its input. A socket cannot tell. */
  readonly isStillRead: boolean;
  /** Stops accepting requests, and closes the connection once all replies are sent. */
  endAfterReplies(): void;
  /** Called when the replica has answered a request. */
  replied(): void;
}
