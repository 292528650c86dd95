/**
 * Opens and reads cursors. Both run on every replica, and change the table of cursors only after everything
 * that can fail or pause.
 */
import { ErrorReply, limitError, type Reply } from '../../../../../lib/redis/reply.ts';
import { orRefuse, refuse } from '../../../declaration/argument-reader.ts';
import type { Context } from '../../../declaration/command.ts';
import type { StoredIndex } from '../../../keyspace/index-storage.ts';
import type { Keyspace } from '../../../keyspace/keyspace.ts';
import { endIn, EntryReader } from '../../../pages/entry-text.ts';
import { HEAP_BYTES } from '../../../work/budgets.ts';
import { CommandAllowance, Effort } from '../../../work/effort.ts';
import { COST, COST_OF_WORK, type Steps } from '../../../work/long-work.ts';
import { requireAtMost } from '../../language/refusals.ts';
import { documentId } from '../../storage/entries.ts';
import { Row } from '../../storage/row.ts';
import { CURSOR_BYTES_MAX, CURSORS_MAX } from '../limits.ts';
import type { Fields } from '../pipeline/document-reader.ts';
import type { DocumentRange } from '../pipeline/matching-rows.ts';
import type { Pipeline } from '../pipeline/pipeline.ts';
import type { CursorOptions } from '../planning/request-parser.ts';
import { computeRows, refuseCursorBytes } from './computed-rows.ts';
import { type Cursor, CursorTable, type Progress } from './cursor-table.ts';
import { Page } from './page.ts';
import { decodeValue, encodeValue } from './stored-values.ts';

/** The cost of looking a cursor up, and of changing its entries apart from their bytes. */
const TABLE_COST = 4 * COST_OF_WORK;

/** Other writes wait for a page, so one that finds few rows ends early. */
const PAGE_STEPS_MAX = 64;

/** A sender that stays silent for this long has failed. Its rows take room from other cursors until then. */
const STAGED_IDLE_MS = 10_000;

const ROWS_LOST = new ErrorReply(
  'ERR the cursor was not opened, because its index was dropped or the cluster has paused: repeat FT.AGGREGATE',
);

export type PositionCursor = Extract<Cursor, { kind: 'position' }>;
export type RowsCursor = Extract<Cursor, { kind: 'rows' }>;

/** One request on the cursors of an index. */
export class CursorRequest {
  readonly #keyspace: Keyspace;
  readonly #table: CursorTable;
  readonly #nowMs: number;
  readonly #random: number;

  constructor(keyspace: Keyspace, stored: StoredIndex, { nowMs, random }: Context) {
    this.#keyspace = keyspace;
    this.#table = new CursorTable(keyspace.indexes, stored);
    this.#nowMs = nowMs;
    this.#random = random;
    keyspace.chargeWork(TABLE_COST / COST_OF_WORK);
  }

  find(id: number): PositionCursor | RowsCursor | undefined {
    const cursor = this.#table.find(id, this.#nowMs);
    return cursor?.kind === 'staged' ? undefined : cursor;
  }

  /** Returns the arguments of `FT.AGGREGATE` after the name of the index. */
  argumentsOf({ id }: PositionCursor): readonly string[] {
    const chunk = this.#table.chunk(id, 0);
    this.#keyspace.chargeWork((chunk.length * COST.hashedByte) / COST_OF_WORK);
    return decodeValue(chunk) as readonly string[];
  }

  /** For an aggregation whose rows each follow from one document. */
  *openAtPosition(
    pipeline: Pipeline,
    options: CursorOptions,
    args: readonly string[],
    dialect: number,
  ): Steps {
    const { rows } = pipeline.context.index;
    const [lastRow = ''] = rows.within({ from: Math.max(0, rows.length - 1), to: rows.length });
    const last = new Row(lastRow).document;
    const page = new Page(options.count);
    const after = yield* fill(page, pipeline, { after: '', last, count: options.count });
    if (after === undefined) return page.reply(0);
    const request = encodeValue(args);
    requireAtMost(request.length, CURSOR_BYTES_MAX, 'bytes in the request of a cursor');
    return page.reply(
      this.#add(pipeline.context, options, { kind: 'position', after, last, dialect }, [request]),
    );
  }

  *readFromPosition(cursor: PositionCursor, pipeline: Pipeline, options: CursorOptions): Steps {
    const page = new Page(options.count);
    const after = yield* fill(page, pipeline, { ...cursor, count: options.count });
    pipeline.context.settle();
    return page.reply(
      this.#advance(cursor, after === undefined ? undefined : { ...cursor, ...options, after }),
    );
  }

  /** For any aggregation. It computes all rows, and stores those beyond the first page. */
  *openWithRows(pipeline: Pipeline, options: CursorOptions): Steps {
    const { context } = pipeline;
    const { page, chunks, total } = yield* computeRows(pipeline, options.count, (bytes) =>
      this.#keyspace.rules.hasCursorShare ? refuseCursorBytes(this.#keyspace, bytes) : undefined,
    );
    const id =
      chunks.length === 0 ? 0 : this.#add(context, options, { kind: 'rows', offset: 0, total }, chunks);
    return page.reply(id, total);
  }

