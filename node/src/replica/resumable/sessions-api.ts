/**
 * The sessions of resumable connections, as a server sees them. A request is identified by its *position*,
 * the offset of its end in the input of its connection. Any callback may run before its call returns.
 */
import type { CloseNote } from '../../../lib/gateway-protocol/frames.ts';
import type { Failure, ReplySink } from '../replica-api.ts';

export interface Attachment {
  /** The id of the gateway, which is a hash of its key. */
  readonly gateway: string;
  readonly connection: number;
  readonly attempt: number;
  readonly user: string;
  /** Only the first session of a connection uses it. */
  readonly clientId: number;
  /** How long the gateway lets a request wait for a quorum. */
  readonly timeoutMs: number;
  /**
   * `open` creates a session, and replaces one of the same or an earlier attempt. `resume` needs a session of
   * the same user and an earlier attempt.
   */
  readonly mode: 'open' | 'resume';
  /** The `id` of the session to resume. */
  readonly sessionId?: number | undefined;
  /** The gateway has the replies up to this position. */
  readonly answered: number;
}

/** Explains why a connection cannot use its session. */
export class SessionLoss {
  /**
   * `moved` means that a later attempt has the session. `ended` is final: the session is gone, it belongs to
   * another user, the replay does not match it, or there is no room for another session.
   */
  readonly kind: 'moved' | 'ended';
  readonly reason: string;
  constructor(kind: 'moved' | 'ended', reason: string) {
    this.kind = kind;
    this.reason = reason;
  }
}

export interface AttachedSession {
  /** A positive number that distinguishes it from any other session of the same connection. */
  readonly id: number;
  readonly clientId: number;
  /** The position of the last request that had been executed at the attachment, or `answered` if higher. */
  readonly executed: number;
  /** The positions after `answered` whose replies were kept at the attachment, in ascending order. */
  readonly keptPositions: readonly number[];
  /** Called at most once, and never after `end` or `detach`. Unanswered requests fail after the call. */
  onLost: ((loss: SessionLoss) => void) | undefined;
  /**
   * Called when the reply to a write is too long to keep. The write has had no effect, and waits for
   * `makeFinal`.
   */
  onLongReply: ((position: number) => void) | undefined;
  /** Runs the write that waits after `onLongReply`. The gateway must have agreed never to send it again. */
  makeFinal(): void;
  /**
   * Like `ReplicaApi.write`, for writes and logged reads, whose positions must increase. A position up to
   * `executed` gets its kept reply; if there is none, the session is lost.
   *
   * Requests run and are settled in order. After a `Failure`, every later request fails too, and the
   * connection must be resumed. After any other outcome that is not kept, later requests wait until `confirm`
   * has covered it. Nothing may follow a blocking command until that is settled or has left its wait.
   */
  write(position: number, code: number, args: readonly string[], sink: ReplySink, token: number): void;
  /** Whether a resumption would get the same reply. It is valid while the request's sink is being settled. */
  isKept(position: number): boolean;
  /** If this is the last request that has run, returns the last hash slot that the shard had at the time. */
  lastHashSlotAt(position: number): number | undefined;
  /** Whether it has a popped element that would be repeated if the gateway died before confirming it. */
  readonly needsPromptConfirmation: boolean;
  /** Reports that the gateway has the replies up to `position`. */
  confirm(position: number): void;
  /**
   * Called regularly while the gateway is silent, and once when it is heard again. A blocked pop takes nothing
   * meanwhile, and then continues with its ticket.
   */
  noteSilence(isSilent: boolean): void;
  /**
   * Ends the session, unless it has moved. With `done`, the connection is killed wherever it is, and cannot
   * open another session. `done` gets a failure if that is not certain.
   */
  end(done?: (failure: Failure | undefined) => void): void;
  /** Leaves the session for a resumption. As after `end`, unanswered requests fail. */
  detach(): void;
}

/** The first and the last number of consecutive connections. */
export type ConnectionRange = readonly [first: number, last: number];

/** What the log says about the session of a connection. */
export interface StoredSession {
  readonly id: number;
  readonly user: string;
  readonly clientId: number;
  readonly isKilled: boolean;
}

export interface SessionsApi {
  /** Looks at this replica's copy of a session, without attaching it. */
  find(gateway: string, connection: number): StoredSession | undefined;
  /** Frees the replies that a gateway has, up to a position for each connection. */
  confirm(gateway: string, answers: readonly (readonly [connection: number, answered: number])[]): void;
  attach(attachment: Attachment, done: (outcome: AttachedSession | SessionLoss | Failure) => void): void;
  /**
   * Keeps a gateway's sessions alive, and ends those up to `highestConnection` that are not in `liveRanges`,
   * which must be ascending. Like `endGateway`, it writes nothing to the log for an unknown gateway.
   */
  renew(gateway: string, highestConnection: number, liveRanges: readonly ConnectionRange[]): void;
  /**
   * Ends the sessions of closed connections, and decides on their deliveries. `done` is called only if that is
   * certain, so the gateway repeats its notes.
   */
  closeConnections(gateway: string, notes: readonly CloseNote[], done: () => void): void;
  /** Ends all sessions of a gateway that has stopped, after applying its last notes. */
  endGateway(gateway: string, notes?: readonly CloseNote[]): void;
}
