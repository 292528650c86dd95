/** The operators of Lua for any operands, with coercions and metamethods. */
import {
  checkStringLength,
  keepAllocated,
  spendBytes,
  spendScan,
  spendSteps,
  spendString,
} from './budget.ts';
import { errorAt, type LuaError, operandError } from './call-stack.ts';
import type { FieldSite, Site } from './site.ts';
import { callHandler } from './calls.ts';
import { metamethod } from './metatables.ts';
import { toNumber, toText } from './numbers.ts';
import { power } from './math/power.ts';
import { firstResult, isTruthy, LuaFunction, LuaTable, type LuaValue, typeName } from './values.ts';

/** As in Lua: a longer chain of `__index` or `__newindex` counts as a loop. */
const CHAIN_LENGTH_MAX = 100;
const LOOKUP_STEPS = 4;
/** V8 joins two strings with a node that points to both. */
const JOINT_BYTES = 32;

const ARITHMETIC = {
  __add: (left, right) => left + right,
  __sub: (left, right) => left - right,
  __mul: (left, right) => left * right,
  __div: (left, right) => left / right,
  __mod: modulo,
  __pow: power,
  __unm: (left) => -left,
} satisfies Record<string, (left: number, right: number) => number>;

export function index(object: LuaValue, key: LuaValue, site?: Site): LuaValue {
  if (object instanceof LuaTable) {
    const value = object.get(key);
    if (value !== undefined || object.metatable === undefined) return value;
  }
  return inherited(object, key, site);
}

/** Like `index`, for a constant name. */
export function field(object: LuaValue, access: FieldSite): LuaValue {
  if (object instanceof LuaTable) {
    const value = object.field(access);
    if (value !== undefined || object.metatable === undefined) return value;
  }
  return inherited(object, access.name, access.site);
}

function inherited(start: LuaValue, key: LuaValue, site: Site | undefined): LuaValue {
  let object = start;
  for (let count = 0; count < CHAIN_LENGTH_MAX; count++) {
    spendSteps(LOOKUP_STEPS);
    const handler = metamethod(object, '__index');
    if (handler === undefined) {
      if (object instanceof LuaTable) return undefined;
      throw operandError('index', object, site, count === 0 ? site?.left : undefined);
    }
    if (handler instanceof LuaFunction) return firstResult(callHandler(handler, [object, key], site));
    const value = handler instanceof LuaTable ? handler.get(key) : undefined;
    if (value !== undefined) return value;
    object = handler;
  }
  throw errorAt(site, 'loop in gettable');
}

export function assign(start: LuaValue, key: LuaValue, value: LuaValue, site: Site): void {
  let object = start;
  for (let count = 0; count < CHAIN_LENGTH_MAX; count++) {
    let handler: LuaValue;
    if (object instanceof LuaTable) {
      checkWritable(object, site);
      checkKey(key, site);
      handler = object.metatable?.get('__newindex');
      if (handler === undefined || object.get(key) !== undefined) {
        object.set(key, value);
        return keepAllocated();
      }
    } else {
      handler = metamethod(object, '__newindex');
      if (handler === undefined)
        throw operandError('index', object, site, count === 0 ? site.left : undefined);
    }
    spendSteps(LOOKUP_STEPS);
    if (handler instanceof LuaFunction) {
      callHandler(handler, [object, key, value], site);
      return;
    }
    object = handler;
  }
  throw errorAt(site, 'loop in settable');
}

export function checkWritable(table: LuaTable, site?: Site): void {
  if (table.isReadOnly) throw errorAt(site, 'Attempt to modify a readonly table');
}

export function checkKey(key: LuaValue, site?: Site): void {
  if (key === undefined) throw errorAt(site, 'table index is nil');
  if (Number.isNaN(key)) throw errorAt(site, 'table index is NaN');
}

export function modulo(left: number, right: number): number {
  return left - Math.floor(left / right) * right;
}

export function arithmetic(
  event: keyof typeof ARITHMETIC,
  left: LuaValue,
  right: LuaValue,
  site: Site,
): LuaValue {
  spendSteps(LOOKUP_STEPS);
  const leftNumber = toNumber(left);
  const rightNumber = toNumber(right);
  if (leftNumber !== undefined && rightNumber !== undefined)
    return ARITHMETIC[event](leftNumber, rightNumber);
  return byMetamethod(event, left, right, site, leftNumber === undefined);
}

