/** Commands of the log for clients that wait, which only replicas send, and what all commands have in common that may wait. */
import type { Command, Context } from '../../declaration/command.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { parseExtended } from '../string/extended-float.ts';
import { ErrorReply, NULL_ARRAY } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { RefusedCommand } from '../../execution/refused-command.ts';
import type { Store } from '../../store.ts';
import { type PopPlan, type Wait, WAITING, type WaitPlan } from '../../state/waits.ts';
import { commandOfWait } from '../../wrappers/wrapped-commands.ts';
import { type Run, storeCommand } from '../../declaration/declaration.ts';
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

const NOT_A_TIMEOUT = new ErrorReply('ERR timeout is not a float or out of range');
const TIMEOUT_OUT_OF_RANGE = new ErrorReply('ERR timeout is out of range');
const TIMEOUT_NEGATIVE = new ErrorReply('ERR timeout is negative');

/** Everybody who waits has waited longer than a client that comes now. */
const NEWEST = Number.POSITIVE_INFINITY;
/** Nobody has: in a transaction a command takes what is there. */
const FIRST = 0;

/**
 * Implements a blocking pop from the function that plans it. `run` takes what is there and never blocks, as in a
 * transaction. Outside of one, the replica uses `waiting` to register the client.
 */
export function blockingPop<Args extends readonly string[]>(
  waiting: (args: Args) => PopPlan | ErrorReply,
): {
  readonly waiting: (args: Args) => PopPlan | ErrorReply;
  readonly run: Run<Args, Store>;
} {
  const run: Run<Args, Store> = (store, args) => {
    const plan = waiting(args);
    if (plan instanceof ErrorReply) return plan;
    return pop(store, plan, FIRST, 'refuses other types') ?? plan.nothing;
  };
  return { waiting, run };
}

/** Seconds, with decimals, as milliseconds; 0 is for ever. */
function parseTimeout(text: string | undefined): number | ErrorReply {
  const seconds = parseExtended(text ?? '');
  if (seconds === undefined) return NOT_A_TIMEOUT;
  if (seconds === 'infinite') return text?.startsWith('-') === true ? TIMEOUT_NEGATIVE : TIMEOUT_OUT_OF_RANGE;
  const timeoutMs = Math.ceil(Number(seconds.mantissa) * 2 ** seconds.exponent * 1000);
  if (timeoutMs < 0) return TIMEOUT_NEGATIVE;
  return timeoutMs > Number.MAX_SAFE_INTEGER ? TIMEOUT_OUT_OF_RANGE : timeoutMs;
}

/** The reply if there is one now. What has been offered to those before is left to them. */
function attempt(store: Store, plan: WaitPlan, ticket: number, { nowMs }: Context): Reply | undefined {
  if (plan.type === 'stream')
    return plan.read(store, nowMs, (key) => store.waits.offeredBefore(ticket, key, plan.end));
  return pop(store, plan, ticket, ticket === NEWEST ? 'refuses other types' : undefined);
}

function pop(store: Store, plan: PopPlan, ticket: number, mode?: 'refuses other types'): Reply | undefined {
  store.chargeWork(plan.keys.length / 4);
  for (const key of plan.keys) {
    const record = mode === undefined ? store.find(key) : store.findOf(plan.type, key);
    if (record?.type !== plan.type) continue;
    if (plan.length(store, key) <= store.waits.offeredBefore(ticket, key)) continue;
    return plan.take(store, key, store.waits.offeredBefore(ticket, key, plan.end));
  }
  return undefined;
}

/** process, number, ticket (0 for a new one), code, arguments of the command → its reply, or `WAITING`. */
function begin(store: Store, waitArgs: readonly string[], context: Context): Reply {
  const [process, number, place] = waitArgs;
  // Sent again, because its process did not hear of the first one.
  if (store.waits.get(process as string, number as string) !== undefined) return WAITING;
  const { code, args } = commandOfWait(waitArgs);
  const plan = store.refuseAccess(code, args) ?? store.planWait(code, args);
  if (plan instanceof ErrorReply) return plan;
  const isNew = place === '0';
  const reply = attempt(store, plan, isNew ? NEWEST : Number(place), context);
  if (reply !== undefined) {
    store.noteServed(code, args, reply);
    return reply;
  }
  const ticket = isNew ? store.takeTicket() : Number(place);
  store.waits.add({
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
function take(store: Store, [process, number]: readonly string[], context: Context): Reply {
  const wait = store.waits.get(process as string, number as string);
  if (wait === undefined) return 0;
  const reply = store.refuseAccess(wait.code, wait.args) ?? replyTo(store, wait, context);
  if (reply === undefined) {
    store.waits.withdraw(wait);
    return WAITING;
  }
  store.noteServed(wait.code, wait.args, reply);
  store.waits.end(wait, reply);
  return reply;
}

function replyTo(store: Store, { plan, ticket }: Wait, context: Context): Reply | undefined {
  try {
    return attempt(store, plan, ticket, context);
  } catch (error) {
    // The target of a move has another type, or a group is gone.
    if (!(error instanceof RefusedCommand)) throw error;
    const isStreamGone =
      plan.type === 'stream' && plan.keys.some((key) => store.find(key)?.type !== 'stream');
    // Clients of Redis 7.2 look at the code of the error, those of 7.0 for these words.
    return isStreamGone
      ? new ErrorReply(`${error.reply.message}: the stream key no longer exists`)
      : error.reply;
  }
}

/** process, number → 1, or 0 when there is no such wait. */
function end(store: Store, [process, number]: readonly string[]): Reply {
  const wait = store.waits.get(process as string, number as string);
  if (wait === undefined) return 0;
  store.waits.end(wait);
  return 1;
}

/** process → how many of its clients waited. */
function endAllOf(store: Store, [process]: readonly string[]): Reply {
  const waits = [...store.waits.all()].filter((wait) => wait.process === process);
  for (const wait of waits) store.waits.end(wait);
  store.chargeWork(store.waits.size / 32 + waits.length / 2);
  return waits.length;
}

/** The plan of a command that takes elements of one of its keys. `timeoutText` is the client's. */
export function popPlan(
  source: Pick<PopPlan, 'type' | 'length'>,
  request: Pick<PopPlan, 'keys' | 'end' | 'count'>,
  timeoutText: string | undefined,
  takeElements: PopPlan['take'],
  nothing: Reply = NULL_ARRAY,
): PopPlan | ErrorReply {
  const timeoutMs = parseTimeout(timeoutText);
  if (timeoutMs instanceof ErrorReply) return timeoutMs;
  return {
    type: source.type,
    length: source.length,
    keys: request.keys,
    end: request.end,
    count: request.count,
    timeoutMs,
    nothing,
    take: takeElements,
  };
}
