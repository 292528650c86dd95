/**
 * Which cluster version a request needs. Until the members have agreed on it, the request must stay out of
 * the log.
 */
import { VERSION } from '../../paxos/cluster-version.ts';
import { knownCommand } from './registry.ts';
import { wrappedCommands } from '../wrappers/wrapped-commands.ts';

/** Whether every replica of a cluster that has agreed on `version` can execute the request. */
export function isAgreedOn(code: number, args: readonly string[], version: number): boolean {
  // Wrapped commands need to be decoded only during an upgrade.
  return version >= VERSION || versionNeeded(code, args) <= version;
}

/** The highest version among the command, its arguments and the commands that it wraps. */
export function versionNeeded(code: number, args: readonly string[]): number {
  const command = knownCommand(code);
  let version = Math.max(command.since, command.versionOfArguments?.(args) ?? 0);
  for (const inner of wrappedCommands(code, args))
    version = Math.max(version, versionNeeded(inner.code, inner.args));
  return version;
}
