/** The parts of `CONFIG SET` and `MEMORY USAGE` that need the store. */
import { elementMemory } from '../../collections/collection-value.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { DATABASES_SETTING, RECORD_BYTES } from '../../limits.ts';
import { ErrorReply, OK, type Reply } from '../../../redis/reply.ts';
import { POLICY_DEFAULT, POLICY_SETTING, QUOTA_SETTING } from '../../state/eviction-settings.ts';
import { findSetting, IDLE_TIMEOUT_SETTING, settingName, UNSET } from '../../state/settings.ts';
import { command } from '../../declaration/declaration.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { MEMORY_USAGE_CODE } from '../../scripts/memory-usage.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const CONFIGURE: Command = storeCommand({
  syntax: 'kv.config.set SET (parameter value) ...',
  summary: 'Change settings of the cluster',
  group: 'internal',
  code: 512,
  since: 3,
  flags: ['write'],
  versionOfArguments: versionOfSettings,
  run: configure,
});
const MEMORY_USAGE = command({
  syntax: 'kv.memory.usage key',
  summary: 'Return the size of a key',
  group: 'internal',
  code: MEMORY_USAGE_CODE,
  since: 3,
  flags: ['readonly'],
  keys: [keyAt(1, 'RO')],
  run: memoryUsage,
});

export const SERVER_COMMANDS: readonly Command[] = [CONFIGURE, MEMORY_USAGE];

/** The server has validated the arguments. Parameters that are not cluster-wide settings are ignored. */
function configure(store: StoreScope, args: readonly string[]): Reply {
  const refusal = refuseFewerDatabases(store, args);
  if (refusal !== undefined) return refusal;
  const reader = new ArgumentReader(args, 1);
  while (reader.remaining >= 2) {
    const [given, text] = reader.take(2);
    const name = settingName(given);
    const setting = findSetting(name);
    // An older replica may have logged the name as a parameter that it cannot change.
    if (setting === undefined || setting.since > store.state.agreedVersion) continue;
    const value = setting.parse(text);
    if (value === UNSET) store.state.definitions.delete('setting', name);
    else if (typeof value === 'string') store.state.definitions.set('setting', name, value);
  }
  return OK;
}

/** No client could reach the keys of a database above the new number, or delete them. */
function refuseFewerDatabases({ databases }: StoreScope, args: readonly string[]): ErrorReply | undefined {
  const at = args.findIndex((name, index) => index % 2 === 1 && settingName(name) === DATABASES_SETTING);
  const highest = databases.all.findLast(({ keyspace }) => keyspace.size > 0)?.keyspace.database ?? 0;
  if (at < 0 || highest === 0 || Number(args[at + 1]) > highest) return undefined;
  return new ErrorReply(
    `ERR CONFIG SET failed (possibly related to argument '${DATABASES_SETTING}') - database ${highest} has keys: flush it first, or keep at least ${highest + 1} databases`,
  );
}

function versionOfSettings(args: readonly string[]): number {
  let version = 0;
  for (const reader = new ArgumentReader(args, 1); reader.remaining >= 2;) {
    const [given, text] = reader.take(2);
    const name = settingName(given);
    if (!mayBeOlderParameter(name, text)) version = Math.max(version, findSetting(name)?.since ?? 0);
  }
  return version;
}

/**
 * Older releases accept the present value of these parameters beside other settings, and that must keep
 * working during an upgrade. Only the server knows the present `maxmemory`, so it refuses any other.
 */
function mayBeOlderParameter(name: string, text: string): boolean {
  if (name === IDLE_TIMEOUT_SETTING) return text === '0';
  if (name === POLICY_SETTING) return text.toLowerCase() === POLICY_DEFAULT;
  return name === QUOTA_SETTING;
}

/** Scripts can call this, so it must use only the replicated data size, and never the actual pages. */
function memoryUsage(keyspace: Keyspace, [key]: Arguments<1>): Reply {
  const record = keyspace.find(key);
  if (record === undefined) return null;
  const elements = record.type === 'string' ? 0 : elementMemory(record.type, record.value);
  return RECORD_BYTES + key.length + record.valueBytes + elements;
}
