/** Computes all rows of an aggregation, in the form in which a cursor stores them. */
import { type ErrorReply, limitError } from '../../../../../lib/redis/reply.ts';
import { orRefuse, refuse } from '../../../declaration/argument-reader.ts';
import type { Keyspace } from '../../../keyspace/keyspace.ts';
import { COST, type Steps } from '../../../work/long-work.ts';
import { CURSOR_BYTES_MAX } from '../limits.ts';
import type { Pipeline } from '../pipeline/pipeline.ts';
import { Page } from './page.ts';
import { encodeRow } from './stored-values.ts';

/** A page reads whole chunks, and each chunk is one change of the index. */
const CHUNK_BYTES = 32 * 1024;

const TOO_LARGE = limitError(
  `ERR the rows of the cursor exceed ${CURSOR_BYTES_MAX} bytes: load fewer fields, or leave out GROUPBY, SORTBY, LIMIT and KNN, without which a cursor stores no rows`,
);

export interface ComputedRows {
  readonly page: Page;
  /** The rows beyond the first page. */
  readonly chunks: readonly string[];
  /** The number that each page reports. */
  readonly total: number;
}

/** `refuseBytes` gets the size of the chunks so far. */
export function* computeRows(
  pipeline: Pipeline,
  pageRows: number,
  refuseBytes: (bytes: number) => ErrorReply | undefined,
): Steps<ComputedRows> {
  const { context } = pipeline;
  const page = new Page(pageRows);
  const chunks: string[] = [];
  let [chunk, chunkBytes, storedBytes, count] = [[] as string[], 0, 0, 0];
  for (const row of pipeline.rows()) {
    if (row === undefined) {
      yield;
      continue;
    }
    count += 1;
    if (!page.isFull) {
      yield* page.addFrom(pipeline, row);
      continue;
    }
    const text = encodeRow((yield* pipeline.read(row)).fields);
    context.spend(COST.lookup + text.length * COST.hashedByte);
    context.hold(text.length);
    storedBytes += text.length;
    if (storedBytes > CURSOR_BYTES_MAX) refuse(TOO_LARGE);
    chunk.push(text);
    chunkBytes += text.length;
    if (chunkBytes < CHUNK_BYTES) continue;
    orRefuse(refuseBytes(storedBytes));
    chunks.push(chunk.join(''));
    [chunk, chunkBytes] = [[], 0];
  }
  if (chunk.length > 0) chunks.push(chunk.join(''));
  return { page, chunks, total: pipeline.rowsBeforeLimit ?? count };
}

/** Returns an error unless the share of the cursors has room for so many bytes. */
export function refuseCursorBytes({ indexes }: Keyspace, bytes: number): ErrorReply | undefined {
  const share = indexes.cursorShare;
  if (bytes <= share.freeBytes) return undefined;
  return limitError(
    `ERR the cursor does not fit into the ${share.freeBytes} free bytes of the ${share.bytes} that all cursors share: read other cursors to their end or delete them with FT.CURSOR DEL, load fewer fields, leave out WITHCURSOR, or give the replicas more memory`,
  );
}
