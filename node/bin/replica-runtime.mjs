/**
 * The settings of Node.js and of the C library with which a replica stays within its memory budget. Both read
 * them only when the process starts, so the launchers have to make them. A setting of the user is kept.
 */
import { createRequire } from 'node:module';
import { totalmem } from 'node:os';
import { bundledFile } from './program-file.mjs';

const MIB = 1024 * 1024;
const HEAP_PERCENTAGE_FLAG = '--max-old-space-size-percentage=75';
/**
 * The limit of the heap cannot grow with that of the container. After a resize, a request may take four memory
 * budgets even in the smallest replica, and strings of about 90 KB leave a third of V8's pages unused.
 */
const REPLICA_HEAP_BYTES_MIN = 512 * MIB;

/**
 * Replaces the process if a setting is missing. It keeps its id, so signals need no forwarding.
 *
 * @param {readonly string[]} [ownFlags] the flags of V8 for a program other than a replica
 * @param {number} [heapBytesMin]
 */
export function applyRuntimeSettings(ownFlags = [], heapBytesMin = REPLICA_HEAP_BYTES_MIN) {
  const systemBytes = systemLimitBytes();
  const limitBytes = Math.min(systemBytes, optionBytes());
  const allocator = allocatorSettings(limitBytes);
  const isSmall = 0.75 * systemBytes < heapBytesMin;
  // Operators set the default here, where it would override any size.
  if (isSmall && process.env.NODE_OPTIONS === HEAP_PERCENTAGE_FLAG) delete process.env.NODE_OPTIONS;
  const present = [...process.execArgv, process.env.NODE_OPTIONS].join(' ');
  const flags = ownFlags.filter((flag) => !present.includes(flag.replace(/=.*/, '')));
  const given = [present, ...flags].join(' ');
  if (!/--max.old.space.size/.test(given))
    flags.push(isSmall ? `--max-old-space-size=${heapBytesMin / MIB}` : heapFlag(systemBytes));
  if (!/--max.semi.space.size/.test(given))
    flags.push(`--max-semi-space-size=${semiSpaceMebibytes(limitBytes)}`);
  if (flags.length === 0 && Object.keys(allocator).every((name) => name in process.env)) return;
  const args = [process.execPath, ...flags, ...process.execArgv, ...process.argv.slice(1)];
  process.execve(process.execPath, args, { ...allocator, ...process.env });
}

/**
 * The module is loaded late, because this file is also imported by a Node.js that is too old for it.
 *
 * @returns {number}
 */
function systemLimitBytes() {
  return createRequire(import.meta.url)(bundledFile('lib/memory-limit')).memoryLimitBytes();
}

/**
 * Node.js would take the percentage of the soft limit under cgroup v1, and ignores the limits of parent groups.
 *
 * @param {number} systemBytes
 */
function heapFlag(systemBytes) {
  return Math.min(process.constrainedMemory() || Infinity, totalmem()) !== systemBytes
    ? `--max-old-space-size=${Math.floor((0.75 * systemBytes) / MIB)}`
    : HEAP_PERCENTAGE_FLAG;
}

/**
 * By default, glibc raises these thresholds as large buffers are freed, and then keeps the memory of such
 * buffers for ever. With fixed thresholds it returns that memory, so that the resident size shows what is
 * used. Below 4 GiB, this includes records that have a slab of their own (over 64 KiB). Below 1 GiB, it also
 * includes the buffers of socket reads, at the price of more page faults. A large replica reuses the buffers
 * of large requests. Its threshold is the size of a shared slab, so that deleting short values returns
 * memory.
 *
 * @param {number} limitBytes
 */
function allocatorSettings(limitBytes) {
  if (limitBytes >= 4096 * MIB)
    return { MALLOC_MMAP_THRESHOLD_: String(1.5 * MIB), MALLOC_TRIM_THRESHOLD_: String(32 * MIB) };
  return {
    MALLOC_MMAP_THRESHOLD_: String(limitBytes >= 1024 * MIB ? 65 * 1024 : 32 * 1024),
    MALLOC_TRIM_THRESHOLD_: String(4 * MIB),
  };
}

/**
 * The young generation takes up to three times this. Only requests live there, so more gains nothing.
 *
 * @param {number} limitBytes
 */
function semiSpaceMebibytes(limitBytes) {
  return limitBytes >= 1024 * MIB ? 16 : limitBytes >= 512 * MIB ? 8 : 4;
}

/** Reads `--memory-limit`. The replica itself reports a value that is not valid. */
function optionBytes() {
  const [, amount, prefix, binary] =
    /--memory-limit[= ](\d+)(?:([KMG])(i?)B)?/.exec(process.argv.join(' ')) ?? [];
  if (amount === undefined) return Infinity;
  return Number(amount) * (binary ? 1024 : 1000) ** (prefix === undefined ? 0 : 'KMG'.indexOf(prefix) + 1);
}
