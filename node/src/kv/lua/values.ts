/** The values of Lua. `nil` is `undefined`, and a string has one character for each byte. */
import { spendBytes, spendOverhead, spendScan, spendSteps } from './budget.ts';
import { generations } from './generations.ts';
import type { FieldSite, Site } from './site.ts';

export type LuaValue = undefined | boolean | number | string | LuaTable | LuaFunction | LuaOpaque;

/** The result of a function: a single value, or an immutable array of any length. */
export type Results = LuaValue | readonly LuaValue[];

export const NO_RESULTS: readonly LuaValue[] = [];

/** The array of arguments belongs to the function that is called. */
export type FunctionBody = (args: LuaValue[], self: LuaFunction) => Results | CallRequest;

/** A call that a function delegates to its driver loop: a tail call, or any call of a resumable function. */
export class CallRequest {
  readonly callee: LuaFunction;
  readonly args: LuaValue[];
  readonly site: Site;

  constructor(callee: LuaFunction, args: LuaValue[], site: Site) {
    this.callee = callee;
    this.args = args;
    this.site = site;
  }
}

/** The native stack that a host function uses, including the calls that lead to it. */
const HOST_FRAME_BYTES = 1536;

export class LuaFunction {
  readonly body: FunctionBody;
  /** The function's global variables. Host functions have none. */
  environment: LuaTable | undefined;
  readonly frameBytes: number;

  constructor(body: FunctionBody, environment?: LuaTable, frameBytes: number = HOST_FRAME_BYTES) {
    this.body = body;
    this.environment = environment;
    this.frameBytes = frameBytes;
  }
}

/** A host function that keeps values of the script alive. */
export class HostClosure extends LuaFunction {
  readonly captures: readonly LuaValue[];
  /** The memory of its own state. */
  readonly stateBytes: number;

  constructor(captures: readonly LuaValue[], stateBytes: number, body: FunctionBody) {
    super(body);
    this.stateBytes = stateBytes;
    this.captures = captures;
  }
}

/** A value that a script can only pass around: a coroutine, a proxy or `cjson.null`. */
export class LuaOpaque {
  readonly type: 'userdata' | 'thread';
  metatable: LuaTable | undefined = undefined;

  constructor(type: 'userdata' | 'thread') {
    this.type = type;
  }
}

/** The approximate memory that V8 uses for an empty table. */
const TABLE_BYTES = 128;
/** Includes spare capacity, and the memory for a boxed number. */
export const ELEMENT_BYTES = 24;
const FIELD_BYTES = 80;
/** V8 reserves 16 spare places when a short array grows. Its first elements pay for them. */
const SPARE_PLACES_BYTES = 64;
const SHORT_ARRAY_LENGTH = 3;
/** For the spare places of the fields and of their index, and for boxed numbers. */
const FIELD_OVERHEAD_BYTES = 24;
/** A table with more fields is charged for an index. */
const UNINDEXED_FIELDS_MAX = 8;
/** Up to this many fields with short keys, searching them is faster than building the index. */
const SEARCHED_FIELDS_MAX = 16;
/** Looking up a longer key is charged by its length. */
export const SHORT_KEY_LENGTH_MAX = 64;
/** V8 hashes longer strings by their length alone, so a lookup may compare all of them. */
const HASHED_LENGTH_MAX = 16_383;
const INDEXED_INSERT_STEPS = 16;
/** In a map with more fields, lookups miss the CPU caches. */
const CACHED_FIELDS_MAX = 4096;
const UNCACHED_LOOKUP_STEPS = 8;
const NO_FIELDS: LuaValue[] = [];

/**
 * A table iterates in a fixed order: the elements from 1 upward, then the fields in insertion order. No
 * method uses the metatable.
 */
export class LuaTable {
  /**
   * The values of the keys from 1 upward, any of which may be nil. The key after the last element is never a
   * field.
   */
  readonly elements: LuaValue[];
  metatable: LuaTable | undefined = undefined;
  /** Applies to scripts, but not to the host. */
  isReadOnly = false;
  /** See `generations`. */
  readonly birth: number;
  /** The last collection that has reached this table. */
  mark = 0;
  /** Alternating keys and values. A removed field keeps its key, so that a traversal can continue from it. */
  #fields: LuaValue[] = NO_FIELDS;
  #index: Map<LuaValue, number> | undefined = undefined;
  #removedCount = 0;

