/**
 * A long string, stored as a sequence of pieces in the same pages as the elements of large collections. Open
 * views, paused reads and the undo journal therefore copy only the pieces that change, and a snapshot writes
 * the string a few pieces at a time. Every piece but the last is full, so an offset identifies its piece.
 */
import assert from 'node:assert/strict';
import { type ElementPlaces, elementPlaces, placesValue } from '../../pages/collection-value.ts';
import type { Sequence, SequenceRoot } from '../../pages/sequence.ts';

/**
 * A piece and its length prefix fill one leaf of a sequence. Snapshots contain the pieces, so the size may
 * change only with the cluster version.
 */
export const PIECE_BYTES = 4094;

const ZEROS = '\0'.repeat(PIECE_BYTES);

/**
 * Ranges up to this size are assembled in one buffer, because a new one for each would load the collector.
 */
const SCRATCH_BYTES = 1024 * 1024;
let scratch: Buffer | undefined;

/** Where the pieces of a string are. */
export interface PiecesPlace {
  readonly root: SequenceRoot;
  readonly length: number;
}

/** Decodes the value of a record whose stored type is `pieces`. */
export function piecesPlace(storedValue: string): PiecesPlace {
  const { roots, bytes } = elementPlaces(storedValue) as ElementPlaces;
  return { root: roots[0] as SequenceRoot, length: bytes };
}

export function storedValueOf({ root, length }: PiecesPlace): string {
  return placesValue({ bytes: length, roots: [root], own: '' });
}

export class StringPieces {
  readonly #sequence: Sequence;
  #length: number;

  constructor(sequence: Sequence, length: number) {
    this.#sequence = sequence;
    this.#length = length;
  }

  get place(): PiecesPlace {
    return { root: this.#sequence.root, length: this.#length };
  }

  /** Returns the bytes in the range [start, end), which must lie within the string. */
  read(start: number, end: number): string {
    const length = end - start;
    if (length === 0) return '';
    if ((start % PIECE_BYTES) + length <= PIECE_BYTES) return this.#partAt(start, end);
    if (length > SCRATCH_BYTES) return this.toBuffer(start, end).latin1Slice();
    scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES);
    return this.#copyTo(scratch, start, end).latin1Slice(0, length);
  }

  /** Like `read`, but returns a new buffer. */
  toBuffer(start: number, end: number): Buffer {
    return this.#copyTo(Buffer.allocUnsafe(end - start), start, end);
  }

  #copyTo(bytes: Buffer, start: number, end: number): Buffer {
    for (let at = start; at < end;) at += bytes.latin1Write(this.#partAt(at, end), at - start);
    return bytes;
  }

  /** Overwrites or extends the string. `offset` must not lie beyond its end. */
  write(offset: number, text: string): void {
    const sequence = this.#sequence;
    for (let done = 0; done < text.length;) {
      const index = Math.floor((offset + done) / PIECE_BYTES);
      const start = offset + done - index * PIECE_BYTES;
      const part = text.slice(done, done + PIECE_BYTES - start);
      if (index === sequence.length) sequence.insert(index, part);
      else if (part.length === PIECE_BYTES) sequence.replace(index, part);
      else {
        const piece = sequence.get(index);
        sequence.replace(index, piece.slice(0, start) + part + piece.slice(start + part.length));
      }
      done += part.length;
    }
    this.#length = Math.max(this.#length, offset + text.length);
  }

  append(text: string): void {
    this.write(this.#length, text);
  }

  /** Appends zeros until the string has at least this length. */
  padTo(length: number): void {
    while (this.#length < length)
      this.append(
        ZEROS.slice(0, Math.min(length - this.#length, PIECE_BYTES - (this.#length % PIECE_BYTES))),
      );
  }

  /** Returns the bytes from `start` to `end` or to the end of the piece, whichever comes first. */
  #partAt(start: number, end: number): string {
    const index = Math.floor(start / PIECE_BYTES);
    const first = index * PIECE_BYTES;
    const part = this.#sequence.get(index).slice(start - first, end - first);
    assert(part !== '', 'pieces-are-full: the pieces of a string hold all of its bytes');
    return part;
  }
}
