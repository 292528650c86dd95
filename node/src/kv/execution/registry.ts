/** Finds commands: by name for the requests of clients, and by code for the entries of the log. */
import assert from 'node:assert/strict';
import { type Command, fitsArity } from '../declaration/command.ts';
import { asUserCommands } from '../acl/commands/as-user.ts';
import { inDatabaseCommands, SELECT } from '../commands/internal/databases.ts';
import { ELEMENT_PAGE_COMMANDS } from '../commands/internal/element-pages.ts';
import { EXEC, READ_EXEC } from '../commands/internal/exec.ts';
import { FUNCTION_SUBCOMMANDS } from '../commands/scripting/functions.ts';
import { DELIVERY_COMMANDS } from '../commands/internal/deliveries.ts';
import { GATEWAY_COMMANDS } from '../commands/internal/gateways.ts';
import { HOUSEKEEPING_COMMANDS } from '../commands/internal/housekeeping.ts';
import { PAUSE_COMMAND } from '../commands/internal/pause.ts';
import { KEY_REVISION_COMMANDS } from '../commands/internal/http-keys.ts';
import { SCRIPT_SUBCOMMANDS } from '../commands/scripting/scripts.ts';
import { MEMORY_USAGE } from '../commands/internal/memory-usage.ts';
import { SETTINGS_COMMANDS } from '../commands/internal/settings.ts';
import { SESSION_COMMANDS } from '../commands/internal/sessions.ts';
import { SUBSCRIBER_COMMANDS } from '../commands/pubsub/count-subscribers.ts';
import { FOREIGN_PUBLISH, RELAYED_PUBLISH } from '../commands/pubsub/publish.ts';
import { TXN_COMMANDS } from '../commands/internal/txn.ts';
import { UPLOAD_COMMANDS } from '../commands/internal/uploads.ts';
import { USER_COMMANDS } from '../acl/commands/users.ts';
import { WAIT_COMMANDS } from '../commands/internal/waits.ts';
import type { Rules } from '../keyspace/keyspace.ts';
import { CURRENT_RULES } from '../rules/current.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { clientArgumentsStart, isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { COMMANDS } from '../commands/client-commands.ts';
import { CURSOR_STEPS } from '../commands/search/aggregates.ts';
import { BUILD_INDEX, PURGE_INDEX } from '../commands/internal/index-steps.ts';

/** The two bytes of a command code could hold higher values. */
const CODES_END = 1024;

const BY_NAME = new Map(COMMANDS.map((command) => [command.name, command]));
const BY_CODE = indexByCode([
  ...COMMANDS,
  EXEC,
  READ_EXEC,
  ...KEY_REVISION_COMMANDS,
  ...HOUSEKEEPING_COMMANDS,
  PAUSE_COMMAND,
  ...ELEMENT_PAGE_COMMANDS,
  ...SESSION_COMMANDS,
  ...SETTINGS_COMMANDS,
  MEMORY_USAGE,
  BUILD_INDEX,
  PURGE_INDEX,
  ...CURSOR_STEPS,
  ...Object.values(SCRIPT_SUBCOMMANDS),
  ...Object.values(FUNCTION_SUBCOMMANDS),
  ...SUBSCRIBER_COMMANDS,
  RELAYED_PUBLISH,
  FOREIGN_PUBLISH,
  ...TXN_COMMANDS,
  ...USER_COMMANDS,
  ...asUserCommands(knownCommand),
  ...inDatabaseCommands(knownCommand),
  SELECT,
  ...WAIT_COMMANDS,
  ...UPLOAD_COMMANDS,
  ...GATEWAY_COMMANDS,
  ...DELIVERY_COMMANDS,
]);

/**
 * Looks up a client command by its upper-case name. Code that runs while an entry is applied must call
 * `AgreedCommands.byName`, which hides the commands of later cluster versions.
 */
export function commandByName(name: string): Command | undefined {
  return BY_NAME.get(name);
}

export function commandByCode(code: number): Command | undefined {
  return BY_CODE[code];
}

/** A server has checked every command in the log, so an unknown code is a bug. */
export function knownCommand(code: number): Command {
  const command = BY_CODE[code];
  if (command === undefined) assert.fail(`command-is-known: no command has the code ${code}`);
  return command;
}

/**
 * Whether a command, or any command that it wraps, may make the data larger. `countsMoves` includes commands
 * that only move data.
 */
export function growsData(
  command: Command,
  args: readonly string[],
  rules: Rules = CURRENT_RULES,
  countsMoves = false,
): boolean {
  const { code } = command;
  if (command.onlyMoves) return rules.isMoveGrowth(command, countsMoves);
  // The arity of a wrapped command has not been checked yet.
  if (command.growsWith !== undefined)
    return fitsArity(command.arity, args.length) && command.growsWith(args);
  if (!isWrapper(code)) return command.grows;
  // A session checks the command inside it, once it knows that the request is not a repetition.
  for (const inner of wrappedCommands(code, args))
    if (inner.code !== INTERNAL.once && grows(inner, rules, countsMoves)) return true;
  return false;
}

/** Whether the client's command in this request is declared with `storesValue`. */
export function storesValue(code: number, args: readonly string[]): boolean {
  const start = clientArgumentsStart(code, args);
  return commandByCode(start === 0 ? code : Number(args[start - 1]))?.storesValue === true;
}

function grows({ code, args }: QueuedCommand, rules: Rules, countsMoves: boolean): boolean {
  const command = commandByCode(code);
  return command !== undefined && growsData(command, args, rules, countsMoves);
}

function indexByCode(commands: readonly Command[]): readonly (Command | undefined)[] {
  const byCode: (Command | undefined)[] = Array.from({ length: CODES_END }, () => undefined);
  for (const command of commands) {
    assert(
      command.code >= 1 && command.code < CODES_END,
      `codes-fit: the code of ${command.name} must be from 1 to ${CODES_END - 1}`,
    );
    assert(
      byCode[command.code] === undefined,
      `codes-are-unique: ${command.name} has the code of ${byCode[command.code]?.name}`,
    );
    byCode[command.code] = command;
  }
  return byCode;
}
