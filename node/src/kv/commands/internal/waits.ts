/** The commands with which replicas register, serve and unregister their blocked clients. */
import { argumentWork, type Command, type Context } from '../../declaration/command.ts';
import { NO_SUCH_DATABASE } from '../../error-replies.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { popFirstAvailable } from '../support/blocking-pop.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { refuseWait } from '../../state/wait-limits.ts';
import { type Wait, WAITING } from '../../state/waits.ts';
import { deliverPop } from './deliveries.ts';
import { commandOfWait } from '../../wrappers/wrapped-commands.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import { chargeWrapper } from '../../metering/wrapper-work.ts';

export const WAIT_COMMANDS: readonly Command[] = [
  // Whether it enlarges the data depends on the command inside: see `growsData`.
  storeCommand({
    syntax: 'kv.wait.begin process number ticket code [arg ...]',
    summary: 'Execute a blocking command, or register its client',
    group: 'internal',
    code: INTERNAL.beginWait,
    flags: ['write'],
    notifications: noNotifications,
    run: begin,
  }),
  storeCommand({
    syntax: 'kv.wait.take process number',
    summary: 'Serve a blocked client',
    group: 'internal',
    code: INTERNAL.takeForWait,
    flags: ['write'],
    notifications: noNotifications,
    run: take,
  }),
  storeCommand({
    syntax: 'kv.wait.end process number',
    summary: 'Unregister a blocked client',
    group: 'internal',
    code: INTERNAL.endWait,
    flags: ['write'],
    run: endWait,
  }),
  storeCommand({
    syntax: 'kv.wait.end.process process',
    summary: 'Unregister the blocked clients of a process',
    group: 'internal',
    code: INTERNAL.endWaitsOf,
    flags: ['write'],
    run: endAllOf,
  }),
];

/** The ticket of a client that has just arrived, and so comes after all blocked clients. */
const NEWEST = Number.POSITIVE_INFINITY;

type Client = Pick<Wait, 'process' | 'number' | 'ticket' | 'plan'>;

/** Returns the reply if one is available, without taking elements that were offered to earlier clients. */
function attempt(store: StoreScope, client: Client, { nowMs }: Context): Reply | undefined {
  const { plan, ticket } = client;
  const { database = 0 } = plan;
  const keyspace = store.databases.keyspaceOf(database);
  const reserved = (key: string, end?: string): number =>
    store.state.waits.offeredBefore(ticket, database, key, end);
  if (plan.type === 'stream') return plan.read(keyspace, nowMs, (key) => reserved(key, plan.end));
  const recipient = store.executor.recipient ?? { holder: client.process, position: Number(client.number) };
  return deliverPop(store, recipient, () =>
    popFirstAvailable(keyspace, plan, ticket === NEWEST ? 'refuse' : 'skip', reserved),
  );
}

/**
 * Returns the reply of the blocking command, or `WAITING`. The ticket is 0 unless the client has waited
 * before.
 */
function begin(store: StoreScope, waitArgs: Arguments<4>, context: Context): Reply {
  const [process, number, previousTicket] = waitArgs;
  // The process has sent the request again because it got no reply to the first one.
  if (store.state.waits.get(process, number) !== undefined) return WAITING;
  const { code, args } = commandOfWait(waitArgs);
  chargeWrapper(store, argumentWork(args));
  const plan = store.admission.refuseAccess(code, args) ?? store.commands.planWait(code, args);
  if (plan instanceof ErrorReply) return plan;
  if ((plan.database ?? 0) >= store.databases.count) return NO_SUCH_DATABASE;
  const isNew = previousTicket === '0';
  const reply = attempt(
    store,
    { process, number, plan, ticket: isNew ? NEWEST : Number(previousTicket) },
    context,
  );
  if (reply !== undefined) {
    store.executor.noteServed(code, args, reply);
    return reply;
  }
  const { waits } = store.state;
  const refusal = refuseWait(store, waits.bytes, waits.bytesToAdd({ args, plan }));
  if (refusal !== undefined) return refusal;
  const ticket = isNew ? store.state.nextCreateSequence() : Number(previousTicket);
  waits.add({ process, number, ticket, code, args, plan, offeredAt: undefined });
  // The consumer must learn when the entries that are pending already become idle.
  if (plan.type === 'stream' && plan.claim !== undefined)
    for (const key of plan.keys) waits.noteChange(plan.database ?? 0, key);
  return WAITING;
}

/**
 * Returns the reply, which the `WaitListener` receives as well. Returns `WAITING` if another client was
 * faster, and 0 if there is no such wait.
 */
function take(store: StoreScope, [process, number]: Arguments<2>, context: Context): Reply {
  const wait = store.state.waits.get(process, number);
  if (wait === undefined) return 0;
  chargeWrapper(store, argumentWork(wait.args));
  const reply = store.admission.refuseAccess(wait.code, wait.args) ?? replyTo(store, wait, context);
  if (reply === undefined) {
    store.state.waits.withdraw(wait);
    return WAITING;
  }
  store.executor.noteServed(wait.code, wait.args, reply);
  store.units.afterCommit(() => store.state.waits.end(wait, reply));
  return reply;
}

function replyTo(store: StoreScope, wait: Wait, context: Context): Reply | undefined {
  const { plan } = wait;
  try {
    return attempt(store, wait, context);
  } catch (error) {
    // The destination of a move has another type, or a consumer group has been deleted.
    if (!(error instanceof RefusedCommand)) throw error;
    const keyspace = store.databases.keyspaceOf(plan.database ?? 0);
    const isStreamGone =
      plan.type === 'stream' && plan.keys.some((key) => keyspace.find(key)?.type !== 'stream');
    // Clients written for Redis 7.2 check the error code, and those written for 7.0 look for these words.
    return isStreamGone
      ? new ErrorReply(`${error.reply.message}: the stream key no longer exists`)
      : error.reply;
  }
}

/** Returns 1, or 0 if there is no such wait. */
function endWait(store: StoreScope, [process, number]: Arguments<2>): Reply {
  const wait = store.state.waits.get(process, number);
  if (wait === undefined) return 0;
  store.state.waits.end(wait);
  return 1;
}

/** Returns the number of waits that were ended. */
function endAllOf(store: StoreScope, [process]: Arguments<1>): Reply {
  const waits = [...store.state.waits.all()].filter((wait) => wait.process === process);
  for (const wait of waits) store.state.waits.end(wait);
  store.work.charge(store.state.waits.size / 32 + waits.length / 2);
  return waits.length;
}
