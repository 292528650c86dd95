/** Verifies every byte of a snapshot, as a replica does before it installs one. */
import { type SnapshotSummary, SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';
import { Corruption } from '../../lib/errors.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import type { File, Files } from '../../src/storage/files/files.ts';

const READ_BYTES = 1024 * 1024;

/** Throws `Corruption` if the snapshot is damaged or incomplete, or is not the snapshot of `slot`. */
export async function checkSnapshot(
  files: Files,
  name: string,
  slot: number | undefined,
  progress: (bytes: number, of: number) => void,
): Promise<SnapshotSummary> {
  const file = await toPromise<File>((done) => files.open(name, done));
  try {
    const size = await toPromise<number>((done) => file.size(done));
    const verifier = new SnapshotVerifier();
    for (let offset = 0; offset < size;) {
      const bytes = await toPromise<Uint8Array>((done) => file.read(offset, READ_BYTES, done));
      if (bytes.length === 0) break;
      verifier.verify(bytes);
      offset += bytes.length;
      progress(offset, size);
    }
    const summary = verifier.finish();
    const { applied } = summary.header.applier;
    if (slot !== undefined && applied !== slot) {
      throw new Corruption(`it has the name of another snapshot: its data is from slot ${applied}`);
    }
    return summary;
  } finally {
    await toPromise<void>((done) => file.close(done));
  }
}
