/** Finds out how much memory this process may use. */
import { existsSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';

const OWN_GROUPS = '/proc/self/cgroup';
const VERSION_1_ROOT = '/sys/fs/cgroup/memory';

/** Returns the lowest of the configured limit, the limit of the cgroup and the memory of the machine. */
export function memoryLimitBytes(
  configuredBytes = Infinity,
  cgroupBytes: number = cgroupLimitBytes() ?? Infinity,
): number {
  return Math.min(configuredBytes, cgroupBytes, totalmem());
}

/**
 * Returns undefined if there is no cgroup, or if it cannot be read now. A cgroup without a limit reports more
 * than any machine has.
 *
 * Under cgroup v1, Node.js reports the soft limit if that is lower. It is only a reservation, such as
 * Docker's `--memory-reservation`, which the process may exceed.
 */
export function cgroupLimitBytes(): number | undefined {
  const reportedBytes = process.constrainedMemory();
  if (reportedBytes === 0) return undefined;
  try {
    const directory = version1Directory();
    if (directory === undefined) return reportedBytes;
    const read = (name: string): number => Number(readFileSync(`${directory}/memory.${name}`, 'latin1'));
    return reportedBytes === read('soft_limit_in_bytes') ? read('limit_in_bytes') : reportedBytes;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EMFILE' || code === 'ENFILE' || code === 'ENOMEM') return undefined;
    // The group is hidden from this process, or has just been removed.
    if (code === 'EACCES' || code === 'ENOENT' || code === 'ENODEV') return reportedBytes;
    throw error;
  }
}

/** A container sees its own group at the root of the hierarchy. */
function version1Directory(): string | undefined {
  if (!existsSync(VERSION_1_ROOT)) return undefined;
  const group = /^\d+:memory:(.*)$/m.exec(readFileSync(OWN_GROUPS, 'utf8'))?.[1];
  if (group === undefined) return undefined;
  return existsSync(VERSION_1_ROOT + group) ? VERSION_1_ROOT + group : VERSION_1_ROOT;
}
