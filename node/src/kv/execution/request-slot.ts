/** Finds the one hash slot that a request may use in a sharded cluster (invariant OneHashSlot). */
import { containsSlot } from '../../../lib/sharding/ownership.ts';
import { parseInteger } from '../../../lib/redis/integer.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { keysOfRequest, optionValuePositions } from '../declaration/command-keys.ts';
import type { Command } from '../declaration/command.ts';
import { asKeyword } from '../declaration/keyword.ts';
import { knownCommand } from './registry.ts';
import { decodeTxn } from '../wrappers/conditional-txn.ts';
import { decodeInDatabase, namesDatabase } from '../wrappers/in-database.ts';
import { INTERNAL, isTransaction, runsScript } from '../wrappers/internal-codes.ts';
import { decodeTransaction } from '../wrappers/multi-exec.ts';
import { isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';
import type { OwnedSlots } from '../sharding/owned-slots.ts';
import {
  ALL_SLOTS_IN_SCRIPT,
  AWAITS_JOIN,
  CROSS_DATABASE,
  CROSS_SLOT,
  FOREIGN_PATTERN,
  NotOwned,
  SPLIT_PENDING,
} from '../sharding/refusals.ts';

/** Matches a pattern whose hash tag is complete before the `*` that `SORT` replaces. */
const SORT_PATTERN_WITH_HASH_TAG = /^[^*{]*\{[^*}]+\}/;
/** Matches a pattern of `KEYS` or `SCAN` whose hash tag is complete before any special character. */
const GLOB_WITH_HASH_TAG = /^[^*?[\\{]*\{[^*?[\\}]+\}/;

/**
 * Returns the hash slot of a request, or undefined if it names no key of database 0. An error means that no
 * shard would execute it. A script may still reach keys that it has not declared.
 */
export function slotOfRequest(code: number, args: readonly string[]): number | undefined | ErrorReply {
  const reach = new RequestReach().add(code, args, 0);
  return reach.conflict ?? reach.slot;
}

/** Returns the error with which a shard refuses a request, as far as its arguments show. */
export function refuseAtShard(
  shard: OwnedSlots,
  code: number,
  args: readonly string[],
): ErrorReply | undefined {
  return new RequestReach().add(code, args, 0).refusalAt(shard);
}

/** Collects the parts of the store that the commands of one request use. */
export class RequestReach {
  slot: number | undefined;
  /** Set once the request has used parts that may be on different shards. */
  conflict: ErrorReply | undefined;
  /** Whether a script has called the commands that are added next. */
  isInScript = false;
  /** Whether it counts, lists or deletes all keys of database 0. */
  #coversAllSlots = false;
  #usesOtherDatabases = false;
  /** Whether all commands of a transaction have been added, so that only its scripts can reach further. */
  #isComplete = false;

  /** Where the request belongs, or why it belongs nowhere. It is undefined if any shard may execute it. */
  get place(): number | 'otherDatabase' | ErrorReply | undefined {
    return this.conflict ?? this.slot ?? (this.#usesOtherDatabases ? 'otherDatabase' : undefined);
  }

  /** Adds a command that runs in `database`, together with the commands inside it. */
  add(code: number, args: readonly string[], database: number): this {
    if (this.#isComplete && !this.isInScript) return this;
    if (isWrapper(code)) this.#addWrapper(code, args, database);
    else this.#addCommand(knownCommand(code), args, database);
    if (this.#usesOtherDatabases && this.slot !== undefined) this.conflict ??= CROSS_DATABASE;
    return this;
  }

  refusalAt({ ownership, isSplitPending }: OwnedSlots): ErrorReply | undefined {
    const { slot, conflict } = this;
    const { shard, slots, needsJoin } = ownership;
    if (conflict !== undefined) return conflict;
    // Hash slot 0 never leaves shard 0, which has the other databases.
    if (this.#usesOtherDatabases && shard !== 0) return new NotOwned(0);
    if (slot !== undefined && (needsJoin || !containsSlot(slots, slot))) return new NotOwned(slot);
    if (!this.#coversAllSlots) return undefined;
    if (needsJoin) return AWAITS_JOIN;
    return isSplitPending ? SPLIT_PENDING : undefined;
  }

  #addWrapper(code: number, args: readonly string[], database: number): void {
    if (isTransaction(code)) return this.#addTransaction(args, database);
    if (namesDatabase(code)) {
      const inner = decodeInDatabase(args);
      this.add(inner.code, inner.args, inner.database);
      return;
    }
    if (code === INTERNAL.txn) for (const { key } of decodeTxn(args).comparisons) this.addKey(key, database);
    for (const inner of wrappedCommands(code, args)) this.add(inner.code, inner.args, database);
  }

  #addTransaction(encoded: readonly string[], firstDatabase: number): void {
    const { watches, commands } = decodeTransaction(encoded);
    for (const { key, database = 0 } of watches) this.addKey(key, database);
    let selected = firstDatabase;
    let selects = false;
    for (const { code, args } of commands) {
      if (code === INTERNAL.select) {
        selects = true;
        selected = databaseIndex(args[0]) ?? selected;
      } else this.add(code, args, selected);
    }
    // A `SELECT` may fail, and the commands after it then run in another database than was assumed here.
    this.#isComplete = !selects;
  }

  #addCommand(command: Command, args: readonly string[], database: number): void {
    const { first, last, step } = command.keys;
    if (command.countKeys !== undefined || command.subcommands.length > 0) {
      for (const { key } of keysOfRequest(command, args)) this.addKey(key, database);
    } else if (first > 0) {
      const end = last < 0 ? args.length + 1 + last : Math.min(last, args.length);
      for (let index = first - 1; index < end; index += step) this.addKey(args[index] as string, database);
    } else this.#addKeyless(command, args, database);
    if (database !== 0 && runsScript(command.code)) this.#usesOtherDatabases = true;
    if (command.targetDatabase !== undefined) this.#addDatabases(database, command.targetDatabase(args));
    if (command.optionWithKeyPattern !== undefined && database === 0) this.#addSortPatterns(args);
  }

  #addKeyless(command: Command, args: readonly string[], database: number): void {
    const { swapsDatabases, shardChannels, allKeysOf } = command.routing;
    if (swapsDatabases) this.#addDatabases(databaseIndex(args[0]), databaseIndex(args[1]));
    else if (shardChannels === 'first' && database === 0) this.addKey(args[0] ?? '', database);
    else if (allKeysOf !== undefined) this.#addWholeDatabase(command, args, database);
  }

  #addWholeDatabase({ name, routing }: Command, args: readonly string[], database: number): void {
    if (database !== 0 && routing.allKeysOf === 'selectedDatabase') this.#usesOtherDatabases = true;
    else if (this.isInScript) {
      const pattern = keyPatternOf(name, args) ?? '';
      if (GLOB_WITH_HASH_TAG.test(pattern)) this.addKey(pattern, database);
      else this.conflict ??= ALL_SLOTS_IN_SCRIPT;
    } else this.#coversAllSlots = true;
  }

  addKey(key: string, database: number): void {
    if (this.conflict !== undefined) return;
    if (database !== 0) this.#usesOtherDatabases = true;
    else if (this.slot === undefined) this.slot = keySlot(key);
    else if (this.slot !== keySlot(key)) this.conflict = CROSS_SLOT;
  }

  /** Adds a command that moves keys between two databases. It reports an invalid index itself. */
  #addDatabases(one = Number.NaN, other = Number.NaN): void {
    if (one > 0 && other > 0) this.#usesOtherDatabases = true;
    else if (Math.min(one, other) === 0 && one !== other) this.conflict ??= CROSS_DATABASE;
  }

  #addSortPatterns(args: readonly string[]): void {
    for (const at of ['BY', 'GET'].flatMap((option) => optionValuePositions(option, args, 1))) {
      const pattern = args[at] ?? '';
      if (
        pattern.includes('*') &&
        !(SORT_PATTERN_WITH_HASH_TAG.test(pattern) && keySlot(pattern) === this.slot)
      )
        this.conflict ??= FOREIGN_PATTERN;
    }
  }
}

function databaseIndex(text = ''): number | undefined {
  const index = parseInteger(text);
  return typeof index === 'number' && index >= 0 ? index : undefined;
}

function keyPatternOf(name: string, args: readonly string[]): string | undefined {
  if (name === 'KEYS') return args[0];
  if (name !== 'SCAN') return undefined;
  // Each option after the cursor has one value, and the last `MATCH` counts.
  return args.findLast(
    (_arg, index) => index > 0 && index % 2 === 0 && asKeyword(args[index - 1]) === 'MATCH',
  );
}
