/**
 * A lost connection and a slow one both begin with silence. So a silent attempt is not abandoned, but joined
 * by another on a new connection, and the first result wins. An attempt that receives data has no time limit.
 */
import { isExpected } from '../../lib/cli/failure.ts';

/** Limits the duplicates of a transfer that stalls again and again. */
const EXTRA_ATTEMPTS_MAX = 8;

export interface Patience {
  /** Another attempt starts after this much silence. */
  readonly hedgeMs: number;
  /** All attempts are abandoned after this much silence. */
  readonly silenceMs: number;
}

/** An attempt calls `progress` whenever it receives data, and ends when `signal` aborts. */
export type Attempt<Target, Result> = (
  target: Target,
  signal: AbortSignal,
  progress: () => void,
) => Promise<Result>;

export type Hedged<Target, Result> =
  | { readonly target: Target; readonly result: Result }
  /** There are no failures if all attempts were silent. */
  | { readonly failures: readonly Error[] };

/** Tries the targets in order. There must be at least one, and the operation must be safe to repeat. */
export async function hedged<Target, Result>(
  targets: readonly Target[],
  attempt: Attempt<Target, Result>,
  { hedgeMs, silenceMs }: Patience,
  signal: AbortSignal,
): Promise<Hedged<Target, Result>> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<Hedged<Target, Result>>();
  const running = new Set<AbortController>();
  const failures: Error[] = [];
  let started = 0;
  let hasEnded = false;
  const start = async (): Promise<void> => {
    if (hasEnded || started === targets.length + EXTRA_ATTEMPTS_MAX) return;
    const target = targets[started % targets.length] as Target;
    const controller = new AbortController();
    started += 1;
    running.add(controller);
    hedge.refresh();
    try {
      const result = await attempt(target, controller.signal, progress).finally(() =>
        running.delete(controller),
      );
      resolve({ target, result });
    } catch (error) {
      if (!isExpected(error)) return reject(error);
      failures.push(error);
      if (started < targets.length) void start();
      else if (running.size === 0) giveUp();
    }
  };
  const giveUp = (): void => resolve({ failures: [...failures] });
  const hedge = setTimeout(() => void start(), hedgeMs);
  const silence = setTimeout(giveUp, silenceMs);
  const progress = (): void => {
    hedge.refresh();
    silence.refresh();
  };
  const onAbort = (): void => reject(signal.reason);
  signal.addEventListener('abort', onAbort);
  try {
    void start();
    return await promise;
  } finally {
    hasEnded = true;
    clearTimeout(hedge);
    clearTimeout(silence);
    signal.removeEventListener('abort', onAbort);
    for (const controller of running) controller.abort();
  }
}
