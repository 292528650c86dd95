/** Mutants of the code that keeps values on disk. */
import type { Mutant } from './mutant.ts';

/** The stores of the simulator are too small for a copy to outlive its run. */
const TWIN_TEST = {
  file: 'simulation/model/cold-store.test.ts',
  name: 'replies, charges and snapshots do not depend on what is cold, with 0 bytes of memory',
};

export const COLD_DATA_MUTANTS: readonly Mutant[] = [
  {
    name: 'records refer to values that the disk has refused',
    file: 'src/kv/heap/cold/run-writer.ts',
    replace: 'return !this.#hasFailed;',
    by: 'return true;',
    why: 'runs-outlive-readers: a full disk would lose values',
  },
  {
    name: 'a copy does not keep the run of its cold value',
    file: 'src/kv/heap/record-heap.ts',
    replace: 'if (this.isCold(id)) this.#runs().hold(this.place, this.position);',
    by: 'this.isCold(id);',
    why: 'runs-outlive-readers: a snapshot would read a run that has been removed',
    seenBy: TWIN_TEST,
  },
  {
    name: 'the roots of a collection go to disk',
    file: 'src/kv/heap/record-heap.ts',
    replace: 'if (this.isCold(id) || this.pointsToPages(id)) return false;',
    by: 'if (this.isCold(id)) return false;',
    why: 'SameState: the ids of pages mean nothing after a restart',
    seenBy: {
      file: 'simulation/model/cold-store.test.ts',
      name: 'a local snapshot and its load read nothing, and keep the runs that the data has left',
    },
  },
  {
    name: 'a local snapshot is published before its runs are synced',
    file: 'src/kv/heap/cold/held-runs.ts',
    replace: 'for (const { file } of this.#runs) file.sync(synced);',
    by: 'for (const _run of this.#runs) synced();',
    why: 'runs-precede-snapshots: a power failure would lose cold values',
  },
  {
    name: 'a local snapshot gives up its runs when it is published',
    file: 'src/storage/snapshot/snapshots.ts',
    replace: 'this.#complete.at(-1)?.runs?.release();',
    by: 'complete.runs?.release();',
    why: 'runs-precede-snapshots: a restart would miss the runs that the data has left since',
  },
  {
    name: 'a start removes the runs of its snapshot',
    file: 'src/storage/snapshot/snapshots.ts',
    replace: 'const obsolete = this.#foundRuns.filter((name) => !needed.has(name));',
    by: 'const obsolete = this.#foundRuns;',
    why: 'runs-precede-snapshots: the next start would miss them',
  },
  {
    name: 'a peer that needs a portable snapshot gets none',
    file: 'src/storage/snapshot/keeper.ts',
    replace: 'this.#taker.requirePortable(from);',
    by: '',
    why: 'a replica that is behind the log would never catch up',
  },
  // In a simulation, the cache holds all data, so a write hardly ever falls into the wait of a pipeline.
  {
    name: 'a read overtakes one of its connection that waits for the disk',
    file: 'src/replica/reads/cold-reads.ts',
    replace: 'if (earlier === undefined) return false;',
    by: 'if (earlier !== null) return false;',
    why: 'a connection would see a newer state before an older one',
    seenBy: {
      file: 'src/replica/reads/cold-reads.test.ts',
      name: 'a cold read holds up the later reads of its connection, but no others, and leaves the window',
    },
  },
  // In a simulation, a fetch hardly ever is the first to read a damaged block.
  {
    name: 'a fetched block enters the cache without its checksum',
    file: 'src/kv/heap/cold/block-reader.ts',
    replace: 'if (crc32(own) !== run.checksums[block]) continue;',
    by: '',
    why: 'a damaged value would reach a client',
    seenBy: {
      file: 'src/kv/heap/cold/block-reader.test.ts',
      name: 'a damaged block that is fetched is reported when it is needed',
    },
  },
];
