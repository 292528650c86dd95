/**
 * Gives out the ids of records, and knows where the record of each lies: the number of its slab, and the unit at which it begins there.
 *
 * Ids lie in chunks. A full-size chunk has an entry for each of its ids, and links the free ones. Records keep their ids, so deletes leave
 * holes all over: a chunk that has thinned out is packed, and then has entries only for the ids that a bitmap names. It is unpacked when no
 * other chunk has a free id.
 */

const CHUNK_SHIFT = 11;
/** Packing or unpacking so many takes some microseconds. */
const CHUNK_IDS = 1 << CHUNK_SHIFT;
/** An entry is the number of the slab, counted from 1, and the unit; of a free id 0, and the next free one of the chunk. */
const FULL_SIZE_WORDS = CHUNK_IDS * 2;

/** A packed chunk begins with two words for each 32 ids: their bits, and where their entries begin. This entry stands for all other ids. */
const FREE_ENTRY = (CHUNK_IDS / 32) * 2;
const FIRST_ENTRY = FREE_ENTRY + 2;
/** Stands for each chunk without records. */
const EMPTY_CHUNK = new Int32Array(FIRST_ENTRY);

/** A chunk is packed when this share of its entries is free … */
const FREE_SHARE = 6;
/** … and so many at least, or all: less is not worth new memory. */
const FREE_ENTRIES_MIN = 16;

const NONE = -1;

export class RecordAddresses {
  /** See `slabOf`. */
  unit = 0;
  readonly #chunks: Int32Array[] = [];
  /** Of each chunk, how many of its ids are taken; of a full-size one, its first free id. */
  readonly #counts: number[] = [];
  readonly #firstFree: number[] = [];
  /** Gives out ids until it has none left, and is not packed meanwhile: so no chunk is packed and unpacked by turns. */
  #filling = NONE;
  /** The other chunks with free ids. Some of the first may have been packed since. */
  readonly #withHoles: number[] = [];
  readonly #packed: number[] = [];
  #bytes = 0;

  /** All memory that is taken. */
  get bytes(): number {
    return this.#bytes;
  }

  /** −1 for an id that is free. Sets `unit`, too. */
  slabOf(id: number): number {
    const chunk = this.#chunks[id >>> CHUNK_SHIFT] as Int32Array;
    const entry = entryOf(chunk, id);
    this.unit = chunk[entry + 1] as number;
    return (chunk[entry] as number) - 1;
  }

  /** The id must be taken. */
  set(id: number, slab: number, unit: number): void {
    const chunk = this.#chunks[id >>> CHUNK_SHIFT] as Int32Array;
    const entry = entryOf(chunk, id);
    chunk[entry] = slab + 1;
    chunk[entry + 1] = unit;
  }

  /** Its address must be set before any id is freed. */
  take(): number {
    if (this.#filling === NONE) this.#filling = this.#chooseChunk();
    const number = this.#filling;
    const id = this.#firstFree[number] as number;
    const next = (this.#chunks[number] as Int32Array)[(id & (CHUNK_IDS - 1)) * 2 + 1] as number;
    this.#firstFree[number] = next;
    this.#counts[number] = (this.#counts[number] as number) + 1;
    if (next === NONE) this.#filling = NONE;
    return id;
  }

  free(id: number): void {
    const number = id >>> CHUNK_SHIFT;
    const chunk = this.#chunks[number] as Int32Array;
    const count = (this.#counts[number] as number) - 1;
    this.#counts[number] = count;
    this.set(id, NONE, this.#firstFree[number] as number);
    this.#firstFree[number] = id;
    if (number === this.#filling) return;
    if (count === CHUNK_IDS - 1) this.#withHoles.push(number);
    const entries = chunk.length === FULL_SIZE_WORDS ? CHUNK_IDS : (chunk.length - FIRST_ENTRY) / 2;
    if (count > 0 && entries - count < Math.max(FREE_ENTRIES_MIN, entries / FREE_SHARE)) return;
    if (chunk.length === FULL_SIZE_WORDS) this.#packed.push(number);
    this.#replace(number, count === 0 ? EMPTY_CHUNK : pack(chunk, count));
  }

  #chooseChunk(): number {
    for (let number = this.#withHoles.pop(); number !== undefined; number = this.#withHoles.pop()) {
      if (this.#chunks[number]?.length === FULL_SIZE_WORDS) return number;
    }
    const number = this.#packed.pop() ?? this.#chunks.length;
    this.#unpack(number);
    return number;
  }

  /** Or makes a new one. */
  #unpack(number: number): void {
    const packed = this.#chunks[number] ?? EMPTY_CHUNK;
    const chunk = new Int32Array(FULL_SIZE_WORDS);
    let firstFree = NONE;
    for (let offset = CHUNK_IDS - 1; offset >= 0; offset -= 1) {
      const entry = packedEntryOf(packed, offset);
      chunk[offset * 2] = packed[entry] as number;
      chunk[offset * 2 + 1] = packed[entry] === 0 ? firstFree : (packed[entry + 1] as number);
      if (packed[entry] === 0) firstFree = number * CHUNK_IDS + offset;
    }
    this.#replace(number, chunk);
    this.#counts[number] ??= 0;
    this.#firstFree[number] = firstFree;
  }

  #replace(number: number, chunk: Int32Array): void {
    this.#bytes += bytesOf(chunk) - bytesOf(this.#chunks[number] ?? EMPTY_CHUNK);
    this.#chunks[number] = chunk;
  }
}

function bytesOf(chunk: Int32Array): number {
  return chunk === EMPTY_CHUNK ? 0 : chunk.byteLength;
}

function entryOf(chunk: Int32Array, id: number): number {
  const offset = id & (CHUNK_IDS - 1);
  return chunk.length === FULL_SIZE_WORDS ? offset * 2 : packedEntryOf(chunk, offset);
}

function packedEntryOf(chunk: Int32Array, offset: number): number {
  const head = (offset >>> 5) * 2;
  const bits = chunk[head] as number;
  if ((bits & (1 << offset)) === 0) return FREE_ENTRY;
  return (chunk[head + 1] as number) + countBits(bits & ~(-1 << offset)) * 2;
}

/** The chunk may be packed already. `count` of its ids are taken. */
function pack(chunk: Int32Array, count: number): Int32Array {
  const packed = new Int32Array(FIRST_ENTRY + count * 2);
  const isFullSize = chunk.length === FULL_SIZE_WORDS;
  let from = isFullSize ? 0 : FIRST_ENTRY;
  let to = FIRST_ENTRY;
  for (let head = 0; head < FREE_ENTRY; head += 2) {
    packed[head + 1] = to;
    for (let left = isFullSize ? -1 : (chunk[head] as number); left !== 0; left &= left - 1, from += 2) {
      if (chunk[from] === 0) continue;
      packed[head] = (packed[head] as number) | (left & -left);
      packed[to] = chunk[from] as number;
      packed[to + 1] = chunk[from + 1] as number;
      to += 2;
    }
  }
  return packed;
}

function countBits(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x5555_5555)) | 0;
  const nibbles = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}
