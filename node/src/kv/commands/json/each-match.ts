/**
 * Most JSON commands do one thing to each match of a path. The reply to a JSONPath has an element for each
 * match, which is nil if the match has the wrong type. The reply to a legacy path is a single value.
 */
import type { ErrorReply, Reply } from '../../../../lib/redis/reply.ts';
import { Edits } from '../../json/edits.ts';
import type { JsonNode } from '../../json/nodes.ts';
import type { JsonPath } from '../../json/path.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { Draft } from './draft.ts';
import { NO_DOCUMENT } from './errors.ts';
import { type JsonCall, pathArgument } from './json-command.ts';

/** A result that needs no scan is returned directly. */
type Outcome<Result> = Extract<Result, string | number> | Steps<Result>;

export interface Inspection {
  readonly accepts: (node: JsonNode) => boolean;
  readonly inspect: (node: JsonNode) => Outcome<Reply>;
  /** By default, it is nil for a legacy path and an error for a JSONPath. */
  readonly withoutKey?: (path: JsonPath) => Reply;
  /** The reply to a legacy path that has no match, or whose first match has the wrong type. */
  readonly withoutMatch: (path: JsonPath, first: JsonNode | undefined) => Reply;
}

/** A legacy path stands for its first match. */
export function* inspectEach(
  call: JsonCall,
  [key, pathText]: readonly [string, ...string[]],
  inspection: Inspection,
): Steps {
  return yield* inspectDraft(call, new Draft(call, key), pathArgument(call, pathText), inspection);
}

export function* inspectDraft(call: JsonCall, draft: Draft, path: JsonPath, inspection: Inspection): Steps {
  const { accepts, inspect, withoutKey = nilOrError, withoutMatch } = inspection;
  if (!draft.exists) return withoutKey(path);
  const nodes = yield* draft.find(path.segments);
  if (!path.isLegacy) return yield* visit<Reply>(call, nodes, accepts, inspect);
  const [first] = nodes;
  if (first === undefined || !accepts(first)) return withoutMatch(path, first);
  return (yield* visit<Reply>(call, [first], accepts, inspect))[0] as Reply;
}

function nilOrError({ isLegacy }: JsonPath): Reply {
  return isLegacy ? null : NO_DOCUMENT;
}

export interface Modification<Result> {
  readonly accepts: (node: JsonNode) => boolean;
  readonly modify: (node: JsonNode, edits: Edits) => Outcome<Result>;
  /** The reply to a legacy path without a match of the right type. */
  readonly withoutMatch: (path: JsonPath) => ErrorReply;
  /** Replaces the usual reply. `single` is the result for a legacy path, and undefined for a JSONPath. */
  readonly answer?: (all: readonly (Result | null)[], single: Result | null | undefined) => Reply;
}

/** A legacy path also changes all of its matches, and its reply is the result for the last one. */
export function* modifyEach<Result extends Reply>(
  call: JsonCall,
  [key, pathText]: readonly [string, ...string[]],
  { accepts, modify, withoutMatch, answer }: Modification<Result>,
): Steps {
  const draft = new Draft(call, key);
  const path = pathArgument(call, pathText);
  if (!draft.exists) return NO_DOCUMENT;
  const nodes = yield* draft.find(path.segments);
  const edits = new Edits(call.effort);
  const all = yield* visit<Result>(call, nodes, accepts, (node) => modify(node, edits));
  const single = path.isLegacy ? all[nodes.findLastIndex(accepts)] : undefined;
  if (path.isLegacy && single === undefined) return withoutMatch(path);
  yield* draft.apply(edits);
  draft.save();
  return answer?.(all, single) ?? (single === undefined ? all : single);
}

function* visit<Result>(
  { effort }: JsonCall,
  nodes: readonly JsonNode[],
  accepts: (node: JsonNode) => boolean,
  resultOf: (node: JsonNode) => Outcome<Result>,
): Steps<(Result | null)[]> {
  const results: (Result | null)[] = [];
  effort.hold(nodes.length * HEAP_BYTES.text);
  for (const node of nodes) {
    if (effort.endsStep(COST.read)) yield;
    const outcome = accepts(node) ? resultOf(node) : null;
    results.push(typeof outcome === 'object' && outcome !== null ? yield* outcome : outcome);
  }
  return results;
}
