/** Mutants of the rule that a transaction or a script takes effect completely or not at all. */
import type { Mutant } from './mutant.ts';

const UNITS = 'src/kv/database/rollback/atomic-units.ts';
const TESTS = 'src/kv/execution/whole-or-nothing.test.ts';

export const TRANSACTION_MUTANTS: readonly Mutant[] = [
  {
    name: 'atomic: transaction goes on after a limit',
    file: 'src/kv/rules/selection.ts',
    replace: 'let rules = CURRENT_RULES;',
    by: 'let rules = { ...CURRENT_RULES, runTransaction: VERSION_3.runTransaction };',
    why: 'the commands before and after the one that reached a limit take effect without it',
  },
  {
    name: 'atomic: data has no ceiling',
    file: 'src/kv/database/quota.ts',
    replace: 'if (addedBytes <= 0) return false;',
    by: 'return false;',
    why: 'GrowthHasCeiling: scripts that delete before they add exhaust the memory',
    seenBy: {
      file: 'src/kv/state/data-ceilings.test.ts',
      name: 'a script that deletes first works over the quota, and stops at its ceiling',
    },
  },
  {
    name: 'atomic: transaction not rolled back',
    file: UNITS,
    replace: 'this.#withJournal(commands, isFailure)',
    by: 'this.#withJournal(commands, () => false)',
    why: 'a transaction that says it has changed nothing has done its first commands',
  },
  {
    name: 'atomic: script not rolled back',
    file: UNITS,
    replace: 'this.#withJournal(script, isUndefined)',
    by: 'this.#withJournal(script, () => false)',
    why: 'a script that exceeds its budget leaves its first writes',
  },
  {
    name: 'atomic: rollback keeps the revision',
    file: UNITS,
    replace: 'state.rollBackCounters(revision, createSequence);',
    by: '',
    why: 'a transaction that has changed nothing advances the revision',
  },
  {
    name: 'atomic: watchers see a rolled-back transaction',
    file: UNITS,
    replace: 'journal.undo();',
    by: 'deferred?.deliver(); journal.undo();',
    why: 'a watcher sees changes that never took effect',
  },
  {
    name: 'atomic: rollback keeps messages',
    file: UNITS,
    replace: 'effects.dropFrom(effectsMark);',
    by: '',
    why: 'subscribers get the messages of a transaction that was rolled back',
    seenBy: {
      file: TESTS,
      name: 'a transaction or a script that is rolled back publishes none of its messages',
    },
  },
  {
    name: 'atomic: rollback keeps definitions',
    file: UNITS,
    replace: 'if (isFailure(result)) definitions.rollBack();',
    by: 'if (isFailure(result)) definitions.commit();',
    why: 'a transaction that was rolled back has changed users or settings',
    seenBy: {
      file: TESTS,
      name: 'a rollback restores users, settings, scripts and functions, and their listeners hear nothing',
    },
  },
  {
    name: 'atomic: quota is checked for each command',
    file: UNITS,
    replace: 'this.#transaction?.mayGrow === true ? undefined : this.#quota.refusal',
    by: 'this.#quota.refusal',
    why: 'a transaction that starts below the quota does not run completely',
    seenBy: { file: TESTS, name: 'the quota is checked once: a transaction that starts below it runs whole' },
  },
];
