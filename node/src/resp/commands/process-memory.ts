/** The memory of this process, as INFO and MEMORY report it. */

export interface ProcessMemory {
  readonly usedBytes: number;
  /** What V8 has reserved, which it keeps for a while after the use has fallen. */
  readonly peakBytes: number;
  readonly residentBytes: number;
}

export function processMemory(): ProcessMemory {
  const { heapUsed, heapTotal, external, rss } = process.memoryUsage();
  return { usedBytes: heapUsed + external, peakBytes: heapTotal + external, residentBytes: rss };
}
