/** Reads and changes single bytes of a string, and stores all changes as one. It copies only nearby bytes. */
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace, StringPatch } from '../../keyspace/keyspace.ts';

/**
 * A block is large enough for neighboring bit fields to share it, and small enough that a watch keeps few old
 * bytes for each changed block.
 */
const BLOCK_BYTES = 128;

interface Block {
  readonly bytes: Buffer;
  isChanged: boolean;
}

export class StringEditor {
  readonly #keyspace: Keyspace;
  readonly #key: string;
  readonly #record: KeyRecord | undefined;
  /** The blocks that have been read, by their offsets. */
  readonly #blocks = new Map<number, Block>();

  /** An absent key is an empty string. */
  constructor(keyspace: Keyspace, key: string, record: KeyRecord | undefined) {
    this.#keyspace = keyspace;
    this.#key = key;
    this.#record = record;
  }

  /** The bytes beyond the end of the string are 0. */
  get(position: number): number {
    return this.#blockOf(position).bytes[position % BLOCK_BYTES] as number;
  }

  set(position: number, byte: number): void {
    const block = this.#blockOf(position);
    block.isChanged ||= block.bytes[position % BLOCK_BYTES] !== byte;
    block.bytes[position % BLOCK_BYTES] = byte;
  }

  /** `length` must cover the present string and every changed byte. This is the last call on the editor. */
  save(length: number): void {
    const patches: StringPatch[] = [];
    for (const [offset, { bytes, isChanged }] of [...this.#blocks].toSorted(
      ([one], [other]) => one - other,
    )) {
      if (!isChanged) continue;
      const text = bytes.latin1Slice(0, Math.min(BLOCK_BYTES, length - offset));
      const last = patches.at(-1);
      if (last === undefined || last.offset + last.text.length < offset) patches.push({ offset, text });
      else patches[patches.length - 1] = { offset: last.offset, text: last.text + text };
    }
    this.#keyspace.strings.patch(this.#key, this.#record, patches, length);
  }

  #blockOf(position: number): Block {
    const offset = position - (position % BLOCK_BYTES);
    const known = this.#blocks.get(offset);
    if (known !== undefined) return known;
    const record = this.#record;
    const block = { bytes: Buffer.allocUnsafe(BLOCK_BYTES).fill(0), isChanged: false };
    if (record !== undefined && offset < record.valueBytes) {
      const end = Math.min(record.valueBytes, offset + BLOCK_BYTES);
      block.bytes.latin1Write(this.#keyspace.strings.read(record, offset, end));
    }
    this.#blocks.set(offset, block);
    return block;
  }
}
