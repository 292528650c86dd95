/** Mutants of large requests, whose pieces must survive elections and snapshots. */
import type { Mutant } from './mutant.ts';

export const UPLOAD_MUTANTS: readonly Mutant[] = [
  {
    name: 'uploads not restored from a snapshot',
    file: 'src/kv/store-restorer.ts',
    replace: 'this.store.state.uploads.restore(image);',
    by: 'void image;',
    why: 'a replica that starts from a snapshot skips a write that the others execute',
  },
  {
    name: 'unknown outcome of an upload reported as not done',
    file: 'src/replica/writes/uploader.ts',
    replace: 'if (outcome instanceof Failure) this.#abandoned.push(id);',
    by: "if (outcome instanceof Failure) return sink.settle(token, new Failure('notDone', outcome.reason));",
    why: 'a client repeats a write that was executed',
  },
];
