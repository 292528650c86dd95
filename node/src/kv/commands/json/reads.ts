/** Commands that return JSON text. */
import type { Text } from '../../../../lib/redis/rdb/encoder/pieces.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Effort } from '../../work/effort.ts';
import { layOut, type Layout } from '../../json/layout.ts';
import { mapKeyOf } from '../../json/members.ts';
import { NODE_BYTES, textOf } from '../../json/nodes.ts';
import type { JsonPath } from '../../json/path.ts';
import { TextBuilder } from '../../json/text-builder.ts';
import { quoted } from '../../json/values.ts';
import { LazyText } from '../../keyspace/lazy-reply.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { PART_BYTES } from '../../work/long-reads.ts';
import { COST, type ReadSteps, type Steps } from '../../work/long-work.ts';
import { Draft } from './draft.ts';
import { noSuchPath, noSuchPathAsGiven } from './errors.ts';
import { type JsonCall, jsonCommand, pathArgument } from './json-command.ts';

export const JSON_READ_COMMANDS: readonly Command[] = [
  jsonCommand({
    syntax: 'JSON.GET key [INDENT indent] [NEWLINE newline] [SPACE space] [NOESCAPE] [path ...]',
    summary: 'Return a document, or values inside it',
    code: 706,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: get,
  }),
  jsonCommand({
    syntax: 'JSON.MGET key ... path',
    summary: 'Return values from several documents',
    code: 707,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access', { last: -2 })],
    division: 'valuesAtPath',
    steps: getMany,
  }),
];

/** A longer document is streamed if it is requested whole. */
const COPIED_BYTES_MAX = 256 * 1024;

const COMPACT: Layout = { INDENT: '', NEWLINE: '', SPACE: '' };
const NO_FORMAT = new ErrorReply('ERR the option FORMAT is not supported: omit it to get JSON text');

function* get(call: JsonCall, args: Arguments<1>): ReadSteps {
  const { effort } = call;
  const draft = new Draft(call, args[0]);
  const { paths, layout } = yield* readRequest(call, args);
  if (!draft.exists) return null;
  const [path = pathArgument(call), second] = paths;
  if (second === undefined && path.segments.length === 0 && layout === COMPACT)
    return wholeDocument(draft.storedText, path);
  const output = new TextBuilder(effort);
  if (second !== undefined) yield* writeByPath(draft, paths, output, effort);
  else if (!(yield* writeMatches(draft, path, output, effort))) return noSuchPath(path);
  return layout === COMPACT ? output.finish() : yield* layOut(output.finish(), layout, effort);
}

/** Options and paths may come in any order. `NOESCAPE` asks for what is done anyway. */
function* readRequest(call: JsonCall, args: readonly string[]): Steps<{ paths: JsonPath[]; layout: Layout }> {
  const paths: JsonPath[] = [];
  let layout = COMPACT;
  for (let at = 1; at < args.length; at += 1) {
    if (call.effort.endsStep(COST.read)) yield;
    const keyword = asKeyword(args[at]);
    if (keyword === 'INDENT' || keyword === 'NEWLINE' || keyword === 'SPACE') {
      at += 1;
      layout = { ...layout, [keyword]: args[at] ?? refuse(wrongArity('json.get')) };
    } else if (keyword === 'FORMAT' && at + 1 < args.length) refuse(NO_FORMAT);
    else if (keyword !== 'NOESCAPE') paths.push(pathArgument(call, args[at]));
  }
  return { paths, layout };
}

function wholeDocument(text: Text, { isLegacy }: JsonPath): string | LazyText {
  const { length } = text;
  if (length > COPIED_BYTES_MAX)
    return new LazyText(isLegacy ? length : length + 2, piecesOf(text, !isLegacy));
  return isLegacy ? text.slice(0, length) : `[${text.slice(0, length)}]`;
}

function* piecesOf(text: Text, isInArray: boolean): Generator<string> {
  if (isInArray) yield '[';
  for (let at = 0; at < text.length; at += PART_BYTES)
    yield text.slice(at, Math.min(text.length, at + PART_BYTES));
  if (isInArray) yield ']';
}

/** Writes an object with a member for each path. One JSONPath among them makes every value an array. */
function* writeByPath(
  draft: Draft,
  paths: readonly JsonPath[],
  output: TextBuilder,
  effort: Effort,
): Steps<void> {
  const isLegacy = paths.every((path) => path.isLegacy);
  const written = new Set<string>();
  for (const path of paths) {
    const { size } = written;
    if (written.add(mapKeyOf(path.text)).size === size) continue;
    output.add(`${size === 0 ? '{' : ','}${quoted(path.text)}:`);
    if (!(yield* writeMatches(draft, { ...path, isLegacy }, output, effort)))
      refuse(noSuchPathAsGiven(path.text));
  }
  output.add('}');
}

/** Returns false if a legacy path has no match. */
function* writeMatches(draft: Draft, path: JsonPath, output: TextBuilder, effort: Effort): Steps<boolean> {
  const nodes = yield* draft.find(path.segments);
  if (path.isLegacy) {
    if (nodes[0] === undefined) return false;
    output.add(textOf(nodes[0]));
  } else {
    output.add('[');
    for (const [index, node] of nodes.entries()) {
      if (index > 0) output.add(',');
      output.add(textOf(node));
      if (effort.endsStep()) yield;
    }
    output.add(']');
  }
  effort.release(nodes.length * NODE_BYTES);
  return true;
}

function* getMany(call: JsonCall, args: Arguments<2>): Steps {
  const { keyspace, effort } = call;
  const path = pathArgument(call, args.at(-1));
  effort.hold(args.length * HEAP_BYTES.text);
  effort.spend(args.length * COST.lookup);
  const drafts = args
    .slice(0, -1)
    .map((key) => (keyspace.find(key)?.type === 'json' ? new Draft(call, key) : undefined));
  const texts: (string | null)[] = [];
  for (const draft of drafts) {
    if (effort.endsStep(COST.read)) yield;
    const output = new TextBuilder(effort);
    const isFound = draft !== undefined && (yield* writeMatches(draft, path, output, effort));
    texts.push(isFound ? output.finish() : null);
    draft?.unload();
  }
  return texts;
}
