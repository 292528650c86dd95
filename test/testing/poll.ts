/** Waits for a condition that is expensive to check. */
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';

/**
 * At the pace of `eventually`, the requests would compete for the processors with what the test waits for.
 */
const PAUSE_MS = 60;

/** Like `eventually`, for a lasting condition that takes requests to other processes. */
export async function poll<Answer>(
  what: string | (() => string),
  ask: () => Promise<Answer>,
  deadlineMs?: number,
): Promise<Exclude<Answer, undefined | false>> {
  const askOrPause = async (): Promise<Answer> => {
    const answer = await ask();
    if (answer === undefined || answer === false) await pause(PAUSE_MS);
    return answer;
  };
  return await eventually(what, askOrPause, deadlineMs);
}
