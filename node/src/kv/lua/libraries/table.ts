/** The library `table`. */
import {
  type Arguments,
  functionArgument,
  integerArgument,
  stringArgument,
  tableArgument,
} from '../arguments.ts';
import { keepAllocated, spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { call } from '../calls.ts';
import { toText } from '../numbers.ts';
import { checkWritable, lessThan } from '../operators.ts';
import {
  firstResult,
  isTruthy,
  type Library,
  type LuaTable,
  type LuaValue,
  NO_RESULTS,
  type Results,
  typeName,
} from '../values.ts';
import { TextBuilder } from './text-builder.ts';

type Order = (left: LuaValue, right: LuaValue) => boolean;

const COMPARISON_STEPS = 3;
const MOVE_STEPS = 3;
/** The cost of elements that are moved in bulk. */
const ELEMENTS_PER_STEP_LOG2 = 3;

export const TABLE: Library = {
  concat,
  foreach,
  foreachi,
  getn: (args) => tableArgument(args, 0).length(),
  insert,
  maxn: (args) => {
    let highest = 0;
    const table = tableArgument(args, 0);
    for (let at = table.seek(0); at >= 0; at = table.seek(at + 1)) {
      const key = table.keyAt(at);
      if (typeof key === 'number' && key > highest) highest = key;
    }
    return highest;
  },
  remove,
  setn: (args) => {
    tableArgument(args, 0);
    throw hostError("'setn' is obsolete");
  },
  sort,
};

function concat(args: Arguments): Results {
  const separator = stringArgument(args, 1, '');
  const table = tableArgument(args, 0);
  const first = integerArgument(args, 2, 1);
  const last = integerArgument(args, 3, table.length());
  const output = new TextBuilder();
  for (let key = first; key <= last; key++) {
    const value = table.get(key);
    const text = toText(value);
    if (text === undefined)
      throw hostError(`invalid value (${typeName(value)}) at index ${key} in table for 'concat'`);
    output.add(text);
    if (key < last && separator !== '') output.add(separator);
  }
  return output.text();
}

function foreach(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const visit = functionArgument(args, 1);
  for (let at = table.seek(0); at >= 0; at = table.seek(at + 1)) {
    const result = firstResult(call(visit, [table.keyAt(at), table.valueAt(at)]));
    if (result !== undefined) return result;
  }
  return NO_RESULTS;
}

function foreachi(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const visit = functionArgument(args, 1);
  for (let key = 1, last = table.length(); key <= last; key++) {
    const result = firstResult(call(visit, [key, table.get(key)]));
    if (result !== undefined) return result;
  }
  return NO_RESULTS;
}

function insert(args: Arguments): Results {
  const table = tableArgument(args, 0);
  if (args.length !== 2 && args.length !== 3) throw hostError("wrong number of arguments to 'insert'");
  const end = table.length() + 1;
  const position = args.length === 2 ? end : integerArgument(args, 1);
  checkWritable(table);
  if (position < end) {
    const { elements } = table;
    table.set(end, table.get(end - 1));
    spendSteps((end - position) >>> ELEMENTS_PER_STEP_LOG2);
    let key = end - 1;
    for (const lowest = Math.max(position, 1); key > lowest; key--) elements[key - 1] = elements[key - 2];
    spendSteps(MOVE_STEPS * (key - position));
    for (; key > position; key--) table.set(key, table.get(key - 1));
  }
  table.set(position, args[args.length - 1]);
  keepAllocated();
  return NO_RESULTS;
}

function remove(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const last = table.length();
  const position = integerArgument(args, 1, last);
  if (position < 1 || position > last) return NO_RESULTS;
  checkWritable(table);
  spendSteps((last - position) >>> ELEMENTS_PER_STEP_LOG2);
  const { elements } = table;
  const removed = elements[position - 1];
  for (let key = position; key < last; key++) elements[key - 1] = elements[key];
  elements[last - 1] = undefined;
  return removed;
}

/** Compares the same pairs as Lua's quicksort, so that equal elements end in the same order as in Redis. */
function sort(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const given = args[1] === undefined ? undefined : functionArgument(args, 1);
  const isBefore: Order = (left, right) => {
    spendSteps(COMPARISON_STEPS);
    return given === undefined ? lessThan(left, right) : isTruthy(firstResult(call(given, [left, right])));
  };
  const ranges: [number, number][] = [[1, table.length()]];
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
    const [low, high] = range;
    const middle = (low + high) >>> 1;
    if (high > low && isBefore(table.get(high), table.get(low))) swap(table, low, high);
    if (high - low < 2) continue;
    if (isBefore(table.get(middle), table.get(low))) swap(table, middle, low);
    else if (isBefore(table.get(high), table.get(middle))) swap(table, middle, high);
    if (high - low === 2) continue;
    swap(table, middle, high - 1);
    const split = partition(table, low, high, isBefore);
    if (split - low < high - split) ranges.push([split + 1, high], [low, split - 1]);
    else ranges.push([low, split - 1], [split + 1, high]);
  }
  return NO_RESULTS;
}

/** The pivot is the second-to-last element. Returns its final position. */
function partition(table: LuaTable, low: number, high: number, isBefore: Order): number {
  const pivot = table.get(high - 1);
  let up = low;
  let down = high - 1;
  for (;;) {
    while (isBefore(table.get(++up), pivot))
      if (up > high) throw hostError('invalid order function for sorting');
    while (isBefore(pivot, table.get(--down)))
      if (down < low) throw hostError('invalid order function for sorting');
    if (down < up) break;
    swap(table, up, down);
  }
  swap(table, high - 1, up);
  return up;
}

function swap(table: LuaTable, first: number, second: number): void {
  checkWritable(table);
  const value = table.get(first);
  table.set(first, table.get(second));
  table.set(second, value);
}
