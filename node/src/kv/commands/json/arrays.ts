/** Commands on the arrays of a document. A negative index counts from the end. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { areEqual } from '../../json/comparison.ts';
import { requireNesting } from '../../json/edits.ts';
import type { Effort } from '../../work/effort.ts';
import {
  Children,
  countChildren,
  findElement,
  isArray,
  type JsonNode,
  rootOf,
  textOf,
  typeOf,
} from '../../json/nodes.ts';
import { type JsonValue, normalize } from '../../json/normalizer.ts';
import type { JsonPath } from '../../json/path.ts';
import { copyOf, TextBuilder } from '../../json/text-builder.ts';
import type { Steps } from '../../work/long-work.ts';
import { Draft } from './draft.ts';
import { inspectDraft, inspectEach, modifyEach } from './each-match.ts';
import { noSuchPath, noSuchPathAsGiven, wrongValueType } from './errors.ts';
import { type JsonCall, jsonCommand, pathArgument } from './json-command.ts';

export const JSON_ARRAY_COMMANDS: readonly Command[] = [
  jsonCommand({
    syntax: 'JSON.ARRAPPEND key path value ...',
    summary: 'Append values to arrays',
    code: 714,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access insert')],
    steps: (call, args) => insert(call, args, args.slice(2), undefined),
  }),
  jsonCommand({
    syntax: 'JSON.ARRINSERT key path index value ...',
    summary: 'Insert values into arrays',
    code: 715,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access insert')],
    steps: (call, args) => insert(call, args, args.slice(3), indexArgument(args[2])),
  }),
  jsonCommand({
    syntax: 'JSON.ARRPOP key [path [index]]',
    summary: 'Remove and return an element of arrays',
    code: 716,
    flags: ['write'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    steps: pop,
  }),
  jsonCommand({
    syntax: 'JSON.ARRTRIM key path start stop',
    summary: 'Keep only a range of arrays',
    code: 717,
    flags: ['write'],
    keys: [keyAt(1, 'RW access delete')],
    steps: trim,
  }),
  jsonCommand({
    syntax: 'JSON.ARRLEN key [path]',
    summary: 'Return the lengths of arrays',
    code: 718,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: (call, args) =>
      inspectEach(call, args, {
        accepts: isArray,
        inspect: (array) => countChildren(array, call.effort),
        withoutMatch: ({ text }, first) => noSuchPathAsGiven(text, first && NOT_AN_ARRAY),
      }),
  }),
  jsonCommand({
    syntax: 'JSON.ARRINDEX key path value [start [stop]]',
    summary: 'Find a value in arrays',
    code: 719,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: search,
  }),
];

const NOT_AN_ARRAY = 'not an array';
const NOT_AN_INDEX = new ErrorReply("Couldn't parse as integer");
const OUT_OF_BOUNDS = new ErrorReply('ERR index out of bounds');

function indexArgument(text: string): number {
  return Number(integerArgument(text, NOT_AN_INDEX));
}

function noArray(path: JsonPath): ErrorReply {
  return noSuchPath(path, NOT_AN_ARRAY);
}

function fromStart(index: number, length: number): number {
  return index < 0 ? length + index : index;
}

/** Returns the position of the element that is nearest to an index. */
function nearest(index: number, length: number): number {
  return Math.max(0, Math.min(length - 1, fromStart(index, length)));
}

/** Without an index, it appends the values. */
function* insert(
  call: JsonCall,
  args: Arguments<3>,
  inputs: readonly string[],
  index: number | undefined,
): Steps {
  const { effort } = call;
  const { text, nesting } = yield* joinValues(inputs, effort);
  return yield* modifyEach<number>(call, args, {
    accepts: isArray,
    *modify(array, edits) {
      requireNesting(array, nesting + 1);
      const length = yield* countChildren(array, effort);
      const position = fromStart(index ?? length, length);
      if (position === length) edits.append(array, text);
      else {
        const following = (yield* findElement(array, position, effort)) ?? refuse(OUT_OF_BOUNDS);
        edits.insert(following.start, `${text},`);
      }
      return length + inputs.length;
    },
    withoutMatch: (path) =>
      index === undefined ? noSuchPathAsGiven(path.text, NOT_AN_ARRAY) : noArray(path),
  });
}

function* joinValues(inputs: readonly string[], effort: Effort): Steps<JsonValue> {
  const output = new TextBuilder(effort);
  let nesting = 0;
  for (const [index, input] of inputs.entries()) {
    const value = yield* normalize(input, effort);
    nesting = Math.max(nesting, value.nesting);
    if (index > 0) output.add(',');
    output.add(value.text);
    effort.release(value.text.length);
  }
  return { text: output.finish(), nesting };
}

function pop(call: JsonCall, args: Arguments<1>): Steps {
  const { effort } = call;
  const index = indexArgument(args[2] ?? '-1');
  return modifyEach<string | null>(call, args, {
    accepts: isArray,
    *modify(array, edits) {
      const element = yield* findElement(array, nearest(index, yield* countChildren(array, effort)), effort);
      if (element === undefined) return null;
      edits.remove(element);
      return copyOf(textOf(element), effort);
    },
    withoutMatch: noArray,
  });
}

function trim(call: JsonCall, args: Arguments<4>): Steps {
  const { effort } = call;
  const start = indexArgument(args[2]);
  const stop = indexArgument(args[3]);
  return modifyEach<number>(call, args, {
    accepts: isArray,
    *modify(array, edits) {
      const length = yield* countChildren(array, effort);
      const from = Math.max(0, fromStart(start, length));
      const to = nearest(stop, length);
      if (length === 0 || from > to) {
        edits.replace({ start: array.start + 1, end: array.end - 1 }, '');
        return 0;
      }
      // The kept elements are not part of an edit, because they may contain other matches.
      const first = (yield* findElement(array, from, effort)) as JsonNode;
      const last = (yield* findElement(array, to, effort)) as JsonNode;
      edits.replace({ start: array.start + 1, end: first.start }, '');
      edits.replace({ start: last.end, end: array.end - 1 }, '');
      return to - from + 1;
    },
    withoutMatch: noArray,
  });
}

/** The range excludes `stop`, and a `stop` of 0 stands for the end. */
function* search(
  call: JsonCall,
  [key, pathText, input, startText = '0', stopText = '0']: Arguments<3>,
): Steps {
  const { effort } = call;
  const start = indexArgument(startText);
  const stop = indexArgument(stopText);
  const draft = new Draft(call, key);
  const wanted = rootOf((yield* normalize(input, effort, 'ERR ')).text);
  return yield* inspectDraft(call, draft, pathArgument(call, pathText), {
    accepts: isArray,
    *inspect(array) {
      const length = start === 0 && stop >= 0 ? Infinity : yield* countChildren(array, effort);
      const from = nearest(start, length);
      const end = stop === 0 ? length : fromStart(stop, length);
      const elements = new Children(array, effort);
      while (elements.index + 1 < end && (elements.next() ?? (yield* elements.resume())))
        if (elements.index >= from && (yield* areEqual(elements.node, wanted, effort))) return elements.index;
      return -1;
    },
    withoutKey: ({ text }) => noSuchPathAsGiven(text),
    withoutMatch: (path, first) =>
      first === undefined ? noSuchPath(path) : wrongValueType('array', typeOf(first)),
  });
}
