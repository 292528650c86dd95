/** The commands that change the settings of the cluster: for `CONFIG SET`, and for the admin port. */
import { type ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { configSetFailed } from '../../error-replies.ts';
import { DATABASES_DEFAULT, DATABASES_SETTING } from '../../limits.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { parseDatabaseSettingName } from '../../state/database-settings.ts';
import { QUOTA_SETTING } from '../../state/eviction-settings.ts';
import { JSON_AND_SEARCH_SETTING } from '../../state/json-and-search.ts';
import { managedSettingsOf, setManagedNames } from '../../state/managed-settings.ts';
import { findSetting, settingName, UNSET } from '../../state/settings.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

/**
 * `set` is like `CONFIG SET`. `force` also changes managed settings, which are then no longer managed.
 * `manage` replaces all managed settings.
 */
export type SettingsMode = 'set' | 'force' | 'manage';

/** The new values by name. `UNSET` removes a value. */
type Changes = Map<string, string>;

const MANAGED = 'it is managed by a PaxosCluster: change it there, or use paxosctl config set --force';
/** In Redis, a policy evicts nothing below `maxmemory`, so nobody expects it to delete most of a backlog. */
const EXCEEDS_MEMORY =
  'a database that evicts without a quota must fit in memory, and the data is larger: also set maxmemory or the quota of that database';

export const CONFIGURE: Command = storeCommand({
  syntax: 'kv.config.set SET (parameter value) ...',
  summary: 'Change settings of the cluster',
  group: 'internal',
  code: 512,
  flags: ['write'],
  run: (store, args) => set(store, changesIn(store, args, false)),
});

export const SETTINGS_COMMANDS: readonly Command[] = [
  CONFIGURE,
  storeCommand({
    syntax: 'kv.settings mode [parameter value] ...',
    summary: 'Change settings on behalf of an administrator',
    group: 'internal',
    code: INTERNAL.settings,
    flags: ['write'],
    run(store, args) {
      const changes = changesIn(store, args, true);
      if (args[0] === 'manage') return manage(store, changes);
      return args[0] === 'force' ? force(store, changes) : set(store, changes);
    },
  }),
];

/** The server has validated the arguments. Parameters that are not cluster-wide settings are ignored. */
function changesIn({ rules }: StoreScope, args: readonly string[], mayUnsetAny: boolean): Changes {
  const changes: Changes = new Map();
  for (const [name, text] of settingPairsIn(args)) {
    const setting = findSetting(name);
    // An entry of an older version may name it as a parameter that could not be changed yet.
    if (setting === undefined || !rules.supports(setting)) continue;
    const value = mayUnsetAny && text === UNSET ? UNSET : setting.parse(text);
    if (typeof value === 'string') changes.set(name, value);
  }
  return changes;
}

/** The names and values in the arguments of either command. */
export function* settingPairsIn(args: readonly string[]): Iterable<readonly [name: string, text: string]> {
  for (const reader = new ArgumentReader(args, 1); reader.remaining >= 2;)
    yield [settingName(reader.next()), reader.next()];
}

/**
 * Setting a managed setting to its current value succeeds, because some programs always set the value that
 * they need.
 */
function set(store: StoreScope, changes: Changes): Reply {
  const managed = managedSettingsOf(store.state.definitions);
  for (const [name, value] of changes) {
    if (!managed.has(name)) continue;
    const isQuotaInEffect = name === QUOTA_SETTING && value === String(store.quota.bytes);
    if (value !== managed.get(name) && !isQuotaInEffect) return configSetFailed(name, MANAGED);
    changes.delete(name);
  }
  return apply(store, changes, [...managed.keys()]);
}

function force(store: StoreScope, changes: Changes): Reply {
  const managed = [...managedSettingsOf(store.state.definitions).keys()];
  return apply(
    store,
    changes,
    managed.filter((name) => !changes.has(name)),
  );
}

/** A setting that is no longer managed returns to its default, unless that could cost keys. */
function manage(store: StoreScope, changes: Changes): Reply {
  const managed = [...changes.keys()];
  for (const [name, value] of managedSettingsOf(store.state.definitions))
    if (!changes.has(name) && !protectsKeys(name, value)) changes.set(name, UNSET);
  return apply(store, changes, managed);
}

/** Without such a setting, a database or documents could become unreachable, or keys could be evicted. */
function protectsKeys(name: string, value: string): boolean {
  return (
    name === DATABASES_SETTING ||
    (name === JSON_AND_SEARCH_SETTING && value === 'yes') ||
    (value === 'noeviction' && parseDatabaseSettingName(name) !== undefined)
  );
}

function apply(store: StoreScope, changes: Changes, managed: readonly string[]): Reply {
  const refusal = refuseFewerDatabases(store, changes.get(DATABASES_SETTING));
  if (refusal !== undefined) return refusal;
  const { state, quota } = store;
  const { definitions } = state;
  const before: Changes = new Map(
    changes.keys().map((name) => [name, definitions.get('setting', name) ?? UNSET]),
  );
  const { capacityBytes } = quota;
  write(store, changes);
  if (quota.capacityBytes < capacityBytes && quota.usedBytes > quota.capacityBytes) {
    write(store, before);
    return configSetFailed(
      [...changes.keys()].find((name) => name.includes(QUOTA_SETTING)) ?? '',
      EXCEEDS_MEMORY,
    );
  }
  setManagedNames(definitions, managed);
  return OK;
}

function write({ state: { definitions } }: StoreScope, values: Changes): void {
  for (const [name, value] of values) {
    if (value === UNSET) definitions.delete('setting', name);
    else definitions.set('setting', name, value);
  }
}

/** No client could reach the keys of a database above the new number, or delete them. */
function refuseFewerDatabases({ databases }: StoreScope, value: string | undefined): ErrorReply | undefined {
  if (value === undefined) return undefined;
  const highest = databases.all.findLast(({ storage }) => !storage.records.isEmpty)?.keyspace.database ?? 0;
  const count = value === UNSET ? DATABASES_DEFAULT : Number(value);
  // The rest of a transaction could still write to its database.
  const selected = databases.selected.keyspace.database;
  if (count <= selected)
    return configSetFailed(DATABASES_SETTING, `the transaction has selected database ${selected}`);
  if (count > highest) return undefined;
  return configSetFailed(
    DATABASES_SETTING,
    `database ${highest} has keys: flush it first, or keep at least ${highest + 1} databases`,
  );
}
