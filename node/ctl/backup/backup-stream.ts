/** Reads a backup as it arrives from a replica, a file or an archive. */
import type { IncomingMessage } from 'node:http';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';

/** Throws if the replica sends nothing for `silenceMs`. The time that the consumer takes does not count. */
export async function* chunksUntilSilence(
  response: IncomingMessage,
  silenceMs: number,
): AsyncGenerator<Buffer> {
  const watch = (): NodeJS.Timeout =>
    setTimeout(() => response.destroy(new Error(`no data received for ${silenceMs} ms`)), silenceMs);
  let silence = watch();
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      clearTimeout(silence);
      yield chunk;
      silence = watch();
    }
  } finally {
    clearTimeout(silence);
  }
}

/** Reads only the beginning of the backup. Throws `Corruption`. */
export async function readBackupHeader(chunks: AsyncIterable<Buffer>): Promise<SnapshotHeader> {
  const verifier = new SnapshotVerifier();
  for await (const chunk of chunks) {
    verifier.verify(chunk);
    if (verifier.header !== undefined) break;
  }
  return verifier.header ?? verifier.finish().header;
}
