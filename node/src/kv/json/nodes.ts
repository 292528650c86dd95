/** Finds the values inside canonical text (see `normalizer.ts`) without decoding them. */
import assert from 'node:assert/strict';
import { COST, type Steps } from '../work/long-work.ts';
import { BACKSLASH, CLOSE_ARRAY, CLOSE_OBJECT, COMMA, OPEN_ARRAY, OPEN_OBJECT, QUOTE } from './characters.ts';
import type { Effort } from '../work/effort.ts';
import { isIntegerText } from './numbers.ts';

/** The value in the range [start, end) of `source`. */
export interface JsonNode {
  readonly source: string;
  /** Where the name of an object's member begins. For other values it equals `start`. */
  readonly nameStart: number;
  readonly start: number;
  readonly end: number;
  /** The number of arrays and objects around the value. */
  readonly depth: number;
}

/** The memory of a node in an array. */
export const NODE_BYTES = 80;

export type JsonType = 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean' | 'null';

export function rootOf(source: string): JsonNode {
  return { source, nameStart: 0, start: 0, end: source.length, depth: 0 };
}

export function textOf({ source, start, end }: JsonNode): string {
  return source.slice(start, end);
}

/** Returns the name of a member as canonical text, with its quotes. */
export function nameOf({ source, nameStart, start }: JsonNode): string {
  return source.slice(nameStart, start - 1);
}

export function bytesOf({ start, end }: JsonNode): number {
  return end - start;
}

export function typeOf(node: JsonNode): JsonType {
  if (isObject(node)) return 'object';
  if (isArray(node)) return 'array';
  if (isString(node)) return 'string';
  if (isNumber(node)) return isIntegerText(textOf(node)) ? 'integer' : 'number';
  return node.source[node.start] === 'n' ? 'null' : 'boolean';
}

export function isObject({ source, start }: JsonNode): boolean {
  return source.charCodeAt(start) === OPEN_OBJECT;
}

export function isArray({ source, start }: JsonNode): boolean {
  return source.charCodeAt(start) === OPEN_ARRAY;
}

export function isContainer(node: JsonNode): boolean {
  return isObject(node) || isArray(node);
}

export function isString({ source, start }: JsonNode): boolean {
  return source.charCodeAt(start) === QUOTE;
}

export function isNumber({ source, start }: JsonNode): boolean {
  const first = source[start] as string;
  return first >= '-' && first <= '9';
}

/** Whether an array, an object or a string has no content. */
export function isEmpty(node: JsonNode): boolean {
  return bytesOf(node) === 2;
}

/** A scan lets its caller pause after examining this many characters. */
const EXAMINED_MAX = 32 * 1024;
/** Starting the search for the end of a string takes as long as examining this many characters. */
const EXAMINED_PER_SEARCH = 8;
/** The runtime searches for a quote far faster than a loop does. */
const SEARCHED_BYTE_COST = 1 / 2048;
const CHILD_COST = COST.read / 4;

/**
 * Iterates over the elements of an array or the members of an object. A generator for each child would take
 * longer than the scan, so only a pause needs one:
 *
 *     while (children.next() ?? (yield* children.resume())) use(children.node);
 */
export class Children {
  /** The current child. */
  node: JsonNode;
  /** The position of the current child. */
  index = -1;
  readonly #parent: JsonNode;
  readonly #effort: Effort;
  #nameStart: number;
  /** Where the next value begins, or -1 until its name has been scanned. */
  #start: number;
  #at: number;
  #openContainers = 0;
  #isInString = false;

  constructor(parent: JsonNode, effort: Effort) {
    this.node = this.#parent = parent;
    this.#effort = effort;
    this.#at = this.#nameStart = parent.start + 1;
    this.#start = isObject(parent) ? -1 : this.#at;
  }

  /** Moves to the next child and reports whether there is one. Returns undefined if a pause is due first. */
  next(): boolean | undefined {
    const { source, end, depth } = this.#parent;
    if (this.#nameStart >= end - 1) return false;
    do {
      if (this.#effort.endsStep(CHILD_COST)) return undefined;
    } while (!this.#scan(source, end - 1));
    this.node = { source, nameStart: this.#nameStart, start: this.#start, end: this.#at, depth: depth + 1 };
    this.index += 1;
    this.#nameStart = this.#at += 1;
    this.#start = isObject(this.#parent) ? -1 : this.#at;
    return true;
  }

  *resume(): Steps<boolean> {
    for (;;) {
      yield;
      const hasNext = this.next();
      if (hasNext !== undefined) return hasNext;
    }
  }

  /** Returns true if it has reached the end of the child. */
  #scan(source: string, last: number): boolean {
    let at = this.#at;
    let open = this.#openContainers;
    let isInString = this.#isInString;
    let examined = 0;
    for (; at < last && examined < EXAMINED_MAX; at += 1) {
      if (isInString) {
        at = source.indexOf('"', at);
        if (at < 0) assert.fail('document-is-canonical: a string has no end');
        let backslashes = 0;
        while (source.charCodeAt(at - backslashes - 1) === BACKSLASH) backslashes += 1;
        examined += EXAMINED_PER_SEARCH + backslashes;
        isInString = backslashes % 2 === 1;
        if (!isInString && this.#start < 0) this.#start = at + 2;
        continue;
      }
      const code = source.charCodeAt(at);
      if (code === QUOTE) isInString = true;
      else if (code === COMMA && open === 0) break;
      else if (code === OPEN_ARRAY || code === OPEN_OBJECT) open += 1;
      else if (code === CLOSE_ARRAY || code === CLOSE_OBJECT) open -= 1;
      examined += 1;
    }
    this.#effort.spend(examined * COST.hashedByte + (at - this.#at) * SEARCHED_BYTE_COST);
    this.#at = at;
    this.#openContainers = open;
    this.#isInString = isInString;
    return examined < EXAMINED_MAX;
  }
}

export function* countChildren(parent: JsonNode, effort: Effort): Steps<number> {
  const children = new Children(parent, effort);
  while (children.next() ?? (yield* children.resume()));
  return children.index + 1;
}

export function* findElement(array: JsonNode, index: number, effort: Effort): Steps<JsonNode | undefined> {
  const elements = new Children(array, effort);
  while (elements.index < index && (elements.next() ?? (yield* elements.resume())))
    if (elements.index === index) return elements.node;
  return undefined;
}

/** `name` is canonical text. */
export function* findMember(object: JsonNode, name: string, effort: Effort): Steps<JsonNode | undefined> {
  const members = new Children(object, effort);
  while (members.next() ?? (yield* members.resume())) {
    const { node } = members;
    if (node.start - node.nameStart - 1 === name.length && nameOf(node) === name) return node;
  }
  return undefined;
}
