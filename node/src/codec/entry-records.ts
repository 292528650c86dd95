/** Reads the entries that a replica sends from its log, or that an archive holds. */
import { Corruption } from '../../lib/errors.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import { BatchReader } from './command-batch.ts';
import { bodyLength, decodeRecord, isIntact, recordBytes } from './wal-record.ts';

/** Decodes log records, one for each slot starting at `first`. Throws `Corruption`. */
export function decodeEntries(records: Uint8Array, first: Slot): Entry[] {
  const entries: Entry[] = [];
  for (let offset = 0; offset < records.length; offset += recordBytes(bodyLength(records, offset))) {
    const slot = first + entries.length;
    const record = isIntact(records, offset) ? decodeRecord(records, offset) : undefined;
    if (record?.kind !== 'entry' || record.entry.slot !== slot)
      throw new Corruption(`the record of slot ${slot} is damaged`);
    entries.push(record.entry);
  }
  return entries;
}

/** The log time at which an entry was proposed, or 0 if it has no timestamp. */
export function stampOf({ value }: Entry): number {
  return value.kind === 'commands' ? new BatchReader(value.bytes).header.stampMs : 0;
}
