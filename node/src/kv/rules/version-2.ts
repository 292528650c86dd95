/**
 * How cluster version 2 (release 0.1.0) differs from version 3. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import { eachMember, ErrorReply, isArrayReply, type Reply } from '../../../lib/redis/reply.ts';
import { declareGrowthRefusal } from '../error-replies.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { TXN_REPLY_BYTES_MAX } from '../limits.ts';
import type { StoreRules } from '../scope/store-scope.ts';
import { executeUntilLimit } from './version-3.ts';

export const VERSION_2: Partial<StoreRules> = {
  // Records were stored in the JavaScript heap, where they took more memory.
  recordBytes: 240,

  // An expired key exists until it is deleted.
  hidesExpiredKeys: false,
  expireKeysMax: 1_000,
  revisionForWatch: (_record, deletedAt) => deletedAt,

  // Requests may name fewer keys, and the work limit of a transaction does not grow with them.
  commandKeysMax: 10_000,
  transactionKeysMax: 10_000,
  transactionWorkMax: () => 16_000,

  // The reply of `MGET` is unlimited, and nested replies do not count towards the work of a transaction.
  readStrings: readEachOnce,
  runTransaction: executeUntilLimit(outerTextBytes),

  // Errors say that nothing was done, although an earlier attempt may have been executed.
  diskFull: declareGrowthRefusal(
    'MISCONF the disk is full: nothing was done, only reads and commands that free memory are allowed',
  ),
  txnReplyTooLarge: new ErrorReply(
    `REPLYTOOLARGE the values that the transaction reads are over ${TXN_REPLY_BYTES_MAX} bytes: nothing was done`,
  ),
};

/** To bound the memory of the reply, a repeated key is read only once. */
function readEachOnce(keyspace: Keyspace, keys: readonly string[]): Reply {
  const values = new Map([...new Set(keys)].map((key) => [key, keyspace.tryGetString(key)]));
  return keys.map((key) => values.get(key) ?? null);
}

export function outerTextBytes(reply: Reply): number {
  if (typeof reply === 'string') return reply.length;
  if (!isArrayReply(reply)) return 0;
  let length = 0;
  for (const element of eachMember(reply)) if (typeof element === 'string') length += element.length;
  return length;
}
