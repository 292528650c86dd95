/**
 * Translates the replication stream of a Redis server into commands for PaxosKV. It maps the chosen
 * databases, shifts expiry times (see `held-expiries.ts`), and removes the syntax of later Redis releases.
 * Redis sends only writes that had an effect, so their conditions were met and can be dropped.
 */
import { commandByName } from '../../src/kv/execution/registry.ts';
import { EXPIRY_KINDS } from '../../src/kv/commands/support/expiry-time.ts';
import { digitsOf } from '../records/collection-line.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { quoted } from '../keys/json-bytes.ts';
import { KeyCommands, loadCommand } from '../records/key-commands.ts';
import { LongMessages } from '../records/long-messages.ts';
import { type DatabaseChoice, targetOf } from '../records/database-choice.ts';
import { commandIn, type DatabaseCommand, namedDatabases } from '../redis/database-commands.ts';
import { librariesIn } from '../rdb/rdb-reader.ts';
import { payloadParts, SKIP_HINT } from '../rdb/values.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import { type Held, heldExpiryMs } from './held-expiries.ts';
import {
  type Skipping,
  skipsCommand,
  unsupportedTypeOf,
  withSkippedKeys,
  writesSkippedFilter,
} from './skipped-commands.ts';
import { addOrTrimCommands, recordCommands } from './stream-commands.ts';

/** A paxosctl that fails may not know that another one has completed the switch. */
export const START_OVER =
  'unless clients already write to the cluster, empty it with FLUSHALL (for a copy of one database: that database with FLUSHDB) and copy again';

type Unit = keyof typeof EXPIRY_KINDS;

/** These commands do not change the copied data. `PFCOUNT` only caches its estimate. */
const IGNORED = /^(?:PING|REPLCONF|S?PUBLISH|SCRIPT|PFCOUNT)$/;
/** These commands change the definition of an index, which `source-indexes.ts` copies. */
const INDEX_COMMANDS = /^_?FT\._?(?:CREATE|ALTER|DROPINDEX)(?:IFN?X)?$/;
const EXPIRE_UNITS: Readonly<Record<string, Unit>> = {
  EXPIRE: 'EX',
  PEXPIRE: 'PX',
  EXPIREAT: 'EXAT',
  PEXPIREAT: 'PXAT',
};

/** Implements `HSETEX … KEEPTTL`, which is also how Redis 8 replicates `HINCRBYFLOAT`. */
const SET_KEEPING_EXPIRIES = `for at = 1, #ARGV, 2 do
  local deadline = redis.call('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, ARGV[at])[1]
  redis.call('HSET', KEYS[1], ARGV[at], ARGV[at + 1])
  if deadline > 0 then redis.call('HPEXPIREAT', KEYS[1], string.format('%.0f', deadline), 'FIELDS', 1, ARGV[at]) end
end`;

/** The state that a new translator needs in order to resume. */
export interface TranslatorState {
  /** The database that the source has selected. */
  readonly selected: number;
  readonly held: Held;
}

export class Translator {
  /** Immutable: each change replaces the object. */
  state: TranslatorState;
  readonly #choice: DatabaseChoice;
  readonly #skipping: Skipping | undefined;
  readonly #longMessages: LongMessages;

  constructor(
    choice: DatabaseChoice,
    state: TranslatorState = { selected: 0, held: { keys: false, fields: false } },
    skipping?: Skipping,
    longMessages = new LongMessages(() => undefined),
  ) {
    this.#longMessages = longMessages;
    this.#skipping = skipping;
    this.#choice = choice;
    this.state = state;
  }

  select(database: number): void {
    this.state = { ...this.state, selected: database };
  }

  /** Throws `CommandFailure` if PaxosKV has no equivalent. */
  async translate(words: RedisCommand): Promise<DatabaseCommand[]> {
    const commands = await this.#translate(words);
    const skipping = this.#skipping;
    if (skipping === undefined || skipping.types.size === 0) return commands;
    return commands.flatMap((command) => withSkippedKeys(command, skipping));
  }

