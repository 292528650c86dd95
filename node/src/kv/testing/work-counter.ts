/**
 * Measures the work that code really does by counting, so that the result does not depend on the machine or
 * its load. It counts the blocks of JavaScript that V8 executes, and the bytes that the native methods of
 * buffers and strings process. Load the code under test with `import()` after this module, because V8 counts
 * only in functions that it compiles later.
 */
import crypto from 'node:crypto';
import { Session } from 'node:inspector';
import { syncBuiltinESMExports } from 'node:module';

/** One unit of work is about 3 µs, which is the time for this many blocks, or to copy this many bytes. */
const BLOCKS_PER_UNIT = 1000;
const BYTES_PER_UNIT = 8192;
/** Hashing, parsing or matching a byte takes as long as copying this many. */
const SCAN_FACTOR = 4;

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

let bytes = 0;
let scannedBytes = 0;

type Method = (this: unknown, ...args: never[]) => unknown;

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

function countScans(
  owner: object,
  name: string,
  bytesOf: (self: string, result: never, args: readonly string[]) => number,
): void {
  const methods = owner as Record<string, Method>;
  const original = methods[name] as Method;
  methods[name] = function counted(...args) {
    const result = original.apply(this, args);
    scannedBytes += bytesOf(this as string, result as never, args);
    return result;
  };
}

for (const name of ['toLowerCase', 'toUpperCase', 'replace', 'replaceAll', 'split'])
  countScans(String.prototype, name, (self) => self.length);
// Searching for a character is as fast as copying.
countScans(
  String.prototype,
  'indexOf',
  (self, found: number, [, from = 0]) =>
    Math.max(0, (found < 0 ? self.length : found) - Number(from)) / SCAN_FACTOR,
);
countScans(Array.prototype, 'join', (_, text: string) => text.length / SCAN_FACTOR);
countScans(JSON, 'stringify', (_, text: string | undefined) => text?.length ?? 0);
countScans(JSON, 'parse', (_self, _result, [text = '']) => text.length);
countScans(crypto, 'hash', (_self, _result, [, data = '']) => data.length);
syncBuiltinESMExports();

export interface CountedWork {
  /** The work of the blocks and the bytes together, in the units of `WorkMeter`. */
  readonly units: number;
  /** The bytes that were copied into or out of buffers. */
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
  const units = blocks / BLOCKS_PER_UNIT + (bytes + SCAN_FACTOR * scannedBytes) / BYTES_PER_UNIT;
  const counted = { units, bytes };
  bytes = scannedBytes = 0;
  return counted;
}
