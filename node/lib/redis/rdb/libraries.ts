/** Function libraries in RDB data: each is an opcode, followed by its code as a string. */
import { ByteCursor } from './byte-cursor.ts';
import { PAYLOAD_FOOTER_BYTES } from './checksum.ts';
import { damaged, readStoredString, type StoredString } from './encodings.ts';

export const LIBRARY_OPCODE = 245;

/** Yields the libraries in a payload of `FUNCTION DUMP`, whose version and checksum it does not check. */
export function* storedLibraries(payload: Buffer): Generator<StoredString, undefined> {
  const cursor = new ByteCursor(payload.subarray(0, -PAYLOAD_FOOTER_BYTES));
  while (cursor.at < cursor.buffer.length) {
    if (cursor.byte() !== LIBRARY_OPCODE) throw damaged('a function payload contains other data');
    yield readStoredString(cursor);
  }
}
