/**
 * The sessions of resumable connections, grouped by gateway. A session keeps the reply to each of its logged
 * requests until the gateway confirms it. Unlike in `sessions.ts`, nothing is ever evicted: a request whose
 * reply would not fit is not executed. A gateway is in the table as long as it has a session.
 */
import assert from 'node:assert/strict';
import { connectionHolder, type Deliveries } from './deliveries.ts';
import {
  GATEWAY_RESERVE_BYTES,
  gatewayBytesMax,
  KEPT_REPLY_BYTES,
  RESUMABLE_SESSION_BYTES,
  SESSION_HEADROOM_FACTOR,
  sharedBytesMax,
  type StateRoom,
  SHORT_KEPT_REPLY_BYTES,
} from './gateway-limits.ts';
import type { Waits } from './waits.ts';

export interface Gateway {
  readonly id: string;
  readonly timeoutMs: number;
  /** It changes with every sign of life. */
  renewal: number;
  keptBytes: number;
  /** By connection. */
  readonly sessions: Map<number, ResumableSession>;
}

export interface KeptReply {
  readonly position: number;
  /** See `reply-text.ts`. */
  readonly text: string;
  next: KeptReply | undefined;
}

/** The last request of a session that has blocked. It keeps its ticket if it is sent again. */
export interface SessionWait {
  readonly position: number;
  readonly process: string;
  readonly number: string;
  readonly ticket: number;
}

export interface SessionIdentity {
  readonly connection: number;
  /** The first handle of the session. */
  readonly id: number;
  readonly user: string;
  readonly clientId: number;
}

export interface ResumableSession extends SessionIdentity {
  readonly gateway: Gateway;
  /** The name under which the connection holds deliveries. */
  readonly holder: string;
  attempt: number;
  /** Only requests with this handle are executed. It is `NO_HANDLE` once the connection has been killed. */
  handle: number;
  /** The position of the last executed request, or 0. */
  executed: number;
  /** The last hash slot that the shard had when that request ran. Undefined if there were no shards. */
  lastHashSlot: number | undefined;
  wait: SessionWait | undefined;
  keptBytes: number;
  oldest: KeptReply | undefined;
  newest: KeptReply | undefined;
}

/** Handles begin at 1. */
export const NO_HANDLE = 0;

export class Gateways {
  /** Called while the log is applied, when a handle becomes invalid. It is not part of the state. */
  onFenced: ((handle: number) => void) | undefined;
  /** The last number that was used for a handle or a renewal. */
  lastNumber = 0;
  readonly #waits: Waits;
  readonly #deliveries: Deliveries;
  readonly #bytesMax: number;
  readonly #byId = new Map<string, Gateway>();
  readonly #byHandle = new Map<number, ResumableSession>();
  #sessionsBytes = 0;
  #keptBytes = 0;
  /** What the gateways keep beyond their reserves. */
  #sharedBytes = 0;

