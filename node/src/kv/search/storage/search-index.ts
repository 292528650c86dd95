/**
 * An index during a command. Its first sequence holds the definition, the statistics and, until all existing
 * keys are indexed, the progress of that build. Each is a head of four letters followed by JSON.
 */
import assert from 'node:assert/strict';
import type { IndexStorage, StoredIndex } from '../../keyspace/index-storage.ts';
import type { SequenceRoot } from '../../pages/sequence.ts';
import type { IndexDefinition } from '../language/definition.ts';
import { Row, ROW_HEADER_BYTES, type RowHeader, type ValuePosition } from './row.ts';
import { type Schema, schemaOf } from './schema.ts';
import { SortedEntries } from './sorted-entries.ts';

export interface Statistics {
  /** The sum of `Row.words`. */
  readonly words: number;
  /** The number of rows whose documents are not indexed. */
  readonly failedRows: number;
  /** The number of times that a document could not be indexed, and the last of them. */
  readonly failures: number;
  readonly lastFailure: { readonly key: string; readonly reason: string } | null;
}

export interface BuildProgress {
  /** All keys before this one are indexed. */
  readonly nextKey: string;
  readonly visitedKeys: number;
  /** Set if the last step has ended within the document of `nextKey`. A change of that document clears it. */
  readonly partial?: PartialDocument | undefined;
  /** Set after `FT.ALTER`. This many fields at the start of the schema are indexed for all documents. */
  readonly completeFields?: number | undefined;
}

/** It has exactly one of these properties. */
export interface PartialDocument {
  /** The number of steps that the extraction has taken. The document has no row yet. */
  readonly extractionSteps?: number;
  /** The first value of the row that has no posting yet. */
  readonly nextValue?: ValuePosition;
}

type SequenceSource = Pick<IndexStorage, 'sequence'>;

const DEFINITION = 'defn';
const STATISTICS = 'stat';
const PROGRESS = 'prog';
const PROPERTIES_WHILE_BUILDING = 3;
const POSTINGS = 2;
const DELETIONS = 5;

/** Decoding is not charged, because replicas differ in what they have cached. */
const schemas = new WeakMap<object, Schema>();

export class SearchIndex {
  /** The index as it was opened. */
  readonly stored: StoredIndex;
  readonly schema: Schema;
  readonly rows: SortedEntries;
  readonly postings: SortedEntries;
  readonly terms: SortedEntries;
  readonly vectors: SortedEntries;
  readonly deletions: SortedEntries;
  readonly #properties: SortedEntries;

  constructor(source: SequenceSource, stored: StoredIndex) {
    const open = (position: number): SortedEntries =>
      new SortedEntries(source.sequence(stored.roots[position]));
    this.stored = stored;
    this.schema = schemaOfIndex(source, stored);
    this.#properties = open(0);
    this.rows = open(1);
    this.postings = open(POSTINGS);
    this.terms = open(3);
    this.vectors = open(4);
    this.deletions = open(DELETIONS);
  }

  /** Returns an empty index whose build has not begun. The caller must save it. */
  static create(source: SequenceSource, name: string, definition: IndexDefinition): SearchIndex {
    const index = SearchIndex.redefine(source, { name, roots: [], bytes: 0, cursorBytes: 0 }, definition);
    index.statistics = { words: 0, failedRows: 0, failures: 0, lastFailure: null };
    index.progress = { nextKey: '', visitedKeys: 0 };
    return index;
  }

  /** Opens the entries of an index under another definition, and a new identity. The caller must save it. */
  static redefine(
    source: SequenceSource,
    stored: Omit<StoredIndex, 'identity'>,
    definition: IndexDefinition,
  ): SearchIndex {
    const identity = {};
    const text = JSON.stringify(definition);
    // The schema must be the same as on a replica that loads it from a snapshot.
    schemas.set(identity, schemaOf(JSON.parse(text) as IndexDefinition));
    const index = new SearchIndex(source, { ...stored, identity });
    index.#properties.set(DEFINITION, text);
    return index;
  }

  get statistics(): Statistics {
    return propertyOf(this.#properties, STATISTICS) as Statistics;
  }

  set statistics(statistics: Statistics) {
    this.#properties.set(STATISTICS, JSON.stringify(statistics));
  }

  /** Undefined once the index is complete. */
  get progress(): BuildProgress | undefined {
    return propertyOf(this.#properties, PROGRESS) as BuildProgress | undefined;
  }

  set progress(progress: BuildProgress | undefined) {
    if (progress === undefined) this.#properties.remove(PROGRESS);
    else this.#properties.set(PROGRESS, JSON.stringify(progress));
  }

  /** Whether rows may still lack the fields that `FT.ALTER` has added. */
  get isExtending(): boolean {
    return isBuilding(this.stored) && this.progress?.completeFields !== undefined;
  }

  /** The number of indexed documents. It includes expired ones until they are deleted. */
  get documents(): number {
    return this.rows.length - this.deletions.length - this.statistics.failedRows;
  }

  /** The number of entries that have changed since the index was opened. */
  get changes(): number {
    return this.#parts().reduce((sum, part) => sum + part.changes, 0);
  }

  rowOf(document: string): Row | undefined {
    const text = this.rows.get(document);
    return text === undefined ? undefined : new Row(text);
  }

  rowHeaderOf(document: string): RowHeader | undefined {
    const text = this.rows.beginningOf(document, ROW_HEADER_BYTES);
    return text === undefined ? undefined : new Row(text);
  }

  requireRow(document: string): Row {
    return this.rowOf(document) ?? assert.fail('IndexMatchesData: the document of an entry has a row');
  }

  /** Stores the changes. This is the last call on the index. */
  save(storage: IndexStorage): void {
    const { changes, stored } = this;
    if (changes === 0) return;
    const parts = this.#parts();
    const roots = [...parts.map(({ sequence }) => sequence.root), ...stored.roots.slice(parts.length)];
    const bytes = parts.reduce((sum, part) => sum + part.grownBytes, stored.bytes);
    const { name, identity, cursorBytes } = stored;
    storage.save({ name, identity, roots, bytes, cursorBytes }, changes);
  }

  #parts(): SortedEntries[] {
    return [this.#properties, this.rows, this.postings, this.terms, this.vectors, this.deletions];
  }
}

export function schemaOfIndex(source: SequenceSource, { identity, roots }: StoredIndex): Schema {
  let schema = schemas.get(identity);
  if (schema === undefined) {
    const properties = new SortedEntries(source.sequence(roots[0]));
    schemas.set(identity, (schema = schemaOf(propertyOf(properties, DEFINITION) as IndexDefinition)));
  }
  return schema;
}

export function coversKey(source: SequenceSource, stored: StoredIndex, key: string): boolean {
  return schemaOfIndex(source, stored).prefixes.some((prefix) => key.startsWith(prefix));
}

/** Whether some keys that are older than the index may still be missing from it. */
export function isBuilding({ roots }: StoredIndex): boolean {
  return (roots[0] as SequenceRoot).length === PROPERTIES_WHILE_BUILDING;
}

export function hasDeletedRows({ roots }: StoredIndex): boolean {
  return (roots[DELETIONS] as SequenceRoot).length > 0;
}

export function postingCount({ roots }: StoredIndex): number {
  return (roots[POSTINGS] as SequenceRoot).length;
}

function propertyOf(properties: SortedEntries, head: string): unknown {
  const entry = properties.get(head);
  return entry === undefined ? undefined : JSON.parse(entry.slice(head.length));
}