  async #translate(words: RedisCommand): Promise<DatabaseCommand[]> {
    const [name = '', key = ''] = words;
    if (name === 'SELECT') this.select(Number(key));
    if (name === 'SELECT' || IGNORED.test(name)) return [];
    if (INDEX_COMMANDS.test(name)) {
      if (!name.includes('DROP') || indexOfWord(words.slice(2), 'DD') < 0) return [];
      throw unfollowable(words, 'the source did not send the deletion of each document');
    }
    if (name === 'FUNCTION') return functionCommands(words);
    const choice = this.#choice;
    const { selected } = this.state;
    if (choice === 'all') {
      if (name === 'FLUSHALL' || name === 'SWAPDB') return [words];
    } else if (name === 'FLUSHALL' || name === 'FLUSHDB') {
      // The other databases of the cluster do not belong to the copy.
      const isFlushed = name === 'FLUSHALL' || selected === (choice.source ?? 0);
      return isFlushed ? [commandIn(choice.target, ['FLUSHDB'])] : [];
    } else if (name === 'MOVE' || name === 'COPY' || name === 'SWAPDB')
      return this.#acrossDatabases(words).map((command) => commandIn(choice.target, command));
    const target = targetOf(selected, choice);
    if (target === undefined) return [];
    if (this.#skipping && commandByName(name) === undefined && skipsCommand(words, target, this.#skipping))
      return [];
    if (this.#skipping && writesSkippedFilter(words, target, this.#skipping)) return [];
    const commands = name === 'RESTORE' ? await this.#restore(words, target) : this.rewrite(words);
    return commands.map((command) => commandIn(target, command));
  }

  /** A command about keys of a copied database. */
  rewrite(words: RedisCommand): RedisCommand[] {
    const [name = '', key = '', second = '', third = ''] = words;
    const unit = EXPIRE_UNITS[name];
    if (unit !== undefined) return [['PEXPIREAT', key, this.#hold('keys', unit, second)]];
    switch (name) {
      case 'SET':
        return [['SET', key, second, ...this.#lifetime('keys', words.slice(3))]];
      case 'SETEX':
      case 'PSETEX':
        return this.rewrite(['SET', key, third, name === 'SETEX' ? 'EX' : 'PX', second]);
      case 'MSETEX': {
        const end = 2 + 2 * Number(key);
        return pairsOf(words.slice(2, end)).flatMap((pair) =>
          this.rewrite(['SET', ...pair, ...words.slice(end)]),
        );
      }
      case 'HPEXPIREAT': {
        // The command's condition may have held for only some of the fields.
        const { items, options } = splitFields(words.slice(3), 1);
        return [[name, key, this.#hold('fields', 'PXAT', second), ...options, ...fieldList(items)]];
      }
      case 'HSETEX':
        return this.#setFields(key, words.slice(2));
      case 'HGETEX':
        return this.#expireFields(key, words.slice(2));
      case 'BF.ADD':
        // Redis also sends an addition that a full filter has refused. This form does not fail as a whole.
        return [['BF.MADD', key, second]];
      case 'HGETDEL':
        return [['HDEL', key, ...words.slice(4)]];
      case 'XADD':
      case 'XTRIM': {
        const commands = addOrTrimCommands(words, this.#longMessages);
        if (commands === undefined) throw unfollowable(words, 'the source did not send the id of the entry');
        return commands;
      }
      case 'XIDMPRECORD':
        return recordCommands(words, this.#longMessages);
      case 'XCFGSET':
      case 'XNACK':
        return [words];
      default:
        if (unsupportedTypeOf(words) !== undefined)
          throw new CommandFailure(
            EXIT.no,
            unfollowable(words, 'PaxosKV does not support the type of this key').message,
            `run the command again and ${SKIP_HINT}`,
          );
        // A script would set expiry times that are not shifted. By default, Redis 5 and later replicate a
        // script's effects instead.
        if (commandByName(name) === undefined || name.startsWith('EVAL'))
          throw unfollowable(words, 'PaxosKV does not support this command');
        return [words];
    }
  }

  /** Redis 6 sends relative TTLs. They count from their arrival, as they do on its own replicas. */
  #hold(kind: keyof Held, unit: Unit, amount: string): string {
    const { unitMs, absolute } = EXPIRY_KINDS[unit];
    if (!this.state.held[kind]) this.state = { ...this.state, held: { ...this.state.held, [kind]: true } };
    return digitsOf(heldExpiryMs(Number(amount) * unitMs + (absolute ? 0 : Date.now())));
  }

  /** Translates the expiry options into nothing, `KEEPTTL`, or `PXAT` and a time. */
  #lifetime(kind: keyof Held, options: readonly string[]): string[] {
    let lifetime: string[] = [];
    for (let at = 0; at < options.length; at += 1) {
      const option = (options[at] as string).toUpperCase();
      if (option === 'KEEPTTL') lifetime = [option];
      else if (option in EXPIRY_KINDS)
        lifetime = ['PXAT', this.#hold(kind, option as Unit, options[at + 1] ?? '')];
      // IFEQ and similar options take a value.
      else if (option.startsWith('IF')) at += 1;
    }
    return lifetime;
  }

  #setFields(key: string, args: readonly string[]): RedisCommand[] {
    const { items, options } = splitFields(args, 2);
    const [kind, expiry] = this.#lifetime('fields', options);
    if (kind === 'KEEPTTL') return [['EVAL', SET_KEEPING_EXPIRIES, '1', key, ...items]];
    const set = ['HSET', key, ...items];
    if (expiry === undefined) return [set];
    return [set, ['HPEXPIREAT', key, expiry, ...fieldList(items.filter((_, index) => index % 2 === 0))]];
  }

  #expireFields(key: string, args: readonly string[]): RedisCommand[] {
    const { items, options } = splitFields(args, 1);
    if (indexOfWord(options, 'PERSIST') >= 0) return [['HPERSIST', key, ...fieldList(items)]];
    const [, expiry] = this.#lifetime('fields', options);
    return expiry === undefined ? [] : [['HPEXPIREAT', key, expiry, ...fieldList(items)]];
  }

  async #restore(
    [, key = '', lifetime, payload = '', ...options]: RedisCommand,
    database: number,
  ): Promise<RedisCommand[]> {
    const startMs = indexOfWord(options, 'ABSTTL') < 0 ? Date.now() : 0;
    const expiresAtMs = lifetime === '0' ? undefined : startMs + Number(lifetime);
    const commands = new KeyCommands({ replaces: true });
    const parts = await Array.fromAsync(
      payloadParts(payload, { database, key, expiresAtMs }, this.#skipping?.add),
    );
    // The skipped value may have replaced one that was copied.
    if (parts.length === 0) return [['DEL', key]];
    return parts.flatMap((part) => commands.of(part)).flatMap((words) => this.rewrite(words));
  }

  /** For a copy of one database. */
  #acrossDatabases(words: RedisCommand): RedisCommand[] {
    const [name, first = '', second = ''] = words;
    const from = name === 'SWAPDB' ? Number(first) : this.state.selected;
    const to = namedDatabases(words).at(-1) ?? from;
    const leaves = targetOf(from, this.#choice) !== undefined;
    const enters = targetOf(to, this.#choice) !== undefined;
    if (leaves === enters) return leaves && name === 'COPY' ? [['COPY', first, second, 'REPLACE']] : [];
    if (enters || name === 'SWAPDB')
      throw unfollowable(words, 'it takes keys from a database that is not copied');
    return name === 'MOVE' ? [['DEL', first]] : [];
  }
}

/** Redis drops all its indexes at the flush of any database, and a swap moves those of the cluster. */
export function mayChangeIndexes([name = '']: RedisCommand): boolean {
  return INDEX_COMMANDS.test(name) || name.startsWith('FLUSH') || name === 'SWAPDB';
}

function functionCommands(words: RedisCommand): RedisCommand[] {
  const [, subcommand = '', payload = '', policy = ''] = words;
  if (subcommand.toUpperCase() === 'LOAD') return [loadCommand(words.at(-1) as string)];
  if (subcommand.toUpperCase() !== 'RESTORE') return [words];
  return [
    ...(policy.toUpperCase() === 'FLUSH' ? [['FUNCTION', 'FLUSH']] : []),
    ...librariesIn(payload).map(loadCommand),
  ];
}

/**
 * Splits the arguments into the items after `FIELDS numfields` (`width` per field) and the surrounding
 * options.
 */
function splitFields(args: readonly string[], width: number): { items: string[]; options: string[] } {
  const at = indexOfWord(args, 'FIELDS');
  const end = at + 2 + width * Number(args[at + 1]);
  return { items: args.slice(at + 2, end), options: args.toSpliced(at, end - at) };
}

function fieldList(fields: readonly string[]): string[] {
  return ['FIELDS', String(fields.length), ...fields];
}

function pairsOf(words: readonly string[]): string[][] {
  return Array.from({ length: words.length / 2 }, (_, index) => words.slice(2 * index, 2 * index + 2));
}

function indexOfWord(words: readonly string[], wanted: string): number {
  return words.findIndex((word) => word.toUpperCase() === wanted);
}

export function unfollowable([name, first = '']: RedisCommand, reason: string): CommandFailure {
  return new CommandFailure(
    EXIT.no,
    `the source's ${name} ${quoted(first)} cannot be copied: ${reason}`,
    `remove the cause; ${START_OVER}`,
  );
}
