/** The sources of an earlier commit, for testing and recording the behaviour of a release. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';

const ROOT = path.join(import.meta.dirname, '..', '..');
const ARCHIVE_BYTES_MAX = 256 * 1024 * 1024;

/** Writes the given files and folders of the commit, by default all, under the same paths in `directory`. */
export function writeSources(commit: string, directory: string, paths: readonly string[] = []): void {
  const archive = spawnSync('git', ['archive', commit, ...paths], {
    cwd: ROOT,
    maxBuffer: ARCHIVE_BYTES_MAX,
  });
  assert.equal(archive.status, 0, String(archive.stderr));
  const unpacked = spawnSync('tar', ['-x', '-C', directory], { input: archive.stdout });
  assert.equal(unpacked.status, 0, String(unpacked.stderr));
}
