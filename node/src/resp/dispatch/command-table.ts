/**
 * Every command that a Redis client may send. To add one:
 *
 * - a command about keys: in `kv/commands`; this table finds it there, and `docs/architecture.md` lists the steps
 * - a command about the connection, the server or the cluster: in `resp/commands`, then in the list below
 */
import type { CommandEntry } from './command-entry.ts';
import { aclCommand } from '../commands/acl-command.ts';
import { CLIENT_COMMAND } from '../commands/client-command.ts';
import { CLUSTER_COMMANDS } from '../commands/cluster-command.ts';
import { commandCommand } from '../commands/command-command.ts';
import { CONFIG_COMMAND } from '../commands/config-command.ts';
import { HANDSHAKE_COMMANDS } from '../commands/handshake-commands.ts';
import { INFO_COMMAND } from '../commands/info-command.ts';
import { LATENCY_COMMANDS } from '../commands/latency-commands.ts';
import { PUBSUB_COMMANDS } from '../commands/pubsub-commands.ts';
import { SCRIPT_CONTAINERS } from '../commands/script-commands.ts';
import { SERVER_COMMANDS } from '../commands/server-commands.ts';
import { SESSION_SUBCOMMANDS, submitOnce, submitSession } from './session-commands.ts';
import { COMMANDS } from '../../kv/commands/client-commands.ts';

const BY_LOWER_NAME = new Map<string, CommandEntry>();

/** By name in lower case. */
export const COMMAND_TABLE: ReadonlyMap<string, CommandEntry> = BY_LOWER_NAME;

/** In lower and upper case, as clients send names: `commandEntry` seldom has to change the case. */
const BY_NAME = new Map<string, CommandEntry>();

/** `name` in any case; undefined if there is no such command. */
export function commandEntry(name: string): CommandEntry | undefined {
  return BY_NAME.get(name) ?? BY_LOWER_NAME.get(name.toLowerCase());
}

const CONNECTION_COMMANDS = [
  ...HANDSHAKE_COMMANDS,
  aclCommand(BY_LOWER_NAME),
  CLIENT_COMMAND,
  commandCommand(() => BY_LOWER_NAME),
  CONFIG_COMMAND,
  INFO_COMMAND,
  ...PUBSUB_COMMANDS,
  ...CLUSTER_COMMANDS,
  ...SCRIPT_CONTAINERS,
  ...SERVER_COMMANDS,
  ...LATENCY_COMMANDS,
];

/** Commands of `CONNECTION_COMMANDS` that MULTI does not queue. */
const UNQUEUED = new Set(['QUIT', 'RESET']);

/** Commands about users, and those by which messages come and go. */
const GUARDED = /^(?:auth|hello|acl|monitor|s?publish|[ps]?subscribe)$/;

for (const command of COMMANDS) {
  const { name, arity, flags, keys } = command;
  add({ name: name.toLowerCase(), arity, flags, keys, data: command });
}

for (const { name, arity, flags, subcommands, help = [], refuse, run, delegate } of CONNECTION_COMMANDS) {
  const open = flags.includes('no_auth');
  add({
    name: name.toLowerCase(),
    arity,
    flags,
    subcommands,
    help,
    refuse,
    run,
    delegate,
    unqueued: UNQUEUED.has(name),
    open,
  });
}

add({
  name: 'pxkv.session',
  arity: -2,
  flags: ['write', 'noscript'],
  subcommands: SESSION_SUBCOMMANDS,
  submit: submitSession,
  unqueued: true,
});
add({
  name: 'pxkv.once',
  arity: -4,
  flags: ['write', 'noscript'],
  submit: submitOnce,
  unqueued: true,
});

const FAST = ['noscript', 'loading', 'stale', 'fast'];
const SLOW = ['noscript', 'loading', 'stale', 'skip_slowlog'];
add({ name: 'multi', arity: 1, flags: FAST, transaction: 'multi', unqueued: true });
add({ name: 'exec', arity: 1, flags: SLOW, transaction: 'exec', unqueued: true });
add({ name: 'discard', arity: 1, flags: FAST, transaction: 'discard', unqueued: true });
add({
  name: 'watch',
  arity: -2,
  flags: FAST,
  keys: { first: 1, last: -1, step: 1 },
  transaction: 'watch',
  unqueued: true,
});
add({ name: 'unwatch', arity: 1, flags: FAST, transaction: 'unwatch' });

function add(command: Partial<CommandEntry> & Pick<CommandEntry, 'name' | 'arity' | 'flags'>): void {
  // All entries have the same fields in the same order, which keeps the look-up of each request fast.
  const entry: CommandEntry = {
    name: command.name,
    arity: command.arity,
    flags: command.flags,
    keys: command.keys ?? { first: 0, last: 0, step: 0 },
    subcommands: command.subcommands ?? [],
    data: command.data,
    run: command.run,
    delegate: command.delegate,
    refuse: command.refuse,
    transaction: command.transaction,
    submit: command.submit,
    help: command.help ?? [],
    unqueued: command.unqueued ?? false,
    isPubSub: command.flags.includes('pubsub'),
    open: command.open ?? false,
    guarded: GUARDED.test(command.name),
  };
  BY_LOWER_NAME.set(entry.name, entry);
  BY_NAME.set(entry.name, entry);
  BY_NAME.set(entry.name.toUpperCase(), entry);
}
