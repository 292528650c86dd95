/** Reads the header of a backup as it arrives from a file or an archive. */
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';

/** Reads only the beginning of the backup. Throws `Corruption`. */
export async function readBackupHeader(chunks: AsyncIterable<Buffer>): Promise<SnapshotHeader> {
  const verifier = new SnapshotVerifier();
  for await (const chunk of chunks) {
    verifier.verify(chunk);
    if (verifier.header !== undefined) break;
  }
  return verifier.header ?? verifier.finish().header;
}
