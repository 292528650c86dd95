/** Encodes a payload of `DUMP` or `FUNCTION DUMP`: content · RDB version 2 · CRC-64 of all before it 8. */
import { Checksum } from '../checksum.ts';
import { inChunks, littleEndian, type Pieces } from './pieces.ts';

/** Yields chunks. `content` returns the RDB version that it needs. */
export function* encodePayload(content: Pieces<number>): Pieces {
  const checksum = new Checksum();
  for (const chunk of inChunks(withVersion(content))) {
    checksum.addText(chunk);
    yield chunk;
  }
  yield checksum.text;
}

function* withVersion(content: Pieces<number>): Pieces {
  yield littleEndian(yield* content, 2);
}