  /**
   * Adds chunks to a staged cursor, or to a new one if `id` is 0, and returns its id. `rest` belongs to the end
   * of its last chunk. A cursor that outgrows the share is removed.
   */
  stage(id: number, rest: string, chunks: readonly string[]): Reply {
    const effort = new Effort(new CommandAllowance(this.#keyspace));
    if (id === 0) return this.#add(effort, { count: 0, idleMs: STAGED_IDLE_MS }, { kind: 'staged' }, chunks);
    const cursor = this.#staged(id);
    const refusal = this.#refuseGrowth([rest, ...chunks]);
    if (refusal !== undefined) {
      this.delete(cursor);
      return refusal;
    }
    const written = rest === '' ? chunks : [this.#table.chunk(id, cursor.chunksEnd - 1) + rest, ...chunks];
    chargeChunks(effort, written);
    return this.#advance(cursor, { ...cursor, chunksEnd: cursor.chunksEnd + chunks.length }, written);
  }

  /** Returns the first page of a staged cursor, which clients can use from then on. */
  openStaged(id: number, options: CursorOptions, total: number): Reply {
    return this.readRows({ ...this.#staged(id), kind: 'rows', offset: 0, total }, options);
  }

  #staged(id: number): Cursor {
    const cursor = this.#table.find(id, this.#nowMs);
    return cursor?.kind === 'staged' ? cursor : refuse(ROWS_LOST);
  }

  readRows(cursor: RowsCursor, options: CursorOptions): Reply {
    const effort = new Effort(new CommandAllowance(this.#keyspace));
    const page = new Page(options.count);
    let { firstChunk, offset } = cursor;
    while (!page.isFull && firstChunk < cursor.chunksEnd) {
      const chunk = this.#table.chunk(cursor.id, firstChunk);
      effort.spend(COST.change + chunk.length * COST.byte);
      effort.hold(chunk.length);
      while (!page.isFull && offset < chunk.length) {
        const text = new EntryReader(chunk, offset).next();
        const fields = decodeValue(text) as Fields;
        effort.spend((1 + fields.length) * COST.read + text.length * COST.hashedByte);
        effort.hold(HEAP_BYTES.record + fields.length * HEAP_BYTES.pair);
        page.add(fields, text.length);
        offset = endIn(chunk, offset);
      }
      if (offset === chunk.length) [firstChunk, offset] = [firstChunk + 1, 0];
    }
    effort.settle();
    const next = firstChunk === cursor.chunksEnd ? undefined : { ...cursor, ...options, firstChunk, offset };
    return page.reply(this.#advance(cursor, next), cursor.total);
  }

  delete(cursor: Cursor): void {
    this.#keyspace.chargeWork(cursor.chunksEnd - cursor.firstChunk);
    this.#advance(cursor, undefined);
  }

  /** Returns the id of the new cursor. */
  #add(effort: Effort, options: CursorOptions, progress: Progress, chunks: readonly string[]): number {
    const table = this.#table;
    orRefuse(this.#refuseGrowth(chunks));
    if (table.countLive(this.#nowMs) >= CURSORS_MAX)
      refuse(
        limitError(
          `ERR the index already has ${CURSORS_MAX} cursors: read some to their end, delete them with FT.CURSOR DEL, or wait until they expire`,
        ),
      );
    chargeChunks(effort, chunks);
    const id = table.unusedId(this.#random);
    const expiresAtMs = this.#nowMs + options.idleMs;
    table.add({ id, expiresAtMs, ...options, firstChunk: 0, chunksEnd: chunks.length, ...progress }, chunks);
    table.save();
    return id;
  }

  #refuseGrowth(chunks: readonly string[]): ErrorReply | undefined {
    const { indexes, rules } = this.#keyspace;
    const { growthRefusal } = indexes;
    if (!rules.hasCursorShare || growthRefusal === rules.diskFull) return growthRefusal;
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    return refuseCursorBytes(this.#keyspace, bytes);
  }

  /** Returns the id of the cursor, or 0 if it has no next state. */
  #advance(cursor: Cursor, next: Cursor | undefined, chunks?: readonly string[]): number {
    this.#table.remove(cursor, next && { ...next, expiresAtMs: this.#nowMs + next.idleMs }, chunks);
    this.#table.save();
    return next?.id ?? 0;
  }
}

function chargeChunks(effort: Effort, chunks: readonly string[]): void {
  effort.spend(chunks.reduce((cost, chunk) => cost + COST.change + chunk.length * COST.byte, 0));
  effort.settle();
}

/** Returns the last document of the page, or undefined if no rows remain. */
function* fill(page: Page, pipeline: Pipeline, range: DocumentRange): Steps<string | undefined> {
  let document: string | undefined;
  let steps = 0;
  for (const row of pipeline.rows(range)) {
    if (row === undefined) {
      steps += 1;
      // Some clients take an empty page for the last one.
      if (steps >= PAGE_STEPS_MAX && document !== undefined) return document;
      yield;
      continue;
    }
    yield* page.addFrom(pipeline, row);
    document = documentId(row.createSequence as number);
    if (page.isFull) return document === range.last ? undefined : document;
  }
  return undefined;
}