  /** See `SessionLimits.gatewayBytesMax`. */
  constructor(waits: Waits, deliveries: Deliveries, bytesMax = Infinity) {
    this.#deliveries = deliveries;
    this.#bytesMax = bytesMax;
    this.#waits = waits;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** The number of sessions that can be resumed. */
  get sessionCount(): number {
    return this.#byHandle.size;
  }

  /** The memory of the sessions, without their replies. */
  get sessionsBytes(): number {
    return this.#sessionsBytes;
  }

  /** The memory of all sessions and replies, including the unused part of each gateway's reserve. */
  get bytes(): number {
    return this.#sessionsBytes + GATEWAY_RESERVE_BYTES * this.#byId.size + this.#sharedBytes;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  all(): Iterable<Gateway> {
    return this.#byId.values();
  }

  get(id: string): Gateway | undefined {
    return this.#byId.get(id);
  }

  sessionOf(gateway: string, connection: number): ResumableSession | undefined {
    return this.#byId.get(gateway)?.sessions.get(connection);
  }

  byHandle(handle: number): ResumableSession | undefined {
    return this.#byHandle.get(handle);
  }

  nextNumber(): number {
    this.lastNumber += 1;
    return this.lastNumber;
  }

  /** The caller must add a session to it. */
  addGateway(id: string, timeoutMs: number, renewal: number): Gateway {
    const gateway: Gateway = { id, timeoutMs, renewal, keptBytes: 0, sessions: new Map() };
    this.#byId.set(id, gateway);
    return gateway;
  }

  /** The connection must have no session yet. */
  addSession(gateway: Gateway, { connection, id, user, clientId }: SessionIdentity): ResumableSession {
    const session: ResumableSession = {
      gateway,
      holder: connectionHolder(gateway.id, connection),
      connection,
      id,
      user,
      clientId,
      attempt: 0,
      handle: NO_HANDLE,
      executed: 0,
      lastHashSlot: undefined,
      wait: undefined,
      keptBytes: 0,
      oldest: undefined,
      newest: undefined,
    };
    gateway.sessions.set(connection, session);
    this.#sessionsBytes += sessionBytes(user);
    return session;
  }

  /** Replaces the handle, so that its holder can neither execute a request nor be offered an element. */
  fence(session: ResumableSession, handle: number): void {
    if (this.#byHandle.delete(session.handle)) this.onFenced?.(session.handle);
    session.handle = handle;
    if (handle !== NO_HANDLE) this.#byHandle.set(handle, session);
    const wait = session.wait && this.#waits.get(session.wait.process, session.wait.number);
    if (wait !== undefined) this.#waits.end(wait);
  }

  /**
   * Ends a session but remembers its connection, which therefore cannot open another one. Its deliveries stay,
   * because only the gateway knows whether it writes them.
   */
  kill(session: ResumableSession): void {
    this.fence(session, NO_HANDLE);
    this.#free(session, session.executed);
  }

  remove(session: ResumableSession): void {
    const { gateway } = session;
    assert(
      this.#deliveries.holder(session.holder) === undefined,
      'PopsAreAccounted: the deliveries of a session are settled before it is removed',
    );
    this.kill(session);
    gateway.sessions.delete(session.connection);
    this.#sessionsBytes -= sessionBytes(session.user);
    if (gateway.sessions.size === 0) this.#byId.delete(gateway.id);
  }

  /** Returns the length of the longest reply that the session has room for now, which may be negative. */
  roomFor({ gateway, keptBytes }: ResumableSession, account: StateRoom, fairShare: number): number {
    const { budgetBytes, stateRoomBytes } = account;
    const leftByOthers = Math.max(
      0,
      sharedBytesMax(budgetBytes) - this.#sharedBytes + beyondReserve(gateway),
    );
    const leftInAccount = stateRoomBytes + beyondReserve(gateway);
    const limitBytes =
      GATEWAY_RESERVE_BYTES + Math.min(gatewayBytesMax(budgetBytes), leftByOthers, leftInAccount);
    const claimedBytes = gateway.keptBytes + SESSION_HEADROOM_FACTOR * keptBytes;
    const roomBytes = Math.min(this.#bytesMax, limitBytes) - claimedBytes - KEPT_REPLY_BYTES;
    const isWithinShare = claimedBytes <= GATEWAY_RESERVE_BYTES + fairShare * leftByOthers;
    return isWithinShare ? roomBytes : Math.min(roomBytes, SHORT_KEPT_REPLY_BYTES);
  }

  /** Records that the request at `position` has been executed. */
  keep(session: ResumableSession, position: number, text: string): void {
    const kept: KeptReply = { position, text, next: undefined };
    if (session.newest === undefined) session.oldest = kept;
    else session.newest.next = kept;
    session.newest = kept;
    session.executed = position;
    this.#count(session, KEPT_REPLY_BYTES + text.length);
  }

  /** Records that the gateway has passed on the replies up to `position`. */
  confirm(session: ResumableSession, position: number): void {
    this.#deliveries.confirm(session.holder, position);
    this.#free(session, position);
  }

  #free(session: ResumableSession, position: number): void {
    let bytes = 0;
    for (let kept = session.oldest; kept !== undefined && kept.position <= position; kept = session.oldest) {
      bytes += KEPT_REPLY_BYTES + kept.text.length;
      session.oldest = kept.next;
      // Garbage in the old generation would otherwise keep all later replies alive.
      kept.next = undefined;
    }
    if (bytes === 0) return;
    if (session.oldest === undefined) session.newest = undefined;
    this.#count(session, -bytes);
  }

  #count(session: ResumableSession, bytes: number): void {
    const { gateway } = session;
    this.#sharedBytes -= beyondReserve(gateway);
    gateway.keptBytes += bytes;
    this.#sharedBytes += beyondReserve(gateway);
    session.keptBytes += bytes;
    this.#keptBytes += bytes;
  }
}

/** Returns the replies of a session, oldest first. */
export function keptReplies({ oldest }: ResumableSession): KeptReply[] {
  const replies: KeptReply[] = [];
  for (let kept = oldest; kept !== undefined; kept = kept.next) replies.push(kept);
  return replies;
}

export function sessionBytes(user: string): number {
  return RESUMABLE_SESSION_BYTES + user.length;
}

function beyondReserve({ keptBytes }: Gateway): number {
  return Math.max(0, keptBytes - GATEWAY_RESERVE_BYTES);
}
