/** Verifies every byte of a snapshot, as a replica does before it installs one, and of the runs that it refers to. */
import { type SnapshotSummary, SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';
import { Corruption } from '../../lib/errors.ts';
import { runName } from '../../src/storage/cold/run-name.ts';
import { openFailure, RunVerifier } from '../../src/storage/cold/run-verifier.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import type { File, Files } from '../../src/storage/files/files.ts';
import type { Verifier } from '../../src/storage/snapshot/file-check.ts';

const READ_BYTES = 1024 * 1024;

type Progress = (bytes: number, of: number) => void;

/** Throws `Corruption` if the snapshot is damaged or incomplete, or is not the snapshot of `slot`. */
export async function checkSnapshot(
  files: Files,
  name: string,
  slot: number | undefined,
  progress: Progress,
): Promise<SnapshotSummary> {
  const verifier = new SnapshotVerifier(true);
  await read(files, name, verifier, progress);
  const summary = verifier.finish();
  const { applied } = summary.header.applier;
  if (slot !== undefined && applied !== slot) {
    throw new Corruption(`it has the name of another snapshot: its data is from slot ${applied}`);
  }
  const runs = verifier.runs.map((run) => ({ name: runName(run.serial), verifier: new RunVerifier(run) }));
  const totalBytes = runs.reduce((sum, run) => sum + run.verifier.bytes, summary.bytes);
  let doneBytes = summary.bytes;
  for (const run of runs) {
    await checkRun(files, run.name, run.verifier);
    doneBytes += run.verifier.bytes;
    progress(doneBytes, totalBytes);
  }
  return summary;
}

async function checkRun(files: Files, name: string, verifier: RunVerifier): Promise<void> {
  try {
    await read(files, name, verifier, () => undefined);
    verifier.finish();
  } catch (cause) {
    if (cause instanceof Corruption)
      throw new Corruption(`its file ${name} is damaged: ${cause.message}`, { cause });
    throw openFailure(name, cause as Error);
  }
}

async function read(files: Files, name: string, verifier: Verifier, progress: Progress): Promise<void> {
  const file = await toPromise<File>((done) => files.open(name, done));
  try {
    const size = await toPromise<number>((done) => file.size(done));
    const buffer = new Uint8Array(Math.min(size, READ_BYTES));
    for (let offset = 0; offset < size;) {
      const bytes = await toPromise<number>((done) => file.readInto(offset, buffer, done));
      if (bytes === 0) break;
      verifier.verify(buffer.subarray(0, bytes));
      offset += bytes;
      progress(offset, size);
    }
  } finally {
    await toPromise<void>((done) => file.close(done));
  }
}
