/** The library `coroutine`. */
import { argumentError, type Arguments } from '../arguments.ts';
import { hostError, LuaError } from '../call-stack.ts';
import { Coroutine, currentThread, YIELD } from '../coroutines.ts';
import { toText } from '../numbers.ts';
import { HostClosure, type Library, LuaFunction } from '../values.ts';
import { succeeded } from './base.ts';

export const COROUTINE: Library = {
  create,
  resume: (args) => {
    const outcome = coroutineArgument(args).resume(args.slice(1));
    return outcome instanceof LuaError ? [false, outcome.value] : succeeded(outcome);
  },
  running: () => currentThread().coroutine,
  status: (args) => coroutineArgument(args).status,
  wrap: (args) => wrap(create(args)),
  yield: YIELD,
};

function create([main]: Arguments): Coroutine {
  if (main instanceof LuaFunction && main.environment !== undefined) return new Coroutine(main);
  throw argumentError(0, 'Lua function expected');
}

function coroutineArgument([value]: Arguments): Coroutine {
  if (value instanceof Coroutine) return value;
  throw argumentError(0, 'coroutine expected');
}

function wrap(coroutine: Coroutine): LuaFunction {
  return new HostClosure([coroutine], 0, (args) => {
    const outcome = coroutine.resume(args);
    if (!(outcome instanceof LuaError)) return outcome;
    const message = toText(outcome.value);
    throw message === undefined ? new LuaError(outcome.value) : hostError(message);
  });
}
