/**
 * The rules of the newest cluster version. A rule that needs more than a line is implemented next to its
 * command. Once the version is released, a rule may change only if its old value moves to a version file.
 */
import { clampedInteger } from '../../../lib/redis/integer.ts';
import { errorInsteadOf } from '../acl/denial.ts';
import { SHORT_ENTRY_BYTES_MAX } from '../pages/long-entry.ts';
import { BIT_OFFSET_TOO_HIGH } from '../commands/bitmap/bit-offsets.ts';
import { BIT_OPERATIONS } from '../commands/bitmap/bit-operations.ts';
import { DUMP_TOO_LARGE } from '../commands/generic/dump.ts';
import { SLICED_MATCHING } from '../commands/generic/key-walk.ts';
import { runTransaction } from '../commands/internal/exec.ts';
import { SESSION_ERRORS } from '../commands/internal/session-errors.ts';
import { refuseTransaction, transactionWorkMax } from '../commands/internal/transaction-bounds.ts';
import { runTxnBranch, TXN_REPLY_TOO_LARGE } from '../commands/internal/txn.ts';
import { countReceivers } from '../commands/pubsub/count-subscribers.ts';
import { openRedisLibraries } from '../commands/scripting/redis-libraries.ts';
import { deliveredBytesMax, deliveredEntriesMax } from '../commands/stream/delivery.ts';
import { isDeletionPolicy } from '../commands/stream/references.ts';
import { readSetOptions } from '../commands/string/strings.ts';
import { readChoice } from '../commands/support/random-choice.ts';
import { readStrings } from '../commands/support/string-replies.ts';
import {
  PATCHED_BYTES_MAX,
  RELABELED_BYTES_MAX,
  WHOLE_BYTES_MAX,
} from '../database/strings/stored-strings.ts';
import { keysCounted } from '../declaration/command.ts';
import { DUMP_FORMAT_SETTING, rdbTargetOf } from '../dump/dump-format.ts';
import { hasRedisVersion, restoredElementBytes } from '../dump/redis-payload.ts';
import { VALUE_TYPES } from '../heap/value-type.ts';
import { DISK_FULL, LONG_STRING_TOO_LONG, LONGER_THAN_IN_REDIS } from '../error-replies.ts';
import {
  COMMAND_KEYS_MAX,
  CREATED_KEY_BYTES_MAX,
  DATABASES_MAX,
  EXPIRE_KEYS_MAX,
  EXTENDED_STRING_BYTES_MAX,
  KEYS_UNSORTED_MAX,
  LONG_STRING_BYTES_MAX,
  PATTERN_BYTES_MAX,
  RECORD_BYTES,
  STREAM_BLOCK_BYTES_MAX,
  STREAM_ENTRY_BYTES_MAX,
  WORK_BUDGET_SETTING,
} from '../limits.ts';
import { COSTS_BY_OPERATION } from '../lua/compiler/compiling-costs.ts';
import type { StoreRules } from '../scope/store-scope.ts';
import { COMPILED_AT_ONCE_BYTES_MAX, SCRIPT_BYTES_MAX } from '../scripts/limits.ts';
import { VERSION_FIELDS } from '../scripts/redis-library.ts';
import { endRunaway, scriptBudget } from '../scripts/run-script.ts';
import { executeInScript, isAllowedWhenFull } from '../scripts/script-client.ts';
import { createScriptGlobals, serverVariables } from '../scripts/script-globals.ts';
import { loadedScriptsLimits } from '../scripts/stored-scripts.ts';
import { CEILING_MARGINS } from '../state/data-ceilings.ts';
import { GATEWAY_FAIR_SHARE } from '../state/gateway-limits.ts';
import { freeBytes } from '../work/budgets.ts';
import { STEPS_PER_COST } from '../work/long-work.ts';
import { refuseLargeReply } from '../work/reply-size.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

