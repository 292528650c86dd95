/**
 * Every command that a Redis client may send. Those about keys come from `kv/commands/client-commands.ts`. A
 * new file of commands about the connection, the server or the cluster is listed below.
 */
import type { CommandEntry, TableCommand } from './command-entry.ts';
import { aclCommand } from './acl-command.ts';
import { CLIENT_COMMAND } from './client-command.ts';
import { CLUSTER_COMMANDS } from './cluster-command.ts';
import { commandCommand } from './command-command.ts';
import { CONFIG_COMMAND } from './config-command.ts';
import { HANDSHAKE_COMMANDS } from './handshake-commands.ts';
import { INFO_COMMAND } from './info-command.ts';
import { LATENCY_COMMANDS } from './latency-commands.ts';
import { moduleNameOf } from './modules.ts';
import { PUBSUB_COMMANDS } from './pubsub-commands.ts';
import { SAVE_COMMANDS } from './save-commands.ts';
import { SCRIPT_CONTAINERS } from './script-commands.ts';
import { SEARCH_CONFIG_COMMAND } from './search-config-command.ts';
import { SERVER_COMMANDS } from './server-commands.ts';
import { SYNC_COMMANDS } from './sync-commands.ts';
import { reachOf } from './command-reach.ts';
import { SELECT_COMMAND } from './select-command.ts';
import { SESSION_COMMANDS } from './session-commands.ts';
import { COMMANDS } from '../../../kv/commands/client-commands.ts';
import { TRANSACTION_COMMANDS } from './transaction/transaction-commands.ts';
import { type Command } from '../../../kv/declaration/command.ts';
import { arityOf } from '../../../kv/declaration/syntax.ts';

const BY_LOWER_NAME = new Map<string, CommandEntry>();

/** By name in lower case. */
export const COMMAND_TABLE: ReadonlyMap<string, CommandEntry> = BY_LOWER_NAME;

/** Holds each name in lower and upper case, so that `commandEntry` rarely has to convert the case. */
const BY_NAME = new Map<string, CommandEntry>();

/** Looks up a command, ignoring case. Returns undefined if there is no such command. */
export function commandEntry(name: string): CommandEntry | undefined {
  return BY_NAME.get(name) ?? BY_LOWER_NAME.get(name.toLowerCase());
}

/** Returns the entry that handles a request with these arguments. See `Declaration.loggedForm`. */
export function entryForArguments(entry: CommandEntry, args: readonly string[]): CommandEntry {
  const form = entry.data?.loggedForm;
  return form?.isNeeded(args) === true ? (LOGGED_FORMS.get(form.command) as CommandEntry) : entry;
}

const LOGGED_FORMS: ReadonlyMap<Command, CommandEntry> = new Map(
  COMMANDS.flatMap(({ loggedForm }) => loggedForm?.command ?? []).map((command) => [
    command,
    entryOf(fromStateMachine(command)),
  ]),
);

const TABLE_COMMANDS: readonly TableCommand[] = [
  ...COMMANDS.map(fromStateMachine),
  ...HANDSHAKE_COMMANDS,
  CLIENT_COMMAND,
  aclCommand(BY_LOWER_NAME),
  commandCommand(() => BY_LOWER_NAME),
  CONFIG_COMMAND,
  SEARCH_CONFIG_COMMAND,
  INFO_COMMAND,
  ...PUBSUB_COMMANDS,
  ...CLUSTER_COMMANDS,
  ...SCRIPT_CONTAINERS,
  ...SERVER_COMMANDS,
  ...SAVE_COMMANDS,
  ...SYNC_COMMANDS,
  ...LATENCY_COMMANDS,
  ...TRANSACTION_COMMANDS,
  SELECT_COMMAND,
  ...SESSION_COMMANDS,
];

// A later command replaces an earlier one with its name: a connection answers TIME without the state machine.
for (const command of TABLE_COMMANDS) {
  const entry = entryOf(command);
  BY_LOWER_NAME.set(entry.name, entry);
  BY_NAME.set(entry.name, entry).set(command.name, entry);
}

function fromStateMachine(command: Command): TableCommand {
  return {
    ...command,
    subcommands: command.subcommands.map((each) => ({
      ...each,
      arity: arityOf(each.parameters, 2),
    })),
    isGuarded: command.channels === undefined ? undefined : true,
    data: command,
  };
}

/** All entries have the same fields in the same order, which keeps the lookup of each request fast. */
function entryOf(command: TableCommand): CommandEntry {
  const { flags, data } = command;
  return {
    kind: kindOf(command),
    name: command.name.toLowerCase(),
    arity: command.arity,
    flags,
    keys: command.keys ?? { first: 0, last: 0, step: 0 },
    reach: reachOf(command, data),
    subcommands: data === undefined ? command.subcommands.map(({ name }) => name.toLowerCase()) : [],
    data,
    run: command.run,
    delegate: command.delegate,
    refuse: command.refuse,
    transaction: command.transaction,
    submit: command.submit,
    facts: command,
    waitsFor: command.waitsFor,
    unqueued: command.isUnqueued === true,
    module: moduleNameOf(command.group),
    isPubSub: flags.includes('pubsub'),
    open: flags.includes('no_auth'),
    guarded: command.isGuarded === true,
  } as CommandEntry;
}

function kindOf({ data, run, submit }: TableCommand): CommandEntry['kind'] {
  if (data !== undefined) return 'data';
  if (run !== undefined) return 'local';
  return submit === undefined ? 'transaction' : 'session';
}
