/** The payloads of Redis's and Valkey's `FUNCTION DUMP`. They end like those of `DUMP`. */
import { MalformedData } from '../../../../lib/redis/rdb/byte-cursor.ts';
import { Checksum, CRC_64_BYTES } from '../../../../lib/redis/rdb/checksum.ts';
import { encodePayload } from '../../../../lib/redis/rdb/encoder/payload.ts';
import { encodeLibraries } from '../../../../lib/redis/rdb/encoder/value.ts';
import { textOfStored } from '../../../../lib/redis/rdb/encodings.ts';
import { storedLibraries } from '../../../../lib/redis/rdb/libraries.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import type { StoreScope } from '../../scope/store-scope.ts';
import { noRoom } from '../../scripts/libraries.ts';
import { FUNCTIONS_MAX } from '../../scripts/limits.ts';
import { COST, COST_OF_WORK } from '../../work/long-work.ts';
import { BAD_FORMAT } from '../../dump/payload.ts';

export function dumpRedisLibraries(store: StoreScope, codes: readonly string[]): string {
  const payload = [...encodePayload(encodeLibraries(codes))].join('');
  store.work.charge((payload.length * COST.hashedByte) / COST_OF_WORK);
  return payload;
}

/** Returns the code of each library, or undefined if the version or the checksum is wrong. */
export function openRedisLibraries(store: StoreScope, payload: string): string[] | undefined {
  if (!store.state.rules.isRedisPayload(payload)) return undefined;
  // No longer payload can fit into the limits, so it is refused before its checksum is computed.
  if (payload.length > 2 * store.rules.compiledAtOnceBytesMax) refuse(noRoom(store));
  store.work.charge((payload.length * COST.hashedByte) / COST_OF_WORK);
  const bytes = Buffer.from(payload, 'latin1');
  const checksum = new Checksum();
  checksum.add(bytes, 0, bytes.length - CRC_64_BYTES);
  if (!checksum.matches(bytes.subarray(-CRC_64_BYTES))) return undefined;
  try {
    return decodeLibraries(store, bytes);
  } catch (error) {
    throw error instanceof MalformedData ? BAD_FORMAT : error;
  }
}

/** The limits are checked before each decompression, because a short string can stand for a huge one. */
function decodeLibraries(store: StoreScope, payload: Buffer): string[] {
  const codes: string[] = [];
  let codeBytes = 0;
  for (const stored of storedLibraries(payload)) {
    const length = stored.length ?? stored.bytes.length;
    codeBytes += length;
    if (codeBytes > store.rules.compiledAtOnceBytesMax || codes.length === FUNCTIONS_MAX)
      refuse(noRoom(store));
    store.work.charge((COST.lookup + length * COST.hashedByte) / COST_OF_WORK);
    codes.push(textOfStored(stored));
  }
  return codes;
}