export const CURRENT_RULES: StoreRules = {
  supports: () => true,

  // Keys and space.
  databasesMax: DATABASES_MAX,
  createdKeyBytesMax: CREATED_KEY_BYTES_MAX,
  recordBytes: RECORD_BYTES,
  unsortedKeysMax: KEYS_UNSORTED_MAX,
  hidesExpiredKeys: true,
  expireKeysMax: EXPIRE_KEYS_MAX,
  // A client that watches an absent key needs to know whether the key has existed since. That is the case if
  // it was created later, but not if it had expired already and was merely deleted later.
  revisionForWatch: (record) => record.createRevision,
  listsDeletions: true,
  logsNotifications: true,
  diskFull: DISK_FULL,
  isMoveGrowth: (_move, refusesMoves) => refusesMoves,
  movesMarginShare: CEILING_MARGINS.workers,
  ceilingMargins: CEILING_MARGINS,
  waitsBudgetShare: 1 / 2,
  sessionsBudgetShare: 1 / 4,
  deliveriesBudgetShare: 1 / 3,
  protectsAllPops: true,
  hasCursorShare: true,
  namesRuns: true,
  gatewayFairShare: GATEWAY_FAIR_SHARE,
  passesLongReplies: true,
  keepsUndividedRefusals: false,

  // Work and memory.
  chargesBytes: true,
  rollsBackAtLimit: true,
  fitsWorkBudget: ({ atomicUnit }, cost) => cost * STEPS_PER_COST <= atomicUnit.stepsLeft,
  fitsMemoryBudget: (keyspace, bytes) => bytes <= freeBytes(keyspace),
  hasMemoryAccount: true,
  fixedMemoryBudgetBytes: undefined,
  pausedReadsBytesMax: ({ atomicUnit }) => atomicUnit.memoryBudgetBytes,
  fixedLimits: {},
  patternBytesMax: PATTERN_BYTES_MAX,
  keysMatching: SLICED_MATCHING,
  scanMatching: SLICED_MATCHING,

  // Replies.
  streamsReplies: true,
  refuseLargeReply,
  poppedReplyBytes: (count, bytes) => (count > 1 ? bytes : 0),
  elementPageBudgetBytes: ({ atomicUnit }) => atomicUnit.memoryBudgetBytes,
  expiryReply: clampedInteger,
  estimateReply: clampedInteger,
  errorInsteadOf,

  // Strings and bitmaps.
  stringBytesMax: LONG_STRING_BYTES_MAX,
  stringTooLong: LONG_STRING_TOO_LONG,
  extendedStringBytesMax: EXTENDED_STRING_BYTES_MAX,
  extendedStringTooLong: LONGER_THAN_IN_REDIS,
  bitOffsetTooHigh: BIT_OFFSET_TOO_HIGH,
  wholeStringBytesMax: WHOLE_BYTES_MAX,
  relabeledStringBytesMax: RELABELED_BYTES_MAX,
  patchedStringBytesMax: PATCHED_BYTES_MAX,
  extraStringWork: () => 0,
  extraAppendWork: () => 0,
  readSetOptions,
  readStrings,
  bitOperations: BIT_OPERATIONS,
  bitOperationWork: (lengths) => lengths.length / 4,

  // Collections and streams.
  shortHashBytesMax: 2 * 1024,
  popsWithOneSeek: true,
  skippedBytesMax: SHORT_ENTRY_BYTES_MAX,
  omittedValueBytes: () => 0,
  readChoice,
  streamEntryBytesMax: STREAM_ENTRY_BYTES_MAX,
  streamBlockBytesMax: STREAM_BLOCK_BYTES_MAX,
  isTrimPolicy: isDeletionPolicy,
  knowsLastEntryId: true,
  hasNewerStreams: true,
  deliveredEntriesMax,
  deliveredBytesMax,

  // JSON.
  lowestArrayIndex: 0,

  // Search.
  indexesOnlyChanges: true,
  scansVectors: true,
  extendsSearch: true,
  checksNegations: true,
  comparesNearEdges: true,

  // DUMP and RESTORE. Only the size of a payload is limited, and a row takes at least one byte.
  dumpRowsMax: LONG_STRING_BYTES_MAX,
  restoredTypes: VALUE_TYPES,
  dumpTooLarge: DUMP_TOO_LARGE,
  dumpTarget: (keyspace) => rdbTargetOf(keyspace.setting(DUMP_FORMAT_SETTING)),
  restoredElementBytes,
  requiresDuplicateSearch: false,
  isRedisPayload: hasRedisVersion,

  // Requests.
  commandKeysMax: COMMAND_KEYS_MAX,
  keysCounted,
  guardsImports: true,

  // Standbys, shards and snapshots.
  issuesReceipts: true,
  recordsStandbyTimes: true,
  recordsStandbys: true,
  recordsShardOrigin: true,
  splitsLongElements: true,

  // Transactions and sessions.
  transactionKeysMax: COMMAND_KEYS_MAX,
  refuseExec: refuseTransaction,
  transactionWorkMax,
  runTransaction,
  limitsHeldReplies: true,
  runTxnBranch,
  txnReplyTooLarge: TXN_REPLY_TOO_LARGE,
  sessionErrors: SESSION_ERRORS,

  // Scripts.
  scriptBytesMax: SCRIPT_BYTES_MAX,
  compiledAtOnceBytesMax: COMPILED_AT_ONCE_BYTES_MAX,
  compilingCosts: COSTS_BY_OPERATION,
  scriptGlobals: createScriptGlobals(serverVariables),
  scriptingVersion: VERSION_FIELDS.REDIS_VERSION,
  loadedScriptsLimits,
  scriptBudget,
  scriptFootprintBytesMax: ({ units }) => units.requestBytesMax,
  endRunaway,
  scriptStepsRemedy: `do the work in parts or raise ${WORK_BUDGET_SETTING} with CONFIG SET`,
  scriptMemoryRemedy: 'give the replicas more memory or do the work in parts',
  openRedisLibraries,

  // The commands that scripts call.
  isAllowedInScript: () => true,
  refuseScriptOptions: () => undefined,
  isAllowedWhenFull,
  executeInScript,
  selectInScript: (args, execute) => execute(INTERNAL.select, args),
  countReceivers,
};
