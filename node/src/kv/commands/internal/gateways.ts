/** The commands that maintain the sessions of resumable connections: see `state/gateways.ts`. */
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import type { Delivery } from '../../state/deliveries.ts';
import { GATEWAY_RESERVE_BYTES, sessionsBytesMax } from '../../state/gateway-limits.ts';
import { type Gateway, NO_HANDLE, type ResumableSession, sessionBytes } from '../../state/gateways.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { resolveDeliveries } from './deliveries.ts';

/** These replies become the reasons for which a stream ends, so they have no error code. */
export const SESSION_MOVED = new ErrorReply('the connection has moved to another replica');
export const SESSION_GONE = new ErrorReply('the session of the connection has ended or expired');
const OTHER_USER = new ErrorReply('the session of the connection belongs to another user');

/** Visiting this many sessions counts as one unit of work. */
const SESSIONS_PER_WORK = 16;

const BOOKKEEPING = { group: 'internal', flags: ['write'] } as const;

export const GATEWAY_COMMANDS: readonly Command[] = [
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.open gateway connection attempt user client-id timeout',
    summary: 'Create the session of a connection',
    code: INTERNAL.openConnection,
    run: open,
  }),
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.resume gateway connection attempt user session answered',
    summary: 'Move the session of a connection',
    code: INTERNAL.resumeConnection,
    run: resume,
  }),
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.confirm [handle-or-position ...]',
    summary: 'Free the replies that gateways have received',
    code: INTERNAL.confirmReplies,
    run({ state: { gateways }, work }, args) {
      work.charge(args.length / SESSIONS_PER_WORK);
      for (let at = 0; at < args.length; at += 2) {
        const session = gateways.byHandle(Number(args[at]));
        if (session !== undefined) gateways.confirm(session, Number(args[at + 1]));
      }
      return OK;
    },
  }),
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.end gateway connection handle is-killed',
    summary: 'End the session of a connection',
    code: INTERNAL.endConnection,
    run({ state: { gateways, deliveries } }, [gateway, connection, handle, isKilled]) {
      const session = gateways.sessionOf(gateway, Number(connection));
      if (session === undefined || (isKilled !== '1' && session.handle !== Number(handle))) return OK;
      if (isKilled === '1' || deliveries.holder(session.holder) !== undefined) gateways.kill(session);
      else gateways.remove(session);
      return OK;
    },
  }),
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.renew gateway highest-connection [first-or-last ...]',
    summary: 'Keep a gateway alive, and end the sessions of its closed connections',
    code: INTERNAL.renewGateway,
    run: renew,
  }),
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.drop gateway renewal',
    summary: 'End the sessions of a gateway, unless it has been renewed',
    code: INTERNAL.dropGateway,
    notifications: noNotifications,
    run(store, [id, renewal]) {
      const { gateways, deliveries } = store.state;
      const gateway = gateways.get(id);
      if (gateway === undefined || (renewal !== '0' && gateway.renewal !== Number(renewal))) return 0;
      const doubtful = [...gateway.sessions.values()].flatMap(({ holder }) => deliveries.of(holder));
      resolveDeliveries(store, [], doubtful, 'the sessions of its gateway have ended');
      return removeSessions(store, gateway, () => true);
    },
  }),
  storeCommand({
    ...BOOKKEEPING,
    syntax: 'kv.gateway.close gateway [connection-or-written-or-is-uncertain ...]',
    summary: 'End the sessions of closed connections, and return the elements that they have not got',
    code: INTERNAL.closeConnections,
    notifications: noNotifications,
    run: close,
  }),
];

