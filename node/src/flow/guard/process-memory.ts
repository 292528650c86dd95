/** What `MemoryGuard` needs from the operating system and from V8. */
import { existsSync, openSync, readSync } from 'node:fs';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { BALLAST_PIECE_BYTES, type ExternalMemory } from './garbage-allowance.ts';

const STATUS_FILE = '/proc/self/status';
/** The lines about memory follow a list of groups, which can be long. */
const STATUS_BYTES = 16 * 1024;
const ANONYMOUS = /^RssAnon:\s*(\d+) kB$/m;
/** A smaller pool of free pages is not worth a thorough collection, which takes several times as long. */
const POOLED_BYTES_MIN = 12 * 1024 * 1024;
/** V8 begins a collection when the memory outside of its heap has grown by 64 MiB. */
const PROMPTING_BYTES = 65 * 1024 * 1024;
const THOROUGH = { type: 'major', execution: 'sync', flavor: 'last-resort' } as const;

type Collect = (options?: typeof THOROUGH) => void;

export class ProcessMemory implements ExternalMemory {
  /** The file stays open, so that measuring works when the process has run out of file descriptors. */
  readonly #status = existsSync(STATUS_FILE) ? openSync(STATUS_FILE, 'r') : undefined;
  readonly #buffer = Buffer.alloc(STATUS_BYTES);
  #collect: Collect | undefined;
  /** The largest size of the JavaScript heap since the last thorough collection. */
  #highestHeapBytes = 0;
  readonly #ballast: ArrayBuffer[] = [];
  #collections = 0;
  /** Only a full collection frees an object that is registered here. */
  readonly #sentinels = new FinalizationRegistry<undefined>(() => {
    this.#collections += 1;
    this.#sentinels.register({}, undefined, this);
  });

  constructor() {
    this.#sentinels.register({}, undefined, this);
  }

  get collections(): number {
    return this.#collections;
  }

  externalBytes(): number {
    return getHeapStatistics().external_memory;
  }

  /** V8 maps the memory of a resizable buffer directly, so the ballast takes no memory from `malloc`. */
  setBallast(pieces: number): void {
    for (const piece of this.#ballast.splice(pieces)) piece.transferToFixedLength(0);
    while (this.#ballast.length < pieces)
      this.#ballast.push(new ArrayBuffer(BALLAST_PIECE_BYTES, { maxByteLength: BALLAST_PIECE_BYTES }));
  }

  /**
   * Measures the resident memory without mapped files. The kernel evicts those, and the page cache, before it
   * kills a process. Where the system does not tell them apart, they are included.
   */
  residentBytes(): number {
    this.#highestHeapBytes = Math.max(this.#highestHeapBytes, heapBytes());
    const length = this.#status === undefined ? 0 : readSync(this.#status, this.#buffer, 0, STATUS_BYTES, 0);
    const kibibytes = ANONYMOUS.exec(this.#buffer.toString('latin1', 0, length))?.[1];
    return kibibytes === undefined ? process.memoryUsage.rss() : Number(kibibytes) * 1024;
  }

  /**
   * Prompts V8 to run a full collection in small steps, with a buffer that never becomes resident. Unlike
   * `collect`, this keeps the hidden classes of short-lived objects, on which most optimized code depends.
   */
  beginCollection(): void {
    // Collections are counted in a later task. An earlier one must not be mistaken for this one.
    this.#sentinels.unregister(this);
    this.#sentinels.register({}, undefined, this);
    new ArrayBuffer(PROMPTING_BYTES, { maxByteLength: PROMPTING_BYTES }).transferToFixedLength(0);
  }

  /**
   * Runs a full garbage collection. V8 keeps the freed pages of its heap in a pool, where buffers cannot use
   * them. Only a thorough collection returns them to the system.
   */
  collect(): void {
    const collect = (this.#collect ??= exposeCollector());
    collect();
    if (this.#highestHeapBytes - heapBytes() < POOLED_BYTES_MIN) return;
    collect(THOROUGH);
    this.#highestHeapBytes = 0;
  }
}

/** The pages of the old generation. The young generation reuses its own. */
function heapBytes(): number {
  return getHeapSpaceStatistics().find((space) => space.space_name === 'old_space')?.space_size ?? 0;
}

/** The flag affects only contexts that are created after it is set. */
export function exposeCollector(): Collect {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as Collect;
}
