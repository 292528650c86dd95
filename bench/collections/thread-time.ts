/** The CPU time of the event loop's thread, including garbage collection. Other programs do not affect it. */

export function threadMs(): number {
  // This call makes Linux update the CPU time of the running thread, which the next call alone would not.
  process.cpuUsage();
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
