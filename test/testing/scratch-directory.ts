/** Temporary directories that outlive the child processes of a test. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const directories: string[] = [];
process.once('exit', () => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});

/** The directory is removed only when this process exits, because a child may write to it until then. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-scratch-'));
  directories.push(directory);
  return directory;
}
