/** Finds where the replies and pushes in a replica's output end. The output may be divided anywhere. */

/** The longest header that has a length: its type, ten digits and a line break. */
const HEADER_BYTES_MAX = 13;

export class ReplyScanner {
  /** The values that remain of the current reply, including the one that is being read. */
  #missingValues = 0;
  /** What remains of the current bulk string and its line break. */
  #missingBytes = 0;
  /** The beginning of a line that the last text has not completed. */
  #line = '';

  get isBetweenReplies(): boolean {
    return this.#missingValues === 0;
  }

  /** Reads up to the end of the current reply, or of the text. Returns the offset that it has reached. */
  read(text: string, start: number): number {
    let at = start;
    this.#missingValues ||= 1;
    while (this.#missingValues > 0 && at < text.length)
      at = this.#missingBytes > 0 ? this.#readBulk(text, at) : this.#readLine(text, at);
    return at;
  }

  #readBulk(text: string, at: number): number {
    const bytes = Math.min(this.#missingBytes, text.length - at);
    this.#missingBytes -= bytes;
    if (this.#missingBytes === 0) this.#missingValues -= 1;
    return at + bytes;
  }

  #readLine(text: string, at: number): number {
    const end = text.indexOf('\n', at) + 1;
    const line = this.#line + text.slice(at, Math.min(end || text.length, at + HEADER_BYTES_MAX));
    this.#line = end === 0 ? line.slice(0, HEADER_BYTES_MAX) : '';
    if (end === 0) return text.length;
    const type = line[0];
    const isBulk = type === '$' || type === '=' || type === '!';
    const valuesEach = type === '*' || type === '>' || type === '~' ? 1 : type === '%' ? 2 : 0;
    const size = isBulk || valuesEach > 0 ? Number.parseInt(line.slice(1), 10) : -1;
    if (isBulk && size >= 0) this.#missingBytes = size + 2;
    else this.#missingValues += valuesEach * Math.max(0, size) - 1;
    return end;
  }
}

/** Returns the end of the complete value that begins at `start`. */
export function endOfValue(text: string, start: number): number {
  return new ReplyScanner().read(text, start);
}

export function endOfLine(text: string, start: number): number {
  return text.indexOf('\n', start) + 1 || text.length;
}

/** Returns the integer at `start`, or the length in the header there. */
export function numberAt(text: string, start: number): number {
  return Number(text.slice(start + 1, endOfLine(text, start)));
}
