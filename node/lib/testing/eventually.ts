/** Waits for a condition instead of for a time. */
import { setTimeout as pause } from 'node:timers/promises';

/**
 * The timeout only matters for a test that has already failed. It is far above the longest wait, about 30 s
 * when several test files share two slow processors.
 */
const DEADLINE_MS = 120_000;
const POLL_MS = 10;

/** Resolves with the first result that is neither undefined nor false. Rejects with `what` on timeout. */
export async function eventually<Answer>(
  what: string | (() => string),
  ask: () => Answer | Promise<Answer>,
  deadlineMs = DEADLINE_MS,
): Promise<Exclude<Answer, undefined | false>> {
  const deadline = performance.now() + deadlineMs;
  for (;;) {
    const answer = await ask();
    if (answer !== undefined && answer !== false) return answer as Exclude<Answer, undefined | false>;
    if (performance.now() > deadline) {
      throw new Error(`not within ${deadlineMs} ms: ${typeof what === 'string' ? what : what()}`);
    }
    await pause(POLL_MS);
  }
}

/** Rejects when `promise` has not settled in time. */
export async function inTime<Value>(what: string, promise: Promise<Value>): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not within ${DEADLINE_MS} ms: ${what}`)), DEADLINE_MS);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
