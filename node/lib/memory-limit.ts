/** Finds out how much memory this process may use. */
import { totalmem } from 'node:os';
import { type MemoryCgroup, memoryCgroup, readCgroupFile } from './memory-cgroup.ts';

/** Returns the lowest of the configured limit, the limits of the cgroups and the memory of the machine. */
export function memoryLimitBytes(
  configuredBytes = Infinity,
  cgroupBytes: number = cgroupLimitBytes() ?? Infinity,
): number {
  return Math.min(configuredBytes, cgroupBytes, totalmem());
}

/**
 * Returns the lowest limit of this process's cgroup and the groups above it, or undefined if none can be read
 * now. Without a limit, the result is more than any machine has. `reportedBytes` is the limit that Node.js
 * has found, which is that of the process's own group, or 0.
 */
export function cgroupLimitBytes(
  reportedBytes = process.constrainedMemory(),
  root = '/',
): number | undefined {
  try {
    const limits = limitsOf(memoryCgroup(root), reportedBytes).filter((bytes) => bytes > 0);
    return limits.length === 0 ? undefined : Math.min(...limits);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EMFILE' || code === 'ENFILE' || code === 'ENOMEM') return undefined;
    throw error;
  }
}

/** A limit that is not known is 0. */
function limitsOf(group: MemoryCgroup | undefined, reportedBytes: number): number[] {
  if (group === undefined) return [reportedBytes];
  const { version, directories } = group;
  if (version === 2) {
    // Above `memory.high`, the kernel all but stops a process that has no swap.
    const limits = directories.flatMap((each) => [limitIn(each, 'memory.max'), limitIn(each, 'memory.high')]);
    return [reportedBytes, ...limits];
  }
  const [own = ''] = directories;
  // This line also covers the groups that are hidden from a container.
  const inherited = /^hierarchical_memory_limit (\d+)$/m.exec(readCgroupFile(own, 'memory.stat'))?.[1];
  // Node.js reports the soft limit if that is lower. It is only a reservation, such as Docker's
  // `--memory-reservation`, which the process may exceed.
  const isReservation = reportedBytes === limitIn(own, 'memory.soft_limit_in_bytes');
  return [isReservation ? limitIn(own, 'memory.limit_in_bytes') : reportedBytes, Number(inherited ?? 0)];
}

function limitIn(directory: string, name: string): number {
  const text = readCgroupFile(directory, name).trim();
  return text === 'max' ? Infinity : Number(text);
}
