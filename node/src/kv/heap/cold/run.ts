/**
 * A *run* is a file with cold values, which is written once. It consists of *blocks*, each of which
 * is read as a whole. The ends and the checksums of the blocks stay in memory.
 *
 *     value    revision 8 · bytes
 *
 * A long value has blocks of its own. The address of a value takes two words:
 *
 *     place       `COLD` · number of the run 18 bits · number of the block 12 bits
 *     position    offset in the block 15 bits · length 17 bits
 */

/** The only access to the disk. Most of it is synchronous, because a script cannot pause. */
export interface RunFile {
  /** Identifies the file in its directory. */
  readonly serial: number;
  /** A scratch file has no name and ends with the process, so no snapshot can refer to it. */
  readonly isScratch: boolean;
  /** Returns false if the disk has refused the bytes. The file then takes no more. */
  append(bytes: Uint8Array): boolean;
  /** Called after the last append. */
  seal(): void;
  /** Calls `done` once the appended bytes are durable. If that fails, the process ends. */
  sync(done: () => void): void;
  /** Fills the target, or ends the process. */
  read(offset: number, target: Uint8Array): void;
  /** Calls back after it has returned, with false if it could not fill the target, as after `remove`. */
  readLater(offset: number, target: Uint8Array, done: (isRead: boolean) => void): void;
  /** A value is lost, so the process must end, and no later one may use the file. */
  damaged(problem: string): never;
  remove(): void;
}

export interface RunFiles {
  create(isScratch: boolean): RunFile;
  /** Returns a sealed file that an earlier process has written. It does not access the disk. */
  open(serial: number): RunFile;
}

/** The blocks of a run: where each ends, and its CRC-32. */
export interface RunBlocks {
  readonly ends: readonly number[];
  readonly checksums: readonly number[];
}

/** Where a value lies, in a form that outlasts the process. */
export interface ColdValue {
  readonly serial: number;
  readonly block: number;
  readonly offset: number;
  readonly length: number;
}

/** The size of all files, and of those that only snapshots still need. */
interface FileFigures {
  fileBytes: number;
  obsoleteBytes: number;
}

export const REVISION_BYTES = 8;

/** No slab has a number with this bit. */
export const COLD = 1 << 30;
const BLOCK_BITS = 12;
export const BLOCKS_MAX = 1 << BLOCK_BITS;
export const RUNS_MAX = (COLD >>> BLOCK_BITS) - 1;
const LENGTH_BITS = 17;
/** In place of a length that does not fit in the address. */
const LONG = (1 << LENGTH_BITS) - 1;
/** No value begins beyond this offset in its block. */
export const BLOCK_BYTES_MAX = 2 ** (32 - LENGTH_BITS);

export function runNumberOf(place: number): number {
  return (place & ~COLD) >>> BLOCK_BITS;
}

export function blockOf(place: number): number {
  return place & (BLOCKS_MAX - 1);
}

export function offsetOf(position: number): number {
  return position >>> LENGTH_BITS;
}

export class Run implements RunBlocks {
  readonly number: number;
  readonly file: RunFile;
  readonly ends: number[] = [];
  readonly checksums: number[] = [];
  /** See `BlockCache`. */
  readonly cachedAt: number[] = [];
  /** The size of the values that records refer to. A value that a copy shares counts twice. */
  liveBytes = 0;
  newestRevision = 0;
  isSealed = false;
  /** Whether its heap no longer uses it. */
  isObsolete = false;
  readonly #figures: FileFigures;
  /** The heap, and each snapshot that refers to the run. */
  #holders = 1;
  /** By block. */
  #longLengths: Map<number, number> | undefined;

  constructor(number: number, file: RunFile, figures: FileFigures) {
    this.number = number;
    this.file = file;
    this.#figures = figures;
  }

  /** Keeps the file until `release`. */
  hold(): void {
    this.#holders += 1;
  }

  release(): void {
    this.#holders -= 1;
    if (this.#holders > 0) return;
    this.#figures.fileBytes -= this.bytes;
    this.#figures.obsoleteBytes -= this.bytes;
    this.file.remove();
  }

  /** Releases the run on behalf of its heap. */
  abandon(): void {
    this.isObsolete = true;
    this.#figures.obsoleteBytes += this.bytes;
    this.release();
  }

  get bytes(): number {
    return this.startOf(this.ends.length);
  }

  startOf(block: number): number {
    return block === 0 ? 0 : (this.ends[block - 1] as number);
  }

  /** The place of the values in a block. */
  placeOf(block: number): number {
    return COLD | (this.number << BLOCK_BITS) | block;
  }

  /** Returns the position of a new value in a block. */
  addValue(block: number, offset: number, length: number): number {
    if (length >= LONG) (this.#longLengths ??= new Map()).set(block, length);
    return (offset << LENGTH_BITS) | Math.min(length, LONG);
  }

  addBlock(bytes: number, checksum: number): void {
    this.ends.push(this.bytes + bytes);
    this.checksums.push(checksum);
    this.cachedAt.push(Number.NEGATIVE_INFINITY);
    this.#figures.fileBytes += bytes;
  }

  /** Forgets the later blocks, which the disk has refused. */
  keepBlocks(count: number): void {
    this.#figures.fileBytes -= this.bytes - this.startOf(count);
    this.ends.length = this.checksums.length = this.cachedAt.length = count;
  }

  lengthOf(place: number, position: number): number {
    const length = position & LONG;
    return length === LONG ? (this.#longLengths?.get(blockOf(place)) as number) : length;
  }
}
