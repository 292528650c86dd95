/** Holds bytes in buffers outside of V8's heap. A million short texts take a few thousand buffers. */
import { flattened } from '../../../kv/lua/shared-strings.ts';

/** The size of one read or write of a socket. */
const PIECE_BYTES = 64 * 1024;
/** V8 needs an object for each text that is appended to another, until it has copied them into one. */
const APPENDED_TEXTS_MAX = 128;

export class ByteQueue {
  #pieces: Buffer[] = [];
  /** The beginning of the next piece. */
  #pending = '';
  #appended = 0;
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** `text` has one character per byte. */
  add(text: string): void {
    this.#bytes += text.length;
    this.#pending += flattened(text);
    this.#appended = (this.#appended + 1) % APPENDED_TEXTS_MAX;
    if (this.#pending.length >= PIECE_BYTES) this.#seal();
    else if (this.#appended === 0) this.#pending = flattened(this.#pending);
  }

  clear(): void {
    this.#pieces = [];
    this.#pending = '';
    this.#bytes = 0;
  }

  /** The oldest piece; undefined when nothing is left. */
  take(): Buffer | undefined {
    if (this.#pieces.length === 0 && this.#pending !== '') this.#seal();
    const piece = this.#pieces.shift();
    if (piece !== undefined) this.#bytes -= piece.length;
    return piece;
  }

  #seal(): void {
    this.#pieces.push(Buffer.from(this.#pending, 'latin1'));
    this.#pending = '';
  }
}
