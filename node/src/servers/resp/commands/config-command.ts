/**
 * CONFIG covers the cluster settings, which change through the log, and other parameters that Redis clients
 * and tools read. Setting one of the latter to its current value succeeds, for tools that insist on setting
 * it.
 */
import { CONFIGURE } from '../../../kv/commands/internal/settings.ts';
import { parseDatabaseSettingName, UNCONFIRMED_POPS_SETTING } from '../../../kv/state/database-settings.ts';
import { returnsUnconfirmedPops } from '../../../kv/state/unconfirmed-pops.ts';
import { evictionPolicyOf, POLICY_SETTING, QUOTA_SETTING } from '../../../kv/state/eviction-settings.ts';
import { managedSettingsOf } from '../../../kv/state/managed-settings.ts';
import {
  findSetting,
  settingNamesOf,
  SETTING_ALIASES,
  settingName,
  settingOf,
} from '../../../kv/state/settings.ts';
import { UNREAD_PUSHES_BYTES_MAX } from '../../../pubsub/limits.ts';
import { Glob } from '../../../../lib/redis/glob.ts';
import { SPARSE_BYTES_MAX } from '../../../kv/commands/hyperloglog/registers.ts';
import { PATTERN_BYTES_MAX } from '../../../kv/limits.ts';
import { configSetFailed, quotable } from '../../../kv/error-replies.ts';
import { type Command, wrongArity } from '../../../kv/declaration/command.ts';
import { ErrorReply, MapReply, OK } from '../../../../lib/redis/reply.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { Caller } from '../client/caller.ts';
import type { ConnectionCommand } from './connection-command.ts';
import { containerCommand, subcommand } from './connection-command.ts';
import { ArgumentReader } from '../../../kv/declaration/argument-reader.ts';
import { requestLimitsOf } from '../../../replica/request-limits.ts';
import { knownCommand } from '../../../kv/execution/registry.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { hasNoPassword, REQUIREPASS } from './requirepass.ts';
import { isInPrimary } from '../replication-roles.ts';
import { KEEP_ALIVE_DELAY_MS } from '../socket-server.ts';

/**
 * These parameters bound the writes that a crash may lose. PaxosKV loses none, which satisfies every valid
 * value. CONFIG GET keeps showing what a replica really does.
 */
const ALWAYS_SATISFIED: ReadonlyMap<string, { readonly valid: RegExp; readonly rule: string }> = new Map([
  [
    'appendfsync',
    {
      valid: /^(?:everysec|always|no)$/i,
      rule: 'argument(s) must be one of the following: everysec, always, no',
    },
  ],
  ['save', { valid: /^(?:[1-9]\d{0,18} \d{1,19}(?: |$)){0,64}$/, rule: 'Invalid save parameters' }],
]);

export const CONFIG_COMMAND: ConnectionCommand = containerCommand({
  syntax: 'CONFIG subcommand [arg ...]',
  summary: 'Read and change parameters',
  difference: 'Only some parameters can be changed, and a change applies to the whole cluster',
  group: 'server',
  flags: ['admin', 'noscript', 'loading', 'stale'],
  subcommands: [
    subcommand({
      syntax: 'GET pattern ...',
      summary: 'Return the parameters whose names match a pattern, with their values',
      run: get,
    }),
    subcommand({
      syntax: 'SET (directive value) ...',
      summary: 'Change settings for the whole cluster. Most other parameters accept only their current value',
      merge: 'last',
      tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
      run: (caller, args) => refuseChanges(caller, args) ?? OK,
      delegate,
    }),
    subcommand({
      syntax: 'RESETSTAT',
      summary: 'Reset the statistics that INFO reports',
      tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
      run: ({ server }) => {
        server.statistics.connectionsReceived = 0;
        server.statistics.connectionsRejected = 0;
        server.statistics.commandsProcessed = 0;
        server.diagnostics.resetStatistics();
        return OK;
      },
    }),
    subcommand({
      syntax: 'REWRITE',
      summary: 'Has no effect, because settings are persisted when they are set',
      tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
      run: () => OK,
    }),
  ],
});

function parameters({ server, client }: Caller): ReadonlyMap<string, string> {
  const { definitions, appliedRules: rules } = server.replica;
  const status = server.topology.status();
  const { data, details } = status;
  const { master } = server.topology.roles(status);
  const readOnly = isInPrimary(status) ? 'no' : 'yes';
  const masterAddress = master === undefined ? '' : `${master.host} ${master.port}`;
  return new Map([
    ['appendfsync', 'always'],
    ['appendonly', 'yes'],
    // Other clients wait instead of being disconnected at a fixed size.
    ['client-output-buffer-limit', `normal 0 0 0 slave 0 0 0 pubsub ${UNREAD_PUSHES_BYTES_MAX} 0 0`],
    ['cluster-enabled', server.mode === 'cluster' ? 'yes' : 'no'],
    ['daemonize', 'no'],
    ['hll-sparse-max-bytes', String(SPARSE_BYTES_MAX)],
    ['io-threads', '1'],
    ['maxclients', String(server.clientsMax)],
    ['maxmemory-clients', String(server.memory.limitBytes)],
    ['port', String(server.port)],
    ['proto-max-bulk-len', String(requestLimitsOf(server.replica).argumentBytes.max)],
    // Not even the length of a password is shown.
    ...(hasNoPassword(server) ? [[REQUIREPASS, ''] as const] : []),
    ['repl-backlog-size', String(details().snapshots.logRetainedBytes)],
    ['replica-read-only', readOnly],
    ['replicaof', masterAddress],
    ['save', ''],
    ['slave-read-only', readOnly],
    ['slaveof', masterAddress],
    ['stream-node-max-bytes', String(rules.streamBlockBytesMax === Infinity ? 0 : rules.streamBlockBytesMax)],
    ['tcp-keepalive', String(KEEP_ALIVE_DELAY_MS / 1000)],
    ...[...settingNamesOf(definitions), ...SETTING_ALIASES.keys()].map(
      (name) => [name, settingOf(definitions, settingName(name))] as const,
    ),
    [QUOTA_SETTING, String(data.quotaBytes)],
    // Programs check this to learn whether their own keys can be evicted.
    [POLICY_SETTING, evictionPolicyOf(definitions, client.database)],
  ]);
}

