/** Reads the body of an HTTP response into memory, up to a size limit. */
import type { IncomingMessage } from 'node:http';

/**
 * Enough for the largest response of a replica. A page of keys has up to 4 MiB plus one value of 256 MiB,
 * which takes a third more as base64.
 */
const BODY_BYTES_MAX = 400 * 1024 * 1024;

/** Throws if the connection breaks. If the body exceeds the limit, it closes the connection and throws. */
export async function readBody(response: IncomingMessage, bytesMax = BODY_BYTES_MAX): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw new Error(`the response is longer than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Returns undefined if the body is not JSON, such as the error page of a proxy. */
export function parseJsonBody(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString('utf8'));
  } catch {
    return undefined;
  }
}
