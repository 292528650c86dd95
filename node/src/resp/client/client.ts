/** What the server knows about one client: its name, its addresses, and the modes that it has switched on. */
import type { ClientLogin } from '../../auth/passwords.ts';
import { ANONYMOUS } from '../../kv/acl/users.ts';
import type { CutReason } from '../../events/replica-events.ts';
import type { Reply } from '../../redis/reply.ts';
import type { Protocol } from '../wire/client-reply.ts';
import type { SubscriberMode, TrackingMode } from './push-modes.ts';

/** `skipNext` silences the command after `CLIENT REPLY SKIP`; that command itself has no reply anyway. */
export type ReplyMode = 'on' | 'off' | 'skipNext';

/** What CLIENT LIST shows of MULTI and WATCH. */
export interface TransactionCounts {
  /** Commands queued since MULTI; -1 outside of a transaction. */
  readonly queuedCommands: number;
  readonly watchedKeys: number;
}

const NO_TRANSACTION: TransactionCounts = { queuedCommands: -1, watchedKeys: 0 };

export class Client {
  /** Unique within the process, growing. */
  readonly id: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  /** Wall clock. */
  readonly connectedAtMs: number;
  name = '';
  libraryName = '';
  libraryVersion = '';
  protocol: Protocol = 2;
  replyMode: ReplyMode = 'on';
  /** After `READONLY` this replica answers reads from its own data, which may be old. */
  readOnly = false;
  /** False until the client has given a password, if the server requires one. */
  authenticated = true;
  login: ClientLogin = ANONYMOUS;
  lastCommand = '';
  /** Wall clock. */
  lastRequestAtMs: number;
  transaction = NO_TRANSACTION;
  /** Undefined until the client's first command about subscriptions. */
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

  /** The client's part of RESET. */
  reset(): void {
    this.name = '';
    this.protocol = 2;
    this.replyMode = 'on';
    this.readOnly = false;
    this.endPushes();
  }

  /** The client gets nothing unasked any more. */
  endPushes(): void {
    this.subscriber?.end();
    this.tracking?.end();
    this.endMonitor?.();
  }
}

/** What CLIENT LIST shows of a connection's buffers, in bytes. */
export interface ConnectionUsage {
  readonly isWaiting: boolean;
  /** Of the present or the last request. */
  readonly request: number;
  readonly input: number;
  readonly transaction: number;
  readonly output: number;
  /** A count: those that are not sent yet. */
  readonly replies: number;
}

/** A connection as the rest of the server sees it: it can be listed and closed. */
export interface ClientHandle {
  readonly client: Client;
  usage(): ConnectionUsage;
  /** Ends a wait for an element with this reply. False if the client does not wait, or an element may be on its way to it. */
  unblock(reply: Reply): boolean;
  /** Sends encoded text that answers no request; a client that leaves too much of it unread is disconnected. */
  push(encoded: string): void;
  /** Closes the connection at once. */
  kill(): void;
  /** Closes it at once for a limit of the server; `why` goes to the log. */
  cut(reason: CutReason, why?: string): void;
}

/** The connection, as far as its requests may touch it. */
export interface DispatcherOwner extends ClientHandle {
  /** Takes no more requests, and closes when all replies are sent. */
  endAfterReplies(): void;
  /** The replica has answered a request. */
  replied(): void;
}
