/** Reads the CPU time of processes from /proc. It is unknown on systems other than Linux. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

/** Linux reports in hundredths of a second on every architecture that Node.js runs on. */
const TICKS_PER_SECOND = 100;
const QUIET_SAMPLE_MS = 60;
const QUIET_SAMPLES_MAX = 50;
/** Idle servers use a tick now and then. */
const QUIET_SECONDS_MAX = 1.5 / TICKS_PER_SECOND;

/**
 * The total seconds in user and system mode of all threads of the given processes, and of their children that
 * have exited.
 */
export function cpuSeconds(pids: readonly number[]): number | undefined {
  if (process.platform !== 'linux') return undefined;
  let ticks = 0;
  for (const pid of pids) ticks += ticksOf(readFileSync(`/proc/${pid}/stat`, 'latin1'));
  return ticks / TICKS_PER_SECOND;
}

/** The nanoseconds for which each thread of a process has run, by the thread's ID. */
export type ThreadTimes = ReadonlyMap<string, number>;

/** Reads the scheduler's own account, which is not rounded to ticks. Throws if the kernel keeps none. */
export function threadTimes(pid: number): ThreadTimes {
  const times = new Map<string, number>();
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const folder = `/proc/${pid}/task/${thread}`;
    try {
      times.set(thread, Number(readFileSync(`${folder}/schedstat`, 'latin1').split(' ')[0]));
    } catch (error) {
      // A thread may have ended since the folder was listed.
      if (existsSync(folder)) throw error;
    }
  }
  return times;
}

/** It omits the time of threads that have ended in between. */
export function nanosecondsBetween(before: ThreadTimes, after: ThreadTimes): number {
  return [...after].reduce((sum, [thread, time]) => sum + time - (before.get(thread) ?? 0), 0);
}

/**
 * Waits a few seconds at most until the processes are idle. Followers, snapshots and rewrites of
 * append-only files would otherwise take the processors from the system whose turn is next.
 */
export async function untilQuiet(pids: readonly number[]): Promise<void> {
  for (let sample = 0; sample < QUIET_SAMPLES_MAX; sample += 1) {
    const before = cpuSeconds(pids) ?? 0;
    await pause(QUIET_SAMPLE_MS);
    if ((cpuSeconds(pids) ?? 0) - before < QUIET_SECONDS_MAX && !pids.some(isRewriting)) return;
  }
}

/** Redis and Valkey rewrite their files in a child process. Not every kernel lists children. */
function isRewriting(pid: number): boolean {
  const file = `/proc/${pid}/task/${pid}/children`;
  if (!existsSync(file) || readFileSync(file, 'latin1') === '') return false;
  return /^(?:redis|valkey)-server/.test(readFileSync(`/proc/${pid}/comm`, 'latin1'));
}

/** Adds fields 14 to 17. The second field is a name in parentheses that may contain any character. */
export function ticksOf(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
}
