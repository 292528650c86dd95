/**
 * `DUMP` and `RESTORE`. Payloads are normally those of Redis (`dump/rdb-dump.ts`, `dump/redis-payload.ts`). A
 * payload in PaxosKV's own format contains the name of the type, the number of rows, and the rows. Each of
 * these is prefixed with its length.
 */
import { ErrorReply, limitError, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { elementPlaces } from '../../pages/collection-value.ts';
import { lengthBytes, withLength } from '../../pages/entry-text.ts';
import { ArgumentReader, flag, integerArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { BAD_FORMAT, checkedTexts, openPayload, sealPayload } from '../../dump/payload.ts';
import { dumpAsRdb } from '../../dump/rdb-dump.ts';
import { initialCost, RedisPayload } from '../../dump/redis-payload.ts';
import { isCount, type Row } from '../../dump/row-format.ts';
import { ROW_FORMATS } from '../../dump/value-rows.ts';
import { invalidExpireTime } from '../../error-replies.ts';
import { LONG_STRING_BYTES_MAX } from '../../limits.ts';
import { COST, inBatches, LongWork, type Steps } from '../../work/long-work.ts';
import { isPast } from '../../heap/key-record.ts';
import type { ValueType } from '../../heap/value-type.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { EXPIRY_KINDS, expiryMs } from '../support/expiry-time.ts';

export const DUMP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DUMP key',
    summary: 'Serialize a value',
    difference: 'The setting `dump-format` selects the format',
    group: 'generic',
    code: 480,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run(keyspace, [key]) {
      const record = keyspace.find(key);
      if (record === undefined) return null;
      const target = keyspace.rules.dumpTarget(keyspace);
      if (target !== undefined) return dumpAsRdb(keyspace, record, target);
      const { type } = record;
      const places = type === 'string' ? undefined : elementPlaces(record.value);
      const lengths = places?.roots.map(({ length }) => length) ?? [];
      if ((lengths[0] ?? 0) > keyspace.rules.dumpRowsMax) return keyspace.rules.dumpTooLarge;
      const bytes = places?.bytes ?? record.valueBytes;
      const cost = Math.max(0, ...lengths) * COST.lookup + bytes * COST.byte;
      return new LongWork(cost, writePayload(keyspace, type, ROW_FORMATS[type].read(keyspace, key)), {
        // The value and its payload exist side by side.
        heldBytes: 2 * bytes,
      });
    },
  }),
  command({
    syntax: 'RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]',
    summary: 'Create a key from a serialized value',
    difference: 'Accepts PaxosKV, Redis and Valkey payloads',
    group: 'generic',
    code: 481,
    flags: ['write', 'denyoom'],
    categories: ['keyspace', 'dangerous'],
    keys: [keyAt(1, 'OW update')],
    storesAnyType: true,
    run: restore,
  }),
];

const KEY_EXISTS = new ErrorReply('BUSYKEY Target key name already exists.');
const NEGATIVE_TTL = new ErrorReply('ERR Invalid TTL value, must be >= 0');
const NEGATIVE_IDLE_TIME = new ErrorReply('ERR Invalid IDLETIME value, must be >= 0');
const NOT_A_FREQUENCY = new ErrorReply('ERR Invalid FREQ value, must be >= 0 and <= 255');
const NOT_A_PAYLOAD = new ErrorReply('ERR DUMP payload version or checksum are wrong');

/** `IDLETIME` and `FREQ` concern eviction. They are checked, but have no effect. */
const RESTORE_OPTIONS = {
  REPLACE: flag,
  ABSTTL: flag,
  IDLETIME(reader: ArgumentReader): void {
    if (reader.integer() < 0) refuse(NEGATIVE_IDLE_TIME);
  },
  FREQ(reader: ArgumentReader): void {
    const frequency = reader.integer();
    if (frequency < 0 || frequency > 255) refuse(NOT_A_FREQUENCY);
  },
};
const RESTORE_RULES = { exclusive: [['IDLETIME', 'FREQ']] } as const;

export const DUMP_TOO_LARGE = limitError(
  `ERR the value is too large: a DUMP payload holds at most ${LONG_STRING_BYTES_MAX} bytes, read it in parts`,
);

