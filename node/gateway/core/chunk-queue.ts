/** A queue of bytes that copies a chunk only to divide it. */

/** The heap memory of a list node and a string header, which matters if bytes arrive one at a time. */
const CHUNK_OVERHEAD_BYTES = 64;

interface Chunk {
  text: string;
  next: Chunk | undefined;
}

export class ChunkQueue {
  #first: Chunk | undefined;
  #last: Chunk | undefined;
  #chunks = 0;
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get memoryBytes(): number {
    return this.#bytes + this.#chunks * CHUNK_OVERHEAD_BYTES;
  }

  *[Symbol.iterator](): Iterator<string> {
    for (let chunk = this.#first; chunk !== undefined; chunk = chunk.next) yield chunk.text;
  }

  push(text: string): void {
    if (text === '') return;
    const chunk = { text, next: undefined };
    this.#append(chunk, chunk, 1, text.length);
  }

  /** Removes and returns the first chunk, or its first `bytesMax` bytes, which must be at least 1. */
  take(bytesMax: number = this.#bytes): string {
    const chunk = this.#first;
    if (chunk === undefined) return '';
    const { text } = chunk;
    if (text.length > bytesMax) {
      chunk.text = copyOf(text, bytesMax, text.length);
      this.#bytes -= bytesMax;
      return copyOf(text, 0, bytesMax);
    }
    this.#first = chunk.next;
    if (chunk.next === undefined) this.#last = undefined;
    this.#chunks -= 1;
    this.#bytes -= text.length;
    return text;
  }

  /** Removes bytes from the front until at most `bytes` are left. */
  keepLast(bytes: number): void {
    while (this.#bytes > bytes) this.take(this.#bytes - bytes);
  }

  /** Moves everything to the end of `target`. */
  moveTo(target: ChunkQueue): void {
    if (this.#first === undefined || this.#last === undefined) return;
    target.#append(this.#first, this.#last, this.#chunks, this.#bytes);
    this.clear();
  }

  clear(): void {
    this.#first = undefined;
    this.#last = undefined;
    this.#chunks = 0;
    this.#bytes = 0;
  }

  #append(first: Chunk, last: Chunk, chunks: number, bytes: number): void {
    if (this.#last === undefined) this.#first = first;
    else this.#last.next = first;
    this.#last = last;
    this.#chunks += chunks;
    this.#bytes += bytes;
  }
}

/** A slice would keep the whole text in memory, unnoticed by the budget. Joining two parts makes a copy. */
export function copyOf(text: string, start: number, end: number): string {
  return [text.slice(start, end - 1), text.charAt(end - 1)].join('');
}
