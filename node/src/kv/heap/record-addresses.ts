/**
 * Allocates record ids, and maps each id to an address: a slab number and a unit within that slab. For a
 * cold page, these two words are a place and a position instead (`cold/run.ts`).
 *
 * Ids are grouped in chunks. A full-size chunk has an entry for each of its ids, and links the free ones.
 * Records keep their ids, so deletions leave scattered holes. A sparse chunk is therefore packed, and then
 * has entries only for the ids in a bitmap. It is unpacked when no other chunk has a free id.
 */

const CHUNK_SHIFT = 11;
/** Packing or unpacking this many ids takes a few microseconds. */
const CHUNK_IDS = 1 << CHUNK_SHIFT;
/** An entry holds the slab number plus 1 and the unit. For a free id, it holds 0 and the next free id. */
const FULL_SIZE_WORDS = CHUNK_IDS * 2;

/**
 * A packed chunk starts with two words per 32 ids: their bitmap and the offset of their entries. The entry at
 * this offset is shared by all ids that are not in the bitmap.
 */
const FREE_ENTRY = (CHUNK_IDS / 32) * 2;
const FIRST_ENTRY = FREE_ENTRY + 2;
/** The placeholder for a chunk without records. */
const EMPTY_CHUNK = new Int32Array(FIRST_ENTRY);

/** A chunk is packed when one in this many of its entries is free. */
const FREE_SHARE = 6;
/** Packing also requires that this many entries, or all, are free. Fewer do not justify an allocation. */
const FREE_ENTRIES_MIN = 16;

const NONE = -1;

export class RecordAddresses {
  /** See `slabOf`. */
  unit = 0;
  readonly #chunks: Int32Array[] = [];
  /** For each chunk, the number of ids in use and, if it is full-size, its first free id. */
  readonly #counts: number[] = [];
  readonly #firstFree: number[] = [];
  /** The chunk that supplies ids until it is full. It is not packed meanwhile, which prevents thrashing. */
  #filling = NONE;
  /** The other chunks with free ids. Some chunks in `#withHoles` may have been packed since. */
  readonly #withHoles: number[] = [];
  readonly #packed: number[] = [];
  #bytes = 0;

  /** The total allocated memory. */
  get bytes(): number {
    return this.#bytes;
  }

  /** All ids are below this number. */
  get idLimit(): number {
    return this.#chunks.length * CHUNK_IDS;
  }

  /** Returns the slab number, or −1 for a free id. Also sets `unit`. */
  slabOf(id: number): number {
    const chunk = this.#chunks[id >>> CHUNK_SHIFT] as Int32Array;
    const entry = entryOf(chunk, id);
    this.unit = chunk[entry + 1] as number;
    return (chunk[entry] as number) - 1;
  }

  /**
   * Writes the slab number and the unit of each id that is not negative into `addresses`, and returns how
   * many words that took. The loop is short, so that its cache misses overlap.
   */
  resolveAll(ids: Int32Array, count: number, addresses: Int32Array): number {
    const chunks = this.#chunks;
    let end = 0;
    for (let index = 0; index < count; index += 1) {
      const id = ids[index] as number;
      if (id < 0) continue;
      const chunk = chunks[id >>> CHUNK_SHIFT] as Int32Array;
      const entry = entryOf(chunk, id);
      addresses[end] = (chunk[entry] as number) - 1;
      addresses[end + 1] = chunk[entry + 1] as number;
      end += 2;
    }
    return end;
  }

  /** The ID must be allocated. */
  set(id: number, slab: number, unit: number): void {
    const chunk = this.#chunks[id >>> CHUNK_SHIFT] as Int32Array;
    const entry = entryOf(chunk, id);
    chunk[entry] = slab + 1;
    chunk[entry + 1] = unit;
  }

  /** Allocates an id. The caller must set its address before any id is freed. */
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

  /** Unpacks a chunk, or creates it if it does not exist. */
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

/** The chunk may already be packed. `count` of its IDs are allocated. */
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
