/**
 * Which cluster version a request needs. Until the members have agreed on it, the request must stay out of
 * the log.
 */
import { VERSION } from '../../paxos/cluster-version.ts';
import { settingPairsIn, SETTINGS_COMMANDS } from '../commands/internal/settings.ts';
import { firstVersionOf, firstVersionOfValue } from '../rules/additions.ts';
import { findSetting } from '../state/settings.ts';
import { knownCommand } from './registry.ts';
import { wrappedCommands } from '../wrappers/wrapped-commands.ts';

/** Whether every replica of a cluster that has agreed on `version` can execute the request. */
export function isAgreedOn(code: number, args: readonly string[], version: number): boolean {
  // Wrapped commands need to be decoded only during an upgrade.
  return version >= VERSION || versionNeeded(code, args) <= version;
}

/** The highest version among the command, the settings that it changes and the commands that it wraps. */
export function versionNeeded(code: number, args: readonly string[]): number {
  const command = knownCommand(code);
  let version = firstVersionOf(command);
  if (SETTINGS_COMMANDS.includes(command)) version = Math.max(version, versionOfSettings(args));
  for (const inner of wrappedCommands(code, args))
    version = Math.max(version, versionNeeded(inner.code, inner.args));
  return version;
}

function versionOfSettings(args: readonly string[]): number {
  let version = 0;
  for (const [name, text] of settingPairsIn(args)) {
    const setting = findSetting(name);
    if (setting !== undefined) version = Math.max(version, firstVersionOfValue(setting, text));
  }
  return version;
}
