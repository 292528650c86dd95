/** `paxosctl del PREFIX --prefix`: deletes all keys with a prefix, page by page. */
import { percentEncode } from '../../src/http/transport/percent-encoding.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../src/cli/exit-code.ts';
import { refused } from '../../src/cli/failure.ts';
import { keyAddress } from '../keys/key-argument.ts';
import { type ListedItem, RetryingClient } from '../client/retrying-client.ts';
import { failureOf, problemOf } from '../client/problem.ts';
import { Progress } from '../../src/cli/progress.ts';

/** In one transaction, which blocks other requests for a millisecond or two. */
const DELETIONS_MAX = 250;
/** Bytes of keys in one request. Below the limit of the replica even if each byte is escaped. */
const NAMES_MAX = 512 * 1024;

/** `prefix` as bytes (latin1). Throws `CommandFailure`, also without --yes. */
export async function deletePrefix(invocation: Invocation, prefix: string, text: string): Promise<ExitCode> {
  const { connections, line, output, signal } = invocation;
  const client = new RetryingClient(connections, signal);
  const progress = new Progress(output.streams, 'del');
  const isConfirmed = line.has('yes');
  let keys = 0;
  try {
    for await (const items of client.pages(percentEncode(prefix))) {
      if (isConfirmed) await deleteAll(client, items);
      keys += items.length;
      progress.show(undefined, `${keys} keys`);
    }
  } finally {
    progress.end();
  }
  const begin = `begin with ${JSON.stringify(text)}`;
  if (!isConfirmed) throw refused(`${keys} keys ${begin}: none was deleted`, 'add --yes to delete them');
  output.result({ prefix: text, deleted: keys }, `deleted ${keys} keys`);
  return keys === 0 ? EXIT.no : EXIT.ok;
}

async function deleteAll(client: RetryingClient, items: readonly ListedItem[]): Promise<void> {
  // The empty key comes first, and is not allowed in a transaction.
  if (items[0]?.key === '') await insist(client, { method: 'DELETE', path: keyAddress('') }, [204, 404]);
  for (const batch of batchesOf(items.filter(({ key }) => key !== ''))) {
    const success = batch.map(({ key, keyEncoding }) => ({ delete: { key, keyEncoding } }));
    await insist(client, { method: 'POST', path: '/v1/txn', body: JSON.stringify({ success }) }, [200]);
  }
}

function batchesOf(items: readonly ListedItem[]): ListedItem[][] {
  const batches: ListedItem[][] = [];
  let characters = NAMES_MAX;
  for (const item of items) {
    characters += item.key.length;
    const batch = batches.at(-1);
    if (batch === undefined || batch.length === DELETIONS_MAX || characters > NAMES_MAX) {
      batches.push([item]);
      characters = item.key.length;
    } else batch.push(item);
  }
  return batches;
}

async function insist(
  client: RetryingClient,
  question: Parameters<RetryingClient['ask']>[0],
  good: readonly number[],
): Promise<void> {
  const { endpoint, status, body } = await client.ask(question);
  if (!good.includes(status)) throw failureOf(endpoint, problemOf(status, body));
}
