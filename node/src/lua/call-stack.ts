/** The calls that are under way, and the errors that name a place in them. */
import { spendOverhead, spendSteps, spendString } from './budget.ts';
import type { OperandName, Site } from './site.ts';
import { type LuaFunction, type LuaValue, typeName } from './values.ts';

export interface Frame {
  readonly callee: LuaFunction;
  /** Where it was called; nowhere if the host called it. */
  readonly site: Site | undefined;
  readonly caller: Frame | undefined;
  /** An upper bound of the native stack that it takes together with its callers. */
  readonly stackBytes: number;
  /** How many frames it has replaced. */
  readonly tailCalls: number;
}

/** V8 has 864 KiB or more. The rest is for the replica below a script, and for a library function on top. */
export const STACK_BYTES_MAX = 440 * 1024;

/** Of the running coroutine, which may take what those that resumed it have left. */
export const callStack: { top: Frame | undefined; bytesMax: number } = {
  top: undefined,
  bytesMax: STACK_BYTES_MAX,
};

const THROW_STEPS = 200;
const UNWOUND_BYTES_PER_STEP_LOG2 = 4;

/**
 * What `error` throws and `pcall` catches. It is no `Error`, whose stack trace costs more than most scripts.
 */
export class LuaError {
  readonly value: LuaValue;
  /** The innermost place in a script; none for a syntax error. */
  readonly site: Site | undefined;

  constructor(value: LuaValue, site: Site | undefined = innermostSite()) {
    spendSteps(THROW_STEPS + ((callStack.top?.stackBytes ?? 0) >> UNWOUND_BYTES_PER_STEP_LOG2));
    this.value = value;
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

/** The error of a function of the host, with the position of its call in front. */
export function hostError(message: string): LuaError {
  return errorAt(callStack.top?.site, message);
}

/** Level 0 is the running function, 1 its caller. `site` is where the function of that level stands. */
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
