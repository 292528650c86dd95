/** Installs pinned versions of third-party programs once, separately from the product's dependencies. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  type DirectoryLock,
  DirectoryNotLocked,
  lockDirectory,
  LockUnavailable,
} from '../../node/src/storage/files/lock.ts';

export const CACHE = path.join(import.meta.dirname, '../../node_modules/.cache');
const LOCK_RETRY_MS = 500;

/** Throws with the program's output if it fails. */
export async function runIn(cwd: string, file: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(file, args, { cwd })).stdout;
}

/** Calls `make` unless the directory `target` was made from the same versions, of which it keeps a copy. */
export async function whenChanged(
  versions: string,
  target: string,
  make: () => Promise<void>,
): Promise<void> {
  const copy = path.join(target, '.installed');
  const lock = await waitForLock(target);
  try {
    if (existsSync(copy) && readFileSync(copy, 'utf8') === versions) return;
    await make();
    writeFileSync(copy, versions);
  } finally {
    lock.release();
  }
}

/** Test files run concurrently. The lock is outside of `target`, because installers empty that directory. */
async function waitForLock(target: string): Promise<DirectoryLock> {
  const directory = path.join(CACHE, 'locks', path.basename(target));
  mkdirSync(directory, { recursive: true });
  for (;;) {
    try {
      return lockDirectory(directory);
    } catch (error) {
      if (!(error instanceof DirectoryNotLocked) || error instanceof LockUnavailable) throw error;
    }
    await pause(LOCK_RETRY_MS);
  }
}

export function pythonOf(environment: string): string {
  return path.join(environment, 'bin/python');
}

/** A folder names an older release of Python in `.python-version` if its packages lack builds for the latest. */
export function olderPythonOf(folder: string): string | undefined {
  const file = path.join(folder, '.python-version');
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : undefined;
}

/** Makes a virtual environment with the packages in the `requirements.txt` of `folder`. */
export async function installPythonPackages(folder: string, environment: string): Promise<void> {
  // The interpreter runs in the folder, because pyenv reads `.python-version` there.
  const python = `python${olderPythonOf(folder) ?? 3}`;
  const interpreter = await runIn(folder, python, '--version');
  const packages = readFileSync(path.join(folder, 'requirements.txt'), 'utf8');
  await whenChanged(interpreter + packages, environment, async () => {
    await runIn(folder, python, '-m', 'venv', '--clear', environment);
    await pip(folder, environment, 'install', '--requirement', 'requirements.txt');
  });
}

export async function pip(cwd: string, environment: string, ...args: readonly string[]): Promise<void> {
  await runIn(cwd, pythonOf(environment), '-m', 'pip', '--quiet', '--disable-pip-version-check', ...args);
}
