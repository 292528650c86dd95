/**
 * What modules of Redis add to RDB data. It describes its own layout, so it can be skipped without the
 * module.
 */
import type { ByteInput, Cursor } from '../redis/byte-input.ts';
import { readBytes, readLength, readUnsigned } from './encodings.ts';

/** Since Redis 8.6, this opcode may precede the type of a value, in a file and in a payload of `DUMP`. */
export const KEY_METADATA = 243;
/** The name, version and flags of a class of metadata. */
const CLASS_BYTES = 4;

/** The id of a module, then its items. */
export async function skipModuleData(input: ByteInput): Promise<void> {
  await input.read(readUnsigned);
  await skipItems(input);
}

/** What follows `KEY_METADATA`: a count, then classes with their items. */
export async function skipKeyMetadata(input: ByteInput): Promise<void> {
  for (let left = await input.read(readLength); left > 0; left -= 1) {
    await input.read((cursor) => cursor.skip(CLASS_BYTES));
    await skipItems(input);
  }
}

/** Nine characters of six bits each, then a version. */
export function readModuleName(cursor: Cursor): string {
  const id = Buffer.alloc(8);
  id.writeBigUInt64BE(BigInt(readUnsigned(cursor)));
  return id.toString('base64url').slice(0, 9);
}

/** Items begin with their kind: 1 and 2 integers, 3 float, 4 double, 5 string, 0 the end. */
async function skipItems(input: ByteInput): Promise<void> {
  for (let kind = await input.read(readLength); kind !== 0; kind = await input.read(readLength)) {
    if (kind <= 2) await input.read(readUnsigned);
    else if (kind === 5) await input.read(readBytes);
    else await input.read((cursor) => cursor.skip(kind === 3 ? 4 : 8));
  }
}
