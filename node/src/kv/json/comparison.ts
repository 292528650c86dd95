/** Compares JSON values. */
import { COST, type Steps } from '../work/long-work.ts';
import type { Effort } from '../work/effort.ts';
import { MemberTable } from './members.ts';
import {
  bytesOf,
  Children,
  isArray,
  isContainer,
  isNumber,
  isObject,
  isString,
  type JsonNode,
  textOf,
  typeOf,
} from './nodes.ts';
import { numberOf } from './numbers.ts';
import { stringOf } from './values.ts';

/** Returns -1, 0 or 1, or NaN unless both are scalars of one kind. Integers and doubles are of one kind. */
export function compareScalars(left: JsonNode, right: JsonNode, effort: Effort): number {
  if (isNumber(left) && isNumber(right)) return order(numberOf(textOf(left)), numberOf(textOf(right)));
  if (isContainer(left) || typeOf(left) !== typeOf(right)) return Number.NaN;
  if (!isString(left)) return order(textOf(left), textOf(right));
  effort.spend((bytesOf(left) + bytesOf(right)) * COST.hashedByte);
  return order(stringOf(textOf(left)), stringOf(textOf(right)));
}

function order<Value>(left: Value, right: Value): number {
  return left < right ? -1 : Number(left > right);
}

/** Whether two values have the same canonical text, apart from the order of members. */
export function* areEqual(left: JsonNode, right: JsonNode, effort: Effort): Steps<boolean> {
  effort.spend(COST.read / 2);
  if (bytesOf(left) !== bytesOf(right)) return false;
  effort.spend(bytesOf(left) * COST.byte);
  if (textOf(left) === textOf(right)) return true;
  if (isArray(left) && isArray(right)) return yield* haveEqualElements(left, right, effort);
  return isObject(left) && isObject(right) && (yield* haveEqualMembers(left, right, effort));
}

/** The arrays have the same size, so the right one cannot have further elements. */
function* haveEqualElements(left: JsonNode, right: JsonNode, effort: Effort): Steps<boolean> {
  const elements = new Children(left, effort);
  const others = new Children(right, effort);
  while (elements.next() ?? (yield* elements.resume())) {
    const hasOther = others.next() ?? (yield* others.resume());
    if (!hasOther || !(yield* areEqual(elements.node, others.node, effort))) return false;
  }
  return true;
}

function* haveEqualMembers(left: JsonNode, right: JsonNode, effort: Effort): Steps<boolean> {
  const members = new Children(left, effort);
  const others = yield* MemberTable.of(right, effort);
  let isEqual = true;
  while (isEqual && (members.next() ?? (yield* members.resume()))) {
    const other = others.take(members.node);
    isEqual = other !== undefined && (yield* areEqual(members.node, other, effort));
  }
  others.release();
  return isEqual;
}
