/**
 * Processor time of the thread of the event loop, collections of garbage included: other programs do not add
 * to it.
 */

export function threadMs(): number {
  // Linux brings the time of a running thread up to date for this call, and not for the next.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
