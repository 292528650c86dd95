/** The commands that start, end or guard a transaction. The dispatcher passes them to `transaction.ts`. */
import { commandFacts } from '../connection-command.ts';
import type { TableCommand } from '../command-entry.ts';

const FAST = ['noscript', 'loading', 'stale', 'fast'] as const;

export const TRANSACTION_COMMANDS: readonly TableCommand[] = [
  {
    ...commandFacts({
      syntax: 'MULTI',
      summary: 'Start a transaction',
      group: 'transactions',
      flags: FAST,
      isUnqueued: true,
    }),
    transaction: 'multi',
  },
  {
    ...commandFacts({
      syntax: 'EXEC',
      summary: 'Execute the queued commands atomically',
      difference: 'Commands such as CLIENT and INFO run after all data commands',
      group: 'transactions',
      flags: ['noscript', 'loading', 'stale', 'skip_slowlog'],
      isUnqueued: true,
    }),
    transaction: 'exec',
  },
  {
    ...commandFacts({
      syntax: 'DISCARD',
      summary: 'Discard the queued commands and the watched keys',
      group: 'transactions',
      flags: FAST,
      isUnqueued: true,
    }),
    transaction: 'discard',
  },
  {
    ...commandFacts({
      syntax: 'WATCH key ...',
      summary: 'Make EXEC fail if a key changes',
      group: 'transactions',
      flags: FAST,
      isUnqueued: true,
    }),
    keys: { first: 1, last: -1, step: 1 },
    transaction: 'watch',
  },
  {
    ...commandFacts({
      syntax: 'UNWATCH',
      summary: 'Stop watching all keys',
      group: 'transactions',
      flags: FAST,
    }),
    transaction: 'unwatch',
  },
];
