/** Tests load some modules from the sources of older releases, too, where they had other paths. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';

/** The first of `candidates` that exists below `root`. */
export function modulePath(root: string, ...candidates: readonly string[]): string {
  const found = candidates.map((file) => path.join(root, file)).find((file) => existsSync(file));
  assert.ok(found !== undefined, `${root} has none of ${candidates.join(', ')}`);
  return found;
}
