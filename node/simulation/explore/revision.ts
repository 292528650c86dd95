/** Names the state of the sources, so that results of different states are never combined. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import path from 'node:path';

const NAME_LENGTH = 12;
const OUTPUT_BYTES_MAX = 2 ** 30;

/** Returns the commit, followed by a hash of the uncommitted changes if there are any. Throws without Git. */
export function currentRevision(root: string): string {
  const commit = git(root, 'rev-parse', 'HEAD').slice(0, NAME_LENGTH);
  const changes = git(root, 'diff', 'HEAD', '--binary');
  const untracked = filesOf(root, '--others');
  if (changes === '' && untracked.length === 0) return commit;
  const hash = createHash('sha256').update(changes);
  for (const name of untracked) {
    const file = path.join(root, name);
    hash.update(`\0${name}\0`).update(lstatSync(file).isFile() ? readFileSync(file) : '');
  }
  return `${commit}-dirty-${hash.digest('hex').slice(0, NAME_LENGTH)}`;
}

/** The result tells whether the sources have been edited since this call, even if the edit was undone. */
export function watchSources(root: string): () => boolean {
  const state = (): string => {
    const times = filesOf(root, '--cached', '--others').map(
      (name) => lstatSync(path.join(root, name), { throwIfNoEntry: false })?.mtimeMs,
    );
    return `${currentRevision(root)} ${times.join(' ')}`;
  };
  const initial = state();
  return () => state() !== initial;
}

function filesOf(root: string, ...kinds: readonly string[]): string[] {
  return git(root, 'ls-files', '-z', '--exclude-standard', ...kinds)
    .split('\0')
    .slice(0, -1);
}

function git(cwd: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX });
}
