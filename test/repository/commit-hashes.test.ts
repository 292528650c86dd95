/** Releases are named by number. Only the table of releases in the upgrade notes has commit hashes. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { RELEASES } from '../testing/releases.ts';

const root = path.join(import.meta.dirname, '../..');
const skip = !existsSync(path.join(root, '.git')) && 'this is not a git checkout';
const SHORT_HASH_LENGTH = 7;

function git(...args: string[]): string[] {
  const { status, stdout, stderr } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  return stdout.split('\n').filter((line) => line !== '');
}

test('commit hashes appear only in the table of releases', { skip }, () => {
  // A shallow clone lacks the commits of the releases.
  const commits = Map.groupBy([...RELEASES.map(({ commit }) => commit), ...git('rev-list', 'HEAD')], (hash) =>
    hash.slice(0, SHORT_HASH_LENGTH),
  );
  // A word without a letter is more likely a number than a hash.
  const hashesIn = (text: string): string[] =>
    (text.match(/\b(?=\d*[a-f])[0-9a-f]{7,40}\b/g) ?? []).filter((word) =>
      commits
        .get(word.slice(0, SHORT_HASH_LENGTH))
        ?.some((hash) => hash.startsWith(word) || word.startsWith(hash)),
    );
  const found = git('ls-files', '--cached', '--others', '--exclude-standard')
    .filter((file) => existsSync(path.join(root, file)))
    .flatMap((file) =>
      hashesIn(`${file}\n${readFileSync(path.join(root, file), 'latin1')}`).map((hash) => `${file}: ${hash}`),
    );
  assert.deepEqual(
    found,
    RELEASES.map(({ commit }) => `docs/operate/upgrades.md: ${commit}`),
  );
});
