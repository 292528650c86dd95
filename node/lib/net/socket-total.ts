/**
 * Reads an upper bound of the memory in this process's sockets. It may include other processes, but it costs
 * a hundredth of the time of the table of sockets.
 */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { memoryCgroup, readCgroupFile } from '../memory-cgroup.ts';
import { textIfReadable } from './socket-table.ts';

const HOST_TOTALS = '/proc/self/net/sockstat';
const OWN_MAPPINGS = '/proc/self/smaps';
const MAPPING_BYTES = 2048;
const PAGE_SIZE = /^KernelPageSize: +(\d+) kB$/m;
const HOST_PAGES = /^TCP: .* mem (\d+)$/m;
const CHARGED = /^sock (\d+)$/m;

/** Returns undefined on a system that does not tell. The function returns NaN while it cannot read. */
export function socketTotalReader(): (() => number) | undefined {
  const group = memoryCgroup();
  const directory =
    group?.version === 2 ? group.directories.find((each) => chargedBytes(each) >= 0) : undefined;
  if (directory !== undefined) return () => chargedBytes(directory);
  const pageBytes = 1024 * Number(PAGE_SIZE.exec(textIfReadable(firstMapping))?.[1]);
  const hostBytes = (): number =>
    pageBytes * Number(HOST_PAGES.exec(textIfReadable(() => readFileSync(HOST_TOTALS, 'latin1')))?.[1]);
  return Number.isNaN(hostBytes()) ? undefined : hostBytes;
}

function chargedBytes(directory: string): number {
  return Number(CHARGED.exec(textIfReadable(() => readCgroupFile(directory, 'memory.stat')))?.[1]);
}

/** Reading all mappings would take milliseconds. */
function firstMapping(): string {
  const buffer = Buffer.alloc(MAPPING_BYTES);
  const descriptor = openSync(OWN_MAPPINGS, 'r');
  try {
    return buffer.latin1Slice(0, readSync(descriptor, buffer));
  } finally {
    closeSync(descriptor);
  }
}
