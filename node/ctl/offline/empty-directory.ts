/**
 * Checks and creates the directory of a new replica. It must be empty, so that nothing can be overwritten.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { DIRECTORY_MODE } from '../../src/storage/files/disk-files.ts';
import { refused } from '../../lib/cli/failure.ts';

/** Created by file systems, not by replicas. */
const HARMLESS = new Set(['lost+found']);

/** Throws `CommandFailure` if the directory contains anything. It need not exist. */
export function requireEmptyDirectory(directory: string): void {
  if (!existsSync(directory)) return;
  const names = readdirSync(directory).filter((name) => !HARMLESS.has(name));
  if (names.length === 0) return;
  throw refused(
    `${directory} is not empty: it contains ${names.slice(0, 3).join(', ')}${names.length > 3 ? ', …' : ''}`,
    'specify a directory that is empty or does not exist',
  );
}

/**
 * Creates the directory if it does not exist. Call this after all checks, so that a refusal leaves nothing
 * behind.
 */
export function makeDirectory(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
}
