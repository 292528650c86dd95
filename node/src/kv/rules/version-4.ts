/**
 * How cluster version 4 (release 0.3.0) differs from version 5. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import { limitError } from '../../../lib/redis/reply.ts';
import { LONG_STRING_TOO_LONG, LONG_VALUE_RULE } from '../error-replies.ts';
import { LONG_STRING_BYTES_MAX } from '../limits.ts';
import type { StoreRules } from '../scope/store-scope.ts';

export const VERSION_4: Partial<StoreRules> = {
  // Only moves have a ceiling, and no limit on state other than keys follows the memory budget.
  movesMarginShare: 1 / 16,
  ceilingMargins: { general: Infinity, pendingEntries: Infinity, workers: Infinity },
  waitsBudgetShare: Infinity,
  sessionsBudgetShare: Infinity,
  loadedScriptsLimits: () => ({ countMax: 10_000, bytesMax: 16 * 1024 * 1024 }),

  // A string cannot be extended beyond the length of an argument.
  extendedStringBytesMax: LONG_STRING_BYTES_MAX,
  extendedStringTooLong: LONG_STRING_TOO_LONG,
  bitOffsetTooHigh: limitError('ERR bit offset is not an integer or out of range', LONG_VALUE_RULE),

  // `DUMP` has its own format, and `RESTORE` counts more memory for the format of Redis.
  dumpTarget: () => undefined,
  restoredElementBytes: () => 32,
  requiresDuplicateSearch: true,

  // There are no standbys and no shards.
  issuesReceipts: false,
};
