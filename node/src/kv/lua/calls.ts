/** Function calls, with a depth limit that does not depend on V8. */
import { overLimit, spendSteps } from './budget.ts';
import { callStack, errorAt, type Frame, LuaError, operandError } from './call-stack.ts';
import type { Site } from './site.ts';
import { metamethod } from './metatables.ts';
import { CallRequest, LuaFunction, type LuaValue, type Results } from './values.ts';

const CALL_STEPS = 5;
/** The native stack used between an operator and its metamethod. */
const HANDLER_BYTES = 512;

export function call(value: LuaValue, args: LuaValue[], site?: Site, extraBytes: number = 0): Results {
  const callee = value instanceof LuaFunction ? value : callHandlerOf(value, args, site);
  const caller = callStack.top;
  pushFrame(callee, site, extraBytes);
  let results = callee.body(args, callee);
  while (results instanceof CallRequest) {
    replaceFrame(results.callee);
    results = results.callee.body(results.args, results.callee);
  }
  callStack.top = caller;
  return results;
}

/** For metamethods and iterators. */
export function callHandler(handler: LuaValue, args: LuaValue[], site: Site | undefined): Results {
  return call(
    handler instanceof LuaFunction
      ? handler
      : callHandlerOf(handler, args, site && { ...site, left: undefined }),
    args,
    site,
    HANDLER_BYTES,
  );
}

/** Returns the error that a script may catch. */
export function protectedCall(value: LuaValue, args: LuaValue[]): Results | LuaError {
  const top = callStack.top;
  try {
    return call(value, args);
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    callStack.top = top;
    return error;
  }
}

export function requestCall(value: LuaValue, args: LuaValue[], site: Site): CallRequest {
  return new CallRequest(value instanceof LuaFunction ? value : callHandlerOf(value, args, site), args, site);
}

/** A host function keeps its caller's frame, because its errors report the caller's position. */
export function tailCall(value: LuaValue, args: LuaValue[], site: Site): Results | CallRequest {
  const callee = value instanceof LuaFunction ? value : callHandlerOf(value, args, site);
  return callee.environment === undefined ? call(callee, args, site) : new CallRequest(callee, args, site);
}

export function pushFrame(callee: LuaFunction, site: Site | undefined, extraBytes: number): void {
  const caller = callStack.top;
  enter({
    callee,
    site,
    caller,
    stackBytes: (caller?.stackBytes ?? 0) + callee.frameBytes + extraBytes,
    tailCalls: 0,
  });
}

export function replaceFrame(callee: LuaFunction): void {
  const old = callStack.top as Frame;
  const stackBytes = old.stackBytes - old.callee.frameBytes + callee.frameBytes;
  enter({ callee, site: old.site, caller: old.caller, stackBytes, tailCalls: old.tailCalls + 1 });
}

function enter(frame: Frame): void {
  spendSteps(CALL_STEPS);
  if (frame.stackBytes > callStack.bytesMax) throw overLimit(errorAt(frame.site, 'stack overflow'));
  callStack.top = frame;
}

/** Prepends the value to the arguments. */
function callHandlerOf(value: LuaValue, args: LuaValue[], site: Site | undefined): LuaFunction {
  const handler = metamethod(value, '__call');
  if (!(handler instanceof LuaFunction)) throw operandError('call', value, site, site?.left);
  spendSteps(CALL_STEPS);
  args.unshift(value);
  return handler;
}
