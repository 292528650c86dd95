/** Names the state of the sources, so that results of different states are never combined. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';

const NAME_LENGTH = 12;
const OUTPUT_BYTES_MAX = 2 ** 30;

/** Returns the commit, followed by a hash of the uncommitted changes if there are any. Throws without Git. */
export function currentRevision(root: string): string {
  const git = (args: readonly string[], input = ''): string =>
    execFileSync('git', args, { cwd: root, input, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX });
  const commit = git(['rev-parse', 'HEAD']).slice(0, NAME_LENGTH);
  const untracked = git(['ls-files', '--others', '--exclude-standard']);
  const changes =
    git(['diff', 'HEAD', '--binary']) + untracked + git(['hash-object', '--stdin-paths'], untracked);
  if (changes === '') return commit;
  return `${commit}-dirty-${createHash('sha256').update(changes).digest('hex').slice(0, NAME_LENGTH)}`;
}
