/** Reads replies of RESP2 and RESP3 as they were sent, for display: with their types, and numbers with all their digits. */

export type Reply =
  | { readonly type: 'null' }
  /** One character per byte. */
  | {
      readonly type: 'status' | 'error' | 'integer' | 'double' | 'boolean' | 'string' | 'verbatim';
      readonly text: string;
    }
  /** A map has keys and values in turn. */
  | { readonly type: 'array' | 'map' | 'push'; readonly items: readonly Reply[] };

const LINES = new Map(
  Object.entries({
    '+': 'status',
    '-': 'error',
    ':': 'integer',
    '(': 'integer',
    ',': 'double',
    '#': 'boolean',
  } as const),
);
const BLOBS = new Map(Object.entries({ $: 'string', '=': 'verbatim', '!': 'error' } as const));
const AGGREGATES = new Map(Object.entries({ '*': 'array', '~': 'array', '%': 'map', '>': 'push' } as const));

export class ReplyReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #text = '';

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Throws if the connection ends first. */
  async next(): Promise<Reply> {
    while (!this.#text.includes('\r\n')) await this.#receive();
    const head = await this.#take(this.#text.indexOf('\r\n'));
    const [mark, rest] = [head.charAt(0), head.slice(1)];
    const line = LINES.get(mark);
    if (line !== undefined) return { type: line, text: rest };
    const count = Number(rest);
    if (mark === '_' || count < 0) return { type: 'null' };
    const blob = BLOBS.get(mark);
    if (blob !== undefined)
      return { type: blob, text: (await this.#take(count)).slice(blob === 'verbatim' ? 'txt:'.length : 0) };
    const type = AGGREGATES.get(mark);
    if (type === undefined) throw new Error(`a reply begins with ${JSON.stringify(mark)}`);
    const items: Reply[] = [];
    while (items.length < (type === 'map' ? 2 * count : count)) items.push(await this.next());
    return { type, items };
  }

  /** So many bytes, and the end of their line. */
  async #take(length: number): Promise<string> {
    while (this.#text.length < length + 2) await this.#receive();
    const taken = this.#text.slice(0, length);
    this.#text = this.#text.slice(length + 2);
    return taken;
  }

  async #receive(): Promise<void> {
    const next = await this.#chunks.next();
    if (next.done === true) throw new Error('the connection was closed');
    this.#text += next.value.toString('latin1');
  }
}
