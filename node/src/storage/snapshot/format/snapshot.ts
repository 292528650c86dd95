/**
 * A snapshot serializes all state that applying the log depends on, at one slot. The bytes are identical on
 * every replica that has applied the slot, and are used for restarts, lagging replicas and backups.
 *
 *     header · records … · deletions … · sessions … · elements … · waits … · definitions … · uploads … ·
 *     gateways … · recent deletions … · deliveries … · end
 *
 * Each part takes one or more chunks (`chunk.ts`). Those records and elements belong to database 0. If other
 * databases are in use, they come first, in ascending order, and a marker for database 0 follows them:
 *
 *     header · marker · records … · elements … · marker · … · marker of database 0 · records … · deletions …
 *
 * After the header and after each marker, the kinds of the sections ascend.
 *
 * That is the *portable* form. A *local* snapshot has other sections in place of the records and elements
 * (`local-section.ts`). It differs between replicas, and never leaves its directory.
 *
 * The end counts what came before it: chunks 6 · bytes 6 · items of all
 * sections 6. Its checksum is the checksum of the whole snapshot.
 *
 * Snapshots are written and read one chunk at a time, each in a fraction of a millisecond, so that the caller
 * can yield to the event loop between chunks.
 */
import { Corruption, NewerData } from '../../../../lib/errors.ts';
import { StoreRestorer } from '../../../kv/store-restorer.ts';
import type { Store } from '../../../kv/store.ts';
import type { DatabaseHeader, RecordSource } from '../../../kv/database/database-view.ts';
import type { LocalRestorer, RunSource } from '../../../kv/database/local-restorer.ts';
import type { StoreView, ViewContent } from '../../../kv/database/store-view.ts';
import type { HeldRuns } from '../../../kv/heap/cold/held-runs.ts';
import { readUint48, writeUint48 } from '../../../codec/bytes.ts';
import {
  CHUNK_HEADER_BYTES,
  ChunkBuffer,
  ChunkReader,
  damageAt,
  sealChunk,
  type SnapshotChunk,
} from './chunk.ts';
import { decodeMarker, KIND_DATABASE, MarkerWriter } from './database-marker.ts';
import { DeletionsWriter, KIND_DELETIONS, readDeletions } from './deletions-section.ts';
import { decodeHeader, encodeHeader, KIND_HEADER, type SnapshotHeader } from './header.ts';
import { ElementsWriter, KIND_ELEMENTS, readElements } from './elements-section.ts';
import {
  KIND_RECENT_DELETIONS,
  readRecentDeletions,
  RecentDeletionsWriter,
} from './recent-deletions-section.ts';
import { LargeCollections } from './large-collections.ts';
import { KIND_LOCAL, LocalWriter, readLocal } from './local-section.ts';
import { decodeRun, KIND_RUN, type RunImage } from './runs-section.ts';
import { KIND_RECORDS, readRecords, RecordsWriter } from './records-section.ts';
import { KIND_SESSIONS, readSessions, SessionsWriter } from './sessions-section.ts';
import {
  KIND_DEFINITIONS,
  KIND_DELIVERIES,
  KIND_GATEWAYS,
  KIND_UPLOADS,
  KIND_WAITS,
  readDefinitions,
  readDeliveries,
  readGateways,
  readUploads,
  readWaits,
  TextsWriter,
} from './texts-sections.ts';
import { countOf, type SectionReader, type SectionWriter } from './section.ts';

export const KIND_END = 9;
/** The sum of the fields above. */
const END_BYTES = 18;

/** The writers of the records of a database, and of what comes in the place of its elements. */
type DataSections = readonly [records: SectionWriter, ...elements: SectionWriter[]];

/** The sections of a portable snapshot, in their order. */
export function sectionsOf(view: ViewContent, agreedVersion: number | undefined): SectionWriter[] {
  const dataOf = (source: RecordSource): DataSections => {
    const large = new LargeCollections();
    return [new RecordsWriter(source, large), new ElementsWriter(source, large, agreedVersion)];
  };
  return withState(view, [view, ...view.otherDatabases].map(dataOf));
}

/** `data` has the sections of database 0, and then those of the others. */
function withState(view: ViewContent, data: readonly DataSections[]): SectionWriter[] {
  const { header, otherDatabases } = view;
  const [records, ...elements] = data[0] as DataSections;
  const keys = otherDatabases.reduce((rest, database) => rest - database.header.keys, header.keys);
  return [
    ...otherDatabases.flatMap((each, index) => [new MarkerWriter(each.header), ...(data[index + 1] ?? [])]),
    ...(data.length > 1 ? [new MarkerWriter({ index: 0, keys, replacedAt: header.deletedAllAt })] : []),
    records,
    new DeletionsWriter(view.deletions),
    new SessionsWriter(view.sessions),
    ...elements,
    new TextsWriter(KIND_WAITS, view.waits),
    new TextsWriter(KIND_DEFINITIONS, view.definitions),
    new TextsWriter(KIND_UPLOADS, view.uploads),
    new TextsWriter(KIND_GATEWAYS, view.gateways),
    new RecentDeletionsWriter(view.recentDeletions),
    new TextsWriter(KIND_DELIVERIES, view.deliveries),
  ];
}

