/** `kv.exec` carries a whole transaction, from `MULTI` to `EXEC`, as one command of the log. */
import type { Command, Context } from '../../declaration/command.ts';
import { isGrowthRefusal } from '../../error-replies.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { COPIED_BYTES, WORK_BUDGET_SETTING } from '../../limits.ts';
import { commandOverheadBytes } from '../../scripts/command-overhead.ts';
import { recordRunaway } from '../../scripts/runaways.ts';
import {
  decodeTransaction,
  packedArgumentCount,
  type Commands,
  type Transaction,
} from '../../wrappers/multi-exec.ts';
import { ErrorReply, isLimitError, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { chargeTransaction } from './transaction-bounds.ts';
import { command } from '../../declaration/declaration.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { isShardRefusal } from '../../sharding/refusals.ts';
import type { AbsentKey } from '../../state/recent-deletions.ts';
import { textBytes } from '../../replies/reply-bytes.ts';
import { repliesBytesMax, TransactionReplies } from './transaction-replies.ts';

// Whether it enlarges the data depends on the commands inside: see `growsData`.
export const EXEC: Command = storeCommand({
  syntax: 'kv.exec watch-count arg ...',
  summary: 'Execute a transaction',
  group: 'internal',
  code: INTERNAL.exec,
  flags: ['write'],
  run: execute,
});

export const READ_EXEC: Command = storeCommand({
  syntax: 'kv.exec.read watch-count arg ...',
  summary: 'Execute a transaction that only reads',
  group: 'internal',
  code: INTERNAL.readExec,
  flags: ['readonly'],
  run: execute,
});

/** After it, the first error skips the rest of the transaction. */
export const STOP_ON_ERROR: Command = command({
  syntax: 'PXKV.STOPONERROR',
  summary: 'Skip the rest of a transaction after its next error',
  difference: 'Not in Redis',
  group: 'transactions',
  code: 485,
  flags: ['write', 'noscript', 'fast'],
  shard: 'any',
  run: () => new ErrorReply('ERR PXKV.STOPONERROR without MULTI'),
});
/** After it, the first error rolls back the whole transaction. */
export const ROLLBACK_ON_ERROR: Command = command({
  syntax: 'PXKV.ROLLBACKONERROR',
  summary: 'Roll back a transaction at its next error',
  difference: 'Not in Redis',
  group: 'transactions',
  code: 487,
  flags: ['write', 'noscript', 'fast'],
  shard: 'any',
  run: () => new ErrorReply('ERR PXKV.ROLLBACKONERROR without MULTI'),
});

/** What each reply is charged against the memory budget, in addition to its bulk strings. */
const REPLY_BYTES = 32;
/** Comparing this many deletions with the watched keys counts as one unit of work. */
const DELETIONS_PER_WORK = 64;

export const STOPPED = new ErrorReply(
  'ERR an earlier command of the transaction failed: this command was not executed',
);
export const NESTED = new ErrorReply('ERR a transaction holds no transaction');

/**
 * Returns the replies in order, or nil if a watched key has changed. The error of one command does not affect
 * the others, except after `STOP_ON_ERROR` or `ROLLBACK_ON_ERROR`. A single error means that nothing has
 * changed.
 */
function execute(store: StoreScope, args: readonly string[], context: Context): Reply {
  const transaction = decodeTransaction(args);
  const { watches, commands } = transaction;
  chargeTransaction(
    store,
    watches.map(({ key }) => key),
    commands.length,
  );
  const { rules } = store;
  const refusal = rules.refuseExec(store, watches.length, commands);
  if (refusal !== undefined) return refusal;
  if (!watchesHold(store, transaction)) return null;
  const workMax = rules.transactionWorkMax(store, commands, args.length + packedArgumentCount(args));
  store.work.restartCount();
  store.rehearsal.beginTransaction(args);
  try {
    return rules.runTransaction(store, commands, workMax, context);
  } finally {
    store.rehearsal.endTransaction();
  }
}

export function runTransaction(
  store: StoreScope,
  commands: Commands,
  workMax: number,
  context: Context,
): Reply {
  const reply = store.units.runTransaction(() => executeWhole(store, commands, workMax, context));
  recordRunaway(store, context.nowMs);
  return reply;
}

function watchesHold(store: StoreScope, { watches, storeRevision }: Transaction): boolean {
  const absent: AbsentKey[] = [];
  for (const { key, revision, database = 0, absentAt = storeRevision } of watches) {
    const { keyspace, storage } = store.databases.open(database);
    const record = keyspace.find(key);
    if (keyspace.revisionOf(record) !== revision) return false;
    if (record !== undefined) continue;
    if (storage.mayHaveExistedSince(key, absentAt)) return false;
    absent.push({ hash: storage.wideHashOf(key), revision: absentAt });
  }
  if (absent.length === 0) return true;
  const visit = (deletions: number): void => store.work.charge(deletions / DELETIONS_PER_WORK);
  const existence = store.state.recentDeletions.existenceOf(absent, visit);
  if (existence === 'unknown' && store.executor.isRequestLocal) store.tallies.outdatedWatches += 1;
  return existence === 'absent';
}

/** Returns an error as soon as any limit is reached, and leaves the rollback to the caller. */
function executeWhole(store: StoreScope, commands: Commands, workMax: number, context: Context): Reply {
  const replies = new TransactionReplies(store, commands);
  const budgetBytes = store.units.requestBytesMax;
  let keptBytes = 0;
  let mode: number | undefined;
  for (const { code, args } of commands) {
    if (mode === STOP_ON_ERROR.code && replies.last instanceof ErrorReply) replies.add(STOPPED);
    else if (code === INTERNAL.exec) replies.add(NESTED);
    else if (code === STOP_ON_ERROR.code || code === ROLLBACK_ON_ERROR.code) {
      mode = code;
      replies.add(OK);
    } else {
      if (store.work.counted > workMax)
        return tooLarge(
          `it exceeded ${WORK_BUDGET_SETTING} after ${replies.length} of ${commands.length} commands`,
        );
      store.units.hold(keptBytes + store.units.changesBytes);
      if (store.units.heldBytes > budgetBytes) {
        return tooLarge(`its replies and changes exceeded the memory budget of ${budgetBytes} bytes`);
      }
      const reply = store.executor.executeWithin(code, args, context);
      if (isLimitError(reply)) {
        return isGrowthRefusal(reply) || isShardRefusal(reply)
          ? reply
          : rolledBack(`one of its commands exceeded a limit: ${reply.limitText}`);
      }
      // The user's permissions were checked for the database that the SELECT names.
      const mustSucceed =
        mode === ROLLBACK_ON_ERROR.code || (code === INTERNAL.select && context.permissions !== undefined);
      if (mustSucceed && reply instanceof ErrorReply)
        return rolledBack(`its command ${replies.length + 1} failed: ${reply.message}`);
      const bytes = textBytes(reply);
      keptBytes += REPLY_BYTES + bytes + commandOverheadBytes(store.commands.byCode(code), args);
      store.work.charge(bytes / COPIED_BYTES);
      replies.add(reply);
    }
    if (replies.areTooLong && (store.rules.limitsHeldReplies || store.scripts.isReading))
      return tooLarge(`its replies exceeded ${repliesBytesMax(store)} bytes`);
  }
  return replies.finish();
}

function tooLarge(reason: string): ErrorReply {
  return rolledBack(`${reason}; split it into smaller transactions`);
}

function rolledBack(reason: string): ErrorReply {
  return new ErrorReply(`ERR the transaction was rolled back and has changed nothing, because ${reason}`);
}
