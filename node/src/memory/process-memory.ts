/** What `MemoryGuard` needs from the operating system and from V8. */
import { existsSync, openSync, readSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const STATUS_FILE = '/proc/self/status';
/** The lines about memory follow a list of groups, which can be long. */
const STATUS_BYTES = 16 * 1024;
const ANONYMOUS = /^RssAnon:\s*(\d+) kB$/m;

/**
 * Returns a function that measures the resident memory without mapped files. The kernel evicts those, and the
 * page cache, before it kills a process. Where the system does not tell them apart, they are included.
 */
export function residentMemoryMeter(): () => number {
  if (!existsSync(STATUS_FILE)) return () => process.memoryUsage.rss();
  // The file stays open, so that measuring works when the process has run out of file descriptors.
  const descriptor = openSync(STATUS_FILE, 'r');
  const buffer = Buffer.alloc(STATUS_BYTES);
  return () => {
    const status = buffer.toString('latin1', 0, readSync(descriptor, buffer, 0, STATUS_BYTES, 0));
    const kibibytes = ANONYMOUS.exec(status)?.[1];
    return kibibytes === undefined ? process.memoryUsage.rss() : Number(kibibytes) * 1024;
  };
}

/** Returns a function that runs a full garbage collection. */
export function garbageCollector(): () => void {
  let collect: (() => void) | undefined;
  return () => {
    if (collect === undefined) {
      // The flag affects only contexts that are created after it is set.
      setFlagsFromString('--expose-gc');
      collect = runInNewContext('gc') as () => void;
    }
    collect();
  };
}
