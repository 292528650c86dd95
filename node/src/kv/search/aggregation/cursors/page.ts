/** The rows that one request returns from a cursor. */
import type { Reply } from '../../../../../lib/redis/reply.ts';
import type { Steps } from '../../../work/long-work.ts';
import { PAGE_BYTES_MAX } from '../limits.ts';
import { wholeReply } from '../pipeline/aggregate-reply.ts';
import type { Fields } from '../pipeline/document-reader.ts';
import type { Pipeline } from '../pipeline/pipeline.ts';
import type { PipelineRow } from '../pipeline/rows.ts';
import { encodeRow, encodeValue } from './stored-values.ts';

/** What a row adds to a reply apart from its fields, in RESP3. */
const ROW_OVERHEAD_BYTES = 48;

export class Page {
  readonly #rows: Fields[] = [];
  readonly #count: number;
  #bytes = 0;

  constructor(count: number) {
    this.#count = count;
  }

  get isFull(): boolean {
    return this.#rows.length >= this.#count || this.#bytes >= PAGE_BYTES_MAX;
  }

  add(fields: Fields, encodedBytes: number): void {
    this.#rows.push(fields);
    this.#bytes += ROW_OVERHEAD_BYTES + encodedBytes;
  }

  *addFrom(pipeline: Pipeline, row: PipelineRow): Steps<void> {
    const { fields, bytes } = yield* pipeline.read(row);
    pipeline.context.hold(bytes);
    this.add(fields, encodeValue(fields).length);
  }

  /** Returns the rows in the form in which a cursor stores them. */
  toChunk(): string {
    return this.#rows.map(encodeRow).join('');
  }

  /** The id 0 says that no rows remain. */
  reply(id: number, total = this.#rows.length): Reply {
    return [wholeReply(total, this.#rows), id];
  }
}