/** The default for unconfirmed pops depends on the cluster version. */
function databaseSettingOf({ server }: Caller, name: string): string {
  const { definitions, appliedRules: rules } = server.replica;
  const own = parseDatabaseSettingName(name);
  if (own?.setting !== UNCONFIRMED_POPS_SETTING) return settingOf(definitions, name);
  return returnsUnconfirmedPops({ definitions, rules }, own.database) ? 'return' : 'drop';
}

function get(caller: Caller, args: readonly string[]): ClientReply {
  const globs: Glob[] = [];
  for (const pattern of args.slice(1)) {
    if (pattern.length > PATTERN_BYTES_MAX) {
      return new ErrorReply(`ERR pattern is longer than ${PATTERN_BYTES_MAX} bytes`);
    }
    globs.push(new Glob(pattern.toLowerCase()));
  }
  // Per-database settings that are named explicitly are always returned. A wildcard matches only those that
  // have been set, since there may be thousands of others.
  const named = args
    .slice(1)
    .map(settingName)
    .filter((name) => parseDatabaseSettingName(name) !== undefined)
    .map((name) => [name, databaseSettingOf(caller, name)] as const);
  const all = new Map([...parameters(caller), ...named]);
  return new MapReply([...all].filter(([name]) => globs.some((glob) => glob.matches(name))));
}

/** A valid CONFIG SET that names a setting goes through the log. */
function delegate(caller: Caller, args: readonly string[]): Command | undefined {
  if (setsPassword(caller, args)) return knownCommand(INTERNAL.setUser);
  if (refuseChanges(caller, args) !== undefined) return undefined;
  const isNeeded = changesOf(withoutShownPolicy(caller, args)).some(
    ([given]) => findSetting(settingName(given)) !== undefined,
  );
  return isNeeded ? CONFIGURE : undefined;
}

/**
 * Removes a managed `maxmemory-policy` from the arguments of CONFIG SET if its value is the one that CONFIG
 * GET shows in the connection's database. The log knows only the global value, and would refuse the other.
 */
export function withoutShownPolicy({ server, client }: Caller, args: readonly string[]): readonly string[] {
  const { definitions } = server.replica;
  if (!managedSettingsOf(definitions).has(POLICY_SETTING)) return args;
  const shown = evictionPolicyOf(definitions, client.database);
  const changes = changesOf(args).filter(
    ([name, value]) => settingName(name) !== POLICY_SETTING || value.toLowerCase() !== shown,
  );
  return [...args.slice(0, 1), ...changes.flat()];
}

/** The passwords of a password file cannot be replaced, and a user cannot change together with a setting. */
function setsPassword({ server, client }: Caller, args: readonly string[]): boolean {
  if (args.length !== 3 || args[1]?.toLowerCase() !== REQUIREPASS) return false;
  return server.passwords === undefined && client.transaction.queuedCommands < 0;
}

function changesOf(args: readonly string[]): (readonly [name: string, value: string])[] {
  const reader = new ArgumentReader(args, 1);
  return Array.from({ length: reader.remaining / 2 }, () => [reader.next(), reader.next()]);
}

function refuseChanges(caller: Caller, args: readonly string[]): ErrorReply | undefined {
  if (args.length % 2 === 0) return wrongArity('config|set');
  const present = parameters(caller);
  const seen = new Set<string>();
  for (const [given, value] of changesOf(args)) {
    const name = settingName(given);
    if (name === REQUIREPASS && caller.server.passwords === undefined && present.get(name) !== value) {
      return configSetFailed(given, 'set it by itself and outside of MULTI, or use ACL SETUSER default');
    }
    if (!present.has(name) && findSetting(name) === undefined) {
      return new ErrorReply(
        `ERR Unknown option or number of arguments for CONFIG SET - '${quotable(given)}'`,
      );
    }
    if (seen.has(name)) return configSetFailed(given, 'duplicate parameter');
    seen.add(name);
  }
  for (const [given, value] of changesOf(args)) {
    const name = settingName(given);
    const parsed = findSetting(name)?.parse(value);
    if (typeof parsed === 'object') return configSetFailed(given, parsed.rule);
    const satisfied = ALWAYS_SATISFIED.get(name);
    if (satisfied?.valid.test(value) === false) return configSetFailed(given, satisfied.rule);
    if (parsed === undefined && satisfied === undefined && present.get(name) !== value.toLowerCase()) {
      return configSetFailed(given, "can't set immutable config");
    }
  }
  return undefined;
}
