/** Mutants of the log. Everything that was acknowledged must be on disk, and must be read back correctly. */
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
    why: 'a power loss undoes acknowledged writes',
  },
  {
    name: 'waiters called before the sync',
    file: LOG,
    replace: 'this.#writer.write(segment.file, batch);',
    by: 'this.#writer.write(segment.file, batch);\n    this.#durability.written(buffered.writes.length);\n    this.#durability.call();',
    why: 'a power loss undoes acknowledged writes',
  },
  {
    name: 'failed sync tried again',
    file: WRITER,
    replace: "if (error !== undefined) this.#end('a sync', error);",
    by: 'if (error !== undefined) this.#file?.sync(this.#onSynced);',
    why: 'after a failed sync the kernel marks the pages as clean, so the second sync writes nothing',
  },
  {
    name: 'batch without space synced again, and not written again',
    file: WRITER,
    replace: 'this.write(this.#file, this.#batch);',
    by: 'this.#file.sync(this.#onSynced);',
    why: 'the kernel also marks pages as clean if it could not write them for lack of space',
  },
  {
    name: 'chosen mark on disk before its entries',
    file: LOG,
    replace: 'if (this.#buffer.isEmpty && hint > this.#preamble.chosen) {',
    by: 'if (hint > this.#preamble.chosen) {',
    why: 'after a restart, the chosen mark refers to missing entries',
  },
  {
    name: 'unsynced tail trusted at recovery',
    file: RECOVERY,
    replace: 'if (current === undefined) return this.#cut();',
    by: 'return this.#cut();',
    why: 'unsynced writes of a killed process are trusted, and then lost in a power failure',
  },
  {
    name: 'torn tail not cut',
    file: RECOVERY,
    replace: 'if (this.#torn === undefined) return this.#syncSpares(0);',
    by: 'if (this.#torn !== undefined || this.#torn === undefined) return this.#syncSpares(0);',
    why: 'remains of a torn batch follow the next batch, where recovery expects zeros',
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
    why: 'a power loss removes the file, including everything that was synced to it',
  },
  {
    name: 'entries read back in the order of writing',
    file: RECOVERY,
    replace: 'if (record.entry.slot > this.#chosen) this.#entries.set(record.entry.slot, record.entry);',
    by: 'if (record.entry.slot > this.#chosen && !this.#entries.has(record.entry.slot)) {\n          this.#entries.set(record.entry.slot, record.entry);\n        }',
    why: 'of two entries accepted for a slot, the older one is restored',
  },
  {
    name: 'high-water mark ignored',
    file: RECOVERY,
    replace: 'if (mark === undefined || mark.sequence <= last) return this.#repair();',
    by: 'if (mark === undefined || mark.sequence > 0) return this.#repair();',
    why: 'a replica votes although its log has lost its end',
  },
  {
    name: 'high-water mark ahead of the log',
    file: LOG,
    replace: 'sequence: this.#sequence - 1,',
    by: 'sequence: this.#sequence,',
    why: 'a replica refuses an intact log after a crash',
  },
  {
    name: 'promise read back lower',
    file: RECOVERY,
    replace: 'if (compareBallots(record.ballot, this.#promised) > 0) this.#promised = record.ballot;',
    by: 'if (this.#promised === BALLOT_NONE) this.#promised = record.ballot;',
    why: 'an acceptor that has forgotten its promise accepts in a lower ballot',
  },
];
