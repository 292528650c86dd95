/** Mutants of the deliveries of popped elements. */
import type { Mutant } from './mutant.ts';

export const POP_MUTANTS: readonly Mutant[] = [
  {
    name: 'pop that never blocks leaves no delivery',
    file: 'src/kv/execution/executor.ts',
    replace: 'return deliverPop(this.#store, recipient, pop);',
    by: 'return pop();',
    why: 'the job of a client that has given up is lost',
    subject: 'gateways',
  },
  {
    name: 'pop that empties its key discards deliveries',
    file: 'src/kv/database/stored-collections.ts',
    replace: "this.#writer.remove(record, 'detached');",
    by: "this.#writer.remove(record, 'detached');\n    this.#writer.deliveries.discard(record.key);",
    why: 'the last job of a queue cannot return',
    subject: 'gateways',
  },
  {
    name: 'handover does not wait for deliveries',
    file: 'src/replica/apply/handover-deliveries.ts',
    replace: 'return mustWait ? AWAITS_DELIVERIES : undefined;',
    by: 'return undefined;',
    why: 'a job cannot return to a key that has moved to another shard',
    // A client must give up within the few milliseconds between its pop and the step.
    seenBy: {
      file: 'src/replica/sharding/split.test.ts',
      name: 'give waits for the deliveries of the keys that it moves, which can then still return',
    },
  },
];