  /** Takes ownership of the array. */
  constructor(elements: LuaValue[] = []) {
    spendBytes(TABLE_BYTES + ELEMENT_BYTES * elements.length);
    this.elements = elements;
    this.birth = generations.clock;
  }

  /** Must follow a change that `set` and `append` do not make, if it adds a value. */
  noteChange(): void {
    // The host changes a read-only table only before a script begins.
    if (this.birth < generations.clock && !this.isReadOnly) generations.changed.add(this);
  }

  /** Visits all values and keys, including the keys of removed fields. */
  visitContents(visit: (value: LuaValue) => void): void {
    for (const element of this.elements) visit(element);
    for (const keyOrValue of this.#fields) visit(keyOrValue);
  }

  /** The memory of the table without its keys and values. */
  get ownBytes(): number {
    const { elements } = this;
    const spareBytes = SPARE_PLACES_BYTES * Math.min(elements.length, SHORT_ARRAY_LENGTH);
    const fieldsBytes = ((FIELD_BYTES + FIELD_OVERHEAD_BYTES) * this.#fields.length) / 2;
    return TABLE_BYTES + ELEMENT_BYTES * elements.length + spareBytes + fieldsBytes;
  }

  get(key: LuaValue): LuaValue {
    if (this.#isElement(key)) return this.elements[(key as number) - 1];
    const place = this.#find(key);
    return place < 0 ? undefined : this.#fields[place + 1];
  }

  /**
   * Like `get`, for a short name. Most tables that one operation reads have their fields in the same order.
   */
  field(access: FieldSite): LuaValue {
    const fields = this.#fields;
    const { name, place } = access;
    if (place < fields.length && fields.length <= 2 * CACHED_FIELDS_MAX && isText(fields[place], name))
      return fields[place + 1];
    const found = this.#find(name);
    if (found < 0) return undefined;
    access.place = found;
    return fields[found + 1];
  }

  /** False if the table has only ever had elements. */
  get mayHaveFields(): boolean {
    return this.#fields !== NO_FIELDS;
  }

  /** The key is neither nil nor NaN. */
  set(key: LuaValue, value: LuaValue): void {
    if (this.#isElement(key)) {
      this.elements[(key as number) - 1] = value;
    } else if (typeof key === 'number' && key === this.elements.length + 1) {
      if (value !== undefined) this.append(value);
    } else {
      const place = this.#find(key);
      if (place >= 0) this.#replace(place, value);
      else if (value !== undefined) this.#add(key, value);
    }
    this.noteChange();
  }

  /** Adds an element, even nil. Fields whose keys follow it become elements. */
  append(value: LuaValue): void {
    let next = value;
    do {
      spendBytes(ELEMENT_BYTES);
      if (this.elements.length < SHORT_ARRAY_LENGTH) spendOverhead(SPARE_PLACES_BYTES);
      this.elements.push(next);
      const place = this.mayHaveFields ? this.#find(this.elements.length + 1) : -1;
      this.noteChange();
      if (place < 0) return;
      next = this.#fields[place + 1];
      this.#replace(place, undefined);
    } while (next !== undefined);
  }

  /** The operator `#`: a key that has a value while the next has none, or 0. */
  length(): number {
    const elements = this.elements;
    let high = elements.length;
    if (high === 0 || elements[high - 1] !== undefined) return high;
    let low = 0;
    spendSteps((32 - Math.clz32(high)) >> 1);
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (elements[middle - 1] === undefined) high = middle;
      else low = middle;
    }
    return low;
  }

  /**
   * The first position from `start` on that has a value, or -1. Positions count from 0 in the table's order.
   */
  seek(start: number): number {
    const end = this.elements.length + (this.#fields.length >> 1);
    let position = start;
    while (position < end && this.valueAt(position) === undefined) position++;
    spendSteps(1 + ((position - start) >> 1));
    return position < end ? position : -1;
  }

  /** Returns -1 for a key that is not in the table. */
  positionOf(key: LuaValue): number {
    if (this.#isElement(key)) return (key as number) - 1;
    const place = this.#find(key);
    return place < 0 ? -1 : this.elements.length + (place >> 1);
  }

  keyAt(position: number): LuaValue {
    const field = position - this.elements.length;
    return field < 0 ? position + 1 : this.#fields[2 * field];
  }

  valueAt(position: number): LuaValue {
    const field = position - this.elements.length;
    return field < 0 ? this.elements[position] : this.#fields[2 * field + 1];
  }

  forEach(visit: (value: LuaValue, key: LuaValue) => void): void {
    for (let at = this.seek(0); at >= 0; at = this.seek(at + 1)) visit(this.valueAt(at), this.keyAt(at));
  }

  #isElement(key: LuaValue): boolean {
    return typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.elements.length;
  }

  #find(key: LuaValue): number {
    const fields = this.#fields;
    if (typeof key === 'string' && key.length > SHORT_KEY_LENGTH_MAX) this.#spendOnLongKey(key.length);
    if (this.#index !== undefined) {
      if (fields.length > 2 * CACHED_FIELDS_MAX) spendSteps(UNCACHED_LOOKUP_STEPS);
      return this.#index.get(key) ?? -1;
    }
    for (let place = 0; place < fields.length; place += 2)
      if (typeof key === 'string' ? isText(fields[place], key) : fields[place] === key) return place;
    return -1;
  }

  #spendOnLongKey(length: number): void {
    const comparisons = length > HASHED_LENGTH_MAX ? this.#fields.length >> 3 : 0;
    for (let count = 0; count <= comparisons; count++) spendScan(length);
  }

  #replace(place: number, value: LuaValue): void {
    if (this.#fields[place + 1] === undefined) this.#removedCount--;
    if (value === undefined) this.#removedCount++;
    this.#fields[place + 1] = value;
  }

  #add(key: LuaValue, value: LuaValue): void {
    spendBytes(FIELD_BYTES);
    if (this.#fields === NO_FIELDS) {
      this.#fields = [key, value];
      return;
    }
    spendOverhead(FIELD_OVERHEAD_BYTES);
    const isCompacted = 4 * this.#removedCount > this.#fields.length;
    if (isCompacted) this.#dropRemoved();
    const before = this.#fields.length;
    this.#fields.push(key, value);
    if (before >= 2 * UNINDEXED_FIELDS_MAX)
      this.#indexFrom(isCompacted || before === 2 * UNINDEXED_FIELDS_MAX ? 0 : before);
  }

