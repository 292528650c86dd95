/** A value in the RDB format, in any encoding of Redis 3.2 to 8 and Valkey, as the parts that `import` sets. */
import { CREATED_KEY_BYTES_MAX, STRING_BYTES_MAX } from '../../src/kv/limits.ts';
import { doubleText } from '../../src/kv/double.ts';
import type { CollectionType } from '../../src/kv/value-type.ts';
import { ByteInput, type Cursor } from '../byte-input.ts';
import { fieldSteps, type Step } from '../collection-line.ts';
import { EXIT } from '../exit-code.ts';
import { CommandFailure } from '../failure.ts';
import { type ImportedKey, originOf } from '../import-lines.ts';
import {
  intsetItems,
  listpackItems,
  readBytes,
  readLength,
  readString,
  readTimeMs,
  readUnsigned,
  ziplistItems,
} from './encodings.ts';
import { streamSteps } from './stream-value.ts';

type Steps = (input: ByteInput) => AsyncGenerator<Step[]>;
type Named = Pick<ImportedKey, 'key' | 'expiresAtMs'>;

const STRING = 0;
const MODULE = 7;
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
      requireLength('its value', value, STRING_BYTES_MAX);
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
      for (const step of steps) for (const word of step) requireLength('an element', word, STRING_BYTES_MAX);
      yield part(steps, true);
    }
    yield part([], false);
  } catch (error) {
    if (!(error instanceof CommandFailure) || error.exitCode !== EXIT.no) throw error;
    throw new CommandFailure(EXIT.no, `${originOf({ key })} can't be imported: ${error.message}`, error.hint);
  }
}

/** The same for a payload of Redis's `DUMP`. */
export function payloadParts(payload: string, named: Named): AsyncGenerator<ImportedKey> {
  return keyParts(new ByteInput([Buffer.from(payload.slice(1), 'latin1')]), payload.charCodeAt(0), named);
}

export async function skipValue(input: ByteInput, encoding: number): Promise<void> {
  if (encoding === STRING) await input.read(readBytes);
  else if (encoding === MODULE) await skipModuleData(input);
  else for await (const _ of encodingOf(encoding)[1](input));
}

/** The id of a module, then items that begin with their kind: 1 and 2 integers, 3 float, 4 double, 5 string, 0 the end. */
export async function skipModuleData(input: ByteInput): Promise<void> {
  await input.read(readUnsigned);
  for (let kind = await input.read(readLength); kind !== 0; kind = await input.read(readLength)) {
    if (kind <= 2) await input.read(readUnsigned);
    else if (kind === 5) await input.read(readBytes);
    else await input.read((cursor) => cursor.skip(kind === 3 ? 4 : 8));
  }
}

function encodingOf(encoding: number): readonly [CollectionType, Steps] {
  const found = ENCODINGS[encoding];
  if (found === undefined) throw unsupported(`PaxosKV does not know RDB type ${encoding}`);
  return found;
}

function unsupported(reason: string): CommandFailure {
  return new CommandFailure(EXIT.no, reason, 'change or delete the key in Redis');
}

function requireLength(what: string, text: string, bytesMax: number): void {
  if (text.length > bytesMax)
    throw unsupported(`${what} has ${text.length} bytes, and the limit is ${bytesMax}`);
}

/** Nine characters of six bits each, then a version. */
function readModuleName(cursor: Cursor): string {
  const id = Buffer.alloc(8);
  id.writeBigUInt64BE(BigInt(readUnsigned(cursor)));
  return id.toString('base64url').slice(0, 9);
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
