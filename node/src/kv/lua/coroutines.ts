/**
 * Suspendable functions. They are generators that yield each of their calls to a driver loop, which maintains
 * their stack.
 */
import { pinAllocated, spendBytes, spendSteps } from './budget.ts';
import { callStack, type Frame, LuaError } from './call-stack.ts';
import { call, pushFrame, replaceFrame } from './calls.ts';
import { perRun, runSettings } from './run.ts';
import { CallRequest, LuaFunction, LuaOpaque, type LuaTable, type LuaValue, type Results } from './values.ts';

type Activation = Generator<CallRequest, Results | CallRequest, Results>;
export type ResumableBody = (args: LuaValue[], self: LuaFunction) => Activation;

/** The native stack that the driver loop uses. */
const DRIVER_BYTES = 384;
const COROUTINE_BYTES = 512;
const SWITCH_STEPS = 6;

export class ResumableFunction extends LuaFunction {
  readonly start: ResumableBody;

  constructor(start: ResumableBody, environment: LuaTable, frameBytes: number) {
    super(
      (args, self) => drive([start(args, self)], undefined, undefined),
      environment,
      frameBytes + DRIVER_BYTES,
    );
    this.start = start;
  }
}

/**
 * The driver loop of a coroutine intercepts this function. Its body runs only where yielding is impossible.
 */
export const YIELD = new LuaFunction(() => {
  throw new LuaError('attempt to yield across metamethod/C-call boundary');
});

/** The running coroutine, if any, and the globals of the chunks that it loads. */
export const currentThread = perRun((): { coroutine: Coroutine | undefined; globals: LuaTable } => ({
  coroutine: undefined,
  globals: runSettings().globals,
}));

export class Coroutine extends LuaOpaque {
  status: 'suspended' | 'running' | 'normal' | 'dead' = 'suspended';
  readonly #main: LuaFunction;
  readonly #stack: Activation[] = [];
  #top: Frame | undefined = undefined;
  #globals: LuaTable = currentThread().globals;
  #paidBytes = 0;

  constructor(main: LuaFunction) {
    super('thread');
    spendBytes(COROUTINE_BYTES);
    this.#main = main;
  }

  /** Returns the values that the coroutine yields or returns, or the error that terminates it. */
  resume(args: LuaValue[]): Results | LuaError {
    if (this.status !== 'suspended') return new LuaError(`cannot resume ${this.status} coroutine`);
    spendSteps(2 * SWITCH_STEPS);
    const thread = currentThread();
    const { coroutine: resumer, globals } = thread;
    const { top, bytesMax } = callStack;
    if (resumer !== undefined) resumer.status = 'normal';
    this.status = 'running';
    thread.coroutine = this;
    thread.globals = this.#globals;
    callStack.bytesMax -= top?.stackBytes ?? 0;
    callStack.top = this.#top;
    // Each side of a switch keeps its variables while the loops of the other side continue.
    pinAllocated();
    const outcome = this.#proceed(args);
    this.status = outcome instanceof LuaError || this.#stack.length === 0 ? 'dead' : 'suspended';
    this.#keepFrames();
    pinAllocated();
    this.#globals = thread.globals;
    if (resumer !== undefined) resumer.status = 'running';
    thread.coroutine = resumer;
    thread.globals = globals;
    callStack.bytesMax = bytesMax;
    callStack.top = top;
    return outcome;
  }

  #proceed(args: LuaValue[]): Results | LuaError {
    const main = this.#main;
    try {
      if (!(main instanceof ResumableFunction)) return call(main, args);
      if (this.#stack.length === 0) {
        pushFrame(main, undefined, 0);
        this.#stack.push(main.start(args, main));
      }
      return drive(this.#stack, args, YIELD);
    } catch (error) {
      if (error instanceof LuaError) return error;
      throw error;
    }
  }

  #keepFrames(): void {
    this.#top = callStack.top;
    const bytes = Math.max(this.#paidBytes, this.#top?.stackBytes ?? 0);
    spendBytes(bytes - this.#paidBytes);
    this.#paidBytes = bytes;
  }
}

/** Runs until the stack is empty, or until `stopAt` is called, whose arguments it then returns. */
function drive(stack: Activation[], input: Results, stopAt: LuaFunction | undefined): Results {
  let results = input;
  while (stack.length > 0) {
    spendSteps(SWITCH_STEPS);
    const { done, value } = (stack[stack.length - 1] as Activation).next(results);
    if (done === true) stack.pop();
    if (!(value instanceof CallRequest)) {
      callStack.top = callStack.top?.caller;
      results = value;
    } else if (value.callee instanceof ResumableFunction) {
      if (done === true) replaceFrame(value.callee);
      else pushFrame(value.callee, value.site, 0);
      stack.push(value.callee.start(value.args, value.callee));
    } else if (value.callee === stopAt) {
      return value.args;
    } else {
      results = call(value.callee, value.args, value.site);
    }
  }
  return results;
}
