/** Commands on the numbers, strings and booleans of a document. */
import { ErrorReply, ProtocolReply } from '../../../../lib/redis/reply.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { ADD, calculate, MULTIPLY, type Operation, RAISE } from '../../json/arithmetic.ts';
import type { Effort } from '../../work/effort.ts';
import { bytesOf, isNumber, isString, type JsonNode, rootOf, textOf, typeOf } from '../../json/nodes.ts';
import { normalize } from '../../json/normalizer.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { inspectEach, modifyEach } from './each-match.ts';
import { noSuchPath, wrongValueType } from './errors.ts';
import { type JsonCall, jsonCommand } from './json-command.ts';
import { numberReply } from './number-reply.ts';

export const JSON_SCALAR_COMMANDS: readonly Command[] = [
  jsonCommand({
    syntax: 'JSON.NUMINCRBY key path number',
    summary: 'Add to numbers',
    code: 708,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    steps: (call, args) => changeNumbers(call, args, ADD),
  }),
  jsonCommand({
    syntax: 'JSON.NUMMULTBY key path number',
    summary: 'Multiply numbers',
    code: 709,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    steps: (call, args) => changeNumbers(call, args, MULTIPLY),
  }),
  jsonCommand({
    syntax: 'JSON.NUMPOWBY key path number',
    summary: 'Raise numbers to a power',
    code: 710,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    steps: (call, args) => changeNumbers(call, args, RAISE),
  }),
  jsonCommand({
    syntax: 'JSON.TOGGLE key path',
    summary: 'Negate booleans',
    code: 711,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    steps: toggle,
  }),
  jsonCommand({
    syntax: 'JSON.STRAPPEND key [path] value',
    summary: 'Append to strings',
    code: 712,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access insert')],
    steps: appendToStrings,
  }),
  jsonCommand({
    syntax: 'JSON.STRLEN key [path]',
    summary: 'Return the lengths of strings in bytes',
    code: 713,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: (call, args) =>
      inspectEach(call, args, {
        accepts: isString,
        inspect: (node) => stringLength(node, call.effort),
        withoutMatch: (path, first) =>
          first === undefined ? noSuchPath(path) : wrongValueType('string', typeOf(first)),
      }),
  }),
];

const NOT_A_NUMBER = new ErrorReply('bad input number');

function* changeNumbers(call: JsonCall, args: Arguments<3>, operation: Operation): Steps {
  const { effort } = call;
  let operand: string | undefined;
  return yield* modifyEach<string>(call, args, {
    accepts: isNumber,
    *modify(node, edits) {
      // As in Redis, the operand is checked only if there is a number to change.
      operand ??= (yield* normalize(args[2], effort, 'ERR ')).text;
      if (!isNumber(rootOf(operand))) refuse(NOT_A_NUMBER);
      effort.spend(operation === RAISE ? 4 * COST.change : COST.change);
      effort.hold(HEAP_BYTES.pair);
      const result = calculate(operation, textOf(node), operand);
      edits.replace(node, result);
      return result;
    },
    withoutMatch: (path) => noSuchPath(path, 'does not contains a number'),
    answer: (all, single) =>
      new ProtocolReply(
        single ?? `[${all.map((text) => text ?? 'null').join(',')}]`,
        all.map((text) => (text === null ? null : numberReply(text))),
      ),
  });
}

function toggle(call: JsonCall, args: Arguments<2>): Steps {
  return modifyEach<number>(call, args, {
    accepts: (node) => typeOf(node) === 'boolean',
    modify(node, edits) {
      const result = textOf(node) === 'false';
      edits.replace(node, String(result));
      return Number(result);
    },
    withoutMatch: (path) => noSuchPath(path, 'not a bool'),
    answer: (all, single) => (single === undefined ? all : String(single === 1)),
  });
}

function* appendToStrings(call: JsonCall, args: Arguments<1>): Steps {
  const { effort } = call;
  let tail: JsonNode | undefined;
  return yield* modifyEach<number>(call, args.length === 2 ? [args[0]] : args, {
    accepts: isString,
    *modify(node, edits) {
      tail ??= rootOf((yield* normalize(args.at(-1) as string, effort, 'ERR ')).text);
      if (!isString(tail)) refuse(wrongValueType('string', tail.source));
      edits.insert(node.end - 1, tail.source.slice(1, -1));
      return (yield* stringLength(node, effort)) + (yield* stringLength(tail, effort));
    },
    withoutMatch: (path) => noSuchPath(path, 'not a string'),
  });
}

/** In canonical text, each escape stands for one byte. */
function* stringLength(node: JsonNode, effort: Effort): Steps<number> {
  const text = textOf(node);
  let length = bytesOf(node) - 2;
  effort.spend(length * COST.byte);
  for (let at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', at + 2)) {
    length -= text[at + 1] === 'u' ? 'u0000'.length : 1;
    if (effort.endsStep(COST.read / 8)) yield;
  }
  return length;
}
