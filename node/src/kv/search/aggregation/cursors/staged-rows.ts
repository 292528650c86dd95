/**
 * Computing the rows of a cursor may take seconds, and no other write runs beside an entry of the log. The
 * client's replica therefore computes them in a read, and the log only stores them:
 *
 *     prepareCursor (a read) ──► stageRows, stageRows, … ──► openCursor
 *
 * The rows do not travel as one large request, for which the store would evict keys.
 */
import type { ErrorReply, Reply } from '../../../../../lib/redis/reply.ts';
import { orRefuse } from '../../../declaration/argument-reader.ts';
import type { Keyspace } from '../../../keyspace/keyspace.ts';
import type { Steps } from '../../../work/long-work.ts';
import type { Pipeline } from '../pipeline/pipeline.ts';
import type { CursorOptions } from '../planning/request-parser.ts';
import { computeRows, refuseCursorBytes } from './computed-rows.ts';

/** An entry with so many bytes of rows applies in about a millisecond. */
const PIECE_BYTES = 256 * 1024;

/** The last arguments of `openCursor`, and the chunks of all rows. */
export type PreparedRows = [options: string[], chunks: string[]];

/**
 * Returns `PreparedRows`, or the client's reply if one page holds all rows. Null means that the request must
 * run in the log.
 */
export function* prepareRows(keyspace: Keyspace, pipeline: Pipeline, options: CursorOptions): Steps {
  const refuseBytes = (bytes: number): ErrorReply | undefined => refuseCursorBytes(keyspace, bytes);
  const { page, chunks, total } = yield* computeRows(pipeline, options.count, refuseBytes);
  if (chunks.length === 0) return page.reply(0, total);
  const all = [page.toChunk(), ...chunks];
  orRefuse(refuseBytes(all.reduce((sum, chunk) => sum + chunk.length, 0)));
  if (!keyspace.rules.hasCursorShare) return null;
  return [[options.count, options.idleMs, total].map(String), all] satisfies PreparedRows;
}

export function isPreparedRows(reply: Reply): reply is PreparedRows {
  return Array.isArray(reply) && Array.isArray(reply[1]);
}

/** Yields the last arguments of each `stageRows`: the rest of the last chunk, and further chunks. */
export function* piecesOf(chunks: readonly string[]): Generator<string[], void> {
  let piece = [''];
  let room = PIECE_BYTES;
  for (const chunk of chunks) {
    let end = Math.min(chunk.length, room);
    piece.push(chunk.slice(0, end));
    room -= end;
    while (room === 0) {
      yield piece;
      const rest = chunk.slice(end, end + PIECE_BYTES);
      [piece, room, end] = [[rest], PIECE_BYTES - rest.length, end + rest.length];
    }
  }
  if (room < PIECE_BYTES) yield piece;
}
