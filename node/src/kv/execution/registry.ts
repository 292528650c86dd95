/** The table of all commands: what a server looks a name up in, and the log a code. */
import assert from 'node:assert/strict';
import { VERSION } from '../../paxos/cluster-version.ts';
import type { Command } from '../declaration/command.ts';
import { asUserCommands } from '../commands/internal/as-user.ts';
import { BITFIELD_COMMANDS } from '../commands/bitmap/bitfields.ts';
import { BITMAP_COMMANDS } from '../commands/bitmap/bitmaps.ts';
import { COUNTER_COMMANDS } from '../commands/string/counters.ts';
import { ELEMENT_PAGE_COMMANDS } from '../commands/internal/element-pages.ts';
import { SUBSEQUENCE_COMMANDS } from '../commands/string/common-subsequence.ts';
import { DUMP_COMMANDS } from '../commands/generic/dump.ts';
import { EXEC, ROLLBACK_ON_ERROR, STOP_ON_ERROR } from '../commands/internal/exec.ts';
import { EXPIRY_COMMANDS } from '../commands/generic/expiry.ts';
import { FUNCTION_SUBCOMMANDS } from '../commands/scripting/functions.ts';
import { GEO_SEARCH_COMMANDS } from '../commands/geo/geo-search.ts';
import { GEO_COMMANDS } from '../commands/geo/geo.ts';
import { FIELD_DEADLINE_COMMANDS } from '../commands/hash/field-deadlines.ts';
import { HASH_COMMANDS } from '../commands/hash/hashes.ts';
import { HYPERLOGLOG_COMMANDS } from '../commands/hyperloglog/hyperloglog.ts';
import { INTERNAL_COMMANDS } from '../commands/internal/http-keys.ts';
import { KEY_COMMANDS } from '../commands/generic/keys.ts';
import { BLOCKING_LIST_COMMANDS } from '../commands/list/blocking-lists.ts';
import { BLOCKING_SORTED_SET_COMMANDS } from '../commands/sorted-set/blocking-sorted-sets.ts';
import { LIST_COMMANDS } from '../commands/list/lists.ts';
import { OBJECT_COMMANDS } from '../commands/generic/object.ts';
import { PUBLISH_COMMANDS } from '../commands/pubsub/publish.ts';
import { SUBSTRING_COMMANDS } from '../commands/string/substrings.ts';
import { SCAN_COMMANDS } from '../commands/generic/scan.ts';
import { SCRIPT_COMMANDS, SCRIPT_SUBCOMMANDS } from '../commands/scripting/scripts.ts';
import { SORT_COMMANDS } from '../commands/generic/sort.ts';
import { SERVER_COMMANDS } from '../commands/internal/server.ts';
import { SESSION_COMMANDS } from '../commands/internal/sessions.ts';
import { SORTED_SET_AGGREGATE_COMMANDS } from '../commands/sorted-set/aggregates.ts';
import { SORTED_SET_RANGE_COMMANDS } from '../commands/sorted-set/ranges.ts';
import { SORTED_SET_COMMANDS } from '../commands/sorted-set/sorted-sets.ts';
import { SET_COMMANDS } from '../commands/set/sets.ts';
import { createsInGroup, STREAM_GROUP_COMMANDS, XGROUP_CODE } from '../commands/stream/groups.ts';
import { STREAM_COMMANDS } from '../commands/stream/streams.ts';
import { STRING_COMMANDS } from '../commands/string/strings.ts';
import { TXN_COMMANDS } from '../commands/internal/txn.ts';
import { USER_COMMANDS } from '../commands/internal/users.ts';
import { WAIT_COMMANDS } from '../commands/internal/waits.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';

/** All that Redis clients may call. */
export const COMMANDS: readonly Command[] = [
  ...STRING_COMMANDS,
  ...SUBSTRING_COMMANDS,
  ...COUNTER_COMMANDS,
  ...KEY_COMMANDS,
  ...DUMP_COMMANDS,
  ...SUBSEQUENCE_COMMANDS,
  ...SCAN_COMMANDS,
  ...OBJECT_COMMANDS,
  ...EXPIRY_COMMANDS,
  ...HASH_COMMANDS,
  ...FIELD_DEADLINE_COMMANDS,
  ...SET_COMMANDS,
  ...BITMAP_COMMANDS,
  ...BITFIELD_COMMANDS,
  ...HYPERLOGLOG_COMMANDS,
  ...LIST_COMMANDS,
  ...BLOCKING_LIST_COMMANDS,
  ...SORT_COMMANDS,
  ...SORTED_SET_COMMANDS,
  ...BLOCKING_SORTED_SET_COMMANDS,
  ...SORTED_SET_RANGE_COMMANDS,
  ...SORTED_SET_AGGREGATE_COMMANDS,
  ...PUBLISH_COMMANDS,
  ...SCRIPT_COMMANDS,
  ...GEO_COMMANDS,
  ...GEO_SEARCH_COMMANDS,
  ...STREAM_COMMANDS,
  ...STREAM_GROUP_COMMANDS,
  STOP_ON_ERROR,
  ROLLBACK_ON_ERROR,
];

/** Two bytes could hold more. */
const CODES_END = 1024;

const BY_NAME = new Map(COMMANDS.map((command) => [command.name, command]));
const BY_CODE = indexByCode([
  ...COMMANDS,
  EXEC,
  ...INTERNAL_COMMANDS,
  ...ELEMENT_PAGE_COMMANDS,
  ...SESSION_COMMANDS,
  ...SERVER_COMMANDS,
  ...Object.values(SCRIPT_SUBCOMMANDS),
  ...Object.values(FUNCTION_SUBCOMMANDS),
  ...TXN_COMMANDS,
  ...USER_COMMANDS,
  ...asUserCommands(knownCommand),
  ...WAIT_COMMANDS,
]);

/**
 * Looks up a client command by its upper-case name. Commands of a later cluster version than `version` are not found. Code that runs
 * while an entry is applied must call `Store.commandByName`, which passes the agreed version.
 */
export function commandByName(name: string, version: number = VERSION): Command | undefined {
  const command = BY_NAME.get(name);
  return command !== undefined && command.since <= version ? command : undefined;
}

export function commandByCode(code: number): Command | undefined {
  return BY_CODE[code];
}

/** What is in the log has passed a server: an unknown code is our bug. */
export function knownCommand(code: number): Command {
  const command = BY_CODE[code];
  if (command === undefined) assert.fail(`command-is-known: no command has the code ${code}`);
  return command;
}

/** Whether a command may make the data larger, as one that holds others does when one of these may. */
export function growsData(command: Command, args: readonly string[]): boolean {
  const { code } = command;
  if (code === XGROUP_CODE) return createsInGroup(args);
  if (!isWrapper(code)) return command.grows;
  // A session checks the command inside it, once it knows that the request is not a repetition.
  return wrappedCommands(code, args).some((inner) => inner.code !== INTERNAL.once && grows(inner));
}

function grows({ code, args }: QueuedCommand): boolean {
  const command = commandByCode(code);
  return command !== undefined && growsData(command, args);
}

function indexByCode(commands: readonly Command[]): readonly (Command | undefined)[] {
  const byCode: (Command | undefined)[] = Array.from({ length: CODES_END }, () => undefined);
  for (const command of commands) {
    assert(command.code >= 1 && command.code < CODES_END, 'codes-fit: a code is within the table');
    assert(byCode[command.code] === undefined, 'codes-are-unique: a code names one command');
    byCode[command.code] = command;
  }
  return byCode;
}
