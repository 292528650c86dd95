/** Looks into `PXKV.ONCE`, which belongs where its inner command belongs. */
import { fitsArity } from '../../kv/declaration/command.ts';
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import { commandEntry } from '../resp/commands/command-table.ts';

/** Returns undefined for any other command, and for a request that `PXKV.ONCE` will refuse. */
export function innerRequestOf(
  { name }: CommandEntry,
  args: readonly string[],
): [entry: CommandEntry, args: readonly string[]] | undefined {
  const entry = name === 'pxkv.once' ? commandEntry(args[2] as string) : undefined;
  if (entry === undefined || (entry.kind !== 'data' && entry.transaction !== 'exec')) return undefined;
  return fitsArity(entry.arity, args.length - 3) ? [entry, args.slice(3)] : undefined;
}
