import { cpSync, rmSync } from 'node:fs';
import { scratchDirectory } from './scratch-directory.ts';

/** Copies the directory of a stopped replica, and returns a function that puts the copy in its place. */
export function copyOf(directory: string): () => void {
  const copy = scratchDirectory();
  cpSync(directory, copy, { recursive: true });
  return () => {
    rmSync(directory, { recursive: true });
    cpSync(copy, directory, { recursive: true });
  };
}
