/** Runs aggregations, with and without a cursor. */
import { limitError, type Reply } from '../../../../lib/redis/reply.ts';
import { orRefuse } from '../../declaration/argument-reader.ts';
import type { Context } from '../../declaration/command.ts';
import type { StoredIndex } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { LongWork, Steps } from '../../work/long-work.ts';
import { beginMetered } from '../../work/metered-work.ts';
import { refuseUnfinished } from '../execution/readiness.ts';
import { SearchContext } from '../execution/search-context.ts';
import type { QueryEnvironment } from '../language/query-options.ts';
import { schemaOfIndex } from '../storage/search-index.ts';
import { refuseCursorBytes } from './cursors/computed-rows.ts';
import { CursorRequest, type PositionCursor, type RowsCursor } from './cursors/cursors.ts';
import { prepareRows } from './cursors/staged-rows.ts';
import { encodeValue } from './cursors/stored-values.ts';
import { aggregateReply, heldReply } from './pipeline/aggregate-reply.ts';
import { Pipeline } from './pipeline/pipeline.ts';
import { isRowByRow, type Plan } from './planning/plan.ts';
import { planAggregation } from './planning/planner.ts';
import type { CursorOptions } from './planning/request-parser.ts';

/** One command on an index that its user may read. */
export interface IndexUse {
  readonly keyspace: Keyspace;
  readonly stored: StoredIndex;
  readonly environment: QueryEnvironment;
  readonly context: Context;
}

const CURSOR_IN_SCRIPT = limitError(
  'ERR PaxosKV does not support WITHCURSOR in a script, which sees one state anyway; use LIMIT instead',
);

/** `args` follow the name of the index. */
export function aggregate(use: IndexUse, args: readonly string[]): Reply | LongWork {
  const plan = planOf(use, args);
  if (plan.cursor !== undefined) return CURSOR_IN_SCRIPT;
  const pipeline = pipelineOf(use, plan);
  const { context } = pipeline;
  return beginMetered(context, aggregateReply(pipeline), () => context.view.pin());
}

/** Like `aggregate`, as a write. No other write runs between its steps, so it pins no documents. */
export function aggregateInLog(use: IndexUse, args: readonly string[]): Reply | LongWork {
  const plan = planOf(use, args);
  const pipeline = pipelineOf(use, plan);
  return beginMetered(pipeline.context, loggedSteps(use, args, plan, pipeline));
}

function* loggedSteps(use: IndexUse, args: readonly string[], plan: Plan, pipeline: Pipeline): Steps {
  const { keyspace, stored, context, environment } = use;
  if (plan.cursor === undefined) return yield* heldReply(pipeline);
  const request = new CursorRequest(keyspace, stored, context);
  return yield* isRowByRow(plan)
    ? request.openAtPosition(pipeline, plan.cursor, args, environment.defaultDialect)
    : request.openWithRows(pipeline, plan.cursor);
}

/** The read that precedes a request with `WITHCURSOR`. See `cursors/staged-rows.ts` for its reply. */
export function prepareCursor(use: IndexUse, args: readonly string[]): Reply | LongWork {
  const { keyspace } = use;
  const plan = planOf(use, args);
  if (plan.cursor === undefined) return null;
  if (isRowByRow(plan)) return refuseCursorBytes(keyspace, encodeValue(args).length) ?? null;
  const pipeline = pipelineOf(use, plan);
  const { context } = pipeline;
  return beginMetered(context, prepareRows(keyspace, pipeline, plan.cursor), () => context.view.pin());
}

export function readCursor(
  use: IndexUse,
  request: CursorRequest,
  cursor: PositionCursor | RowsCursor,
  options: CursorOptions,
): Reply | LongWork {
  if (cursor.kind === 'rows') return request.readRows(cursor, options);
  const environment = { ...use.environment, defaultDialect: cursor.dialect };
  const pipeline = pipelineOf(use, planOf({ ...use, environment }, request.argumentsOf(cursor)));
  return beginMetered(pipeline.context, request.readFromPosition(cursor, pipeline, options));
}

function planOf({ keyspace, stored, environment }: IndexUse, args: readonly string[]): Plan {
  return planAggregation(schemaOfIndex(keyspace.indexes, stored), args, environment);
}

function pipelineOf({ keyspace, stored, context }: IndexUse, plan: Plan): Pipeline {
  orRefuse(refuseUnfinished(keyspace, stored, plan.search));
  return new Pipeline(new SearchContext(keyspace, stored, plan.search), plan, context.random);
}
