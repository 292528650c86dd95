/** What the store does for CONFIG SET and MEMORY USAGE. */
import { elementMemory } from '../../collections/collection-value.ts';
import { command, type Command } from '../../declaration/command.ts';
import { RECORD_BYTES } from '../../limits.ts';
import { OK, type Reply } from '../../../redis/reply.ts';
import { settingName, SETTINGS } from '../../state/settings.ts';
import type { Store } from '../../store.ts';

export const CONFIGURE: Command = {
  ...command(512, 'kv.config.set', -4, 'write', '', configure),
  versionOfArguments: versionOfSettings,
};
export const MEMORY_USAGE = command(513, 'kv.memory.usage', 2, 'readonly', '1 1 1', memoryUsage);

export const SERVER_COMMANDS: readonly Command[] = [CONFIGURE, MEMORY_USAGE];

/** The arguments are those of CONFIG, which the server has checked. Other parameters than settings stay as they are. */
function configure(store: Store, args: readonly string[]): Reply {
  for (let at = 1; at + 1 < args.length; at += 2) {
    const name = settingName(args[at] as string);
    const setting = SETTINGS.get(name);
    // An older replica may have logged the name as a parameter that it cannot change.
    if (setting === undefined || setting.since > store.agreedVersion) continue;
    const value = setting.parse(args[at + 1] as string);
    if (typeof value === 'string') store.definitions.set('setting', name, value);
  }
  return OK;
}

function versionOfSettings(args: readonly string[]): number {
  let version = 0;
  for (let at = 1; at < args.length; at += 2)
    version = Math.max(version, SETTINGS.get(settingName(args[at] as string))?.since ?? 0);
  return version;
}

function memoryUsage(store: Store, [key = '']: readonly string[]): Reply {
  const record = store.find(key);
  if (record === undefined) return null;
  const elements = record.type === 'string' ? 0 : elementMemory(record.type, record.value);
  return RECORD_BYTES + key.length + record.valueBytes + elements;
}
