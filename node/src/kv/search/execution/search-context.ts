/** What the parts of one search share: the data as it was at the start, and the work done so far. */
import type { DocumentView, StoredIndex } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { CommandAllowance, Effort } from '../../work/effort.ts';
import { COST } from '../../work/long-work.ts';
import type { SearchRequest } from '../language/request.ts';
import type { ComparedEdges } from '../shapes/relations.ts';
import { Document } from '../storage/document.ts';
import { INDEXED_BYTES_MAX } from '../storage/extraction.ts';
import type { Row } from '../storage/row.ts';
import { SearchIndex } from '../storage/search-index.ts';
import { queryBytes } from './query-memory.ts';

/** The cost of finding an entry of an index. */
export const SEEK_COST = 2 * COST.lookup;

/** A field is scanned for this many words of a query. For more, it is cheaper to build a table. */
const SCANS_MAX = 8;

/** A cost must not depend on the layout of pages. */
export class SearchContext extends Effort {
  readonly request: SearchRequest;
  readonly view: DocumentView;
  readonly index: SearchIndex;
  /** An expiry time at or before this time has passed. */
  readonly atMs: number;
  /** The rules `scansVectors` and `extendsSearch` when the search began. */
  readonly scansVectors: boolean;
  readonly isExtended: boolean;
  readonly comparedEdges: ComparedEdges;
  /** The row that is being tested, and for each field its lookups so far or a table of its words. */
  #row: Row | undefined;
  #lookups: (number | Map<string, number> | undefined)[] = [];
  /** The size of the document that was opened last, which may be in memory during a pause. */
  #documentBytes = 0;
  /** The size of the largest result so far. A lazy reply holds one result at a time. */
  #resultBytes = 0;
  #queryBytes: number | undefined;

  constructor(keyspace: Keyspace, stored: StoredIndex, request: SearchRequest) {
    super(new CommandAllowance(keyspace));
    this.request = request;
    this.view = keyspace.indexes.openView();
    this.index = new SearchIndex(this.view, stored);
    this.atMs = keyspace.expiryCutoffMs;
    this.scansVectors = keyspace.rules.scansVectors;
    this.isExtended = keyspace.rules.extendsSearch;
    this.comparedEdges = keyspace.rules.comparesNearEdges || keyspace.indexes.isOutsideLog ? 'near' : 'all';
  }

  /** The memory of a paused search. Only what was passed to `hold` counts against the memory budget. */
  override get heldBytes(): number {
    this.#queryBytes ??= queryBytes(this.request);
    return super.heldBytes + this.#queryBytes + this.#documentBytes + this.#resultBytes;
  }

  /** Ends the search unless the result that is being read may grow to this size. */
  growResult(bytes: number): void {
    this.requireMemory(bytes);
    this.#resultBytes = Math.max(this.#resultBytes, bytes);
  }

  /** Returns the values of a field, and charges for comparing each of them with a pattern. */
  valuesOf(row: Row, field: number): readonly string[] {
    this.spend(COST.read + 2 * row.cellText(field).length * COST.hashedByte);
    return row.valuesOf(field);
  }

  /** Returns the position of a word among the values of a field, or −1. */
  positionOf(row: Row, field: number, word: string): number {
    if (row !== this.#row) this.#lookups = [];
    this.#row = row;
    let known = this.#lookups[field] ?? 0;
    if (typeof known === 'number') {
      this.#lookups[field] = known + 1;
      if (known < SCANS_MAX) return this.valuesOf(row, field).indexOf(word);
      known = new Map(this.valuesOf(row, field).map((value, position) => [value, position]));
      this.#lookups[field] = known;
    }
    this.spend(COST.read);
    return known.get(word) ?? -1;
  }

  /** The document is missing only if the index is damaged (invariant IndexMatchesData). */
  documentOf({ key, createSequence }: Row): Document | undefined {
    const stored = this.view.find(key, createSequence);
    this.spend(SEEK_COST + (typeof stored?.contents === 'string' ? stored.contents.length * COST.byte : 0));
    const document = stored && new Document(this.view, stored, this.atMs, this);
    this.#documentBytes = Math.min(
      document?.bytes ?? 0,
      document?.isJson === true ? Infinity : INDEXED_BYTES_MAX,
    );
    return document;
  }
}
