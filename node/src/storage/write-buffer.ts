/** Buffers the writes for the next batch in order, each with its encoded record. */
import {
  encodeRecord,
  entryRecord,
  type Skipped,
  type StartRecord,
  type Trimmed,
} from '../codec/wal-record.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { LogWrite } from '../paxos/message.ts';

/** The writes that must reach the disk. `chosen` is only a hint, and is not among them. */
export type RequiredWrite = Exclude<LogWrite, { kind: 'chosen' }> | LogStateWrite;

/** The records that describe the log itself. */
export type LogStateWrite = Trimmed | Skipped | StartRecord;

export interface BufferedWrites {
  readonly writes: readonly RequiredWrite[];
  /** The record of each write, at the same index. */
  readonly records: readonly Uint8Array[];
}

export class WriteBuffer {
  #writes: RequiredWrite[] = [];
  #records: Uint8Array[] = [];
  #bytes = 0;
  /** The highest slot that is known to be chosen. Only the last such hint matters, so only one is kept. */
  #hint: Slot = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get count(): number {
    return this.#writes.length;
  }

  get isEmpty(): boolean {
    return this.#writes.length === 0;
  }

  get hint(): Slot {
    return this.#hint;
  }

  /** The size of the first record, or 0 if there is none. */
  get firstBytes(): number {
    return this.#records[0]?.length ?? 0;
  }

  /** Returns true if the write must reach the disk, and false if it is only a hint. */
  add(write: LogWrite | LogStateWrite): boolean {
    if (write.kind === 'chosen') {
      if (write.slot > this.#hint) this.#hint = write.slot;
      return false;
    }
    const record = write.kind === 'entry' ? entryRecord(write.entry) : encodeRecord(write);
    this.#writes.push(write);
    this.#records.push(record);
    this.#bytes += record.length;
    return true;
  }

  /** Removes and returns as many writes from the front as fit in `room` bytes. */
  take(room: number): BufferedWrites {
    const taken = { writes: this.#writes, records: this.#records };
    if (this.#bytes <= room) {
      this.#writes = [];
      this.#records = [];
      this.#bytes = 0;
      return taken;
    }
    let count = 0;
    let bytes = 0;
    for (const record of this.#records) {
      if (bytes + record.length > room) break;
      bytes += record.length;
      count += 1;
    }
    this.#writes = taken.writes.slice(count);
    this.#records = taken.records.slice(count);
    this.#bytes -= bytes;
    return { writes: taken.writes.slice(0, count), records: taken.records.slice(0, count) };
  }
}
