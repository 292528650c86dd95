/** Reads the memory use of processes from /proc. It is unknown on systems other than Linux. */
import { readFileSync } from 'node:fs';

/** Resident memory of the largest of the processes. */
export function residentBytes(pids: readonly number[]): number | undefined {
  if (process.platform !== 'linux') return undefined;
  return Math.max(...pids.map((pid) => residentBytesOf(readFileSync(`/proc/${pid}/status`, 'latin1'))));
}

/** The most resident memory that the process has had since it started. */
export function peakResidentBytes(pid: number): number | undefined {
  if (process.platform !== 'linux') return undefined;
  return residentBytesOf(readFileSync(`/proc/${pid}/status`, 'latin1'), 'VmHWM');
}

/** Throws if the text does not have the format of `/proc/PID/status`. */
export function residentBytesOf(status: string, field: 'VmRSS' | 'VmHWM' = 'VmRSS'): number {
  const kibibytes = Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]);
  if (!(kibibytes > 0)) throw new Error(`/proc/PID/status names no resident memory:\n${status}`);
  return kibibytes * 1024;
}
