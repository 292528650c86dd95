/** Commands that read and write parts of strings. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { LONGER_THAN_IN_REDIS } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { EXTENDED_STRING_BYTES_MAX } from '../../limits.ts';
import type { LongWork } from '../../work/long-work.ts';
import { answerString } from '../support/string-replies.ts';
import { offsetFromStart } from '../support/string-values.ts';

export const SUBSTRING_COMMANDS: readonly Command[] = [
  command({
    syntax: 'APPEND key value',
    summary: 'Append to a string',
    group: 'string',
    code: 12,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run(keyspace, [key, tail]) {
      const record = keyspace.findOf('string', key);
      const previousLength = record?.valueBytes ?? 0;
      const length = previousLength + tail.length;
      requireExtensible(keyspace, length);
      if (record === undefined) keyspace.put(key, tail, 0);
      else {
        keyspace.chargeWork(keyspace.rules.extraAppendWork(previousLength, length));
        keyspace.append(record, tail);
      }
      return length;
    },
  }),
  command({
    syntax: 'STRLEN key',
    summary: 'Return the length of a string',
    group: 'string',
    code: 13,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key]) => keyspace.findOf('string', key)?.valueBytes ?? 0,
  }),
  command({
    syntax: 'GETRANGE key start end',
    summary: 'Return a substring',
    group: 'string',
    code: 14,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: getRange,
  }),
  command({
    syntax: 'SUBSTR key start end',
    summary: 'Return a substring',
    group: 'string',
    code: 15,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: getRange,
  }),
  command({
    syntax: 'SETRANGE key offset value',
    summary: 'Overwrite part of a string',
    group: 'string',
    code: 16,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    run: setRange,
  }),
];

const OFFSET_OUT_OF_RANGE = new ErrorReply('ERR offset is out of range');

function requireExtensible({ rules }: Keyspace, length: number): void {
  if (length > rules.extendedStringBytesMax) refuse(rules.extendedStringTooLong);
}

function getRange(keyspace: Keyspace, [key, startText, endText]: Arguments<3>): Reply | LongWork {
  const start = integerArgument(startText);
  const end = integerArgument(endText);
  const record = keyspace.findOf('string', key);
  if (record === undefined || (start < 0 && end < 0 && start > end)) return '';
  const length = record.valueBytes;
  const first = offsetFromStart(start, length);
  const last = Math.min(offsetFromStart(end, length), length - 1);
  return first > last ? '' : answerString(keyspace, record, first, last + 1);
}

function setRange(keyspace: Keyspace, [key, offsetText, part]: Arguments<3>): Reply {
  const offset = Number(integerArgument(offsetText));
  if (offset < 0) return OFFSET_OUT_OF_RANGE;
  const record = keyspace.findOf('string', key);
  const previousLength = record?.valueBytes ?? 0;
  if (part.length === 0) return previousLength;
  const end = offset + part.length;
  if (end > EXTENDED_STRING_BYTES_MAX) return LONGER_THAN_IN_REDIS;
  requireExtensible(keyspace, end);
  const length = Math.max(previousLength, end);
  keyspace.chargeWork(keyspace.rules.extraStringWork(length));
  keyspace.strings.patch(key, record, [{ offset, text: part }], length);
  return length;
}
