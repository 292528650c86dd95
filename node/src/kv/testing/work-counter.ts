/**
 * Measures the work that code really does by counting, so that the result does not depend on the machine or
 * its load. It counts the blocks of JavaScript that V8 executes, and the bytes that the methods of `Buffer`
 * process. Load the code under test with `import()` after this module, because V8 counts only in functions
 * that it compiles later.
 */
import { Session } from 'node:inspector';

/** One unit of work is about 3 µs, which is the time for this many blocks, or to copy this many bytes. */
const BLOCKS_PER_UNIT = 1000;
const BYTES_PER_UNIT = 8192;

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

let bytes = 0;

type Method = (this: Uint8Array, ...args: never[]) => unknown;

function countBytes(
  owner: object,
  name: string,
  bytesOf: (result: never, args: readonly number[]) => number,
): void {
  const methods = owner as Record<string, Method>;
  const original = methods[name] as Method;
  methods[name] = function counted(...args) {
    const result = original.apply(this, args);
    bytes += bytesOf(result as never, args);
    return result;
  };
}

countBytes(Buffer.prototype, 'latin1Slice', (text: string) => text.length);
countBytes(Buffer.prototype, 'latin1Write', (written: number) => written);
countBytes(Buffer.prototype, 'copy', (copied: number) => copied);
countBytes(Buffer.prototype, 'copyWithin', (self: Buffer, [, start = 0, end = self.length]) => end - start);
countBytes(Buffer, 'alloc', (buffer: Buffer) => buffer.length);
countBytes(Buffer, 'from', (buffer: Buffer, [source]) => (typeof source === 'string' ? buffer.length : 0));

export interface CountedWork {
  /** The work of the blocks and the bytes together, in the units of `WorkMeter`. */
  readonly units: number;
  readonly bytes: number;
}

/** Code runs at its normal speed again afterwards. */
export function stopCounting(): void {
  session.disconnect();
}

/** Returns the work since the previous call. */
export function takeCountedWork(): CountedWork {
  let blocks = 0;
  // The callback runs before `post` returns, because the session is in the same thread.
  session.post('Profiler.takePreciseCoverage', (error, { result }) => {
    if (error !== null) throw error;
    for (const { url, functions } of result) {
      if (url.startsWith('node:') || url === import.meta.url) continue;
      for (const { ranges } of functions) for (const { count } of ranges) blocks += count;
    }
  });
  const counted = { units: blocks / BLOCKS_PER_UNIT + bytes / BYTES_PER_UNIT, bytes };
  bytes = 0;
  return counted;
}
