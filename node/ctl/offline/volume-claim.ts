/**
 * Detects a restored Kubernetes volume. A volume snapshot keeps inode numbers and birth times, but it is restored
 * into a new PersistentVolumeClaim. So the volume records the UID of its claim, beside the replica's directory.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { markAsCopy } from '../../src/storage/directory-mark.ts';
import { syncDirectory } from '../sync-directory.ts';

const CLAIM_NAME = 'volume-claim';

/** Marks the directory as a copy if the volume was last used with another claim, and returns a note for the log. */
export function checkVolumeClaim(directory: string, uid: string): string | undefined {
  const file = path.join(path.dirname(directory), CLAIM_NAME);
  const recorded = existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
  if (recorded === uid) return undefined;
  const notes: string[] = [];
  if (recorded !== undefined && existsSync(directory)) {
    markAsCopy(directory);
    notes.push(
      `The volume belonged to claim ${recorded} and now belongs to ${uid}: the replica starts in quarantine.`,
    );
  }
  try {
    writeFileSync(`${file}.unfinished`, `${uid}\n`, { flush: true });
    renameSync(`${file}.unfinished`, file);
    syncDirectory(path.dirname(file));
  } catch (error) {
    // A replica must start on a full volume, too.
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'ENOSPC' && code !== 'EDQUOT') throw error;
    notes.push(`Cannot record the claim of the volume: ${message}. The next start tries again.`);
  }
  return notes.length === 0 ? undefined : notes.join(' ');
}
