/**
 * The contents of a simulated file: what a reader sees now, and what would survive a power failure. A disk
 * writes each sector (512 bytes) atomically. For each sector that was written since the last sync, the old
 * content is kept, because a crash may restore it.
 */
import { bytesOf } from '../../src/codec/bytes.ts';
import { isZero } from '../../src/storage/files/zeros.ts';
import type { Random } from '../random.ts';

export const SECTOR_BYTES = 512;

export class Inode {
  /** Longer than the file; zero beyond `#size`. */
  #data = new Uint8Array(SECTOR_BYTES);
  #size = 0;
  #durableSize = 0;
  /** The durable content of each unsynced sector. Undefined means zeros. */
  #unsynced = new Map<number, Uint8Array | undefined>();
  /**
   * The sectors that were dirty when a sync failed. The kernel then marks those pages as clean: readers see
   * them, later syncs succeed without writing them, and they become durable only if they are written again.
   */
  #forgotten = new Map<number, Uint8Array | undefined>();
  /** A bit that reads as flipped. It is not part of the data, so no copy of the file has it. */
  #rot: { readonly offset: number; readonly mask: number } | undefined;

  get isRotten(): boolean {
    return this.#rot !== undefined;
  }

  get size(): number {
    return this.#size;
  }

  get unsyncedBytes(): number {
    return this.#unsynced.size * SECTOR_BYTES;
  }

  read(offset: number, length: number): Uint8Array {
    const bytes = this.#data.slice(offset, Math.min(offset + length, this.#size));
    const at = (this.#rot?.offset ?? -1) - offset;
    if (this.#rot !== undefined && at >= 0 && at < bytes.length)
      bytes[at] = (bytes[at] ?? 0) ^ this.#rot.mask;
    return bytes;
  }

  /** Makes one bit of the file's data read as flipped until `heal`. Returns false if it has no data. */
  rot(random: Random): boolean {
    const last = this.#data.findLastIndex(Boolean);
    if (last >= 0) this.#rot = { offset: random.integer(0, last), mask: 1 << random.integer(0, 7) };
    return last >= 0;
  }

  heal(): void {
    this.#rot = undefined;
  }

  /** Replaces everything from `offset` on, durably. */
  loseEnd(offset: number, rest: 'zeros' | 'nothing'): void {
    this.#data.fill(0, offset);
    if (rest === 'nothing') this.#size = offset;
    this.#forgotten.clear();
    this.sync();
  }

  holdsZeros(offset: number, length: number): boolean {
    return isZero(this.#data, offset, Math.min(offset + length, this.#size));
  }

  /** Writes the first `bytesMax` bytes of the chunks, one chunk after the other. */
  write(offset: number, chunks: readonly Uint8Array[], bytesMax: number): void {
    const end = offset + Math.min(bytesMax, bytesOf(chunks));
    if (end === offset) return;
    this.#reserve(end);
    // Bytes that a write skips become part of the file too.
    const first = Math.floor(Math.min(offset, this.#size) / SECTOR_BYTES);
    for (let sector = first; sector * SECTOR_BYTES < end; sector += 1) this.#remember(sector);
    let at = offset;
    for (const chunk of chunks) {
      const part = at + chunk.length <= end ? chunk : chunk.subarray(0, end - at);
      this.#data.set(part, at);
      at += part.length;
    }
    this.#size = Math.max(this.#size, end);
  }

  sync(): void {
    this.#unsynced.clear();
    this.#durableSize = this.#size;
  }

  failSync(): void {
    for (const [sector, old] of this.#unsynced) this.#forgotten.set(sector, old);
    this.#unsynced.clear();
  }

  /** Simulates a power failure, in which each unsynced sector may or may not have reached the disk. */
  losePower(random: Random): void {
    const keepProbability = random.pick([0, 0.5, 1, random.next()]);
    const written = this.#size;
    let end = this.#durableSize;
    for (const [sector, old] of [...this.#forgotten, ...this.#unsynced]) {
      const start = sector * SECTOR_BYTES;
      if (random.chance(keepProbability)) end = Math.max(end, Math.min(start + SECTOR_BYTES, written));
      else if (old === undefined) this.#data.fill(0, start, start + SECTOR_BYTES);
      else this.#data.set(old, start);
    }
    // Some file systems write the new length before the data, so the lost data reads as zeros.
    if (random.chance(0.5)) end = written;
    this.#data.fill(0, end, written);
    this.#size = end;
    this.#durableSize = end;
    this.#unsynced.clear();
    this.#forgotten.clear();
  }

  /** Returns a copy with only the content that is certain to be on disk. */
  durableCopy(): Inode {
    const copy = new Inode();
    copy.write(0, [this.#data.subarray(0, this.#durableSize)], Infinity);
    for (const [sector, old] of [...this.#forgotten, ...this.#unsynced]) {
      const start = sector * SECTOR_BYTES;
      if (start >= copy.#size) continue;
      if (old === undefined) copy.#data.fill(0, start, start + SECTOR_BYTES);
      else copy.#data.set(old, start);
    }
    copy.#data.fill(0, copy.#size);
    copy.sync();
    return copy;
  }

  /** Flips one bit of a synced byte; false when that byte is not there or not synced. */
  flipBit(offset: number, bit: number): boolean {
    const sector = Math.floor(offset / SECTOR_BYTES);
    if (this.#unsynced.has(sector) || this.#forgotten.has(sector)) return false;
    if (offset >= this.#durableSize) return false;
    this.#data[offset] = (this.#data[offset] ?? 0) ^ (1 << bit);
    return true;
  }

  #remember(sector: number): void {
    if (this.#unsynced.has(sector)) return;
    if (this.#forgotten.has(sector)) {
      this.#unsynced.set(sector, this.#forgotten.get(sector));
      this.#forgotten.delete(sector);
      return;
    }
    const start = sector * SECTOR_BYTES;
    // A `Buffer` of this size comes from a pool, which is much cheaper than `slice`.
    const old =
      start < this.#durableSize ? Buffer.from(this.#data.subarray(start, start + SECTOR_BYTES)) : undefined;
    this.#unsynced.set(sector, old);
  }

  #reserve(end: number): void {
    if (end <= this.#data.length) return;
    const sectors = Math.ceil(Math.max(end, this.#data.length * 1.5) / SECTOR_BYTES);
    const grown = new Uint8Array(sectors * SECTOR_BYTES);
    grown.set(this.#data);
    this.#data = grown;
  }
}
