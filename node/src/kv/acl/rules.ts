/**
 * The rule language of `ACL SETUSER`: applies rules to a user's record, and formats a record as rules.
 * Passwords are already hashed when they arrive here.
 */
import { parseInteger } from '../../../lib/redis/integer.ts';
import { quotable } from '../error-replies.ts';
import { ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { Supports } from '../keyspace/data-rules.ts';
import { hasSubcommands, isCategoryIn, isCommandNameIn } from './catalog.ts';

/** Each rule is compared with all of the user's rules, so this limit keeps a change within milliseconds. */
export const RULES_MAX = 1024;
/** The maximum size of a record as JSON. Each request may be matched against all of the user's patterns. */
const USER_BYTES_MAX = 64 * 1024;

export type KeyAccess = 'R' | 'W' | 'RW';

/** One set of permissions. A request is allowed if a single selector allows all of it. */
export interface SelectorRecord {
  /** `+@all` or `-@all`, followed by lowercase rules. The last matching rule wins. */
  commands: string[];
  keys: [pattern: string, access: KeyAccess][];
  channels: string[];
  /** In ascending order. It is absent if all databases are allowed. */
  databases?: number[];
}

/** Kept as JSON in the definitions, and so in snapshots. */
export interface UserRecord {
  enabled: boolean;
  nopass: boolean;
  /** This flag is only displayed. Payloads are always checked. */
  payloadFlag: string;
  /** SHA-256, hexadecimal. */
  hashes: string[];
  root: SelectorRecord;
  selectors: SelectorRecord[];
  /** Set for a user from the admin port's list. The user is deleted when a later list omits it. */
  managed?: true;
}

const SYNTAX = 'Syntax error';
const UNKNOWN = 'Unknown command or category name in ACL';
const TOO_LARGE = limitError(
  `ERR the user is too large: the limits are ${RULES_MAX} rules at once, and ${USER_BYTES_MAX} bytes`,
);

/** These characters would break the lines of `ACL LIST`. */
// oxlint-disable-next-line no-control-regex -- control characters are what this is about
export const SPACE_OR_NULL = /[\0\t-\r ]/;

const DATABASE_RULE = { kind: 'aclRule', name: 'databases', pattern: /^(?:alldbs$|resetdbs$|db=)/ } as const;

const ALIASES: ReadonlyMap<string, string> = new Map(
  Object.entries({ allkeys: '~*', allchannels: '&*', allcommands: '+@all', nocommands: '-@all' }),
);

function newSelector(): SelectorRecord {
  return { commands: ['-@all'], keys: [], channels: [] };
}

export function newUser(): UserRecord {
  return {
    enabled: false,
    nopass: false,
    payloadFlag: 'sanitize-payload',
    hashes: [],
    root: newSelector(),
    selectors: [],
  };
}

/**
 * Returns a copy of the user with all rules applied, or the error of the first that is wrong. The commands
 * and rules of later cluster versions are unknown.
 */
export function withRules(
  before: UserRecord,
  words: readonly string[],
  supports: Supports = () => true,
): UserRecord | ErrorReply {
  const text = words.join(' ');
  if (text.length > USER_BYTES_MAX || text.split(' ').length > RULES_MAX) return TOO_LARGE;
  const user = structuredClone(before);
  for (let start = 0; start < words.length;) {
    const first = words[start] as string;
    // A selector may span several arguments.
    const count = first.startsWith('(') ? words.slice(start).findIndex((word) => word.endsWith(')')) + 1 : 1;
    if (count === 0)
      return new ErrorReply(`ERR Unmatched parenthesis in acl selector starting at '${quotable(first)}'.`);
    const rule = words.slice(start, start + count).join(' ');
    const fault = applyToUser(user, rule, supports);
    if (fault !== undefined)
      return new ErrorReply(`ERR Error in ACL SETUSER modifier '${quotable(rule)}': ${fault}`);
    start += count;
  }
  return JSON.stringify(user).length > USER_BYTES_MAX ? TOO_LARGE : user;
}

// The following functions apply a rule, and return an error text if it is invalid.

function applyToUser(user: UserRecord, rule: string, supports: Supports): string | undefined {
  const word = rule.toLowerCase();
  if (word === 'on' || word === 'off') user.enabled = word === 'on';
  else if (word === 'sanitize-payload' || word === 'skip-sanitize-payload') user.payloadFlag = word;
  else if (word === 'clearselectors') user.selectors = [];
  else if (word === 'reset') Object.assign(user, newUser());
  else if (word === 'nopass' || word === 'resetpass') {
    user.nopass = word === 'nopass';
    user.hashes = [];
  } else if (/^[#!]/.test(rule)) return applyHash(user, rule);
  else if (rule.startsWith('(')) return addSelector(user, rule.slice(1, -1), supports);
  else return applyToSelector(user.root, rule, supports);
  return undefined;
}

function applyHash(user: UserRecord, rule: string): string | undefined {
  const hash = rule.slice(1);
  if (!/^[0-9a-f]{64}$/.test(hash)) {
    return 'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters';
  }
  const index = user.hashes.indexOf(hash);
  if (rule.startsWith('#')) {
    if (index < 0) user.hashes.push(hash);
    user.nopass = false;
  } else if (index < 0) return 'The password you are trying to remove from the user does not exist';
  else user.hashes.splice(index, 1);
  return undefined;
}

function addSelector(user: UserRecord, rules: string, supports: Supports): string | undefined {
  const selector = newSelector();
  for (const rule of rules.split(' ')) {
    const fault = applyToSelector(selector, rule, supports);
    if (fault !== undefined) return fault;
  }
  user.selectors.push(selector);
  return undefined;
}

function applyToSelector(selector: SelectorRecord, given: string, supports: Supports): string | undefined {
  const rule = ALIASES.get(given.toLowerCase()) ?? given;
  const word = rule.toLowerCase();
  if (SPACE_OR_NULL.test(rule)) return SYNTAX;
  if (word === 'resetkeys') selector.keys = [];
  else if (word === 'resetchannels') selector.channels = [];
  else if (/^[~%]/.test(rule)) return addKeys(selector, rule);
  else if (rule.startsWith('&')) return addChannels(selector, rule.slice(1));
  else if (/^[+-]/.test(rule)) return addCommands(selector, word, supports);
  else if (DATABASE_RULE.pattern.test(word) && supports(DATABASE_RULE)) return setDatabases(selector, word);
  else if (rule !== '') return SYNTAX;
  return undefined;
}

/** As in Valkey, a rule replaces the previous list, and may name a database that does not exist yet. */
function setDatabases(selector: SelectorRecord, rule: string): string | undefined {
  if (rule === 'alldbs') {
    delete selector.databases;
    return undefined;
  }
  const indexes = rule === 'resetdbs' ? [] : rule.slice('db='.length).split(',').map(parseInteger);
  if (indexes.includes(undefined)) return SYNTAX;
  const numbers = indexes.map(Number);
  if (numbers.some((index) => index < 0 || index >= 2 ** 31))
    return 'The provided database ID is out of range';
  selector.databases = [...new Set(numbers)].toSorted((one, other) => one - other);
  return undefined;
}

function addKeys(selector: SelectorRecord, rule: string): string | undefined {
  if (rule === '~*') selector.keys = [];
  if (selector.keys.length === 1 && keysText(selector) === '~*') return patternAfterAll('keys', 'patterns');
  const [, letters = 'RW', pattern] = /^(?:%([RW]+))?~(.*)$/i.exec(rule) ?? [];
  if (pattern === undefined) return SYNTAX;
  const known = selector.keys.find(([other]) => other === pattern);
  const all = `${letters.toUpperCase()}${known?.[1] ?? ''}`;
  const access = ['R', 'W'].filter((letter) => all.includes(letter)).join('') as KeyAccess;
  if (known === undefined) selector.keys.push([pattern, access]);
  else known[1] = access;
  return undefined;
}

function addChannels(selector: SelectorRecord, pattern: string): string | undefined {
  if (pattern === '*') selector.channels = [];
  if (selector.channels[0] === '*') return patternAfterAll('channels', 'channels');
  if (!selector.channels.includes(pattern)) selector.channels.push(pattern);
  return undefined;
}

function patternAfterAll(what: string, items: string): string {
  return (
    `Adding a pattern after the * pattern (or the 'all${what}' flag) is not valid and does not have any effect. ` +
    `Try 'reset${what}' to start with an empty list of ${items}`
  );
}

function addCommands(selector: SelectorRecord, rule: string, supports: Supports): string | undefined {
  const name = rule.slice(1);
  const isValid = name.startsWith('@')
    ? name === '@all' || isCategoryIn(supports, name.slice(1))
    : isCommandNameIn(supports, name);
  const fault = isValid ? undefined : faultOfFirstArgument(rule, supports);
  if (fault !== undefined) return fault;
  const isOverridden = (other: string): boolean => name === '@all' || `${other}|`.startsWith(`${name}|`, 1);
  selector.commands = [...selector.commands.filter((other) => !isOverridden(other)), rule];
  return undefined;
}

/** `+select|0` allows a command that has no subcommands, but only with that first argument. */
function faultOfFirstArgument(rule: string, supports: Supports): string | undefined {
  const [, name = '', argument] = /^\+(.*)\|(.*)$/.exec(rule) ?? [];
  if (!isCommandNameIn(supports, name)) return UNKNOWN;
  if (name.includes('|')) return 'Allowing first-arg of a subcommand is not supported';
  if (argument === '') return SYNTAX;
  return hasSubcommands(name) ? UNKNOWN : undefined;
}

export function flagsOf({ enabled, nopass, payloadFlag }: UserRecord): string[] {
  return [enabled ? 'on' : 'off', ...(nopass ? ['nopass'] : []), payloadFlag];
}

export function keysText({ keys }: SelectorRecord): string {
  return keys.map(([pattern, access]) => `${access === 'RW' ? '' : `%${access}`}~${pattern}`).join(' ');
}

export function channelsText({ channels }: SelectorRecord): string {
  return channels.map((pattern) => `&${pattern}`).join(' ');
}

/** Is empty if all databases are allowed, so that such a user appears as in Redis. */
export function databasesText({ databases }: SelectorRecord): string {
  if (databases === undefined) return '';
  return databases.length === 0 ? 'resetdbs' : `db=${databases.join(',')}`;
}

/** Returns the rules that turn a new user into this one. */
export function rulesText(user: UserRecord): string {
  const hashes = user.hashes.map((hash) => `#${hash}`);
  const selectors = user.selectors.map((selector) => `(${selectorText(selector)})`);
  return [...flagsOf(user), ...hashes, selectorText(user.root), ...selectors].join(' ');
}

function selectorText(selector: SelectorRecord): string {
  const reset = selector.channels[0] === '*' ? '' : 'resetchannels';
  return [keysText(selector), reset, channelsText(selector), databasesText(selector), ...selector.commands]
    .filter((part) => part !== '')
    .join(' ');
}
