/** Commands that describe the types, members and sizes of values. */
import { ErrorReply, ProtocolReply, type Reply, Status } from '../../../../lib/redis/reply.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Effort } from '../../work/effort.ts';
import {
  bytesOf,
  Children,
  countChildren,
  isContainer,
  isNumber,
  isObject,
  isString,
  type JsonNode,
  nameOf,
  textOf,
  typeOf,
} from '../../json/nodes.ts';
import { copyOf } from '../../json/text-builder.ts';
import { stringOf } from '../../json/values.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { inspectEach } from './each-match.ts';
import { noSuchPath, wrongValueType } from './errors.ts';
import { type JsonCall, jsonCommand } from './json-command.ts';
import { numberReply } from './number-reply.ts';

export const JSON_STRUCTURE_COMMANDS: readonly Command[] = [
  jsonCommand({
    syntax: 'JSON.TYPE key [path]',
    summary: 'Return the types of values',
    code: 720,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    *steps(call, args) {
      const reply = yield* inspectEach(call, args, {
        accepts: () => true,
        inspect: typeOf,
        withoutKey: () => null,
        withoutMatch: () => null,
      });
      return new ProtocolReply(reply, [reply]);
    },
  }),
  jsonCommand({
    syntax: 'JSON.OBJLEN key [path]',
    summary: 'Count the members of objects',
    code: 721,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: (call, args) =>
      inspectEach(call, args, {
        accepts: isObject,
        inspect: (object) => countChildren(object, call.effort),
        withoutKey: (path) => (path.isLegacy ? null : noSuchPath(path, NOT_AN_OBJECT)),
        withoutMatch: (_, first) => (first === undefined ? null : wrongValueType('object', typeOf(first))),
      }),
  }),
  jsonCommand({
    syntax: 'JSON.OBJKEYS key [path]',
    summary: 'List the names of the members of objects',
    code: 722,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: (call, args) =>
      inspectEach(call, args, {
        accepts: isObject,
        inspect: (object) => namesOf(object, call.effort),
        withoutMatch: (path, first) => (first === undefined ? null : noSuchPath(path, NOT_AN_OBJECT)),
      }),
  }),
  jsonCommand({
    syntax: 'JSON.RESP key [path]',
    summary: 'Return values as nested arrays of the protocol',
    code: 723,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    steps: (call, args) =>
      inspectEach(call, args, {
        accepts: () => true,
        inspect: (node) => nestedReply(node, call.effort),
        withoutKey: () => null,
        withoutMatch: (path) => noSuchPath(path),
      }),
  }),
  jsonCommand({
    syntax: 'JSON.DEBUG subcommand [arg ...]',
    summary: 'Inspect a document',
    code: 724,
    flags: ['readonly'],
    subcommands: [
      {
        syntax: 'MEMORY key [path]',
        summary: 'Return the sizes of values',
        difference: 'Returns the bytes of their text',
        keys: [keyAt(2, 'RO access')],
      },
    ],
    steps: debug,
  }),
];

const NOT_AN_OBJECT = 'not an object';
const UNKNOWN_SUBCOMMAND = new ErrorReply('ERR unknown subcommand - try `JSON.DEBUG HELP`');
const HELP = ['MEMORY <key> [path] - Return the sizes of values in bytes.', 'HELP - Print this help.'];

function stringReply(text: string, effort: Effort): string {
  effort.spend(COST.read + text.length * COST.hashedByte);
  effort.hold(HEAP_BYTES.text);
  return copyOf(stringOf(text), effort);
}

function* namesOf(object: JsonNode, effort: Effort): Steps {
  const names: string[] = [];
  effort.hold(HEAP_BYTES.pair);
  const members = new Children(object, effort);
  while (members.next() ?? (yield* members.resume())) names.push(stringReply(nameOf(members.node), effort));
  return names;
}

/** The reply for an array or an object begins with its opening bracket. */
function* nestedReply(node: JsonNode, effort: Effort): Steps {
  if (isString(node)) return stringReply(textOf(node), effort);
  effort.spend(2 * COST.read);
  effort.hold(isContainer(node) ? HEAP_BYTES.record : 2 * HEAP_BYTES.text);
  if (isNumber(node)) return numberReply(textOf(node));
  if (!isContainer(node)) return typeOf(node) === 'null' ? null : new Status(textOf(node));
  const reply: Reply[] = [new Status(node.source.charAt(node.start))];
  const children = new Children(node, effort);
  while (children.next() ?? (yield* children.resume())) {
    if (isObject(node)) reply.push(stringReply(nameOf(children.node), effort));
    reply.push(yield* nestedReply(children.node, effort));
  }
  return reply;
}

function* debug(call: JsonCall, [subcommand, key, ...rest]: Arguments<1>): Steps {
  const name = asKeyword(subcommand);
  if (name !== 'MEMORY') return name === 'HELP' ? HELP : UNKNOWN_SUBCOMMAND;
  if (key === undefined || rest.length > 1) return wrongArity('json.debug|memory');
  return yield* inspectEach(call, [key, ...rest], {
    accepts: () => true,
    inspect: bytesOf,
    withoutKey: ({ isLegacy }) => (isLegacy ? 0 : []),
    withoutMatch: (path) => noSuchPath(path),
  });
}
