/**
 * A value in the RDB format, in any encoding of Redis up to 8.8 and Valkey up to 9.1, as the parts that
 * `import` sets.
 */
import { CREATED_KEY_BYTES_MAX } from '../../src/kv/limits.ts';
import { BULK_BYTES_MAX } from '../../src/replica/request-limits.ts';
import { doubleText } from '../../src/redis/double.ts';
import type { CollectionType } from '../../src/kv/heap/value-type.ts';
import { ByteInput, type Cursor } from '../redis/byte-input.ts';
import { fieldSteps, type Step } from '../import/collection-line.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { type ImportedKey, originOf } from '../import/import-lines.ts';
import {
  intsetItems,
  listpackItems,
  readBytes,
  readLength,
  readString,
  readTimeMs,
  readUnsigned,
  ziplistItems,
  zipmapItems,
} from './encodings.ts';
import { KEY_METADATA, readModuleName, skipKeyMetadata, skipModuleData } from './module-data.ts';
import { streamSteps } from './stream-value.ts';

type Steps = (input: ByteInput) => AsyncGenerator<Step[]>;
type Named = Pick<ImportedKey, 'key' | 'expiresAtMs'>;

const STRING = 0;
const MODULE = 7;
const ARRAY = 28;
/** Kinds of array elements that are eight bytes instead of a string: integers and floats. */
const ARRAY_NUMBERS: ReadonlySet<number> = new Set([1, 2]);
/** A node of a list that is one long element. */
const PLAIN_NODE = 1;
/** In the place of the length of a score. */
const INFINITIES: Readonly<Record<number, string>> = { 254: 'inf', 255: '-inf' };
const NO_GROUPS: ReadonlyMap<string, Step> = new Map();

const pushes = (values: string[]): Step[] => values.map((value) => ['RPUSH', value]);
const members = (names: string[]): Step[] => names.map((name) => ['SADD', name]);
const scored = rows(2, ([member = '', score = '']) => [['ZADD', score, member]]);
const fields = rows(2, ([field = '', value = '']) => fieldSteps(field, value, 0));
const datedFields = rows(3, ([field = '', value = '', deadline]) =>
  fieldSteps(field, value, Number(deadline)),
);

/** By the byte before the key. */
const ENCODINGS: Readonly<Record<number, readonly [CollectionType, Steps]>> = {
  1: ['list', counted((cursor) => pushes([readString(cursor)]))],
  2: ['set', counted((cursor) => members([readString(cursor)]))],
  3: ['zset', counted((cursor) => scored([readString(cursor), readScoreText(cursor)]))],
  4: ['hash', counted((cursor) => fields([readString(cursor), readString(cursor)]))],
  5: ['zset', counted((cursor) => scored([readString(cursor), doubleText(cursor.bytes(8).readDoubleLE())]))],
  9: ['hash', packed(zipmapItems, fields)],
  10: ['list', packed(ziplistItems, pushes)],
  11: ['set', packed(intsetItems, members)],
  12: ['zset', packed(ziplistItems, scored)],
  13: ['hash', packed(ziplistItems, fields)],
  14: ['list', counted((cursor) => pushes(ziplistItems(readBytes(cursor))))],
  15: ['stream', (input) => streamSteps(input, 1)],
  16: ['hash', packed(listpackItems, fields)],
  17: ['zset', packed(listpackItems, scored)],
  18: ['list', counted((cursor) => pushes(readListNode(cursor)))],
  19: ['stream', (input) => streamSteps(input, 2)],
  20: ['set', packed(listpackItems, members)],
  21: ['stream', (input) => streamSteps(input, 3)],
  // Valkey's. No release of Redis has this number.
  22: ['hash', counted((cursor) => fieldSteps(readString(cursor), readString(cursor), readTimeMs(cursor)))],
  24: ['hash', largeDatedHash],
  25: ['hash', packedDatedHash],
  26: ['stream', (input) => streamSteps(input, 4)],
  27: ['stream', (input) => streamSteps(input, 5)],
};

const TEMPLATE_HASH = 'it is a hash with a template of Redis 8.10, which paxosctl cannot read';
const EXPIRING_SET = 'it is a set whose members have TTLs, which PaxosKV does not have';

/** Why encodings that are missing above cannot be imported. */
const REFUSALS: Readonly<Record<number, string>> = {
  [ARRAY]: 'it is an array, a type that PaxosKV does not have',
  29: TEMPLATE_HASH,
  30: TEMPLATE_HASH,
  31: TEMPLATE_HASH,
  32: TEMPLATE_HASH,
  34: EXPIRING_SET,
  35: EXPIRING_SET,
};

