/**
 * A *run* is a scratch file with cold values, which is written once. It consists of *blocks*, each of which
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
  /** Returns false if the disk has refused the bytes. The file then takes no more. */
  append(bytes: Uint8Array): boolean;
  /** Called after the last append. */
  seal(): void;
  /** Fills the target, or calls `RunFiles.damaged`. */
  read(offset: number, target: Uint8Array): void;
  /** Calls back after it has returned, with false if it could not fill the target, as after `remove`. */
  readLater(offset: number, target: Uint8Array, done: (isRead: boolean) => void): void;
  remove(): void;
}

export interface RunFiles {
  create(): RunFile;
  /** A value is lost, so the process must end. The snapshot and the log still have all data. */
  damaged(problem: string): never;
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

export class Run {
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
  /** Set if the disk has refused some of its blocks. No record refers to those. */
  isTorn = false;
  /** By block. */
  #longLengths: Map<number, number> | undefined;

  constructor(number: number, file: RunFile) {
    this.number = number;
    this.file = file;
  }

  get bytes(): number {
    return this.startOf(this.ends.length);
  }

  startOf(block: number): number {
    return block === 0 ? 0 : (this.ends[block - 1] as number);
  }

  /** The place of the values in the block that comes next. */
  get nextPlace(): number {
    return COLD | (this.number << BLOCK_BITS) | this.ends.length;
  }

  /** Returns the position of a value in the block that comes next. */
  nextPosition(offset: number, length: number): number {
    if (length >= LONG) (this.#longLengths ??= new Map()).set(this.ends.length, length);
    return (offset << LENGTH_BITS) | Math.min(length, LONG);
  }

  addBlock(bytes: number, checksum: number): void {
    this.ends.push(this.bytes + bytes);
    this.checksums.push(checksum);
    this.cachedAt.push(Number.NEGATIVE_INFINITY);
  }

  lengthOf(place: number, position: number): number {
    const length = position & LONG;
    return length === LONG ? (this.#longLengths?.get(blockOf(place)) as number) : length;
  }
}
