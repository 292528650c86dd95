/** Extracts the keys of a request. These functions never throw, whatever arguments a client sends. */
import { type ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { Command } from './command.ts';
import type { KeyAccess, KeyPlace, KeySpec } from './key-specs.ts';
import { asKeyword } from './keyword.ts';

export interface KeyUse {
  readonly key: string;
  /** The words of its `KeyAccess`. */
  readonly flags: readonly string[];
  /**
   * Whether the key's data ends up in the reply or in another key. A command that only checks the size or
   * type neither reads nor writes.
   */
  readonly reads: boolean;
  readonly writes: boolean;
}

/**
 * The number of values of each option, for commands whose keys are among or after their options. These values
 * must not be mistaken for keywords.
 */
const VALUES_OF_OPTION: ReadonlyMap<string, number> = new Map(
  Object.entries({ BY: 1, GET: 1, LIMIT: 2, STORE: 1, STOREDIST: 1, COUNT: 1, BLOCK: 1, GROUP: 2 }),
);

const WRITING_FLAGS: ReadonlySet<string> = new Set(['insert', 'update', 'delete']);

/** `args` do not include the command's name. */
export function keysOfRequest({ keySpecs, subcommands }: Command, args: readonly string[]): KeyUse[] {
  if (subcommands.length === 0) return keysBySpecs(keySpecs, args);
  const given = args[0]?.toLowerCase();
  return keysBySpecs(subcommands.find(({ name }) => name.toLowerCase() === given)?.keySpecs ?? [], args);
}

/**
 * Malformed arguments may leave keys undetermined. These are omitted, since the command refuses such a
 * request.
 */
export function keysBySpecs(specs: readonly KeySpec[], args: readonly string[]): KeyUse[] {
  const uses: KeyUse[] = [];
  for (const spec of specs) {
    const { flags, reads, writes } = useOf(spec.accessOf?.(args) ?? spec.access);
    for (const key of keysAt(spec.place, args)) uses.push({ key, flags, reads, writes });
  }
  return uses;
}

const USES = new Map<KeyAccess, Omit<KeyUse, 'key'>>();

function useOf(access: KeyAccess): Omit<KeyUse, 'key'> {
  const known = USES.get(access);
  if (known !== undefined) return known;
  const flags = access.split(' ');
  const use = {
    flags,
    reads: flags.includes('access'),
    writes: flags.some((flag) => WRITING_FLAGS.has(flag)),
  };
  USES.set(access, use);
  return use;
}

export function countKeys(specs: readonly KeySpec[], args: readonly string[]): number {
  return specs.reduce((count, { place }) => count + keysAt(place, args).length, 0);
}

/**
 * Returns an error if a key that the command may create is too long. Longer keys from an older release can
 * still be read and deleted.
 */
export function refuseLongKey(
  command: Command,
  args: readonly string[],
  bytesMax: number,
): ErrorReply | undefined {
  const isTooLong = (key: string): boolean => key.length > bytesMax;
  if (command.access !== 'write' || !args.some(isTooLong)) return undefined;
  const creates = (flag: string): boolean =>
    flag === 'OW' || flag === 'insert' || (command.grows && flag === 'update');
  return keysOfRequest(command, args).some(({ key, flags }) => isTooLong(key) && flags.some(creates))
    ? limitError(`ERR the key is too long: the limit is ${bytesMax} bytes`)
    : undefined;
}

function keysAt(place: KeyPlace, args: readonly string[]): readonly string[] {
  const start = place.first - 1;
  switch (place.kind) {
    case 'range':
      return everyNth(args.slice(start, (place.last < 0 ? args.length : start) + place.last + 1), place.step);
    case 'counted': {
      const end = start + 1 + place.step * Number(args[start]);
      return end > start && end <= args.length ? everyNth(args.slice(start + 1, end), place.step) : [];
    }
    case 'option': {
      const at = optionValuePositions(place.keyword, args, start).at(-1);
      return at === undefined ? [] : args.slice(at, at + 1);
    }
    case 'streams': {
      const [at = args.length] = optionValuePositions('STREAMS', args, 0);
      return args.slice(at, at + (args.length - at) / 2);
    }
  }
}

function everyNth(words: readonly string[], step: number): readonly string[] {
  return step === 1 ? words : words.filter((_, index) => index % step === 0);
}

/** Returns the index that follows each occurrence of an option. */
export function optionValuePositions(keyword: string, args: readonly string[], start: number): number[] {
  const found: number[] = [];
  for (let at = start; at < args.length; at += 1) {
    const word = asKeyword(args[at]);
    if (word === keyword) found.push(at + 1);
    at += VALUES_OF_OPTION.get(word) ?? 0;
  }
  return found;
}

/** Whether any argument from index `start` on matches. */
export function hasOption(args: readonly string[], start: number, option: RegExp): boolean {
  return args.slice(start).some((arg) => option.test(arg));
}

/** The argument that follows the keys, whose number is at index `countIndex`. */
export function wordAfterCountedKeys(args: readonly string[], countIndex: number): string {
  return args[countIndex + Number(args[countIndex]) + 1] ?? '';
}
