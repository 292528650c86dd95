/** Checks requests against one set of permitted commands, databases, keys and channels. */
import { Glob } from '../../../lib/redis/glob.ts';
import { keysBySpecs } from '../declaration/command-keys.ts';
import {
  categoriesOf,
  fullName,
  isCommandName,
  keySpecsOf,
  optionWithKeyPattern,
  channelsOfCommand,
  unknownSubcommandOf,
} from './catalog.ts';
import type { Denial } from './denial.ts';
import { ALL_DATABASES, databasesOf, databaseText } from './request-databases.ts';
import type { KeyAccess, SelectorRecord } from './rules.ts';

/** A client's request, expressed as a Redis command. */
export interface Request {
  /** Lower case, without a subcommand. */
  readonly name: string;
  readonly args: readonly string[];
  /** The request also reads all keys with this prefix, as listings and watches of the HTTP API do. */
  readonly prefix?: string;
  /** The request writes those keys too. */
  readonly writesPrefix?: boolean;
  /** The selected database. The default is 0. */
  readonly database?: number;
  /** The request shows data of every database, whichever is selected. */
  readonly showsAllDatabases?: boolean;
}

/** Receives the cost of a check in script steps, and may abort the check by throwing. */
export type Spend = (steps: number) => void;

/** The cost of finding the keys of a request. */
const SELECTOR_STEPS = 100;
const CHARACTER_STEPS = 2;

/** A gateway sends `PXKV.REVISION` on behalf of these commands, so it needs no permission of its own. */
const DIVIDED_READS = ['mget', 'exists', 'touch', 'json.mget'];

/** If several selectors deny a request, the client gets the denial that passed the most checks. */
export interface RankedDenial extends Denial {
  readonly passed: number;
}

export class Selector {
  readonly allowsAll: boolean;
  readonly #record: SelectorRecord;
  readonly #keys: readonly { readonly glob: Glob; readonly access: KeyAccess }[];
  readonly #channels: readonly Glob[];
  /** The index of the last matching rule, by full command name. */
  readonly #decidingRules = new Map<string, number>();

  constructor(record: SelectorRecord) {
    this.#record = record;
    this.#keys = record.keys.map(([pattern, access]) => ({ glob: new Glob(pattern), access }));
    this.#channels = record.channels.map((pattern) => new Glob(pattern));
    this.allowsAll =
      record.commands.every((rule) => rule.startsWith('+')) &&
      record.keys.some(([pattern, access]) => pattern === '*' && access === 'RW') &&
      record.channels[0] === '*' &&
      record.databases === undefined;
  }

  denialOf(request: Request, spend?: Spend): RankedDenial | undefined {
    const { name, args, prefix } = request;
    spend?.(SELECTOR_STEPS);
    const full = fullName(name, args);
    if (!this.#allowsCommand(name, full, args)) {
      const unknownSubcommand = unknownSubcommandOf(name, args);
      return { reason: 'command', object: full, unknownSubcommand, passed: 0 };
    }
    const denied = this.#deniedDatabase(request);
    if (denied !== undefined) return { reason: 'database', object: databaseText(denied), passed: 1 };
    let passed = 2;
    for (const { key, reads, writes } of keysBySpecs(keySpecsOf(full), args)) {
      if (!this.#allowsKey(key, reads, writes, spend)) return { reason: 'key', object: key, passed };
      passed += 1;
    }
    for (const channel of channelsOfCommand(name, args)) {
      if (!this.allowsChannel(channel, name === 'psubscribe', spend))
        return { reason: 'channel', object: channel, passed };
      passed += 1;
    }
    if (prefix !== undefined && !this.#allowsAllWith(prefix, request.writesPrefix))
      return { reason: 'key', object: `${prefix}*`, passed };
    const option = optionWithKeyPattern(name, args);
    return option === undefined || this.#allowsAllWith('')
      ? undefined
      : { reason: 'option', object: option, passed };
  }

  /** A pattern subscription is allowed only by an identical pattern, or by `*`. */
  allowsChannel(channel: string, isPattern: boolean, spend?: Spend): boolean {
    const { channels } = this.#record;
    if (isPattern) return channels[0] === '*' || channels.includes(channel);
    return this.#channels.some((glob) => matches(glob, channel, spend));
  }

  #deniedDatabase({ name, args, prefix, database = 0, showsAllDatabases }: Request): number | undefined {
    const allowed = this.#record.databases;
    if (allowed === undefined) return undefined;
    if (showsAllDatabases === true) return ALL_DATABASES;
    const used = prefix === undefined ? databasesOf(name, args, database) : [database];
    return used.find((each) => !allowed.includes(each));
  }

  #allowsKey(key: string, reads: boolean, writes: boolean, spend: Spend | undefined): boolean {
    for (const { glob, access } of this.#keys) {
      if ((reads && access === 'W') || (writes && access === 'R')) continue;
      if (matches(glob, key, spend)) return true;
    }
    return false;
  }

  #allowsAllWith(prefix: string, writes = false): boolean {
    return this.#keys.some(
      ({ glob, access }) =>
        (writes ? access === 'RW' : access !== 'W') && glob.endsWithStar && glob.matches(prefix),
    );
  }

  #allowsCommand(name: string, full: string, args: readonly string[]): boolean {
    if (name === 'pxkv.revision') return DIVIDED_READS.some((read) => this.#allowsCommand(read, read, []));
    const { commands } = this.#record;
    let index = this.#decidingRules.get(full);
    if (index === undefined) {
      const matching = new Set(['@all', name, full, ...categoriesOf(full).map((category) => `@${category}`)]);
      index = commands.findLastIndex((rule) => matching.has(rule.slice(1)));
      if (isCommandName(full)) this.#decidingRules.set(full, index);
    }
    if ((commands[index] as string).startsWith('+')) return true;
    return args[0] !== undefined && commands.includes(`+${name}|${args[0].toLowerCase()}`, index);
  }
}

function matches(glob: Glob, text: string, spend: Spend | undefined): boolean {
  glob.steps = 0;
  const isMatch = glob.matches(text);
  spend?.(CHARACTER_STEPS * (1 + glob.steps));
  return isMatch;
}
