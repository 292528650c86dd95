/** `kv.txn` evaluates conditions and executes one of two branches, atomically and under one revision. */
import type { Command, Context } from '../../declaration/command.ts';
import { conditionHolds } from '../../wrappers/condition.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { TXN_REPLY_BYTES_MAX } from '../../limits.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { QueuedCommand } from '../../wrappers/multi-exec.ts';
import { chargeTransaction, refuseTransaction } from './transaction-bounds.ts';
import { decodeTxn } from '../../wrappers/conditional-txn.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';

export const TXN_COMMANDS: readonly Command[] = [
  // Whether it enlarges the data depends on the commands inside: see `growsData`.
  storeCommand({
    syntax: 'kv.txn comparison-count arg ...',
    summary: 'Execute one of two branches, depending on conditions',
    group: 'internal',
    code: INTERNAL.txn,
    flags: ['write'],
    run: executeTxn,
  }),
];

/** Like `DISK_FULL`, it makes no claim about earlier attempts of the same request. */
export const TXN_REPLY_TOO_LARGE = new ErrorReply(
  `REPLYTOOLARGE the values that the transaction reads are over ${TXN_REPLY_BYTES_MAX} bytes: this request was not executed`,
);

/**
 * Takes the arguments of `encodeTxn`. Returns [1 or 0 for the first or second branch, the replies of its
 * commands, the store's revision afterwards].
 */
function executeTxn(store: StoreScope, args: readonly string[], context: Context): Reply {
  const { comparisons, success, failure } = decodeTxn(args);
  const compared = comparisons.flatMap(({ key, condition }) => [key, condition.expected]);
  chargeTransaction(store, compared, success.length + failure.length);
  const refusal = refuseTransaction(store, comparisons.length, [...success, ...failure]);
  if (refusal !== undefined) return refusal;
  const { keyspace } = store;
  const holds = comparisons.every(
    ({ key, condition }) =>
      conditionHolds(keyspace.revisionOf(keyspace.find(key)), condition.kind, condition.expected) === true,
  );
  const branch = holds ? success : failure;
  if (readBytesMax(store, branch) > TXN_REPLY_BYTES_MAX) return store.rules.txnReplyTooLarge;
  const replies = store.rules.runTxnBranch(store, branch, context);
  return replies instanceof ErrorReply ? replies : [holds ? 1 : 0, replies, store.state.revision];
}

export function runTxnBranch(
  store: StoreScope,
  branch: readonly QueuedCommand[],
  context: Context,
): Reply[] | ErrorReply {
  return store.units.runTransaction(() => executeWhole(store, branch, context));
}

/** The server has validated the operations, so any error is unexpected and fails the whole branch. */
function executeWhole(
  store: StoreScope,
  branch: readonly QueuedCommand[],
  context: Context,
): Reply[] | ErrorReply {
  const replies: Reply[] = [];
  for (const { code, args } of branch) {
    const reply = store.executor.executeWithin(code, args, context);
    if (reply instanceof ErrorReply) return reply;
    replies.push(reply);
  }
  return replies;
}

/** Returns an upper bound for the bytes that the branch reads, including values that it writes itself. */
function readBytesMax(store: StoreScope, branch: readonly QueuedCommand[]): number {
  const written = new Map<string, number>();
  let bytes = 0;
  for (const { code, args } of branch) {
    const [key = '', value = ''] = args;
    if (code === INTERNAL.put) written.set(key, Math.max(written.get(key) ?? 0, value.length));
    if (code === INTERNAL.get) {
      bytes += Math.max(store.keyspace.find(key)?.valueBytes ?? 0, written.get(key) ?? 0);
    }
  }
  return bytes;
}
