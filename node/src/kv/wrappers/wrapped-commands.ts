/** Some commands of the log wrap others. Whatever needs to look inside of them goes through this table. */
import { decodeAsUser } from './as-user-command.ts';
import { decodeTxn } from './conditional-txn.ts';
import { type CommandInDatabase, decodeInDatabase, namesDatabase, withoutDatabase } from './in-database.ts';
import { INTERNAL } from './internal-codes.ts';
import { type Commands, decodeTransaction, type QueuedCommand } from './multi-exec.ts';
import { commandOfOnce } from './session-command.ts';
import { leadingNumber, withoutLeading } from './wrapped-arguments.ts';

type Unwrap = (args: readonly string[]) => Commands;

const WRAPPERS: ReadonlyMap<number, Unwrap> = new Map<number, Unwrap>([
  [INTERNAL.exec, (args) => decodeTransaction(args).commands],
  [INTERNAL.readExec, (args) => decodeTransaction(args).commands],
  [INTERNAL.txn, bothBranches],
  [INTERNAL.once, (args) => [commandOfOnce(args)]],
  [INTERNAL.asUser, (args) => [decodeAsUser(args)]],
  [INTERNAL.readAsUser, (args) => [decodeAsUser(args)]],
  [INTERNAL.inDatabase, (args) => [decodeInDatabase(args)]],
  [INTERNAL.readInDatabase, (args) => [decodeInDatabase(args)]],
  [INTERNAL.beginWait, (args) => [commandOfWait(args)]],
  [INTERNAL.deliverPop, (args) => [deliveredCommand(args)]],
]);

/** Every command is looked up here, and an array is faster than the map. */
const IS_WRAPPER = Array.from({ length: Math.max(...WRAPPERS.keys()) + 1 }, (_, code) => WRAPPERS.has(code));

const NONE: readonly QueuedCommand[] = [];

export function isWrapper(code: number): boolean {
  return code < IS_WRAPPER.length && IS_WRAPPER[code] === true;
}

/** The commands directly inside this one, which may be wrappers themselves. Empty for an ordinary command. */
export function wrappedCommands(code: number, args: readonly string[]): Commands {
  return WRAPPERS.get(code)?.(args) ?? NONE;
}

/** Returns the command that a client has sent, without the wrappers for its holder, user, session and database. */
export function clientCommand(code: number, args: readonly string[]): CommandInDatabase {
  if (code === INTERNAL.deliverPop) return clientCommand(leadingNumber(args[2]), withoutLeading(3, args));
  if (code !== INTERNAL.asUser && code !== INTERNAL.readAsUser && code !== INTERNAL.once)
    return withoutDatabase(code, args);
  const inner = code === INTERNAL.once ? commandOfOnce(args) : decodeAsUser(args);
  return clientCommand(inner.code, inner.args);
}

/**
 * The number of arguments that the wrapper for a holder, a user, a session or a database adds. The last of them is the
 * code of the wrapped command. It is 0 for any other command.
 */
export function leadingArguments(code: number): number {
  if (namesDatabase(code)) return 2;
  if (code === INTERNAL.asUser || code === INTERNAL.readAsUser || code === INTERNAL.deliverPop) return 3;
  return code === INTERNAL.once ? 4 : 0;
}

/** The index at which the arguments of `clientCommand` begin. Unless it is 0, its code precedes them. */
export function clientArgumentsStart(code: number, args: readonly string[]): number {
  let start = 0;
  for (
    let count = leadingArguments(code);
    count > 0;
    count = leadingArguments(leadingNumber(args[start - 1]))
  )
    start += count;
  return start;
}

/**
 * The arguments of `kv.wait.begin` are a process, a number and a ticket, followed by the blocking command.
 */
export function commandOfWait(args: readonly string[]): QueuedCommand {
  return { code: Number(args[3]), args: args.slice(4) };
}

/** The arguments of `kv.delivery.pop` are a process and a number, followed by the pop. */
export function deliveredCommand(args: readonly string[]): QueuedCommand {
  return { code: leadingNumber(args[2]), args: withoutLeading(3, args) };
}

function bothBranches(args: readonly string[]): readonly QueuedCommand[] {
  const { success, failure } = decodeTxn(args);
  return [...success, ...failure];
}
