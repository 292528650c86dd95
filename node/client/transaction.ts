/** A transaction checks conditions on keys and then runs one of two lists of operations, at one revision. */
import { pathInDatabase } from './database.ts';
import { type Bytes, type Entry, type EntryJson, parseEntry, jsonFields } from './entry.ts';
import { slotOf } from './hash-slots.ts';
import { parseJson, type Transport } from './transport.ts';

/** `revision` is the revision of the key's last change. 0 means that the key does not exist. */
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
  /** These operations run if all conditions hold, and those of `failure` run otherwise. */
  readonly success?: readonly Operation[];
  readonly failure?: readonly Operation[];
}

export interface TransactionResult {
  readonly succeeded: boolean;
  readonly revision: number;
  /** The result of each `get`, in order. It is undefined for a key that does not exist. */
  readonly entries: readonly (Entry | undefined)[];
}

interface ResultJson extends Omit<TransactionResult, 'entries'> {
  readonly results: readonly { readonly get?: EntryJson | { readonly revision: null } }[];
}

export async function transact(
  transport: Transport,
  database: number,
  transaction: Transaction,
  attemptTimeoutMs?: number,
): Promise<TransactionResult> {
  // Unknown fields are sent too, so that the replica rejects them. Otherwise a misspelled `compare` would
  // make a write unconditional.
  const body = JSON.stringify({
    ...transaction,
    compare: transaction.compare?.map(conditionJson),
    success: transaction.success?.map(operationJson),
    failure: transaction.failure?.map(operationJson),
  });
  const operations = [...(transaction.success ?? []), ...(transaction.failure ?? [])];
  const slot = slotOf(transaction.compare?.[0]?.key ?? keyOf(operations[0]), database);
  const request = { method: 'POST', path: pathInDatabase('/v1/txn', database), body, slot, attemptTimeoutMs };
  const onlyReads = operations.every((operation) => 'get' in operation);
  const { succeeded, revision, results } = parseJson(
    await (onlyReads ? transport.read(request) : transport.write(request)),
  ) as ResultJson;
  const entries = results
    .flatMap(({ get }) => get ?? [])
    .map((json) => (json.revision === null ? undefined : parseEntry(json)));
  return { succeeded, revision, entries };
}

function keyOf(operation: Operation | undefined): Bytes {
  if (operation === undefined) return '';
  if ('get' in operation) return operation.get;
  return 'delete' in operation ? operation.delete : operation.put;
}

function conditionJson({ key, ...test }: Condition): object {
  return {
    ...jsonFields('key', key),
    ...('revision' in test && test.revision === 0 ? { exists: false } : test),
  };
}

function operationJson(operation: Operation): object {
  if ('get' in operation) return { get: jsonFields('key', operation.get) };
  if ('delete' in operation) return { delete: jsonFields('key', operation.delete) };
  const { put, value, ttlMs, ...others } = operation;
  const ttl = ttlMs === undefined ? undefined : `${ttlMs}ms`;
  return { put: { ...jsonFields('key', put), ...jsonFields('value', value), ttl, ...others } };
}
