/** Runs a command whose cost is unknown in advance. It pauses only if its first step does not finish it. */
import type { Reply } from '../../../lib/redis/reply.ts';
import { isLazy } from '../keyspace/lazy-reply.ts';
import { STEP_COST } from '../limits.ts';
import type { Effort } from './effort.ts';
import { returning } from './long-reads.ts';
import { LongWork, type ReadSteps } from './long-work.ts';

/** The cost that makes the executor pause a command. The steps charge their real cost. */
const PAUSING_COST = STEP_COST + 1;

/** `pin` is called if the command outlasts its first step, and its result when the command ends. */
export function beginMetered(effort: Effort, work: ReadSteps, pin?: () => () => void): Reply | LongWork {
  let steps = settling(work, effort);
  const first = steps.next();
  if (first.done === true) {
    if (!isLazy(first.value)) return first.value;
    steps = returning(first.value);
  }
  return new LongWork(PAUSING_COST, steps, { meter: effort, release: pin?.() });
}

function* settling(steps: ReadSteps, effort: Effort): ReadSteps {
  try {
    return yield* steps;
  } finally {
    effort.settle();
  }
}
