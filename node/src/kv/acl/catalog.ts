/** Every name that an ACL rule can use, with its categories, keys and channels. Names are in lower case. */
import { COMMANDS } from '../commands/client-commands.ts';
import { CATEGORIES } from '../declaration/categories.ts';
import type { Command } from '../declaration/command.ts';
import { keysBySpecs, type KeyUse } from '../declaration/command-keys.ts';
import type { KeySpec } from '../declaration/key-specs.ts';
import type { NamedAddition, Supports } from '../keyspace/data-rules.ts';
import { LATER_COMMANDS, OTHER_COMMANDS, OTHER_KEY_SPECS, SUBSCRIBE_COMMANDS } from './other-commands.ts';

interface Entry {
  readonly categories: readonly string[];
  readonly keySpecs: readonly KeySpec[];
}

const DECLARED: ReadonlyMap<string, Command> = new Map(
  COMMANDS.map((each) => [each.name.toLowerCase(), each]),
);

const NAMES_BY_CODE: ReadonlyMap<number, string> = new Map(
  [...DECLARED].map(([name, { code }]) => [code, name]),
);

const OTHERS: ReadonlyMap<string, Entry> = new Map(otherEntries());

/** By full name, such as `get` or `client|kill`. */
const ENTRIES: ReadonlyMap<string, Entry> = new Map([...OTHERS, ...declaredEntries()]);

const CONTAINERS: ReadonlySet<string> = new Set(
  [...ENTRIES.keys()].filter((name) => name.includes('|')).map((name) => name.slice(0, name.indexOf('|'))),
);

function* otherEntries(): Generator<[string, Entry]> {
  for (const [text, names] of Object.entries(OTHER_COMMANDS)) {
    const words = text.split(' ');
    if (!words.includes('fast')) words.push('slow');
    const categories = CATEGORIES.filter((category) => words.includes(category));
    for (const name of names.split(/\s+/))
      yield [name, { categories, keySpecs: OTHER_KEY_SPECS[name] ?? [] }];
  }
}

function* declaredEntries(): Generator<[string, Entry]> {
  for (const [name, command] of DECLARED) {
    if (command.subcommands.length === 0) yield [name, command];
    for (const subcommand of command.subcommands)
      yield [`${name}|${subcommand.name.toLowerCase()}`, subcommand];
  }
}

/** Returns undefined for the code of an internal command. */
export function clientCommandName(code: number): string | undefined {
  return NAMES_BY_CODE.get(code);
}

/** Takes a full name. The categories are returned without their `@`. */
export function categoriesOf(name: string): readonly string[] {
  return ENTRIES.get(name)?.categories ?? ['slow'];
}

/** Takes a full name. */
export function keySpecsOf(name: string): readonly KeySpec[] {
  return ENTRIES.get(name)?.keySpecs ?? [];
}

/** `category` may be in any case. */
export function commandsIn(category: string): string[] {
  const names = [...new Set([...ENTRIES.keys(), ...CONTAINERS])];
  return names.filter((name) => categoriesOf(name).includes(category.toLowerCase()));
}

export function isCommandName(name: string): boolean {
  return ENTRIES.has(name) || CONTAINERS.has(name);
}

/**
 * Whether the full name is known at the agreed cluster version. A name in `OTHER_COMMANDS` was known
 * before it was implemented.
 */
export function isCommandNameIn(supports: Supports, name: string): boolean {
  const container = name.replace(/\|.*/, '');
  const rule: NamedAddition = { kind: 'aclRule', name: container };
  if (LATER_COMMANDS.has(container) && !supports(rule)) return false;
  const declared = DECLARED.get(container);
  return OTHERS.has(name) || (isCommandName(name) && (declared === undefined || supports(declared)));
}

/** Whether the category is known at the agreed cluster version, which it is if one of its commands is. */
export function isCategoryIn(supports: Supports, category: string): boolean {
  return ENTRIES.entries().some(
    ([name, { categories }]) => categories.includes(category) && isCommandNameIn(supports, name),
  );
}

export function hasSubcommands(name: string): boolean {
  return CONTAINERS.has(name);
}

/** The name of a request together with that of its subcommand, if it has a known one. */
export function fullName(name: string, args: readonly string[]): string {
  if (!CONTAINERS.has(name)) return name;
  const full = `${name}|${args[0]?.toLowerCase()}`;
  return ENTRIES.has(full) ? full : name;
}

/** Returns the first argument if the command consists of subcommands, and none has that name. */
export function unknownSubcommandOf(name: string, args: readonly string[]): string | undefined {
  return CONTAINERS.has(name) && fullName(name, args) === name ? args[0] : undefined;
}

/** `name` may be in any case here. `args` do not include it. */
export function keysOfCommand(name: string, args: readonly string[]): KeyUse[] {
  return keysBySpecs(keySpecsOf(fullName(name.toLowerCase(), args)), args);
}

export function channelsOfCommand(name: string, args: readonly string[]): readonly string[] {
  return SUBSCRIBE_COMMANDS.has(name) ? args : (DECLARED.get(name)?.channels?.(args) ?? []);
}

/** The option by which the request reads keys that it does not name, such as BY of SORT. */
export function optionWithKeyPattern(name: string, args: readonly string[]): string | undefined {
  return DECLARED.get(name)?.optionWithKeyPattern?.(args);
}

/** See `Declaration.targetDatabase`. */
export function targetDatabaseOf(name: string, args: readonly string[]): number | undefined {
  return DECLARED.get(name)?.targetDatabase?.(args);
}
