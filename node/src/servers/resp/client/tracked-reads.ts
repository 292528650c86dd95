/** Finds the keys that a request has read, and that its client may therefore have cached. */
import { keysOfCommand } from '../../../kv/acl/catalog.ts';
import { SCRIPT_NAMES } from '../../../kv/commands/client-commands.ts';
import type { Effect, ExecutedCommand } from '../../../kv/database/changes/effects.ts';
import type { Command } from '../../../kv/declaration/command.ts';
import { knownCommand } from '../../../kv/execution/registry.ts';
import { runsScript } from '../../../kv/wrappers/internal-codes.ts';

/** A key that was read both before and after a change is in both lists. */
export interface Reads {
  /** The request's own changes of these keys, if there are any, invalidate what it has read. */
  readonly beforeChanges: readonly string[];
  /** The request has changed these keys, and has read them after their last change. */
  readonly afterChanges: readonly string[];
}

/** Whether the request executes other commands, whose reads are then tracked. `name` is in lower case. */
export function runsCommands(name: string): boolean {
  return name === 'exec' || name === 'pxkv.once' || SCRIPT_NAMES.has(name);
}

export function keysRead(command: Command | undefined, args: readonly string[]): string[] {
  return command?.access !== 'read' || runsScript(command.code) ? [] : keysOf(command, args);
}

/** The reads of a script or transaction with these effects. */
export function readsWithin(effects: readonly Effect[]): Reads {
  const lastChanges = new Map<string, number>();
  let lastFlush = -1;
  const read = new Set<string>();
  for (const [position, effect] of effects.entries()) {
    if ('key' in effect) lastChanges.set(effect.key, position);
    else if (effect.kind === 'cleared') lastFlush = position;
    else if (effect.kind === 'command')
      for (const key of keysRead(knownCommand(effect.code), effect.args)) read.add(key);
  }
  const beforeChanges: string[] = [];
  const afterChanges: string[] = [];
  for (const [position, effect] of effects.entries()) {
    if (effect.kind !== 'command') continue;
    for (const key of keysReadBy(effect, read)) {
      const lastChange = Math.max(lastFlush, lastChanges.get(key) ?? -1);
      (lastChange >= 0 && lastChange < position ? afterChanges : beforeChanges).push(key);
    }
  }
  return { beforeChanges, afterChanges };
}

/**
 * As in Redis 7.0, a script that reads any key counts as having read its other declared keys too. It does so
 * at its end, because its effect follows those of its calls. `read` has the keys that were really read.
 */
function keysReadBy({ code, args }: ExecutedCommand, read: ReadonlySet<string>): string[] {
  const command = knownCommand(code);
  if (!runsScript(code)) return keysRead(command, args);
  return read.size === 0 ? [] : keysOf(command, args).filter((key) => !read.has(key));
}

function keysOf({ name }: Command, args: readonly string[]): string[] {
  return keysOfCommand(name, args).map(({ key }) => key);
}
