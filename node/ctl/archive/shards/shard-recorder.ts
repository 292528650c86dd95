/** Keeps the record of a shard at least as new as its archived log. */
import { isDeepStrictEqual } from 'node:util';
import { mayHoldSteps } from '../../offline/logged-steps.ts';
import type { ClusterArchive } from '../cluster-archive.ts';
import type { LogPiece, ReplicaReader } from '../replica-reader.ts';
import { type ShardRecord, shardRecordOf } from './shard-record.ts';

export class ShardRecorder {
  readonly #archive: ClusterArchive;
  readonly #onFirstRecord: () => void;
  #written: ShardRecord | undefined;
  /** The log has no step between the last status that was read and this slot. */
  #currentThrough = -1;

  constructor(archive: ClusterArchive, onFirstRecord: () => void) {
    this.#archive = archive;
    this.#onFirstRecord = onFirstRecord;
  }

  /** Call this before the piece, which follows the slot `after`, is archived. */
  async update(replica: ReplicaReader, after: number, { records, entries }: LogPiece): Promise<void> {
    const last = after + entries.length;
    if (last <= this.#currentThrough) return;
    if (after <= this.#currentThrough && !mayHoldSteps(records)) {
      this.#currentThrough = last;
      return;
    }
    const { applied, replication } = await replica.status();
    const record = shardRecordOf(replication);
    if (record !== undefined && !isDeepStrictEqual(record, this.#written)) {
      await this.#archive.writeShardRecord(applied, record);
      if (this.#written === undefined) this.#onFirstRecord();
      this.#written = record;
    }
    this.#currentThrough = applied;
  }
}
