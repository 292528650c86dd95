/** Installs pinned versions of third-party programs once, separately from the product's dependencies. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';

export const CACHE = path.join(import.meta.dirname, '../../node_modules/.cache');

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
  if (existsSync(copy) && readFileSync(copy, 'utf8') === versions) return;
  await make();
  writeFileSync(copy, versions);
}

export function pythonOf(environment: string): string {
  return path.join(environment, 'bin/python');
}

/** Makes a virtual environment with the packages in the `requirements.txt` of `folder`. */
export async function installPythonPackages(folder: string, environment: string): Promise<void> {
  await whenChanged(readFileSync(path.join(folder, 'requirements.txt'), 'utf8'), environment, async () => {
    await runIn(folder, 'python3', '-m', 'venv', '--clear', environment);
    await pip(folder, environment, 'install', '--requirement', 'requirements.txt');
  });
}

export async function pip(cwd: string, environment: string, ...args: readonly string[]): Promise<void> {
  await runIn(cwd, pythonOf(environment), '-m', 'pip', '--quiet', '--disable-pip-version-check', ...args);
}
