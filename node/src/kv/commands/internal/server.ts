/** What the store does for CONFIG SET and MEMORY USAGE. */
import { elementMemory } from '../../collections/collection-value.ts';
import { type Command } from '../../declaration/command.ts';
import { RECORD_BYTES } from '../../limits.ts';
import { OK, type Reply } from '../../../redis/reply.ts';
import { settingName, SETTINGS } from '../../state/settings.ts';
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
export const MEMORY_USAGE = storeCommand({
  syntax: 'kv.memory.usage key',
  summary: 'Return the size of a key',
  group: 'internal',
  code: 513,
  since: 3,
  flags: ['readonly'],
  keys: [keyAt(1, 'RO')],
  run: memoryUsage,
});

export const SERVER_COMMANDS: readonly Command[] = [CONFIGURE, MEMORY_USAGE];

/** The arguments are those of CONFIG, which the server has checked. Other parameters than settings stay as they are. */
function configure(store: StoreScope, args: readonly string[]): Reply {
  for (let at = 1; at + 1 < args.length; at += 2) {
    const name = settingName(args[at] as string);
    const setting = SETTINGS.get(name);
    // An older replica may have logged the name as a parameter that it cannot change.
    if (setting === undefined || setting.since > store.state.agreedVersion) continue;
    const value = setting.parse(args[at + 1] as string);
    if (typeof value === 'string') store.state.definitions.set('setting', name, value);
  }
  return OK;
}

function versionOfSettings(args: readonly string[]): number {
  let version = 0;
  for (let at = 1; at < args.length; at += 2)
    version = Math.max(version, SETTINGS.get(settingName(args[at] as string))?.since ?? 0);
  return version;
}

function memoryUsage(store: StoreScope, [key = '']: readonly string[]): Reply {
  const record = store.keyspace.find(key);
  if (record === undefined) return null;
  const elements = record.type === 'string' ? 0 : elementMemory(record.type, record.value);
  return RECORD_BYTES + key.length + record.valueBytes + elements;
}