/** Throws `CommandFailure` that names the key. */
export async function* keyParts(
  input: ByteInput,
  encoding: number,
  { key, expiresAtMs }: Named,
): AsyncGenerator<ImportedKey> {
  try {
    requireLength('its name', key, CREATED_KEY_BYTES_MAX);
    if (encoding === STRING) {
      const value = await input.read(readString);
      requireLength('its value', value, BULK_BYTES_MAX);
      yield { key, value, expiresAtMs };
      return;
    }
    if (encoding === MODULE)
      throw unsupported(`its type ${await input.read(readModuleName)} belongs to a module`);
    const [type, read] = encodingOf(encoding);
    const part = (steps: Step[], more: boolean): ImportedKey => ({
      key,
      value: { type, more, groups: NO_GROUPS, steps, lastSteps: [] },
      expiresAtMs,
    });
    for await (const steps of read(input)) {
      for (const step of steps) for (const word of step) requireLength('an element', word, BULK_BYTES_MAX);
      yield part(steps, true);
    }
    yield part([], false);
  } catch (error) {
    throw withKey(error, `${originOf({ key })} can't be imported`);
  }
}

/** The same for a payload of Redis's `DUMP`. */
export async function* payloadParts(payload: string, named: Named): AsyncGenerator<ImportedKey> {
  const input = new ByteInput([Buffer.from(payload, 'latin1')]);
  if (payload.charCodeAt(0) === KEY_METADATA) {
    await input.read((cursor) => cursor.byte());
    await skipKeyMetadata(input);
  }
  yield* keyParts(input, await input.read((cursor) => cursor.byte()), named);
}

/** For a key of a database that is not copied. Throws `CommandFailure` that names the key. */
export async function skipValue(input: ByteInput, encoding: number, key: string): Promise<void> {
  try {
    if (encoding === STRING) await input.read(readBytes);
    else if (encoding === MODULE) await skipModuleData(input);
    else if (encoding === ARRAY) await skipArray(input);
    else for await (const _ of encodingOf(encoding)[1](input));
  } catch (error) {
    throw withKey(error, `${originOf({ key })} of another database can't be skipped`);
  }
}

/** A count, an optional insert position, then the index, kind and value of each element. */
async function skipArray(input: ByteInput): Promise<void> {
  const count = await input.read(readLength);
  if ((await input.read(readLength)) === 1) await input.read(readUnsigned);
  for await (const _ of input.groups(count, skipArrayElement));
}

function skipArrayElement(cursor: Cursor): void {
  readUnsigned(cursor);
  if (ARRAY_NUMBERS.has(readLength(cursor))) cursor.skip(8);
  else readBytes(cursor);
}

function withKey(error: unknown, what: string): unknown {
  if (!(error instanceof CommandFailure) || error.exitCode !== EXIT.no) return error;
  return new CommandFailure(EXIT.no, `${what}: ${error.message}`, error.hint);
}

function encodingOf(encoding: number): readonly [CollectionType, Steps] {
  const found = ENCODINGS[encoding];
  if (found !== undefined) return found;
  throw unsupported(
    REFUSALS[encoding] ??
      `it has RDB type ${encoding}, so it is damaged or comes from a release after Redis 8.8 or Valkey 9.1`,
  );
}

function unsupported(reason: string): CommandFailure {
  return new CommandFailure(EXIT.no, reason, 'change or delete the key in Redis');
}

function requireLength(what: string, text: string, bytesMax: number): void {
  if (text.length > bytesMax)
    throw unsupported(`${what} has ${text.length} bytes, and the limit is ${bytesMax}`);
}

function readScoreText(cursor: Cursor): string {
  const length = cursor.byte();
  return INFINITIES[length] ?? cursor.text(length);
}

function readListNode(cursor: Cursor): string[] {
  return readLength(cursor) === PLAIN_NODE ? [readString(cursor)] : listpackItems(readBytes(cursor));
}

function counted(parse: (cursor: Cursor) => Step[]): Steps {
  return async function* (input) {
    for await (const group of input.groups(await input.read(readLength), parse)) yield group.flat();
  };
}

function packed(unpack: (bytes: Buffer) => string[], stepsOf: (items: string[]) => Step[]): Steps {
  return async function* (input) {
    yield stepsOf(unpack(await input.read(readBytes)));
  };
}

function rows(width: number, stepsOf: (row: string[]) => Step[]): (items: string[]) => Step[] {
  return (items) => {
    const steps: Step[] = [];
    for (let at = 0; at < items.length; at += width) steps.push(...stepsOf(items.slice(at, at + width)));
    return steps;
  };
}

/** Deadlines count from the earliest, which is 1. */
async function* largeDatedHash(input: ByteInput): AsyncGenerator<Step[]> {
  const earliestMs = await input.read(readTimeMs);
  yield* counted((cursor) => {
    const laterMs = readLength(cursor);
    return fieldSteps(readString(cursor), readString(cursor), laterMs === 0 ? 0 : earliestMs + laterMs - 1);
  })(input);
}

async function* packedDatedHash(input: ByteInput): AsyncGenerator<Step[]> {
  // The earliest deadline.
  await input.read(readTimeMs);
  yield* packed(listpackItems, datedFields)(input);
}
