/** The stack of active calls, and errors that refer to a position in it. */
import { spendOverhead, spendSteps, spendString } from './budget.ts';
import { owned } from './shared-strings.ts';
import type { OperandName, Site } from './site.ts';
import { type LuaFunction, type LuaValue, typeName } from './values.ts';

export interface Frame {
  readonly callee: LuaFunction;
  /** The call site, or undefined if the host made the call. */
  readonly site: Site | undefined;
  readonly caller: Frame | undefined;
  /** An upper bound on the native stack that this frame and its callers use. */
  readonly stackBytes: number;
  /** The number of frames that tail calls have replaced. */
  readonly tailCalls: number;
}

/**
 * V8's stack has at least 864 KiB. The remainder is for the replica's frames below a script, and for a
 * library function above it.
 */
export const STACK_BYTES_MAX = 440 * 1024;

/** The stack of the running coroutine, which may use whatever the coroutines that resumed it have left. */
export const callStack: { top: Frame | undefined; bytesMax: number } = {
  top: undefined,
  bytesMax: STACK_BYTES_MAX,
};

const THROW_STEPS = 200;
const UNWOUND_BYTES_PER_STEP_LOG2 = 4;

/**
 * The value that `error` throws and `pcall` catches. It is not an `Error`, because capturing a stack trace
 * costs more than most scripts.
 */
export class LuaError {
  readonly value: LuaValue;
  /** The innermost position in a script. Undefined for a syntax error. */
  readonly site: Site | undefined;

  constructor(value: LuaValue, site: Site | undefined = innermostSite()) {
    spendSteps(THROW_STEPS + ((callStack.top?.stackBytes ?? 0) >> UNWOUND_BYTES_PER_STEP_LOG2));
    // A message may quote a part of the source or of an argument.
    this.value = typeof value === 'string' ? owned(value) : value;
    this.site = site;
  }
}

function innermostSite(): Site | undefined {
  let frame = callStack.top;
  while (frame !== undefined && frame.site === undefined) frame = frame.caller;
  return frame?.site;
}

/** The name of a chunk in messages, cut to fit `width` as in Lua. */
export function chunkLabel(source: string, width: number = 60): string {
  if (source.startsWith('=')) return source.slice(1, width);
  if (source.startsWith('@'))
    return source.length > width - 7 ? `...${source.slice(8 - width)}` : source.slice(1);
  const [start = ''] = source.slice(0, width - 17).split(/[\n\r]/);
  return `[string "${start}${start.length < source.length ? '...' : ''}"]`;
}

/** For the position, and for the pieces that V8 joins a message from. */
const MESSAGE_OVERHEAD_BYTES = 192;

export function withPosition(site: Site | undefined, message: string): string {
  spendString(message.length);
  spendOverhead(MESSAGE_OVERHEAD_BYTES);
  return site === undefined ? message : `${chunkLabel(site.source)}:${site.line}: ${message}`;
}

export function errorAt(site: Site | undefined, message: string): LuaError {
  return new LuaError(withPosition(site, message), site);
}

export function operandError(
  action: string,
  value: LuaValue,
  site: Site | undefined,
  name: OperandName | undefined,
): LuaError {
  const type = `a ${typeName(value)} value`;
  return errorAt(
    site,
    `attempt to ${action} ${name === undefined ? type : `${name.kind} '${name.name}' (${type})`}`,
  );
}

/** Creates the error of a host function, prefixed with the position of its call. */
export function hostError(message: string): LuaError {
  return errorAt(callStack.top?.site, message);
}

/**
 * Level 0 is the running function, and 1 is its caller. `site` is the current position in the function at
 * that level.
 */
export function stackLevel(
  level: number,
): { callee: LuaFunction; site: Site | undefined } | 'tail call' | undefined {
  let site: Site | undefined;
  let remaining = level;
  for (let frame = callStack.top; frame !== undefined; frame = frame.caller) {
    if (remaining === 0) return { callee: frame.callee, site };
    spendSteps(1);
    remaining -= 1 + frame.tailCalls;
    if (remaining < 0) return 'tail call';
    site = frame.site;
  }
  return undefined;
}
