/** Commands of the log for clients that wait, which only replicas send, and what all commands have in common that may wait. */
import type { Command, Context } from '../../declaration/command.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { popFirstAvailable } from '../support/blocking-pop.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { type Wait, WAITING } from '../../state/waits.ts';
import type { WaitPlan } from '../../keyspace/wait-plan.ts';
import { commandOfWait } from '../../wrappers/wrapped-commands.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { noNotifications } from '../../declaration/notifications.ts';

export const WAIT_COMMANDS: readonly Command[] = [
  // Whether it grows depends on what is in it: see `growsData`.
  storeCommand({
    syntax: 'kv.wait.begin process number ticket code [arg ...]',
    summary: 'Execute a blocking command, or register its client',
    group: 'internal',
    code: INTERNAL.beginWait,
    since: 3,
    flags: ['write'],
    notifications: noNotifications,
    run: begin,
  }),
  storeCommand({
    syntax: 'kv.wait.take process number',
    summary: 'Serve a blocked client',
    group: 'internal',
    code: INTERNAL.takeForWait,
    since: 3,
    flags: ['write'],
    notifications: noNotifications,
    run: take,
  }),
  storeCommand({
    syntax: 'kv.wait.end process number',
    summary: 'Unregister a blocked client',
    group: 'internal',
    code: INTERNAL.endWait,
    since: 3,
    flags: ['write'],
    run: end,
  }),
  storeCommand({
    syntax: 'kv.wait.end.process process',
    summary: 'Unregister the blocked clients of a process',
    group: 'internal',
    code: INTERNAL.endWaitsOf,
    since: 3,
    flags: ['write'],
    run: endAllOf,
  }),
];

/** Everybody who waits has waited longer than a client that comes now. */
const NEWEST = Number.POSITIVE_INFINITY;

/** The reply if there is one now. What has been offered to those before is left to them. */
function attempt(store: StoreScope, plan: WaitPlan, ticket: number, { nowMs }: Context): Reply | undefined {
  const reserved = (key: string, end?: string): number => store.state.waits.offeredBefore(ticket, key, end);
  if (plan.type === 'stream') return plan.read(store.keyspace, nowMs, (key) => reserved(key, plan.end));
  return popFirstAvailable(store.keyspace, plan, ticket === NEWEST ? 'refuse' : 'skip', reserved);
}

/** process, number, ticket (0 for a new one), code, arguments of the command → its reply, or `WAITING`. */
function begin(store: StoreScope, waitArgs: readonly string[], context: Context): Reply {
  const [process, number, place] = waitArgs;
  // Sent again, because its process did not hear of the first one.
  if (store.state.waits.get(process as string, number as string) !== undefined) return WAITING;
  const { code, args } = commandOfWait(waitArgs);
  const plan = store.admission.refuseAccess(code, args) ?? store.commands.planWait(code, args);
  if (plan instanceof ErrorReply) return plan;
  const isNew = place === '0';
  const reply = attempt(store, plan, isNew ? NEWEST : Number(place), context);
  if (reply !== undefined) {
    store.executor.noteServed(code, args, reply);
    return reply;
  }
  const ticket = isNew ? store.state.nextCreateSequence() : Number(place);
  store.state.waits.add({
    process: process as string,
    number: number as string,
    ticket,
    code,
    args,
    plan,
    offeredAt: undefined,
  });
  return WAITING;
}

/** process, number → the reply, which the listener of the waits gets, too; `WAITING` when another client was faster; 0 without such a wait. */
function take(store: StoreScope, [process, number]: readonly string[], context: Context): Reply {
  const wait = store.state.waits.get(process as string, number as string);
  if (wait === undefined) return 0;
  const reply = store.admission.refuseAccess(wait.code, wait.args) ?? replyTo(store, wait, context);
  if (reply === undefined) {
    store.state.waits.withdraw(wait);
    return WAITING;
  }
  store.executor.noteServed(wait.code, wait.args, reply);
  store.state.waits.end(wait, reply);
  return reply;
}

function replyTo(store: StoreScope, { plan, ticket }: Wait, context: Context): Reply | undefined {
  try {
    return attempt(store, plan, ticket, context);
  } catch (error) {
    // The target of a move has another type, or a group is gone.
    if (!(error instanceof RefusedCommand)) throw error;
    const isStreamGone =
      plan.type === 'stream' && plan.keys.some((key) => store.keyspace.find(key)?.type !== 'stream');
    // Clients of Redis 7.2 look at the code of the error, those of 7.0 for these words.
    return isStreamGone
      ? new ErrorReply(`${error.reply.message}: the stream key no longer exists`)
      : error.reply;
  }
}

/** process, number → 1, or 0 when there is no such wait. */
function end(store: StoreScope, [process, number]: readonly string[]): Reply {
  const wait = store.state.waits.get(process as string, number as string);
  if (wait === undefined) return 0;
  store.state.waits.end(wait);
  return 1;
}

/** process → how many of its clients waited. */
function endAllOf(store: StoreScope, [process]: readonly string[]): Reply {
  const waits = [...store.state.waits.all()].filter((wait) => wait.process === process);
  for (const wait of waits) store.state.waits.end(wait);
  store.work.charge(store.state.waits.size / 32 + waits.length / 2);
  return waits.length;
}
