/** Conditions on several keys, then one of two lists of operations, all at one revision. */
import { jsonOf } from './endpoints.ts';
import { type Bytes, type Entry, type EntryJson, entryOf, inJson } from './entry.ts';
import type { Sessions } from './sessions.ts';

/** `revision` is that of the key's last change; 0 means that the key does not exist. */
export type Condition = { readonly key: Bytes } & (
  | { readonly revision: number }
  | { readonly exists: boolean }
);

export type Operation =
  | { readonly put: Bytes; readonly value: Bytes; readonly ttlMs?: number }
  | { readonly delete: Bytes }
  | { readonly get: Bytes };

export interface Transaction {
  readonly compare?: readonly Condition[];
  /** If all conditions hold. */
  readonly success?: readonly Operation[];
  readonly failure?: readonly Operation[];
}

export interface TransactionResult {
  readonly succeeded: boolean;
  readonly revision: number;
  /** What each `get` found, in order; undefined for a key that does not exist. */
  readonly entries: readonly (Entry | undefined)[];
}

interface ResultJson extends Omit<TransactionResult, 'entries'> {
  readonly results: readonly { readonly get?: EntryJson | { readonly revision: null } }[];
}

export async function transact(
  sessions: Sessions,
  transaction: Transaction,
  attemptMs?: number,
): Promise<TransactionResult> {
  // Unknown fields go along, for the replica to refuse: a mistyped `compare` must not make a write unconditional.
  const body = JSON.stringify({
    ...transaction,
    compare: transaction.compare?.map(conditionJson),
    success: transaction.success?.map(operationJson),
    failure: transaction.failure?.map(operationJson),
  });
  const question = { method: 'POST', path: '/v1/txn', body, attemptMs };
  const onlyReads = [...(transaction.success ?? []), ...(transaction.failure ?? [])].every(
    (operation) => 'get' in operation,
  );
  const { succeeded, revision, results } = jsonOf(
    await (onlyReads ? sessions.read(question) : sessions.write(question)),
  ) as ResultJson;
  const entries = results
    .flatMap(({ get }) => get ?? [])
    .map((json) => (json.revision === null ? undefined : entryOf(json)));
  return { succeeded, revision, entries };
}

function conditionJson({ key, ...test }: Condition): object {
  return { ...inJson('key', key), ...('revision' in test && test.revision === 0 ? { exists: false } : test) };
}

function operationJson(operation: Operation): object {
  if ('get' in operation) return { get: inJson('key', operation.get) };
  if ('delete' in operation) return { delete: inJson('key', operation.delete) };
  const { put, value, ttlMs, ...others } = operation;
  const ttl = ttlMs === undefined ? undefined : `${ttlMs}ms`;
  return { put: { ...inJson('key', put), ...inJson('value', value), ttl, ...others } };
}
