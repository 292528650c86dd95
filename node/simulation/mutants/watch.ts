/** Mutants of watches: gaps, duplicates, partial transactions and wrong bookmarks. */
import type { Mutant } from './mutant.ts';

const HUB = 'src/watch/watch-hub.ts';

export const WATCH_MUTANTS: readonly Mutant[] = [
  {
    name: 'watch that skips over what is compacted',
    file: HUB,
    replace: 'return from <= compactedThrough ? compacted(compactedThrough + 1) : undefined;',
    by: 'return undefined;',
    why: 'the intervening changes are lost, and the watcher is not notified',
  },
  {
    name: 'watch that skips over what was compacted while it caught up',
    file: HUB,
    replace: 'this.#end(watch, compacted(history.compactedThrough + 1));\n      return 1;',
    by: 'watch.position = history.first;',
    why: 'the intervening changes are lost, and the watcher is not notified',
  },
  {
    name: 'transaction delivered in parts',
    file: HUB,
    replace: 'while (end < queue.length && queue[end]?.revision === revision) end += 1;',
    by: '',
    why: 'a watcher sees a state that never existed',
  },
  {
    name: 'last change delivered again after a resume',
    file: HUB,
    replace: 'watch.position = this.#history.positionOf(from);',
    by: 'watch.position = this.#history.positionOf(from - 1);',
    why: 'a watcher that counts changes counts one twice',
  },
  {
    name: 'bookmark ahead of what waits',
    file: HUB,
    replace: 'return waiting === undefined ? this.#revision : waiting.revision - 1;',
    by: 'return this.#revision;',
    why: 'a watcher that resumes after the bookmark misses the changes that were still queued',
  },
  {
    name: 'bookmark ahead of a watch that catches up',
    file: HUB,
    replace: 'return watch.passed;',
    by: 'return this.#revision;',
    why: 'a watcher that resumes after the bookmark misses the changes that were not yet read',
  },
  {
    name: 'live watch that was not yet caught up',
    file: HUB,
    replace: 'if (changes >= changesMax || watch.position >= stop) {',
    by: 'if (changes >= 1) break;\n      if (watch.position >= stop) {',
    why: 'changes between the history and the present are lost',
  },
  {
    name: 'too large revision delivered in part',
    file: HUB,
    replace: 'else this.#endAsCompacted(watch, revision);',
    by: '',
    why: 'a watcher misses changes, and is not notified',
  },
  {
    name: 'slow watcher sent to the present',
    file: HUB,
    replace: 'compacted(compactedThrough + 1) : slow(from)',
    by: 'compacted(compactedThrough + 1) : slow(this.#revision + 1)',
    why: 'the changes that were queued for the watcher are lost',
  },
  {
    name: 'expiry not reported to watchers',
    file: 'src/kv/database/record-writer.ts',
    replace: 'sink?.removed(key, previous, revision, reason, type, database);',
    by: "if (reason !== 'expired') sink?.removed(key, previous, revision, reason, type, database);",
    why: 'a cache keeps an expired key',
  },
  {
    // No simulated replica installs a snapshot over a store that is being watched.
    name: 'watch that survives a jump of the state',
    file: HUB,
    replace: 'const isJump = revision !== this.#revision;',
    by: 'const isJump = false;',
    why: 'changes that the snapshot skipped are lost, and watchers are not notified',
    seenBy: {
      file: 'src/watch/watch-hub.test.ts',
      name: 'after a jump of the state only watches that missed changes end as compacted',
    },
  },
];
