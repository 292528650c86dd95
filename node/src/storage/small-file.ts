/** Writes the small text files that lie beside the log. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { syncDirectory } from '../../lib/sync-directory.ts';

/** Replaces the file atomically, unless it has this text. A missing file counts as empty. */
export function replaceSmallFile(directory: string, name: string, text: string): void {
  if (smallFileText(directory, name) === text) return;
  const file = join(directory, name);
  writeFileSync(`${file}.unfinished`, text, { flush: true, mode: 0o600 });
  renameSync(`${file}.unfinished`, file);
  syncDirectory(directory);
}

/** A missing file counts as empty. */
export function smallFileText(directory: string, name: string): string {
  const file = join(directory, name);
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}
