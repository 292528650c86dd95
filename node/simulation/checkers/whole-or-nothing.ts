/**
 * WholeOrNothing: from version 4 on, no limit of ours fails one command of a transaction whose other commands
 * take effect.
 */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../src/redis/reply.ts';
import { clientCommand } from '../../src/kv/wrappers/wrapped-commands.ts';
import type { Operation } from './history.ts';
import { Violation } from './violation.ts';

/**
 * The limits that the workload reaches, told by their texts so that the check does not rely on how the store
 * marks them.
 */
const LIMIT_TEXTS = /^(OOM|MISCONF|BUSY) |ran out of its budget|bit offset is not/;

export function isCausedByLimit(reply: unknown): reply is ErrorReply {
  return reply instanceof ErrorReply && LIMIT_TEXTS.test(reply.message);
}

/**
 * What a client got for its transaction, whether it was sent in a session or not. Undefined for other
 * requests.
 */
function transactionOutcome({ code, args, outcome }: Operation): unknown {
  if (clientCommand(code, args).code !== INTERNAL.exec) return undefined;
  if (code !== INTERNAL.once) return outcome;
  return Array.isArray(outcome) ? outcome[1] : undefined;
}

export function checkWholeOrNothing(operation: Operation): void {
  const outcome = transactionOutcome(operation);
  const cut = Array.isArray(outcome) ? (outcome as unknown[]).find(isCausedByLimit) : undefined;
  if (cut !== undefined)
    throw new Violation(
      `WholeOrNothing: a transaction of client ${operation.client} was partly applied: ${cut.message}`,
    );
}

export function isRolledBack(operation: Operation): boolean {
  const outcome = transactionOutcome(operation);
  return outcome instanceof ErrorReply && outcome.message.includes('rolled back');
}
