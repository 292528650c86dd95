/** The keys that a request names. Arguments may be anything that a client sends: nothing here throws. */
import type { Command } from './command.ts';
import { KEY_TOO_LONG } from '../error-replies.ts';
import { type KeyPlace, type KeySpec, keySpecsOf } from './key-specs.ts';
import { CREATED_KEY_BYTES_MAX } from '../limits.ts';
import type { ErrorReply } from '../../redis/reply.ts';

export interface KeyUse {
  readonly key: string;
  /** See `KeySpec`. */
  readonly flags: readonly string[];
  /** Data of the key gets into the reply or into another key. Neither this nor `writes` holds for a look at its size or type. */
  readonly reads: boolean;
  readonly writes: boolean;
}

/** How many values follow the options of commands that have keys among or behind their options: a value is no keyword. */
const VALUES_OF_OPTION: ReadonlyMap<string, number> = new Map(
  Object.entries({ BY: 1, GET: 1, LIMIT: 2, STORE: 1, STOREDIST: 1, COUNT: 1, BLOCK: 1, GROUP: 2 }),
);

const WRITING_FLAGS: ReadonlySet<string> = new Set(['insert', 'update', 'delete']);

/** `name` in any case, `args` without it. Keys that malformed arguments leave open are left out: the command refuses such a request. */
export function keysOfCommand(name: string, args: readonly string[]): KeyUse[] {
  const lower = name.toLowerCase();
  const specs = keySpecsOf(lower) ?? keySpecsOf(`${lower}|${args[0]?.toLowerCase()}`) ?? [];
  const uses: KeyUse[] = [];
  for (const spec of specs) {
    const flags = flagsOf(lower, spec, args);
    const reads = flags.includes('access');
    const writes = flags.some((flag) => WRITING_FLAGS.has(flag));
    for (const key of keysAt(spec.place, args)) uses.push({ key, flags, reads, writes });
  }
  return uses;
}

/** Undefined unless a key that the command may create is too long. Longer keys from an older release can be read and deleted. */
export function refuseLongKey(command: Command, args: readonly string[]): ErrorReply | undefined {
  return command.access === 'write' && args.some(isTooLong) && createsLongKey(command, args)
    ? KEY_TOO_LONG
    : undefined;
}

function createsLongKey({ name, grows }: Command, args: readonly string[]): boolean {
  const creates = (flag: string): boolean =>
    flag === 'OW' || flag === 'insert' || (grows && flag === 'update');
  return keysOfCommand(name, args).some(({ key, flags }) => isTooLong(key) && flags.some(creates));
}

function isTooLong(key: string): boolean {
  return key.length > CREATED_KEY_BYTES_MAX;
}

/** The option by which the request also reads keys that it does not name: BY or GET of SORT, with a pattern. `name` in lower case. */
export function optionWithKeyPattern(name: string, args: readonly string[]): string | undefined {
  if (name !== 'sort' && name !== 'sort_ro') return undefined;
  return ['BY', 'GET'].find((option) => valuesOf(option, args, 1).some((at) => args[at]?.includes('*')));
}

function keysAt(place: KeyPlace, args: readonly string[]): readonly string[] {
  const start = place.first - 1;
  switch (place.kind) {
    case 'range': {
      const keys = args.slice(start, (place.last < 0 ? args.length : start) + place.last + 1);
      return place.step === 1 ? keys : keys.filter((_, index) => index % place.step === 0);
    }
    case 'counted': {
      const end = start + 1 + Number(args[start]);
      return end > start && end <= args.length ? args.slice(start + 1, end) : [];
    }
    case 'option': {
      const at = valuesOf(place.keyword, args, start).at(-1);
      return at === undefined ? [] : args.slice(at, at + 1);
    }
    case 'streams': {
      const [at = args.length] = valuesOf('STREAMS', args, 0);
      return args.slice(at, at + (args.length - at) / 2);
    }
  }
}

/** The index behind each occurrence of an option. */
function valuesOf(keyword: string, args: readonly string[], start: number): number[] {
  const found: number[] = [];
  for (let at = start; at < args.length; at += 1) {
    const word = (args[at] as string).toUpperCase();
    if (word === keyword) found.push(at + 1);
    at += VALUES_OF_OPTION.get(word) ?? 0;
  }
  return found;
}

/** What SET and BITFIELD do to their key depends on their options. */
function flagsOf(name: string, { flags }: KeySpec, args: readonly string[]): readonly string[] {
  if (!flags.includes('variable_flags')) return flags;
  const has = (option: RegExp, start: number): boolean => args.slice(start).some((arg) => option.test(arg));
  if (name === 'set' && !has(/^get$/i, 2)) return ['OW', 'update'];
  if (name === 'bitfield' && !has(/^(?:set|incrby)$/i, 1)) return ['RO', 'access'];
  return ['RW', 'access', 'update'];
}
