/** Mutants of the log: what was told is on disk, and what is on disk is told right. */
import type { Mutant } from './mutant.ts';

const LOG = 'src/storage/write-ahead-log.ts';
const WRITER = 'src/storage/disk-writer.ts';
const RECOVERY = 'src/storage/recovery.ts';
const SEGMENT = 'src/storage/segments/segment.ts';
const SEGMENT_SCAN = 'src/storage/segments/segment-scan.ts';

export const STORAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'sync skipped',
    file: WRITER,
    replace: 'else this.#file?.sync(this.#onSynced);',
    by: 'else this.#onSynced(undefined);',
    why: 'a loss of power takes back what was acknowledged',
  },
  {
    name: 'waiters called before the sync',
    file: LOG,
    replace: 'this.#writer.write(segment.file, batch);',
    by: 'this.#writer.write(segment.file, batch);\n    this.#durability.written(buffered.writes.length);\n    this.#durability.call();',
    why: 'a loss of power takes back what was acknowledged',
  },
  {
    name: 'failed sync tried again',
    file: WRITER,
    replace: "if (error !== undefined) this.#end('a sync', error);",
    by: 'if (error !== undefined) this.#file?.sync(this.#onSynced);',
    why: 'after a failed sync the kernel takes the pages for clean: the second one writes nothing',
  },
  {
    name: 'batch without space synced again, and not written again',
    file: WRITER,
    replace: 'this.write(this.#file, this.#batch);',
    by: 'this.#file.sync(this.#onSynced);',
    why: 'what the kernel could not write for want of space it takes for clean, too',
  },
  {
    name: 'chosen mark on disk before its entries',
    file: LOG,
    replace: 'if (this.#buffer.isEmpty && hint > this.#preamble.chosen) {',
    by: 'if (hint > this.#preamble.chosen) {',
    why: 'after a restart a mark speaks of entries that are not there',
  },
  {
    name: 'unsynced tail trusted at recovery',
    file: RECOVERY,
    replace: 'if (current === undefined) return this.#cut();',
    by: 'return this.#cut();',
    why: 'what a killed process had written, but not synced, is believed and then lost with the power',
  },
  {
    name: 'torn tail not cut',
    file: RECOVERY,
    replace: 'if (this.#torn === undefined) return this.#syncSpares(0);',
    by: 'if (this.#torn !== undefined || this.#torn === undefined) return this.#syncSpares(0);',
    why: 'remains of a torn batch lie behind the next one, where there must be zeros',
  },
  {
    name: 'torn batch believed',
    file: SEGMENT_SCAN,
    replace: 'if (missing <= 0) throw',
    by: 'if (missing <= 0 || missing > 0) throw',
    why: 'a replica refuses to start after every torn write',
  },
  {
    name: 'segment in use before its name is on disk',
    file: SEGMENT,
    replace:
      '  files.syncDirectory((syncError) => {\n    if (syncError !== undefined) return done(syncError, undefined as never);\n    files.open(',
    by: '  files.list((syncError) => {\n    if (syncError !== undefined) return done(syncError, undefined as never);\n    files.open(',
    why: 'a loss of power takes away the file with all that was synced in it',
  },
  {
    name: 'entries read back in the order of writing',
    file: RECOVERY,
    replace: 'if (record.entry.slot > this.#chosen) this.#entries.set(record.entry.slot, record.entry);',
    by: 'if (record.entry.slot > this.#chosen && !this.#entries.has(record.entry.slot)) {\n          this.#entries.set(record.entry.slot, record.entry);\n        }',
    why: 'of two acceptances of a slot the older one is remembered',
  },
  {
    name: 'promise read back lower',
    file: RECOVERY,
    replace: 'if (compareBallots(record.ballot, this.#promised) > 0) this.#promised = record.ballot;',
    by: 'if (this.#promised === BALLOT_NONE) this.#promised = record.ballot;',
    why: 'an acceptor that has forgotten its promise accepts in a lower ballot',
  },
];
