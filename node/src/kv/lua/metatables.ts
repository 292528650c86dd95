/** Looks up the metatable of a value. */
import { LuaFunction, LuaTable, type LuaValue } from './values.ts';

/** The sandbox gives it the string library as `__index`. */
export const STRING_METATABLE = new LuaTable();

export function metatableOf(value: LuaValue): LuaTable | undefined {
  if (typeof value === 'string') return STRING_METATABLE;
  return typeof value !== 'object' || value instanceof LuaFunction ? undefined : value.metatable;
}

export function metamethod(value: LuaValue, event: string): LuaValue {
  return metatableOf(value)?.get(event);
}
