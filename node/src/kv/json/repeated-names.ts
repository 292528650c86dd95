/** Detects and removes repeated names in a new value. They are rare, so removal may be slow. */
import { COST, type Steps } from '../work/long-work.ts';
import type { Effort } from '../work/effort.ts';
import { mapKeyOf, MemberTable, NAME_BYTES } from './members.ts';
import { Children, isArray, isObject, type JsonNode, nameOf, textOf } from './nodes.ts';
import type { TextBuilder } from './text-builder.ts';

/** Up to this many names, comparing them in place is faster than a set. */
const COMPARED_NAMES_MAX = 16;
/** A longer name goes into the set, so that no name is scanned many times. */
const COMPARED_BYTES_MAX = 64;

/** The names of one object so far, as ranges of the normalizer's output. */
export class SeenNames {
  readonly #effort: Effort;
  /** The start and the end of each name. */
  readonly #ranges: number[] = [];
  #count = 0;
  #set: Set<string> | undefined;
  #heldBytes = 0;

  constructor(effort: Effort) {
    this.#effort = effort;
  }

  /** Returns false if the name is repeated. */
  add(bytes: Buffer, start: number, end: number): boolean {
    const length = end - start;
    const ranges = this.#ranges;
    for (let index = 0; index < 2 * this.#count; index += 2) {
      const other = ranges[index] as number;
      if ((ranges[index + 1] as number) - other !== length) continue;
      let left = length - 2;
      while (left > 0 && bytes[other + left] === bytes[start + left]) left -= 1;
      if (left === 0) return false;
    }
    if (this.#count === COMPARED_NAMES_MAX || length > COMPARED_BYTES_MAX)
      return this.#addToSet(mapKeyOf(bytes.latin1Slice(start, end)));
    ranges[2 * this.#count] = start;
    ranges[2 * this.#count + 1] = end;
    this.#count += 1;
    return true;
  }

  clear(): void {
    this.#effort.release(this.#heldBytes);
    this.#count = this.#heldBytes = 0;
    this.#set = undefined;
  }

  #addToSet(key: string): boolean {
    this.#effort.spend(2 * COST.read);
    this.#effort.hold(NAME_BYTES + key.length);
    this.#heldBytes += NAME_BYTES + key.length;
    const { size } = (this.#set ??= new Set());
    return this.#set.add(key).size > size;
  }
}

export function* writeWithUniqueNames(node: JsonNode, output: TextBuilder, effort: Effort): Steps<void> {
  if (effort.endsStep(COST.read)) yield;
  if (isArray(node)) {
    output.add('[');
    const elements = new Children(node, effort);
    while (elements.next() ?? (yield* elements.resume())) {
      if (elements.index > 0) output.add(',');
      yield* writeWithUniqueNames(elements.node, output, effort);
    }
    output.add(']');
  } else if (isObject(node)) {
    output.add('{');
    const members = yield* MemberTable.of(node, effort);
    let separator = '';
    for (const member of members.remaining()) {
      output.add(`${separator}${nameOf(member)}:`);
      separator = ',';
      yield* writeWithUniqueNames(member, output, effort);
    }
    members.release();
    output.add('}');
  } else output.add(textOf(node));
}
