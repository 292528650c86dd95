/** Finds the source files that a program loads at run time. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

const ROOT = path.join(import.meta.dirname, '..');
const RELATIVE_IMPORT = /(?:^(?:import|export) (?!type )[^';]*|\bimport\()'(\.\.?\/[^']+)'/gm;

/** Returns `entry` and all files that it imports, directly or not. Paths are relative to the repository. */
export function importedFiles(entry: string): Set<string> {
  const files = new Set([entry]);
  for (const file of files)
    for (const [, target = ''] of readFileSync(path.join(ROOT, file), 'utf8').matchAll(RELATIVE_IMPORT))
      files.add(path.join(file, '..', target));
  return files;
}
