/** `DUMP` and `RESTORE`. The content of a payload is the name of the type, the number of rows, and the rows, all with their lengths in front. */
import { elementPlaces } from '../../collections/collection-value.ts';
import { withLength } from '../../collections/pages/entry-text.ts';
import { type Command, type Context } from '../../declaration/command.ts';
import { BAD_FORMAT, checkedTexts, openPayload, sealPayload } from '../../dump/payload.ts';
import { isCount, type Row } from '../../dump/row-format.ts';
import { ROW_FORMATS } from '../../dump/value-rows.ts';
import { invalidExpireTime, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { isPast } from '../../heap/key-record.ts';
import { DUMP_ROWS_MAX, STRING_BYTES_MAX } from '../../limits.ts';
import { COST, inBatches, LongWork, type Steps } from '../../work/long-work.ts';
import { ErrorReply, limitError, OK, type Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { VALUE_TYPES, type ValueType } from '../../heap/value-type.ts';
import { deadlineMs } from '../support/deadline.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const DUMP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DUMP key',
    summary: 'Serialize a value',
    difference: 'In a format that Redis does not read',
    group: 'generic',
    code: 480,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: dump,
  }),
  command({
    syntax: 'RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]',
    summary: 'Create a key from a dump',
    difference: 'Takes dumps of PaxosKV only',
    group: 'generic',
    code: 481,
    since: 3,
    flags: ['write', 'denyoom'],
    categories: ['keyspace', 'dangerous'],
    keys: [keyAt(1, 'OW update')],
    run: restore,
  }),
];

const TOO_LARGE = limitError(
  `ERR the value is too large: a DUMP payload holds at most ${DUMP_ROWS_MAX} elements and ${STRING_BYTES_MAX} bytes, read it in parts`,
);
const KEY_EXISTS = new ErrorReply('BUSYKEY Target key name already exists.');
const NEGATIVE_TTL = new ErrorReply('ERR Invalid TTL value, must be >= 0');
const NEGATIVE_IDLE_TIME = new ErrorReply('ERR Invalid IDLETIME value, must be >= 0');
const NOT_A_FREQUENCY = new ErrorReply('ERR Invalid FREQ value, must be >= 0 and <= 255');
const NOT_A_PAYLOAD = new ErrorReply('ERR DUMP payload version or checksum are wrong');

function dump(keyspace: Keyspace, [key = '']: readonly string[]): Reply | LongWork {
  const record = keyspace.find(key);
  if (record === undefined) return null;
  const { type } = record;
  const places = type === 'string' ? undefined : elementPlaces(record.value);
  const lengths = places?.roots.map(({ length }) => length) ?? [];
  if ((lengths[0] ?? 0) > DUMP_ROWS_MAX) return TOO_LARGE;
  const cost = Math.max(0, ...lengths) * COST.lookup + (places?.bytes ?? record.valueBytes) * COST.byte;
  return new LongWork(cost, writePayload(type, ROW_FORMATS[type].read(keyspace, key)));
}

function* writePayload(type: ValueType, rows: Iterable<Row>): Steps {
  let content = '';
  let count = 0;
  for (const batch of inBatches(
    Iterator.from(rows).map((row) => withLength(row.map(withLength).join(''))),
    rowCost,
  )) {
    content += batch.join('');
    count += batch.length;
    if (content.length > STRING_BYTES_MAX || count > DUMP_ROWS_MAX) return TOO_LARGE;
    yield;
  }
  const payload = sealPayload(withLength(type) + withLength(String(count)) + content);
  return payload.length > STRING_BYTES_MAX ? TOO_LARGE : payload;
}

function rowCost(row: string): number {
  return COST.sortedChange + row.length * COST.hashedByte;
}

interface Restoring {
  readonly key: string;
  readonly type: ValueType;
  readonly rows: number;
  readonly content: string;
  readonly expiresAtMs: number;
}

function restore(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply | LongWork {
  const [key, lifetime, payload] = args as [string, string, string];
  const options = parseOptions(args);
  if (options instanceof ErrorReply) return options;
  if (!options.has('REPLACE') && keyspace.find(key) !== undefined) return KEY_EXISTS;
  const amount = parseInteger(lifetime);
  if (amount === undefined) return NOT_AN_INTEGER;
  if (amount < 0) return NEGATIVE_TTL;
  if (payload.length > STRING_BYTES_MAX) return TOO_LARGE;
  const content = openPayload(payload);
  if (content === undefined) return NOT_A_PAYLOAD;
  const expiresAtMs =
    amount === 0 ? 0 : deadlineMs(amount, { unitMs: 1, absolute: options.has('ABSTTL') }, nowMs);
  if (expiresAtMs === undefined) return invalidExpireTime('restore');
  const [name, count] = checkedTexts(content);
  const type = VALUE_TYPES.find((each) => each === name);
  if (type === undefined || count === '0' || !isCount(count, DUMP_ROWS_MAX)) return BAD_FORMAT.reply;
  const rows = Number(count);
  const cost = rows * COST.sortedChange + content.length * COST.hashedByte;
  return new LongWork(cost, build(keyspace, { key, type, rows, content, expiresAtMs }, nowMs));
}

/** `IDLETIME` and `FREQ` are for eviction: they are checked, and have no effect. */
function parseOptions(args: readonly string[]): ReadonlySet<string> | ErrorReply {
  const words = new Set<string>();
  for (let index = 3; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    words.add(word);
    if (word === 'REPLACE' || word === 'ABSTTL') continue;
    index += 1;
    if ((word !== 'IDLETIME' && word !== 'FREQ') || index === args.length) return SYNTAX_ERROR;
    if (words.has('IDLETIME') && words.has('FREQ')) return SYNTAX_ERROR;
    const value = parseInteger(args[index] as string);
    if (value === undefined) return NOT_AN_INTEGER;
    if (word === 'FREQ' && (value < 0 || value > 255)) return NOT_A_FREQUENCY;
    if (value < 0) return NEGATIVE_IDLE_TIME;
  }
  return words;
}

/** All rows are checked before the first is taken, so a wrong one leaves nothing to undo. */
function* build(
  keyspace: Keyspace,
  { key, type, rows, content, expiresAtMs }: Restoring,
  nowMs: number,
): Steps {
  const isRight = ROW_FORMATS[type].checker();
  let left = rows;
  for (const batch of batchesOf(content)) {
    left -= batch.length;
    if (left < 0 || !batch.every(isRight)) return BAD_FORMAT.reply;
    yield;
  }
  if (left > 0) return BAD_FORMAT.reply;
  if (isPast(expiresAtMs, nowMs)) {
    const replaced = keyspace.find(key);
    if (replaced !== undefined) keyspace.remove(replaced);
    return OK;
  }
  const builder = ROW_FORMATS[type].builder(keyspace, key);
  for (const batch of batchesOf(content)) {
    for (const row of batch) builder.add(row);
    yield;
  }
  builder.save();
  const record = keyspace.find(key);
  if (record !== undefined && expiresAtMs !== 0) keyspace.setDeadline(record, expiresAtMs);
  return OK;
}

function batchesOf(content: string): Iterable<Row[]> {
  return inBatches(checkedTexts(content).drop(2), rowCost).map((rows) =>
    rows.map((row) => [...checkedTexts(row)]),
  );
}
