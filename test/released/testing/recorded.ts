/** Reads the JSON files that `record.ts` wrote into the folder of a release. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

export function recorded(release: string, name: string): unknown {
  return JSON.parse(readFileSync(path.join(import.meta.dirname, '..', release, name), 'utf8'));
}
