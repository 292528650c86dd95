/** A buffer of records. See `RecordHeap`, and `record-layout.ts` for the records. */

/** Records are aligned to units of 8 bytes. */
export const UNIT = 8;

let lastSerial = 0;

export class Slab {
  readonly memory: ArrayBuffer;
  readonly bytes: Buffer;
  readonly view: DataView;
  readonly numbers: Float64Array;
  readonly words: Int32Array;
  readonly halves: Uint16Array;
  readonly units: number;
  /** Whether the slab was allocated for a single record. */
  readonly isOwn: boolean;
  /** Orders the slabs of all heaps by the time at which they were last taken into use. See also `Gap`. */
  serial = 0;
  /** The unit at which the next record is written. */
  end = 0;
  /** The units that live records occupy. */
  live = 0;
  /** The part of `live` that can be trimmed (see `roomOf`). It is not counted in a single-record slab. */
  room = 0;
  /** Whether the slab is so old that its records go to disk unless they are used. */
  isCooling = false;
  /** Whether its records are going to disk now. */
  isLeaving = false;
  /** Whether it holds records that have nothing left to move to disk. */
  isSettled = false;

  constructor(units: number, isOwn: boolean) {
    const memory = new ArrayBuffer(units * UNIT);
    this.memory = memory;
    this.bytes = Buffer.from(memory);
    this.view = new DataView(memory);
    this.numbers = new Float64Array(memory);
    this.words = new Int32Array(memory);
    this.halves = new Uint16Array(memory);
    this.units = units;
    this.isOwn = isOwn;
  }

  static ofBytes(bytes: number): Slab {
    return new Slab(Math.ceil(bytes / UNIT), true);
  }

  beginUse(): void {
    this.serial = lastSerial += 1;
  }

  endUse(): void {
    this.end = 0;
    this.isCooling = this.isLeaving = this.isSettled = false;
  }

  /** Copying from this view takes half as long as `Buffer.copy` or `subarray`. */
  range(start: number, length: number): Uint8Array {
    return new Uint8Array(this.memory, start, length);
  }
}
