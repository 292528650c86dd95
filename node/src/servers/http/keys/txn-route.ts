/** `POST /v1/txn` atomically evaluates conditions on several keys and runs one of two lists of operations. */
import type { Express, Request, Response } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import { slotOfRequest } from '../../../kv/execution/request-slot.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import { encodeTxn, type Txn } from '../../../kv/wrappers/conditional-txn.ts';
import { replyOf, sendJson } from '../transport/responses.ts';
import type { BodyReader } from '../transport/body.ts';
import type { RequestQueue } from '../request-queue.ts';
import { isExpiry } from './dated-put.ts';
import type { FoundKey } from './found-key.ts';
import { IdempotentWrite } from './idempotent-write.ts';
import { setBytes } from './bytes-in-json.ts';
import { invalidInput, sendProblem } from '../transport/problem.ts';
import { databaseParameter, parseQuery, splitTarget } from '../transport/query.ts';
import { onlyMethods } from '../transport/routes.ts';
import { parseTxn } from './txn-body.ts';

export const TXN_PARAMETERS = ['db'] as const;

/** `onCrossSlot` is called for each transaction that a sharded cluster refuses, with or without shards. */
export function addTxnRoute(
  routes: Express,
  calls: RequestQueue,
  bodies: BodyReader,
  onCrossSlot: (request: Request) => void,
): void {
  routes
    .route('/v1/txn')
    .post((request, response) => {
      const database = databaseParameter(parseQuery(splitTarget(request.url).query, TXN_PARAMETERS));
      const write = new IdempotentWrite(calls, request, response, database);
      const rehearse = (args: readonly string[]): void => {
        if (database === 0 && slotOfRequest(INTERNAL.txn, args) instanceof ErrorReply) onCrossSlot(request);
      };
      bodies.read(
        request,
        (problem, body) => {
          if (problem === undefined) execute(write, body, response, rehearse);
          else sendProblem(response, problem);
        },
        'json',
      );
    })
    .all(onlyMethods('POST'));
}

function execute(
  write: IdempotentWrite,
  body: Buffer,
  response: Response,
  rehearse: (args: readonly string[]) => void,
): void {
  let txn: Txn;
  try {
    txn = parseTxn(body);
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    sendProblem(response, invalidInput(error));
    return;
  }
  const args = encodeTxn(txn);
  rehearse(args);
  write.run(body, INTERNAL.txn, args, (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    const [succeeded, replies, revision] = reply as readonly [number, readonly Reply[], number];
    const branch = succeeded === 1 ? txn.success : txn.failure;
    response.setHeader('PaxosKV-Revision', String(revision));
    sendJson(response, 200, {
      succeeded: succeeded === 1,
      revision,
      results: branch.flatMap((command, index) =>
        isExpiry(command) ? [] : [resultOf(command, replies[index] as Reply)],
      ),
    });
  });
}

/** Builds a result that is named after its operation. The key is encoded as in a listing. */
function resultOf({ code, args }: QueuedCommand, reply: Reply): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  setBytes(result, 'key', args[0] as string);
  if (code === INTERNAL.get) {
    if (reply === null) return { get: { ...result, revision: null } };
    const [value, , revision, , expiresAtMs, type] = reply as unknown as FoundKey;
    result['revision'] = revision;
    if (value === null) Object.assign(result, { value, type });
    else setBytes(result, 'value', value);
    // Beyond 2^53 the expiry time is a BigInt, which JSON cannot represent.
    if (expiresAtMs !== 0) result['expiresAtMs'] = Number(expiresAtMs);
    return { get: result };
  }
  const [, revision, fresh] = reply as readonly [number, number, number];
  if (code === INTERNAL.put) return { put: { ...result, revision, created: fresh === 1 } };
  return { delete: { ...result, deleted: fresh === 1 } };
}
