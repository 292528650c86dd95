/** The files that `record.ts` writes into the folder of a release. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export function recordedPath(release: string, name: string): string {
  return path.join(import.meta.dirname, '..', release, name);
}

export function writeRecorded(release: string, name: string, content: unknown): void {
  const file = recordedPath(release, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(content, undefined, 1)}\n`);
}

export function recorded(release: string, name: string): unknown {
  return JSON.parse(readFileSync(recordedPath(release, name), 'utf8'));
}
