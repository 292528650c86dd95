/**
 * Stands in for a connection during one run of a script: it checks the script's commands and executes them.
 */
import { budget, extendSteps, footprintBytes, spendHeld, spendSteps, spendString } from '../lua/budget.ts';
import { detached, interned, substrings } from '../lua/shared-strings.ts';
import type { LuaValue } from '../lua/values.ts';
import { refuseLongKey } from '../declaration/command-keys.ts';
import { fitsArity, type Command, type Context } from '../declaration/command.ts';
import { asKeyword } from '../declaration/keyword.ts';
import { nextRandom } from '../declaration/next-random.ts';
import { doubleText } from '../../../lib/redis/double.ts';
import { STEPS_PER_WORK } from '../limits.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import type { ScriptCaller } from '../scope/execution-rules.ts';
import type { GrowthRefusals, StoreRules, StoreScope } from '../scope/store-scope.ts';
import { commandOverheadBytes } from './command-overhead.ts';
import { findStandIn, NOT_ALLOWED, type StandIn } from './connection-commands.ts';
import type { ScriptProtocol } from './conversions.ts';
import { DELETIONS_PER_WORK_BUDGET } from './limits.ts';
import { isLockRenewal } from './lock-renewal.ts';
import { isOverWorkBudget, refuseCount } from '../work/budgets.ts';

const NO_ARGUMENTS = new ErrorReply('ERR Please specify at least one argument for this redis lib call');
const NOT_TEXT = new ErrorReply('ERR Lua redis lib command arguments must be strings or integers');
const UNKNOWN = new ErrorReply('ERR Unknown Redis command called from script');
const UNKNOWN_TO_CHECK = new ErrorReply('ERR Invalid command passed to redis.acl_check_cmd()');
const WRONG_ARITY = new ErrorReply('ERR Wrong number of args calling Redis command from script');
const READ_ONLY = new ErrorReply('ERR Write commands are not allowed from read-only scripts.');

const ARGUMENT_STEPS = 20;
const ERROR_STEPS = 1500;
const FRACTION_STEPS = 200;

/**
 * Work beyond that of a simple command counts three times, because one unit takes up to 15 µs in commands
 * that copy or scan a value.
 */
const SIMPLE_WORK = 4;

/** Caches the store's commands by their lower-case and upper-case names, which saves a case conversion. */
const spellings = new Map<string, Callable>();

/** A command, together with what would otherwise be computed for each call. */
interface Callable {
  readonly command: Command;
  /** Whether it has the flag `noscript`. */
  readonly isForbidden: boolean;
  /** Undefined for a command of the store. */
  readonly answer: StandIn['answer'];
}

/** Ends a script whose command has exceeded a limit. It is not a `LuaError`, so `pcall` does not catch it. */
export class LimitReached extends Error {
  readonly reply: ErrorReply;

  constructor(reply: ErrorReply) {
    super(reply.message);
    this.reply = reply;
  }
}

export class ScriptClient implements ScriptCaller<StoreScope> {
  protocol: ScriptProtocol = 2;
  /** The part of the script's steps that the store has already counted as work. */
  storeSteps = 0;
  /** Set when a command was refused because of the quota or a full disk. */
  refusedGrowth: ErrorReply | undefined;
  readonly store: StoreScope;
  readonly #context: Context;
  readonly #isReadOnly: boolean;
  /** The first write clears it, so that the script can finish. */
  #growthRefusals: GrowthRefusals | undefined;
  /** Whether the present call was refused with one of those errors. */
  #lacksSpace = false;
  /** It includes the changes of the earlier commands of a transaction. */
  #paidChangesBytes: number;