function* writePayload(keyspace: Keyspace, type: ValueType, rows: Iterable<Row>): Steps {
  const bytesMax = keyspace.rules.stringBytesMax;
  let content = '';
  let count = 0;
  let bytes = 0;
  // The size is checked before texts are joined, because together they may exceed the longest string of V8.
  const encode = (row: Row): string => {
    for (const { length } of row) bytes += lengthBytes(length) + length;
    if (bytes > bytesMax) refuse(keyspace.rules.dumpTooLarge);
    return withLength(row.reduce((text, each) => text + withLength(each), ''));
  };
  for (const batch of inBatches(Iterator.from(rows).map(encode), rowCost)) {
    // Unlike `join`, the operator does not copy a long row.
    content += batch.slice(0, -1).join('') + (batch.at(-1) as string);
    count += batch.length;
    if (content.length > bytesMax || count > keyspace.rules.dumpRowsMax) return keyspace.rules.dumpTooLarge;
    yield;
  }
  const payload = sealPayload(withLength(type) + withLength(String(count)) + content);
  return payload.length > bytesMax ? keyspace.rules.dumpTooLarge : payload;
}

function rowCost(row: string): number {
  return COST.sortedChange + row.length * COST.hashedByte;
}

interface Target {
  readonly key: string;
  readonly expiresAtMs: number;
  readonly nowMs: number;
}

interface OwnPayload {
  readonly type: ValueType;
  readonly rows: number;
  readonly content: string;
}

function restore(keyspace: Keyspace, args: Arguments<3>, { nowMs }: Context): Reply | LongWork {
  const [key, ttlText, payload] = args;
  const options = new ArgumentReader(args, 3).options(RESTORE_OPTIONS, RESTORE_RULES);
  if (options.REPLACE !== true && keyspace.find(key) !== undefined) return KEY_EXISTS;
  const ttl = integerArgument(ttlText);
  if (ttl < 0) return NEGATIVE_TTL;
  if (payload.length > keyspace.rules.stringBytesMax) return keyspace.rules.dumpTooLarge;
  const kind = options.ABSTTL === true ? EXPIRY_KINDS.PXAT : EXPIRY_KINDS.PX;
  const expiresAtMs = ttl === 0 ? 0 : expiryMs(ttl, kind, nowMs);
  const content = openPayload(payload);
  if (content === undefined) {
    if (!keyspace.rules.isRedisPayload(payload)) return NOT_A_PAYLOAD;
    const target = expiresAtMs === undefined ? undefined : { key, expiresAtMs, nowMs };
    return new LongWork(initialCost(payload), restoreFromRedis(keyspace, payload, target));
  }
  if (expiresAtMs === undefined) return invalidExpireTime('restore');
  const [name, count] = checkedTexts(content);
  const type = keyspace.rules.restoredTypes.find((each) => each === name);
  if (type === undefined || count === '0' || !isCount(count, keyspace.rules.dumpRowsMax))
    return BAD_FORMAT.reply;
  const rows = Number(count);
  const cost = rows * COST.sortedChange + content.length * COST.hashedByte;
  return new LongWork(cost, restoreOwn(keyspace, { type, rows, content }, { key, expiresAtMs, nowMs }));
}

/** `target` is undefined if the TTL is out of range, which is reported only after a wrong checksum. */
function* restoreFromRedis(keyspace: Keyspace, text: string, target: Target | undefined): Steps {
  const payload = new RedisPayload(keyspace, text);
  if (!(yield* payload.hasValidChecksum())) return NOT_A_PAYLOAD;
  if (target === undefined) return invalidExpireTime('restore');
  const type = yield* payload.validate();
  return yield* build(keyspace, type, payload.batches(), target);
}

/** All rows are validated before the first is added, so that an invalid row leaves nothing to undo. */
function* restoreOwn(keyspace: Keyspace, { type, rows, content }: OwnPayload, target: Target): Steps {
  const isValid = ROW_FORMATS[type].checker(keyspace.rules);
  let remaining = rows;
  for (const batch of batchesOf(content)) {
    remaining -= batch.length;
    if (remaining < 0 || !batch.every(isValid)) return BAD_FORMAT.reply;
    yield;
  }
  if (remaining > 0) return BAD_FORMAT.reply;
  return yield* build(keyspace, type, batchesOf(content), target);
}

function* build(
  keyspace: Keyspace,
  type: ValueType,
  batches: Iterable<Row[]>,
  { key, expiresAtMs, nowMs }: Target,
): Steps {
  if (isPast(expiresAtMs, nowMs)) {
    keyspace.delete(key);
    return OK;
  }
  const format = ROW_FORMATS[type];
  const builder = format.builder(keyspace, key);
  for (const batch of batches) {
    for (const row of batch)
      builder.add(format.convert === undefined ? row : yield* format.convert(keyspace, row));
    yield;
  }
  builder.save();
  const record = keyspace.find(key);
  if (record !== undefined && expiresAtMs !== 0) keyspace.setExpiry(record, expiresAtMs);
  return OK;
}

function batchesOf(content: string): Iterable<Row[]> {
  return inBatches(checkedTexts(content).drop(2), rowCost).map((rows) =>
    rows.map((row) => [...checkedTexts(row)]),
  );
}
