/** The files that `record.ts` writes into the folder of a release. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Release, RELEASES } from '../../testing/releases.ts';

/** It has passed the comparisons with all earlier releases, so its replies, names and rules include theirs. */
export const LAST_RELEASE: Release = RELEASES.at(-1) ?? assert.fail('the upgrade notes list no release');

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