  constructor(
    store: StoreScope,
    context: Context,
    isReadOnly: boolean,
    growthRefusals: GrowthRefusals | undefined,
  ) {
    this.store = store;
    this.#context = {
      nowMs: context.nowMs,
      random: context.random,
      permissions: context.permissions,
      isInScript: true,
      spelling: '',
    };
    this.#isReadOnly = isReadOnly;
    this.#growthRefusals = growthRefusals;
    this.#paidChangesBytes = store.units.changesBytes;
  }

  /** `words` are the name of a command and its arguments. Numbers among them are replaced with text. */
  call(words: LuaValue[]): Reply {
    this.#lacksSpace = false;
    const reply = this.#answer(words);
    if (!(reply instanceof ErrorReply)) return reply;
    spendSteps(ERROR_STEPS);
    // As in Redis, a script may handle a lack of space, which can occur only before its first write.
    if (!this.#lacksSpace && reply.isLimit && this.store.units.rollsBackAtLimit)
      throw new LimitReached(reply);
    return reply;
  }

  #answer(words: LuaValue[]): Reply {
    const bytes = this.#convertToText(words);
    if (typeof bytes !== 'number') return bytes;
    const name = words[0] as string;
    const args = words.slice(1) as string[];
    const callable = this.#find(name, args);
    if (callable === undefined) return UNKNOWN;
    const { command, answer } = callable;
    // The store keeps arguments until the script ends, and they must not keep other strings alive. Writing a
    // concatenation frees its parts, but messages and recorded commands keep arguments that were never read.
    const mustDetach = substrings.mayHoldSource || command.mayReplicate || this.store.effects.recordsKeys;
    if (mustDetach) detachAll(args);
    this.#context.spelling = mustDetach ? detached(name) : name;
    return (
      this.#refuse(callable, args) ??
      refuseSize(command, args, bytes, this.store.rules) ??
      (answer === undefined ? this.#execute(command, args) : this.#standIn(answer, args))
    );
  }

  #standIn(answer: NonNullable<Callable['answer']>, args: readonly string[]): Reply {
    return answer(
      args,
      (code, given) => this.#execute(this.store.commands.byCode(code), given),
      this.store.rules,
    );
  }

  mayCall(words: LuaValue[]): boolean | ErrorReply {
    const bytes = this.#convertToText(words);
    if (typeof bytes !== 'number') return bytes;
    const [name, ...args] = words as [string, ...string[]];
    const callable = this.#find(name, args);
    if (callable === undefined) return UNKNOWN_TO_CHECK;
    spendSteps(STEPS_PER_WORK);
    return this.#context.permissions?.mayCall(callable.command, args, this.store.keyspace.database) ?? true;
  }

  /** Replaces each word with its text, and returns their total length. */
  #convertToText(words: LuaValue[]): number | ErrorReply {
    if (words.length === 0) return NO_ARGUMENTS;
    spendSteps(ARGUMENT_STEPS * words.length);
    let bytes = 0;
    for (let index = 0; index < words.length; index += 1) {
      let word = words[index];
      if (typeof word === 'number') words[index] = word = argumentText(word);
      else if (typeof word !== 'string') return NOT_TEXT;
      bytes += word.length;
    }
    spendString(bytes);
    // A command may parse any argument, or change its case.
    spendSteps(bytes);
    return bytes;
  }

  #find(name: string, args: readonly string[]): Callable | undefined {
    const known = spellings.get(name);
    // The cache serves all stores of the process, whatever their versions are.
    return known !== undefined && this.store.rules.supports(known.command) ? known : this.#lookUp(name, args);
  }

  #lookUp(name: string, args: readonly string[]): Callable | undefined {
    const upper = asKeyword(name);
    const command = this.store.commands.byName(upper);
    if (command === undefined) {
      const standIn = findStandIn(upper, args, this.store.rules);
      return standIn && callableOf(standIn.command, standIn.answer);
    }
    const callable = callableOf(command, undefined);
    if (!spellings.has(command.name))
      spellings.set(interned(command.name), callable).set(interned(command.name.toLowerCase()), callable);
    return callable;
  }

  #refuse({ command, isForbidden }: Callable, args: readonly string[]): ErrorReply | undefined {
    const { rules } = this.store;
    if (!fitsArity(command.arity, args.length)) return WRONG_ARITY;
    if (isForbidden || !rules.isAllowedInScript(command)) return NOT_ALLOWED;
    const denied = this.#context.permissions?.refuseCall(command, args, this.store.keyspace.database);
    if (denied !== undefined) return denied;
    if (this.#isReadOnly && (command.access === 'write' || command.mayReplicate)) return READ_ONLY;
    const mayGrow =
      (command.grows && command.growsWith?.(args) !== false) ||
      command.onlyMoves ||
      command.targetDatabase !== undefined;
    if (mayGrow) return this.#refuseGrowth(command, args);
    return rules.refuseScriptOptions(command, args);
  }

  #refuseGrowth(command: Command, args: readonly string[]): ErrorReply | undefined {
    if (this.#growthRefusals === undefined) return undefined;
    const { rules, keyspace, quota } = this.store;
    const database = command.targetDatabase?.(args) ?? keyspace.database;
    const refusal = this.#growthRefusals(database);
    // A move to another database enlarges that one, although not the data as a whole.
    const grows =
      command.grows || (command.onlyMoves ? quota.refusesMoves : quota.fullDatabases?.has(database) === true);
    if (refusal === undefined || !grows) return undefined;
    if (rules.isAllowedWhenFull(this.store, command, args)) return undefined;
    this.#lacksSpace = true;
    this.refusedGrowth = refusal;
    return refusal;
  }

  #execute(command: Command, args: readonly string[]): Reply {
    const { store } = this;
    const context = this.#context;
    if (this.#growthRefusals !== undefined && command.flags.includes('write'))
      this.#growthRefusals = undefined;
    context.random = nextRandom(context.random);
    store.rehearsal.noteCall(command, args);
    const deletedBefore = store.units.deletedKeys;
    const reply = store.rules.executeInScript(this, command, args);
    const deleted = store.units.deletedKeys - deletedBefore;
    if (deleted > 0) extendSteps(deleted / DELETIONS_PER_WORK_BUDGET);
    return reply;
  }

  executeAndSpendSteps(command: Command, args: readonly string[]): Reply {
    const { store } = this;
    const workBefore = store.work.counted;
    const reply = store.executor.executeWithin(command.code, args, this.#context);
    const work = store.work.counted - workBefore;
    const steps = Math.ceil((work + 2 * Math.max(0, work - SIMPLE_WORK)) * STEPS_PER_WORK);
    this.storeSteps += work * STEPS_PER_WORK;
    spendSteps(steps * command.scriptStepFactor);
    return reply;
  }

  takeUnpaidChangesBytes(): number {
    const bytes = Math.max(0, this.store.units.changesBytes - this.#paidChangesBytes);
    this.#paidChangesBytes += bytes;
    return bytes;
  }
}

export function executeInScript(
  caller: ScriptCaller<StoreScope>,
  command: Command,
  args: readonly string[],
): Reply {
  caller.store.units.noteScriptUse(footprintBytes(), budget.steps);
  const reply = caller.executeAndSpendSteps(command, args);
  // If the command needed more steps than are left, the script ends as if it had exhausted its budget.
  if (isOverWorkBudget(reply)) spendSteps(budget.steps + 1);
  spendHeld(commandOverheadBytes(command, args) + caller.takeUnpaidChangesBytes());
  return reply;
}

/** A script may move elements and renew locks without space, so that workers can drain a queue. */
export function isAllowedWhenFull(store: StoreScope, command: Command, args: readonly string[]): boolean {
  return command.onlyMoves ? !store.quota.refusesMoves : isLockRenewal(store, command, args);
}

function detachAll(texts: string[]): void {
  for (let index = 0; index < texts.length; index += 1) texts[index] = detached(texts[index] as string);
}

function callableOf(command: Command, answer: Callable['answer']): Callable {
  return { command, isForbidden: command.flags.includes('noscript'), answer };
}

/** Keeps all digits of a number, whereas `tostring` would round to 14. */
function argumentText(value: number): string {
  if (Number.isSafeInteger(value)) return `${value}`;
  spendSteps(FRACTION_STEPS);
  return doubleText(value);
}

/** The limits that a server enforces for the requests of clients. */
function refuseSize(
  command: Command,
  args: readonly string[],
  bytes: number,
  rules: StoreRules,
): ErrorReply | undefined {
  if (bytes <= rules.createdKeyBytesMax) return undefined;
  if (args.some((arg) => arg.length > rules.stringBytesMax)) return rules.stringTooLong;
  return (
    refuseCount(bytes, rules.fixedLimits.scriptCallBytes) ??
    refuseLongKey(command, args, rules.createdKeyBytesMax)
  );
}