const SECTION_READERS: ReadonlyMap<number, SectionReader> = new Map<number, SectionReader>([
  [KIND_DATABASE, (fields, _header, restorer) => restorer.beginDatabase(decodeMarker(fields))],
  [KIND_RECORDS, readRecords],
  [KIND_DELETIONS, readDeletions],
  [KIND_SESSIONS, readSessions],
  [KIND_ELEMENTS, readElements],
  [KIND_WAITS, readWaits],
  [KIND_DEFINITIONS, readDefinitions],
  [KIND_UPLOADS, readUploads],
  [KIND_GATEWAYS, readGateways],
  [KIND_RECENT_DELETIONS, readRecentDeletions],
  [KIND_DELIVERIES, readDeliveries],
]);

/** Yields a snapshot one chunk at a time. The caller must close the view. */
export class SnapshotWriter {
  #sections: SectionWriter[];
  readonly #buffer = new ChunkBuffer();
  #header: SnapshotHeader | undefined;
  #ended = false;
  #checksum = 0;
  #chunks = 0;
  #bytes = 0;
  #items = 0;

  /**
   * `header.store` must be the view's header. The other fields must be captured in the event loop iteration
   * in which the view was opened.
   */
  constructor(
    header: SnapshotHeader,
    view: ViewContent,
    agreedVersion: number | undefined = agreedVersionOf(header),
  ) {
    this.#header = { ...header, isLocal: false };
    this.#sections = sectionsOf(view, agreedVersion);
  }