function byMetamethod(
  event: string,
  left: LuaValue,
  right: LuaValue,
  site: Site,
  blamesLeft: boolean,
): LuaValue {
  const handler = metamethod(left, event) ?? metamethod(right, event);
  if (handler !== undefined) return firstResult(callHandler(handler, [left, right], site));
  const action = event === '__concat' ? 'concatenate' : 'perform arithmetic on';
  throw operandError(action, blamesLeft ? left : right, site, blamesLeft ? site.left : site.right);
}

export function lengthOf(value: LuaValue, site: Site): LuaValue {
  if (value instanceof LuaTable) return value.length();
  if (typeof value === 'string') return value.length;
  const handler = metamethod(value, '__len');
  if (handler === undefined) throw operandError('get length of', value, site, site.left);
  return firstResult(callHandler(handler, [value, undefined], site));
}

/**
 * V8 copies the parts only when the result is read. If the first part is itself a result that is never read,
 * its copy was charged but is never made. A loop of `text = text .. more` is therefore charged for each byte
 * only once.
 */
export function concat(parts: readonly LuaValue[], sites: readonly Site[], isHeadUnseen: boolean): LuaValue {
  spendSteps(2 * parts.length);
  spendBytes(JOINT_BYTES * (parts.length - 1));
  let right = parts[parts.length - 1];
  if (typeof right === 'string') spendCopy(right);
  for (let place = parts.length - 2; place >= 0; place--) {
    const left = parts[place];
    const leftText = toText(left);
    const rightText = toText(right);
    if (leftText === undefined || rightText === undefined) {
      right = byMetamethod('__concat', left, right, sites[place] as Site, leftText === undefined);
      if (typeof right === 'string') spendString(right.length);
    } else {
      if (place > 0 || !isHeadUnseen) spendCopy(leftText);
      checkStringLength(leftText.length + rightText.length);
      right = leftText + rightText;
    }
  }
  return right;
}

function spendCopy(text: string): void {
  spendBytes(text.length);
  spendScan(text.length);
}

export function rawEquals(left: LuaValue, right: LuaValue): boolean {
  if (typeof left === 'string' && typeof right === 'string' && left.length === right.length)
    spendScan(left.length);
  return left === right;
}

export function equals(left: LuaValue, right: LuaValue, site: Site): boolean {
  if (rawEquals(left, right)) return true;
  return typeof left === 'object' && (compareByMetamethod('__eq', left, right, site) ?? false);
}

export function lessThan(left: LuaValue, right: LuaValue, site?: Site): boolean {
  if (typeof left === 'number' && typeof right === 'number') return left < right;
  if (typeof left === 'string' && typeof right === 'string') {
    spendSteps(2 + (Math.min(left.length, right.length) >> 3));
    return left < right;
  }
  const result = compareByMetamethod('__lt', left, right, site);
  if (result === undefined) throw orderError(left, right, site);
  return result;
}

/** For any operands other than two numbers. */
export function lessOrEqual(left: LuaValue, right: LuaValue, site: Site): boolean {
  if (typeof left === 'string' && typeof right === 'string') return !lessThan(right, left);
  const result = compareByMetamethod('__le', left, right, site);
  if (result !== undefined) return result;
  const opposite = compareByMetamethod('__lt', right, left, site);
  if (opposite === undefined) throw orderError(left, right, site);
  return !opposite;
}

/** Undefined unless both have the same type and the same metamethod. */
function compareByMetamethod(
  event: string,
  left: LuaValue,
  right: LuaValue,
  site: Site | undefined,
): boolean | undefined {
  spendSteps(LOOKUP_STEPS);
  const handler = metamethod(left, event);
  if (handler === undefined || typeName(left) !== typeName(right)) return undefined;
  if (!rawEquals(handler, metamethod(right, event))) return undefined;
  return isTruthy(firstResult(callHandler(handler, [left, right], site)));
}

function orderError(left: LuaValue, right: LuaValue, site: Site | undefined): LuaError {
  const [first, second] = [typeName(left), typeName(right)];
  return errorAt(
    site,
    `attempt to compare ${first === second ? `two ${first} values` : `${first} with ${second}`}`,
  );
}
