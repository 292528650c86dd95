/** Waits for a condition, and reports the last state if the deadline passes. */
import { setTimeout as pause } from 'node:timers/promises';

const POLL_MS = 700;

export type Seen<Answer> = { readonly done: Answer } | { readonly yet: string };

/** Resolves when the result of `ask` satisfies `done`. On timeout, rejects with the last result. */
export async function until<Answer>(
  what: string,
  deadlineMs: number,
  ask: () => Promise<Seen<Answer>>,
  pollMs = POLL_MS,
): Promise<Answer> {
  const startedAt = performance.now();
  for (;;) {
    const seen = await ask();
    if ('done' in seen) return seen.done;
    const elapsed = performance.now() - startedAt;
    if (elapsed > deadlineMs) {
      throw new Error(`${what}: not within ${Math.round(elapsed / 1_000)} s; ${seen.yet}`);
    }
    await pause(pollMs);
  }
}

/** Like `until`, for a boolean condition. */
export async function untilTrue(
  what: string,
  deadlineMs: number,
  ask: () => Promise<boolean>,
): Promise<void> {
  await until(what, deadlineMs, async () => ((await ask()) ? { done: true } : { yet: 'no' }));
}
