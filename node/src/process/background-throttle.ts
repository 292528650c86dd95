/**
 * Throttles snapshots and catch-up while other programs need the processors: another replica on the same machine, or a client. After
 * each piece of work it asks the kernel how many threads want to run. If there are more than processors, it pauses. Otherwise the work
 * continues at full speed.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';

/** A pause is twice as long as the work before it: under load, the work takes at most a third of a processor. */
const PAUSE_PER_WORK = 2;

/**
 * A piece of work takes a few milliseconds. If more processor time was used, it was for clients: without a limit, a busy replica would never
 * finish a snapshot.
 */
const PAUSE_MS_MAX = 20;

/** Asking the kernel costs a tenth of a piece of work, so the answer is reused for this time. */
const LOAD_MS_MAX = 20;

export class BackgroundThrottle {
  #usedMs = usedMs();
  #wasOverloaded = false;
  #measuredAtMs = Number.NEGATIVE_INFINITY;

  /** Calls `resume` when the next piece of work may begin: now, or after a pause. */
  readonly take = (resume: () => void): void => {
    if (!this.#isOverloaded()) return resume();
    // Since the last pause.
    const workedMs = usedMs() - this.#usedMs;
    setTimeout(
      () => {
        // Work for clients during the pause does not count.
        this.#usedMs = usedMs();
        resume();
      },
      Math.min(workedMs * PAUSE_PER_WORK, PAUSE_MS_MAX),
    );
  };

  #isOverloaded(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#measuredAtMs >= LOAD_MS_MAX) {
      this.#measuredAtMs = nowMs;
      this.#wasOverloaded = isOverloaded();
    }
    return this.#wasOverloaded;
  }
}

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** More threads want to run than there are processors. Of this process only the main thread counts, not parallel garbage collection. */
function isOverloaded(): boolean {
  const processors = availableParallelism();
  const running = threadsThatWantToRun();
  return running > processors && running - ownThreadsBesideMain() > processors;
}

/** The fourth field of `/proc/loadavg`, `running/all`; 0 on systems without it, which disables the throttle. */
function threadsThatWantToRun(): number {
  return Number(/ (\d+)\/\d+ /.exec(contentOf('/proc/loadavg'))?.[1] ?? 0);
}

function ownThreadsBesideMain(): number {
  let count = 0;
  for (const thread of readdirSync('/proc/self/task')) {
    // The state follows the name, which is in parentheses. The thread may have ended.
    if (Number(thread) !== process.pid && contentOf(`/proc/self/task/${thread}/stat`).includes(') R '))
      count += 1;
  }
  return count;
}

/** Empty when there is no such file. */
function contentOf(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
