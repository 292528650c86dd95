/** The memory of this process, as INFO and MEMORY report it. */

export interface ProcessMemory {
  readonly usedBytes: number;
  /** What V8 has reserved, which it keeps for a while after the use has fallen. */
  readonly peakBytes: number;
  readonly residentBytes: number;
}

export function processMemory(): ProcessMemory {
  const { heapUsed, heapTotal, external, rss } = process.memoryUsage();
  // V8 also counts buffers that have never been written. A value above the resident size would suggest that
  // the process is swapping.
  const usedBytes = Math.min(heapUsed + external, rss);
  return { usedBytes, peakBytes: heapTotal + external, residentBytes: rss };
}
