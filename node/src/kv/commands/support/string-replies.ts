/**
 * Replies with strings. A long one is read piece by piece while it is sent, as it was when the read began.
 */
import type { Reply } from '../../../redis/reply.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { LazyList, LazyText } from '../../work/lazy-reply.ts';
import { answerLazily, PART_BYTES } from '../../work/long-reads.ts';
import { COST, type LongWork } from '../../work/long-work.ts';
import { mayStream, readTexts, refuseBuilt, REPLY_TOO_LARGE } from '../../work/reply-size.ts';

/** Replies with the range [start, end) of a string. */
export function answerString(
  keyspace: Keyspace,
  record: KeyRecord,
  start: number,
  end: number,
): Reply | LongWork {
  const cost = (end - start) * COST.byte;
  const read = cost > STEP_COST && mayStream(keyspace) ? keyspace.strings.open(record) : undefined;
  if (read === undefined) return keyspace.strings.read(record, start, end);
  return answerLazily(cost, new LazyText(end - start, partsOf(read, start, end)));
}

/** Replies with the value of each key, or nil if it holds no string. */
export function answerStrings(keyspace: Keyspace, keys: readonly string[]): Reply | LongWork {
  if (!mayStream(keyspace)) return readTexts(keyspace, keys, (key) => keyspace.tryGetString(key) ?? null);
  const values: (string | null | LazyText)[] = [];
  let copiedBytes = 0;
  let lazyBytes = 0;
  for (const key of keys) {
    const found = keyspace.peekString(key);
    const value = typeof found === 'string' || found === null ? found : lazyValue(keyspace, found);
    if (value instanceof LazyText) lazyBytes += value.length;
    else copiedBytes += value?.length ?? 0;
    const refusal = refuseBuilt(keyspace, copiedBytes, REPLY_TOO_LARGE);
    if (refusal !== undefined) return refusal;
    values.push(value);
  }
  if (lazyBytes === 0) return values as (string | null)[];
  const heldBytes = copiedBytes + values.length * HEAP_BYTES.record;
  return answerLazily(lazyBytes * COST.byte, new LazyList(values.length, [values]), { heldBytes });
}

/** Returns null for a collection. */
function lazyValue(keyspace: Keyspace, record: KeyRecord): LazyText | null {
  const read = keyspace.strings.open(record);
  return read === undefined ? null : new LazyText(record.valueBytes, partsOf(read, 0, record.valueBytes));
}

function* partsOf(
  read: (start: number, end: number) => string,
  start: number,
  end: number,
): Generator<string> {
  for (let at = start; at < end; at += PART_BYTES) yield read(at, Math.min(end, at + PART_BYTES));
}
