/** The whole content of an answer, which must not be endless. */
import type { IncomingMessage } from 'node:http';

/** A page of a listing has 4 MiB and one value of 8 MiB more, and JSON may take six characters for each byte. */
const BODY_BYTES_MAX = 80 * 1024 * 1024;

export async function bodyOf(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of message as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > BODY_BYTES_MAX) throw new Error(`the answer is longer than ${BODY_BYTES_MAX} bytes`);
  }
  return Buffer.concat(chunks);
}
