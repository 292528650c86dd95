/** Reads replies from a socket for display, so they keep their types, and numbers keep all their digits. */
import {
  type AggregateType,
  type ChunkCursor,
  RespReader,
  type ScalarType,
  type ValueBuilder,
} from '../../node/lib/redis/resp-reader.ts';

export type Reply =
  | { readonly type: 'null' }
  /** The text holds one byte per character. */
  | { readonly type: ScalarType; readonly text: string }
  /** The items of a map alternate between keys and values. */
  | { readonly type: AggregateType; readonly items: readonly Reply[] };

const TYPED_REPLIES: ValueBuilder<Reply> = {
  nil: { type: 'null' },
  scalar: (type, text) => ({ type, text }),
  aggregate: (type, items) => ({ type, items }),
};

export class ReplyReader {
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #reader = new RespReader(TYPED_REPLIES);
  #cursor: ChunkCursor = { buffer: Buffer.alloc(0), at: 0 };

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Throws if the reply is invalid or the connection ends first. */
  async next(): Promise<Reply> {
    for (;;) {
      const reply = this.#reader.read(this.#cursor);
      if (reply !== undefined) return reply;
      const chunk = await this.#chunks.next();
      if (chunk.done === true) throw new Error('the connection was closed');
      this.#cursor = { buffer: chunk.value, at: 0 };
    }
  }
}
