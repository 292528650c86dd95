/**
 * WholeOrNothing: from version 4 on, if a command of a transaction fails because of a PaxosKV limit, none of
 * the other commands of that transaction takes effect.
 */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { clientCommand } from '../../src/kv/wrappers/wrapped-commands.ts';
import type { Operation } from '../clients/history.ts';
import { Violation } from '../violation.ts';
import { isCausedByLimit } from '../model/limit-errors.ts';

/**
 * Returns the outcome of a transaction, whether or not it was sent in a session. Returns undefined for other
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