  /** Charges for indexing the fields from `start` on, whether or not the index is worth building yet. */
  #indexFrom(start: number): void {
    const fields = this.#fields;
    let needsIndex = this.#index !== undefined || fields.length > 2 * SEARCHED_FIELDS_MAX;
    for (let place = start; place < fields.length; place += 2) {
      const added = fields[place];
      spendSteps(INDEXED_INSERT_STEPS);
      if (typeof added !== 'string') continue;
      this.#spendOnLongKey(added.length);
      needsIndex ||= added.length > SHORT_KEY_LENGTH_MAX;
    }
    if (!needsIndex) return;
    const index = (this.#index ??= new Map<LuaValue, number>());
    for (let place = 2 * index.size; place < fields.length; place += 2) index.set(fields[place], place);
  }

  #dropRemoved(): void {
    this.#fields = this.#fields.filter((_, place, fields) => fields[place | 1] !== undefined);
    this.#index = undefined;
    this.#removedCount = 0;
  }
}

/** V8 compares inline only where it has seen nothing but strings. */
function isText(value: LuaValue, text: string): boolean {
  return typeof value === 'string' && value === text;
}

export type Library = Readonly<Record<string, LuaValue | FunctionBody>>;

/** Creates a table of named values, converting function bodies into functions. */
export function tableOf(fields: Library): LuaTable {
  const table = new LuaTable();
  for (const [name, value] of Object.entries(fields)) {
    table.set(name, typeof value === 'function' ? new LuaFunction(value) : value);
  }
  return table;
}

export function firstResult(results: Results): LuaValue {
  if (!Array.isArray(results)) return results as LuaValue;
  return results.length > 0 ? (results[0] as LuaValue) : undefined;
}

export function allResults(results: Results): readonly LuaValue[] {
  return Array.isArray(results) ? (results as LuaValue[]) : [results as LuaValue];
}

export function isTruthy(value: LuaValue): boolean {
  return value !== undefined && value !== false;
}

export function typeName(value: LuaValue): string {
  if (typeof value !== 'object') return value === undefined ? 'nil' : typeof value;
  if (value instanceof LuaTable) return 'table';
  return value instanceof LuaFunction ? 'function' : value.type;
}
