/** `DUMP` in the format of Redis or Valkey. */
import { PAYLOAD_FOOTER_BYTES } from '../../../lib/redis/rdb/checksum.ts';
import { encodePayload } from '../../../lib/redis/rdb/encoder/payload.ts';
import { inChunks, type Pieces } from '../../../lib/redis/rdb/encoder/pieces.ts';
import type { SourceValue } from '../../../lib/redis/rdb/encoder/source-value.ts';
import { encodeValue } from '../../../lib/redis/rdb/encoder/value.ts';
import type { RdbTarget } from '../../../lib/redis/rdb/versions.ts';
import { elementPlaces } from '../pages/collection-value.ts';
import type { KeyRecord } from '../heap/key-record.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { STEP_COST } from '../limits.ts';
import { LazyText } from '../keyspace/lazy-reply.ts';
import { COST, COST_OF_WORK, LongWork, type ReadSteps } from '../work/long-work.ts';
import { storedCollection } from './stored-value.ts';

export function dumpAsRdb(keyspace: Keyspace, record: KeyRecord, target: RdbTarget): LongWork {
  const value = sourceOf(keyspace, record);
  const places = record.type === 'string' ? undefined : elementPlaces(record.value);
  const lengths = places?.roots.map(({ length }) => length) ?? ['text' in value ? 0 : value.length];
  const bytes = places?.bytes ?? record.valueBytes;
  // The checksum processes one byte at a time.
  const cost = Math.max(...lengths) * COST.lookup + bytes * COST.hashedByte;
  // Only a string that is not stored in pieces has been read already.
  const heldBytes = value.type === 'string' && typeof value.text === 'string' ? bytes : 0;
  const encode = (): Pieces<number> => charged(keyspace, encodeValue(value, target));
  return new LongWork(cost, writePayload(encode, cost), { heldBytes });
}

function sourceOf({ strings, collections, expiryCutoffMs }: Keyspace, record: KeyRecord): SourceValue {
  const { type, valueBytes } = record;
  if (type !== 'string')
    return storedCollection(
      type,
      collections.read(record),
      (root) => collections.sequence(root),
      expiryCutoffMs,
    );
  const slice = strings.open(record);
  return { type, text: slice === undefined ? strings.read(record) : { length: valueBytes, slice } };
}

/** A long payload is encoded twice: first to learn its length, and then while it is sent. */
function* writePayload(encode: () => Pieces<number>, cost: number): ReadSteps {
  const payload = encodePayload(encode());
  if (cost <= STEP_COST) return [...payload].join('');
  let length = PAYLOAD_FOOTER_BYTES;
  for (const chunk of inChunks(encode())) {
    length += chunk.length;
    yield;
  }
  return new LazyText(length, payload);
}

/** The declared cost cannot cover the pieces, because a stream entry may have any number of fields. */
function* charged(keyspace: Keyspace, pieces: Pieces<number>): Pieces<number> {
  for (let step = pieces.next(); ; step = pieces.next()) {
    if (step.done === true) return step.value;
    keyspace.chargeWork(COST.read / COST_OF_WORK);
    yield step.value;
  }
}