  /** Returns the writer of a local snapshot, which adds the runs that it refers to to `held`. */
  static local(header: SnapshotHeader, view: StoreView, held: HeldRuns): SnapshotWriter {
    const writer = new SnapshotWriter(header, view);
    writer.#header = { ...header, isLocal: true };
    writer.#sections = withState(
      view,
      view.databases.map((database) => [new LocalWriter(database, held)]),
    );
    return writer;
  }

  /** Bytes that have been yielded. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Returns the next chunk, or undefined after the last. The bytes are valid until the next call. A call
   * takes about 0.2 ms, and longer only for a value that is larger than a chunk.
   */
  next(): Uint8Array | undefined {
    const chunk = this.#nextUnsealed();
    if (chunk === undefined) return undefined;
    this.#checksum = sealChunk(chunk, this.#checksum);
    this.#chunks += 1;
    this.#bytes += chunk.length;
    return chunk;
  }

  #nextUnsealed(): Buffer | undefined {
    if (this.#header !== undefined) {
      const chunk = encodeHeader(this.#header, this.#buffer);
      this.#header = undefined;
      return chunk;
    }
    for (let section = this.#sections[0]; section !== undefined; section = this.#sections[0]) {
      const chunk = section.next(this.#buffer);
      if (chunk !== undefined) {
        this.#items += countOf(chunk.subarray(CHUNK_HEADER_BYTES));
        return chunk;
      }
      this.#sections.shift();
    }
    if (this.#ended) return undefined;
    this.#ended = true;
    return encodeEnd({ chunks: this.#chunks, bytes: this.#bytes, items: this.#items }, this.#buffer);
  }
}

/** Takes the totals of everything before the end. */
export function encodeEnd(
  { chunks, bytes, items }: Omit<SnapshotSummary, 'header'>,
  buffer: ChunkBuffer,
): Buffer {
  const chunk = buffer.begin(KIND_END, END_BYTES);
  writeUint48(chunk, CHUNK_HEADER_BYTES, chunks);
  writeUint48(chunk, CHUNK_HEADER_BYTES + 6, bytes);
  writeUint48(chunk, CHUNK_HEADER_BYTES + 12, items);
  return chunk;
}

/** A summary of a snapshot's contents. */
export interface SnapshotSummary {
  readonly header: SnapshotHeader;
  readonly bytes: number;
  readonly chunks: number;
  /** Records, deletions and whatever else the sections hold. */
  readonly items: number;
}

const NOT_PORTABLE =
  'it refers to other files in the directory of its replica, so it is not a backup. Make one with paxosctl backup';

/** The sections of a local snapshot stand where a portable one has its records. */
function rankOf(kind: number): number {
  return kind === KIND_LOCAL || kind === KIND_RUN ? KIND_RECORDS : kind;
}

/**
 * Verifies a snapshot without loading it, as a received file requires before it is trusted. This costs little
 * more than computing the checksums.
 */
export class SnapshotVerifier {
  /** The runs that a local snapshot has described so far. */
  readonly runs: RunImage[] = [];
  readonly #mayBeLocal: boolean;
  readonly #chunks = new ChunkReader();
  #header: SnapshotHeader | undefined;
  #kind = 0;
  #count = 0;
  #items = 0;
  #records = 0;
  readonly #databases: DatabaseHeader[] = [];

  /** Only a caller that has the directory of the snapshot may accept a local one. */
  constructor(mayBeLocal = false) {
    this.#mayBeLocal = mayBeLocal;
  }

  /** The header, once it has been received. */
  get header(): SnapshotHeader | undefined {
    return this.#header;
  }

  /** True once the end chunk has been received and everything before it is valid. */
  get ended(): boolean {
    return this.#kind === KIND_END;
  }

  /** Adds any number of bytes. They must not change until `step` has returned false. */
  push(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
  }

  /** Verifies one chunk. Returns false if it is incomplete. Throws `Corruption`. */
  step(): boolean {
    return this.next() !== undefined;
  }

  /** Takes the next bytes, and checks every chunk that they complete. Throws `Corruption`. */
  verify(bytes: Uint8Array): void {
    this.push(bytes);
    while (this.step());
  }

  /** Like `step`, but returns the chunk. */
  next(): SnapshotChunk | undefined {
    if (this.ended) {
      this.#refuseMore();
      return undefined;
    }
    const chunk = this.#chunks.next();
    if (chunk !== undefined) inChunk(chunk, () => this.#check(chunk));
    return chunk;
  }

  /**
   * Call this after all bytes have been pushed and `step` has returned false. Throws `Corruption` if the
   * snapshot is incomplete.
   */
  finish(): SnapshotSummary {
    const { offset, pending } = this.#chunks;
    if (!this.ended) throw damageAt(offset + pending, 'it is truncated');
    this.#refuseMore();
    const header = this.#header as SnapshotHeader;
    return { header, bytes: offset, chunks: this.#count, items: this.#items };
  }

  #refuseMore(): void {
    if (this.#chunks.pending > 0) throw damageAt(this.#chunks.offset, 'data follows the end marker');
  }

  #check(chunk: SnapshotChunk): void {
    const { kind, fields, offset } = chunk;
    if (this.#header === undefined) {
      if (kind !== KIND_HEADER) throw new Corruption(`a chunk of kind ${kind} instead of a header`);
      this.#header = decodeHeader(fields);
      if (this.#header.isLocal === true && !this.#mayBeLocal) throw new Corruption(NOT_PORTABLE);
    } else if (kind === KIND_END) this.#checkEnd(fields, offset, this.#header);
    else if (kind === KIND_DATABASE) this.#checkMarker(decodeMarker(fields));
    else this.#checkSection(kind, fields, this.#header);
    this.#kind = kind === KIND_DATABASE ? KIND_HEADER : rankOf(kind);
    this.#count += 1;
  }

  #checkSection(kind: number, fields: Buffer, { isLocal = false }: SnapshotHeader): void {
    const rank = rankOf(kind);
    if (kind === KIND_HEADER || rank < this.#kind)
      throw new Corruption(`a chunk of kind ${kind} after one of kind ${this.#kind}`);
    if (!SECTION_READERS.has(isLocal ? rank : kind))
      throw new NewerData(`a snapshot has a section of the unknown kind ${kind}`);
    const database = this.#databases.at(-1)?.index ?? 0;
    if (database !== 0 && rank !== KIND_RECORDS && kind !== KIND_ELEMENTS)
      throw new Corruption(`a chunk of kind ${kind} in database ${database}`);
    const count = countOf(fields);
    this.#items += count;
    if (kind === KIND_RUN) this.runs.push(decodeRun(fields));
    else if (rank === KIND_RECORDS) this.#records += count;
  }

  #checkMarker(marker: DatabaseHeader): void {
    const previous = this.#databases.at(-1)?.index;
    const isInOrder =
      previous === undefined
        ? this.#count === 1 && marker.index > 0
        : previous > 0 && (marker.index > previous || marker.index === 0);
    if (!isInOrder) throw new Corruption(`the marker of database ${marker.index} is out of order`);
    this.#checkMarkedRecords();
    this.#databases.push(marker);
    this.#items += 1;
  }

  /** Checks that the databases so far have as many records as their markers say. */
  #checkMarkedRecords(): void {
    const marked = this.#databases.reduce((sum, { keys }) => sum + keys, 0);
    if (this.#records !== marked)
      throw new Corruption(`its databases hold ${this.#records} records instead of ${marked}`);
  }

  #checkEnd(fields: Buffer, offset: number, header: SnapshotHeader): void {
    if (fields.length !== END_BYTES) throw new Corruption(`an end marker of ${fields.length} bytes`);
    const told = [readUint48(fields, 0), readUint48(fields, 6), readUint48(fields, 12)];
    const found = [this.#count, offset, this.#items];
    if (told.some((value, index) => value !== found[index])) {
      throw new Corruption(`it holds ${totalsText(found)}, but its end marker records ${totalsText(told)}`);
    }
    if (this.#databases.length > 0) this.#checkMarkedRecords();
    if (this.#records !== header.store.keys) {
      throw new Corruption(`it holds ${this.#records} records instead of ${header.store.keys}`);
    }
  }
}

/** Verifies a snapshot and loads it into a new store. If it throws, the store must be discarded. */
export class SnapshotReader {
  readonly #restorer: StoreRestorer;
  readonly #verifier: SnapshotVerifier;
  readonly #runs: RunSource | undefined;
  /** It serves consecutive chunks of one database. */
  #local: LocalRestorer | undefined;

  /** Without `runs`, it refuses a local snapshot. With them, the store must have a cold tier. */
  constructor(store: Store, runs?: RunSource) {
    this.#restorer = new StoreRestorer(store);
    this.#runs = runs;
    this.#verifier = new SnapshotVerifier(runs !== undefined);
  }

  get header(): SnapshotHeader | undefined {
    return this.#verifier.header;
  }

  get ended(): boolean {
    return this.#verifier.ended;
  }

  /** It can verify the rest of the snapshot after this reader and its store have been discarded. */
  get verifier(): SnapshotVerifier {
    return this.#verifier;
  }

  /** See `SnapshotVerifier.push`. */
  push(bytes: Uint8Array): void {
    this.#verifier.push(bytes);
  }

  /** Loads one chunk, in about a millisecond. Returns false if it is incomplete. Throws `Corruption`. */
  step(): boolean {
    const chunk = this.#verifier.next();
    if (chunk === undefined) return false;
    const header = this.#verifier.header as SnapshotHeader;
    if (chunk.kind === KIND_LOCAL || chunk.kind === KIND_RUN) {
      inChunk(chunk, () => this.#readLocal(chunk, header));
      return true;
    }
    if (this.#local?.isComplete === false) throw damageAt(chunk.offset, 'a page or a run is incomplete');
    this.#local = undefined;
    if (chunk.kind === KIND_HEADER) this.#begin(header);
    else if (chunk.kind === KIND_END) this.#restorer.finish(header.store.keys);
    else readSection(chunk, header, this.#restorer);
    return true;
  }

  #readLocal({ kind, fields }: SnapshotChunk, header: SnapshotHeader): void {
    this.#local ??= this.#restorer.beginLocal(this.#runs as RunSource);
    if (kind === KIND_LOCAL) return readLocal(fields, header, this.#local);
    const run = this.#verifier.runs.pop() as RunImage;
    this.#local.addBlocks(run.serial, run.newestRevision, run);
  }

  #begin(header: SnapshotHeader): void {
    this.#restorer.begin(header.store, agreedVersionOf(header));
    // A shard counts its keys while they are loaded, because a sweep may need the counts at once.
    const isShard = (header.applier.replication?.ownership ?? null) !== null;
    if (isShard) this.#restorer.store.storage.records.countBySlot().step();
  }

  /** Like `SnapshotVerifier.finish`. Afterwards the store holds the state of the snapshot. */
  finish(): SnapshotSummary {
    return this.#verifier.finish();
  }
}

/** Loads the items of a verified chunk into the store. Throws `Corruption`. */
export function readSection(chunk: SnapshotChunk, header: SnapshotHeader, restorer: StoreRestorer): void {
  const read = SECTION_READERS.get(chunk.kind) as SectionReader;
  inChunk(chunk, () => read(chunk.fields, header, restorer));
}

/** The cluster version of the store. On a standby, it is that of the primary. */
export function agreedVersionOf(header: SnapshotHeader): number | undefined {
  return header.applier.replication?.data.version ?? header.configurations.at(-1)?.configuration.version;
}

/** Adds the chunk's offset to any `Corruption` that `work` throws. */
function inChunk(chunk: SnapshotChunk, work: () => void): void {
  try {
    work();
  } catch (cause) {
    if (!(cause instanceof Corruption)) throw cause;
    throw damageAt(chunk.offset, cause.message, { cause });
  }
}

function totalsText([chunks, bytes, items]: readonly number[]): string {
  return `${chunks} chunks, ${bytes} bytes and ${items} items`;
}
