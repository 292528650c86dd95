/** Decides which requests wait during CLIENT PAUSE. */
import { categoriesOf, fullName } from '../../../kv/acl/catalog.ts';
import type { PauseMode } from '../../../kv/state/client-pause.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import { commandEntry } from '../commands/command-table.ts';
import type { Transaction } from '../commands/transaction/transaction.ts';

export function isPausedBy(
  mode: PauseMode,
  entry: CommandEntry,
  args: readonly string[],
  transaction: Transaction,
): boolean {
  // Unlike in Redis, an administrator can always log in and end a pause that was too long.
  if (mode === 'all') return !entry.open && fullName(entry.name, args) !== 'client|unpause';
  if (entry.transaction !== 'exec') return (!transaction.open || entry.unqueued) && mayWrite(entry, args);
  for (const queued of transaction.requestsAfter([])) {
    if (mayWrite(commandEntry(queued.name) as CommandEntry, queued.args)) return true;
  }
  return false;
}

/** As in Redis, messages and scripts that are not called as read-only count as writes. */
function mayWrite({ name, flags, data }: CommandEntry, args: readonly string[]): boolean {
  if (flags.includes('write') || flags.includes('may_replicate')) return true;
  if (categoriesOf(fullName(name, args)).includes('write')) return true;
  return data?.group === 'scripting' && !flags.includes('readonly');
}
