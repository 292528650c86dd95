/**
 * A directory that `paxosctl restore` or `paxosctl seed` fills. It contains a marker file until all
 * directories are complete, so that an interrupted run can be repeated.
 */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { LOCK_NAME } from '../../src/storage/files/lock.ts';
import { syncDirectory } from '../../lib/sync-directory.ts';
import { makeDirectory, requireEmptyDirectory } from './empty-directory.ts';

const MARKER = 'restore.unfinished';
const DATA_FILE = /^(?:log|snapshot)-\d/;

/**
 * A directory is never unfinished once a replica has run in it, because it may then hold acknowledged writes.
 */
function isUnfinished(directory: string): boolean {
  return existsSync(path.join(directory, MARKER)) && !existsSync(path.join(directory, LOCK_NAME));
}

export function holdsReplica(directory: string): boolean {
  return existsSync(directory) && !isUnfinished(directory) && dataFiles(directory).length > 0;
}

/** Throws `CommandFailure` unless the directory is empty or was left by an interrupted restore. */
export function requireRestorable(directory: string): void {
  if (!isUnfinished(directory)) requireEmptyDirectory(directory);
}

export function beginRestore(directory: string): void {
  requireRestorable(directory);
  makeDirectory(directory);
  for (const name of dataFiles(directory)) rmSync(path.join(directory, name));
  writeFileSync(path.join(directory, MARKER), '');
  syncDirectory(directory);
}

export function finishRestore(directories: readonly string[]): void {
  for (const directory of directories) rmSync(path.join(directory, MARKER));
  for (const directory of directories) syncDirectory(directory);
}

function dataFiles(directory: string): string[] {
  return readdirSync(directory).filter((name) => DATA_FILE.test(name));
}
