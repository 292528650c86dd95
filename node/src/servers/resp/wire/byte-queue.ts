/** Holds bytes in buffers outside of V8's heap. A million short texts take a few thousand buffers. */

/** The size of one read or write of a socket. */
const PIECE_BYTES = 64 * 1024;

export class ByteQueue {
  #pieces: Buffer[] = [];
  /** The beginning of the next piece. */
  #pending = '';
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** `text` has one character per byte. */
  add(text: string): void {
    this.#bytes += text.length;
    this.#pending += text;
    if (this.#pending.length >= PIECE_BYTES) this.#seal();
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
