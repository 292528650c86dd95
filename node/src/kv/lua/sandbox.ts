/** The global variables of scripts. Nothing in them can be changed, so all runs share them. */
import { hostError } from './call-stack.ts';
import { BASE } from './libraries/base.ts';
import { BIT } from './libraries/bit.ts';
import { CJSON } from './libraries/cjson.ts';
import { CMSGPACK } from './libraries/cmsgpack.ts';
import { COROUTINE } from './libraries/coroutine.ts';
import { MATH } from './libraries/math.ts';
import { STRING } from './libraries/string.ts';
import { STRUCT } from './libraries/struct.ts';
import { TABLE } from './libraries/table.ts';
import { STRING_METATABLE } from './metatables.ts';
import { toText } from './numbers.ts';
import { type Library, LuaTable, type LuaValue, tableOf } from './values.ts';

const LIBRARIES = {
  coroutine: tableOf(COROUTINE),
  table: tableOf(TABLE),
  string: tableOf(STRING),
  math: tableOf(MATH),
  cjson: tableOf(CJSON),
  struct: tableOf(STRUCT),
  cmsgpack: tableOf(CMSGPACK),
  bit: tableOf(BIT),
};

const GLOBALS_METATABLE = tableOf({
  __index: (args) => {
    const name = toText(args[1]);
    if (name === undefined)
      throw hostError('Second argument to luaProtectedTableError must be a string or number');
    throw hostError(`Script attempted to access nonexistent global variable '${name}'`);
  },
});

STRING_METATABLE.set('__index', LIBRARIES.string);
makeReadOnly(STRING_METATABLE);
makeReadOnly(GLOBALS_METATABLE);

/** Call this outside of a run. Otherwise it would be charged to the run's budget. */
export function createGlobals(ofHost: Library): LuaTable {
  const globals = tableOf({ ...BASE, ...LIBRARIES, ...ofHost });
  globals.set('_G', globals);
  return protectGlobals(globals);
}

/** Makes everything reachable from the table read-only, and makes reading an undefined name an error. */
export function protectGlobals(globals: LuaTable): LuaTable {
  globals.metatable = GLOBALS_METATABLE;
  makeReadOnly(globals);
  return globals;
}

function makeReadOnly(value: LuaValue): void {
  if (!(value instanceof LuaTable) || value.isReadOnly) return;
  value.isReadOnly = true;
  value.forEach(makeReadOnly);
  makeReadOnly(value.metatable);
}
