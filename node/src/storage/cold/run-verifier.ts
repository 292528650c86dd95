/** Compares the bytes of a run with the checksums of its blocks. */
import { crc32 } from 'node:zlib';
import { Corruption } from '../../../lib/errors.ts';
import type { RunBlocks } from '../../kv/heap/cold/run.ts';
import { isMissing } from '../failures.ts';

/** Returns the error for a run of a snapshot that cannot be opened. */
export function openFailure(name: string, error: Error): Error {
  return isMissing(error)
    ? new Corruption(`its file ${name} is missing or damaged`, { cause: error })
    : error;
}

export class RunVerifier {
  /** The size of the blocks. The file may be longer, because a run can grow after a snapshot has described it. */
  readonly bytes: number;
  /** Whether a block has had the wrong checksum. */
  isDamaged = false;
  readonly #blocks: RunBlocks;
  #block = 0;
  #offset = 0;
  #checksum = 0;

  constructor(blocks: RunBlocks) {
    this.#blocks = blocks;
    this.bytes = blocks.ends.at(-1) ?? 0;
  }

  /** Takes the next bytes. Throws `Corruption`. */
  verify(piece: Uint8Array): void {
    const { ends, checksums } = this.#blocks;
    for (let at = 0; at < piece.length && this.#offset < this.bytes;) {
      const end = ends[this.#block] as number;
      const part = piece.subarray(at, at + end - this.#offset);
      this.#checksum = crc32(part, this.#checksum);
      this.#offset += part.length;
      at += part.length;
      if (this.#offset < end) return;
      this.isDamaged = this.#checksum !== checksums[this.#block];
      if (this.isDamaged)
        throw new Corruption(`the block at byte ${ends[this.#block - 1] ?? 0} does not match its checksum`);
      this.#block += 1;
      this.#checksum = 0;
    }
  }

  finish(): void {
    if (this.#offset < this.bytes)
      throw new Corruption(`it has ${this.#offset} bytes instead of ${this.bytes}`);
  }
}
