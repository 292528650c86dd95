/** `paxosctl del PREFIX --prefix`: deletes all keys with a prefix, page by page. */
import { decodeBytes, type EntryJson } from '../../client/entry.ts';
import { slotOf } from '../../client/hash-slots.ts';
import { KeyApi } from '../../client/key-api.ts';
import { counted } from '../../lib/counted.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { refused } from '../../lib/cli/failure.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { isRefusal } from '../client/problem.ts';
import { databaseOf } from '../keys/database-option.ts';
import { Progress } from '../../lib/cli/progress.ts';

/** A transaction that deletes this many keys blocks other requests for a millisecond or two. */
const BATCH_KEYS_MAX = 250;
/** The total length of the keys in one request. It fits the replica's limit even if every byte is escaped. */
const BATCH_LENGTH_MAX = 512 * 1024;
/** With shards, most keys need a request of their own. Concurrent ones share a write to the disk. */
const CONCURRENT_REQUESTS = 32;

/** `text` is the prefix as the user typed it. Without `--yes`, this counts the keys and throws. */
export async function deletePrefix(invocation: Invocation, prefix: Buffer, text: string): Promise<ExitCode> {
  const { connections, line, output, signal } = invocation;
  const api = new KeyApi(new RetryingClient(connections, signal), databaseOf(line));
  const progress = new Progress(output.streams, 'del');
  const isConfirmed = line.has('yes');
  let keys = 0;
  try {
    for await (const { items, slots } of api.pages(prefix)) {
      if (isConfirmed) await (slots === undefined ? deleteAll(api, items) : deleteBySlot(api, items));
      keys += items.length;
      progress.show(undefined, counted(keys, 'key'));
    }
  } finally {
    progress.end();
  }
  const begin = `${keys === 1 ? 'begins' : 'begin'} with ${JSON.stringify(text)}`;
  if (!isConfirmed)
    throw refused(`${counted(keys, 'key')} ${begin}: none was deleted`, 'add --yes to delete them');
  output.result({ prefix: text, deleted: keys }, `deleted ${counted(keys, 'key')}`);
  return keys === 0 ? EXIT.no : EXIT.ok;
}

/** In a sharded cluster, a transaction must stay within one hash slot. */
async function deleteBySlot(api: KeyApi, items: readonly EntryJson[]): Promise<void> {
  const groups = [
    ...Map.groupBy(items, ({ key, keyEncoding }) => slotOf(decodeBytes(key, keyEncoding))).values(),
  ];
  while (groups.length > 0)
    await Promise.all(groups.splice(0, CONCURRENT_REQUESTS).map((group) => deleteAll(api, group)));
}

async function deleteAll(api: KeyApi, items: readonly EntryJson[]): Promise<void> {
  // The empty key sorts first, and is not allowed in a transaction.
  if (items[0]?.key === '') {
    await api.delete('').catch((error: unknown) => {
      if (!isRefusal(error, 404)) throw error;
    });
  }
  for (const batch of batchesOf(items.filter(({ key }) => key !== ''))) {
    // Text is sent as text, because base64 would make the request longer than `batchesOf` assumes.
    const success = batch.map(({ key, keyEncoding }) => ({
      delete: keyEncoding === undefined ? key : decodeBytes(key, keyEncoding),
    }));
    await api.transaction({ success });
  }
}

function batchesOf(items: readonly EntryJson[]): EntryJson[][] {
  const batches: EntryJson[][] = [];
  let characters = BATCH_LENGTH_MAX;
  for (const item of items) {
    characters += item.key.length;
    const batch = batches.at(-1);
    if (batch === undefined || batch.length === BATCH_KEYS_MAX || characters > BATCH_LENGTH_MAX) {
      batches.push([item]);
      characters = item.key.length;
    } else batch.push(item);
  }
  return batches;
}
