/** Commands that set, merge and delete values of any type. */
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { keywordArgument, refuse } from '../../declaration/argument-reader.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import { Edits, requireNesting } from '../../json/edits.ts';
import { mapKeyOf } from '../../json/members.ts';
import { mergeInto } from '../../json/merge.ts';
import { isContainer, isEmpty, isNumber, isObject, textOf } from '../../json/nodes.ts';
import { type JsonValue, normalize } from '../../json/normalizer.ts';
import { isStatic, type JsonPath } from '../../json/path.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { Draft } from './draft.ts';
import { NO_DOCUMENT } from './errors.ts';
import { type JsonCall, jsonCommand, pathArgument } from './json-command.ts';

export const JSON_WRITE_COMMANDS: readonly Command[] = [
  jsonCommand({
    syntax: 'JSON.SET key path value [NX|XX]',
    summary: 'Set a document, or values inside it',
    code: 700,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    steps: (call, args) =>
      setOne(call, args, args[3] === undefined ? 'set' : keywordArgument(args[3], ['NX', 'XX'])),
  }),
  jsonCommand({
    syntax: 'JSON.MSET (key path value) ...',
    summary: 'Set values in several documents',
    code: 701,
    flags: ['write', 'denyoom'],
    keys: [keysFrom(1, 'RW access update', { step: 3 })],
    division: 'triples',
    steps: setMany,
  }),
  jsonCommand({
    syntax: 'JSON.MERGE key path value',
    summary: 'Apply a merge patch to values',
    code: 702,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    steps: (call, args) => setOne(call, args, 'merge'),
  }),
  jsonCommand({
    syntax: 'JSON.DEL key [path]',
    summary: 'Delete a document, or values inside it',
    code: 703,
    flags: ['write'],
    keys: [keyAt(1, 'RW access delete')],
    steps: remove,
  }),
  jsonCommand({
    syntax: 'JSON.FORGET key [path]',
    summary: 'Delete a document, or values inside it',
    code: 704,
    flags: ['write'],
    keys: [keyAt(1, 'RW access delete')],
    event: 'json.del',
    steps: remove,
  }),
  jsonCommand({
    syntax: 'JSON.CLEAR key [path]',
    summary: 'Empty arrays and objects, and set numbers to 0',
    code: 705,
    flags: ['write'],
    keys: [keyAt(1, 'RW access delete')],
    steps: clear,
  }),
];

const NOT_AT_ROOT = new ErrorReply('ERR new objects must be created at the root');
const NOT_STATIC = new ErrorReply('Err wrong static path');
const NO_SUCH_INDEX = new ErrorReply('ERR array index out of range');

type Mode = 'set' | 'NX' | 'XX' | 'merge';

function* setOne(call: JsonCall, args: Arguments<3>, mode: Mode): Steps {
  const draft = new Draft(call, args[0]);
  if (!(yield* set(call, draft, args, mode))) return null;
  draft.save();
  return OK;
}

/** Each triple sees the changes of those before it. As in Redis, one whose parent is absent has no effect. */
function* setMany(call: JsonCall, args: readonly string[]): Steps {
  if (args.length % 3 !== 0) return wrongArity('json.mset');
  const drafts = new Map<string, Draft>();
  for (let at = 0; at < args.length; at += 3) {
    const triple = args.slice(at, at + 3) as [string, string, string];
    const mapKey = mapKeyOf(triple[0]);
    const draft = drafts.get(mapKey) ?? new Draft(call, triple[0]);
    drafts.set(mapKey, draft);
    yield* set(call, draft, triple, 'set');
    draft.unload();
  }
  for (const draft of drafts.values()) draft.save();
  return OK;
}

/** Returns whether it has changed the draft. */
function* set(call: JsonCall, draft: Draft, [, pathText, input]: Arguments<3>, mode: Mode): Steps<boolean> {
  const value = yield* normalize(input, call.effort);
  const path = pathArgument(call, pathText);
  const isRoot = path.segments.length === 0;
  if (!draft.exists || (isRoot && mode !== 'merge')) {
    if (mode === (draft.exists ? 'NX' : 'XX')) return false;
    if (!isRoot) refuse(NOT_AT_ROOT);
    draft.replace(value.text);
    return true;
  }
  if (mode === 'NX' && !isStatic(path)) refuse(NOT_STATIC);
  const nodes = yield* draft.find(path.segments);
  if (nodes.length === 0) return mode !== 'XX' && (yield* addMember(call, draft, path, value));
  if (mode === 'NX') return false;
  const edits = mode === 'merge' ? yield* mergeInto(nodes, value.text, call.effort) : new Edits(call.effort);
  for (const node of nodes) {
    if (call.effort.endsStep(COST.read)) yield;
    requireNesting(node, value.nesting);
    if (mode !== 'merge') edits.replace(node, value.text);
  }
  yield* draft.apply(edits);
  return true;
}

function* addMember({ effort }: JsonCall, draft: Draft, path: JsonPath, value: JsonValue): Steps<boolean> {
  if (!isStatic(path)) refuse(NOT_STATIC);
  const last = path.segments.at(-1)?.selectors[0];
  if (last?.kind !== 'name') refuse(NO_SUCH_INDEX);
  const [parent] = yield* draft.find(path.segments.slice(0, -1));
  if (parent === undefined || !isObject(parent)) return false;
  requireNesting(parent, value.nesting + 1);
  const edits = new Edits(effort);
  edits.append(parent, `${last.name}:${value.text}`);
  yield* draft.apply(edits);
  return true;
}

function* remove(call: JsonCall, [key, pathText]: Arguments<1>): Steps {
  const draft = new Draft(call, key);
  const { segments } = pathArgument(call, pathText);
  if (!draft.exists) return 0;
  if (segments.length === 0) return removeKey(call, key);
  const edits = new Edits(call.effort);
  for (const node of yield* draft.find(segments)) {
    // A filter can match a document that is a scalar.
    if (node.depth === 0) return removeKey(call, key);
    if (call.effort.endsStep(COST.read)) yield;
    edits.remove(node);
  }
  yield* draft.apply(edits);
  draft.save();
  return edits.effective;
}

function removeKey({ keyspace, effort }: JsonCall, key: string): number {
  effort.settle();
  keyspace.remove(keyspace.find(key) as KeyRecord);
  return 1;
}

function* clear(call: JsonCall, [key, pathText]: Arguments<1>): Steps {
  const draft = new Draft(call, key);
  const { segments } = pathArgument(call, pathText);
  if (!draft.exists) return NO_DOCUMENT;
  const edits = new Edits(call.effort);
  for (const node of yield* draft.find(segments)) {
    if (call.effort.endsStep(COST.read)) yield;
    if (isContainer(node) && !isEmpty(node)) edits.replace(node, isObject(node) ? '{}' : '[]');
    else if (isNumber(node) && Number(textOf(node)) !== 0) edits.replace(node, '0');
  }
  yield* draft.apply(edits);
  draft.save();
  return edits.effective;
}
