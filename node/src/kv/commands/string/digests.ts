/** The digest of a string lets a client compare a long value without sending it. */
import { xxh3 } from '../../../../lib/redis/xxh3.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST, COST_OF_WORK, LongWork, type Steps } from '../../work/long-work.ts';

export const DIGEST_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DIGEST key',
    summary: 'Return the XXH3 hash of a string',
    difference: 'From Redis 8.4',
    group: 'string',
    code: 490,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, [key]) {
      const record = keyspace.findOf('string', key);
      return record === undefined ? null : digestWork(keyspace, record);
    },
  }),
];

/** A digest has this many hexadecimal digits. */
export const DIGEST_DIGITS = 16;

/** The result is in lower case, and describes the string as it is now, even if the work pauses. */
export function digestWork(keyspace: Keyspace, record: KeyRecord): LongWork {
  const length = record.valueBytes;
  const readPieces = keyspace.strings.open(record);
  const whole = readPieces === undefined ? keyspace.strings.read(record) : '';
  function* steps(): Steps {
    const hash = yield* xxh3(length, readPieces ?? ((start, end) => whole.slice(start, end)));
    return hash.toString(16).padStart(DIGEST_DIGITS, '0');
  }
  return new LongWork(COST_OF_WORK + length * COST.hashedByte, steps(), { heldBytes: whole.length });
}
