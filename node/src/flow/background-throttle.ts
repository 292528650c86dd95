/**
 * Throttles snapshots and catch-up while other programs, such as another replica or a client on the same
 * machine, need the processors. After each unit of work it asks the kernel how many threads are runnable, and
 * pauses if there are more of them than processors. Otherwise the work continues at full speed.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';

/**
 * A pause is twice as long as the work before it: under load, the work takes at most a third of a processor.
 */
const PAUSE_PER_WORK = 2;

/**
 * A unit of work takes a few milliseconds, so any further processor time was spent on clients. Without this
 * limit, a busy replica would never finish a snapshot.
 */
const PAUSE_MS_MAX = 20;

/** Asking the kernel costs a tenth of a unit of work, so the answer is cached for this long. */
const LOAD_MS_MAX = 20;

export class BackgroundThrottle {
  #usedMs = usedMs();
  #wasOverloaded = false;
  #measuredAtMs = Number.NEGATIVE_INFINITY;

  /** Calls `resume` when the next unit of work may begin, either immediately or after a pause. */
  readonly take = (resume: () => void): void => {
    if (!this.#isOverloaded()) return resume();
    // The processor time used since the last pause.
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

/**
 * Whether there are more runnable threads than processors. Only the main thread of this process counts, so
 * that parallel garbage collection is ignored.
 */
function isOverloaded(): boolean {
  const processors = availableParallelism();
  const running = runnableThreads();
  return running > processors && running - ownThreadsBesideMain() > processors;
}

/**
 * Reads the fourth field of `/proc/loadavg`, `running/all`. Returns 0 on systems without that file, which
 * disables the throttle.
 */
function runnableThreads(): number {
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

/** Returns an empty string if the file cannot be read. */
function contentOf(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