/** Returns the handle of the new session, or an error. */
function open(store: StoreScope, [name, number, attempt, user, clientId, timeoutMs]: Arguments<6>): Reply {
  const { gateways } = store.state;
  const connection = Number(number);
  const replaced = gateways.sessionOf(name, connection);
  if (replaced !== undefined) {
    if (replaced.handle === NO_HANDLE) return SESSION_GONE;
    if (replaced.attempt > Number(attempt)) return SESSION_MOVED;
    removeAnswered(store, replaced);
  }
  const { account } = store;
  const fits = (ownBytes: number, addedBytes: number): boolean =>
    ownBytes + addedBytes <= account.stateBytesMax(ownBytes, sessionsBytesMax(account.budgetBytes));
  if (gateways.get(name) === undefined && !fits(gateways.size * GATEWAY_RESERVE_BYTES, GATEWAY_RESERVE_BYTES))
    return noRoom(`${gateways.size} gateways`);
  if (!fits(gateways.sessionsBytes, sessionBytes(user)))
    return noRoom(`${gateways.sessionCount} resumable connections`);
  const id = gateways.nextNumber();
  const gateway = gateways.get(name) ?? gateways.addGateway(name, Number(timeoutMs), id);
  const session = gateways.addSession(gateway, {
    connection,
    id,
    user,
    clientId: replaced?.clientId ?? Number(clientId),
  });
  return attach(store, session, Number(attempt), id);
}

function noRoom(present: string): ErrorReply {
  return new ErrorReply(`the cluster has ${present} and no room for more: give the replicas more memory`);
}

/** Returns the new handle, or an error. */
function resume(store: StoreScope, [name, connection, attempt, user, id, answered]: Arguments<6>): Reply {
  const { gateways } = store.state;
  const session = gateways.sessionOf(name, Number(connection));
  if (session === undefined || session.handle === NO_HANDLE) return SESSION_GONE;
  if (session.attempt >= Number(attempt)) return SESSION_MOVED;
  // A delayed `kv.gateway.open` may have created another session after the real one had expired.
  if (session.id !== Number(id)) return SESSION_GONE;
  if (session.user !== user) return OTHER_USER;
  gateways.confirm(session, Number(answered));
  return attach(store, session, Number(attempt), gateways.nextNumber());
}

function attach({ state }: StoreScope, session: ResumableSession, attempt: number, handle: number): number {
  session.attempt = attempt;
  session.gateway.renewal = handle;
  state.gateways.fence(session, handle);
  return handle;
}

/** Returns the number of sessions that have ended. */
function renew(store: StoreScope, [id, highest, ...texts]: Arguments<2>): Reply {
  const { gateways } = store.state;
  const gateway = gateways.get(id);
  if (gateway === undefined) return 0;
  gateway.renewal = gateways.nextNumber();
  const bounds = texts.map(Number);
  return removeSessions(store, gateway, (number) => number <= Number(highest) && !isInRanges(bounds, number));
}

/** `bounds` has the first and the last number of each range, in ascending order. */
function isInRanges(bounds: readonly number[], number: number): boolean {
  let low = 0;
  let high = bounds.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((bounds[middle] as number) < number) low = middle + 1;
    else high = middle;
  }
  return low % 2 === 1 || bounds[low] === number;
}

/** Removing a session fences it, so a pop that follows in the log takes nothing. */
function close(store: StoreScope, [id, ...notes]: Arguments<1>): Reply {
  const { gateways, deliveries } = store.state;
  const closed = new Set<ResumableSession>();
  const abandoned: Delivery[] = [];
  const doubtful: Delivery[] = [];
  store.work.charge(notes.length / SESSIONS_PER_WORK);
  for (let at = 0; at < notes.length; at += 3) {
    const session = gateways.sessionOf(id, Number(notes[at]));
    if (session === undefined || closed.has(session)) continue;
    closed.add(session);
    gateways.confirm(session, Number(notes[at + 1]));
    for (const delivery of deliveries.of(session.holder))
      (notes[at + 2] === '1' ? doubtful : abandoned).push(delivery);
  }
  resolveDeliveries(store, abandoned, doubtful, 'its connection closed in the middle of a long reply');
  for (const session of closed) gateways.remove(session);
  return closed.size;
}

/** A gateway replaces a session, or stops renewing it, only when it has passed on all its replies. */
function removeAnswered({ state: { gateways } }: StoreScope, session: ResumableSession): void {
  gateways.confirm(session, Number.POSITIVE_INFINITY);
  gateways.remove(session);
}

function removeSessions(
  store: StoreScope,
  { sessions }: Gateway,
  isClosed: (connection: number) => boolean,
): number {
  const before = sessions.size;
  store.work.charge(before / SESSIONS_PER_WORK);
  for (const session of sessions.values()) if (isClosed(session.connection)) removeAnswered(store, session);
  return before - sessions.size;
}
