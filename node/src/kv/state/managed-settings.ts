/**
 * Managed settings are those that a `PaxosCluster` names. `CONFIG SET` cannot change them, because the
 * operator would undo the change, and the client would not notice.
 */
import { type Definitions, LIMIT_PREFIX, type ReadonlyDefinitions } from './definitions.ts';

/** It holds their names, separated by spaces. This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}managed`;

/** Returns their values by name. */
export function managedSettingsOf(definitions: ReadonlyDefinitions): ReadonlyMap<string, string> {
  return definitions.derived('setting', readManaged);
}

/** Each of the names must have a stored value. */
export function setManagedNames(definitions: Definitions, names: readonly string[]): void {
  if (names.length === 0) definitions.delete('setting', SETTING);
  else definitions.set('setting', SETTING, names.join(' '));
}

function readManaged(texts: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const names = new Set(texts.get(SETTING)?.split(' '));
  return new Map([...texts].filter(([name]) => names.has(name)));
}
