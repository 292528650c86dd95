/** What the parts of one search share: the data as it was at the start, and the work done so far. */
import type { DocumentView, StoredIndex } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { freeBytes, HEAP_BYTES, overWorkBudget, refuseMemory } from '../../work/budgets.ts';
import { COST, COST_OF_WORK, STEPS_PER_COST } from '../../work/long-work.ts';
import type { SearchRequest } from '../language/request.ts';
import { Document, type Spend } from '../storage/document.ts';
import type { Row } from '../storage/row.ts';
import { SearchIndex } from '../storage/search-index.ts';

/** The cost of finding an entry of an index. */
export const SEEK_COST = 2 * COST.lookup;

/** A field is scanned for this many words of a query. For more, it is cheaper to build a table. */
const SCANS_MAX = 8;

export class SearchContext {
  readonly request: SearchRequest;
  readonly view: DocumentView;
  readonly index: SearchIndex;
  /** An expiry time at or before this time has passed. */
  readonly atMs: number;
  readonly #keyspace: Keyspace;
  readonly #costMax: number;
  /** The row that is being tested, and for each field its lookups so far or a table of its words. */
  #row: Row | undefined;
  #lookups: (number | Map<string, number> | undefined)[] = [];
  #cost = 0;
  #heldBytes = 0;
  #stepEnd = STEP_COST;

  constructor(keyspace: Keyspace, stored: StoredIndex, request: SearchRequest) {
    this.request = request;
    this.view = keyspace.indexes.openView();
    this.index = new SearchIndex(this.view, stored);
    this.atMs = keyspace.expiryCutoffMs;
    this.#keyspace = keyspace;
    this.#costMax = keyspace.atomicUnit.stepsLeft / STEPS_PER_COST;
  }

  /** Ends the search once it exceeds the work budget. A cost must not depend on the layout of pages. */
  readonly spend: Spend = (cost) => {
    this.#cost += cost;
    this.#keyspace.chargeWork(cost / COST_OF_WORK);
    if (this.#cost > this.#costMax) throw new RefusedCommand(overWorkBudget(this.#keyspace));
  };

  /** Returns true once in each step, when the caller should yield. */
  endsStep(): boolean {
    if (this.#cost < this.#stepEnd) return false;
    this.#stepEnd = this.#cost + STEP_COST;
    return true;
  }

  /** Counts memory that the search keeps until its end. */
  hold(bytes: number): void {
    this.#heldBytes += bytes;
    this.requireMemory(0);
  }

  /** An estimate of the most memory that the search will hold. It fits the memory budget. */
  get expectedBytes(): number {
    const { nearest, offset, limit } = this.request;
    const hits = Math.min(nearest?.count ?? offset + limit, this.index.rows.length);
    return Math.min(this.#heldBytes + hits * HEAP_BYTES.pair, freeBytes(this.#keyspace));
  }

  /** Returns the values of a field, and charges for comparing each of them with a number of patterns. */
  valuesOf(row: Row, field: number, patterns = 1): readonly string[] {
    this.spend(patterns * (COST.read + 2 * row.cellText(field).length * COST.hashedByte));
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

  /** Ends the search unless it may also build something of this size. */
  requireMemory(bytes: number): void {
    const refusal = refuseMemory(this.#keyspace, this.#heldBytes + bytes);
    if (refusal !== undefined) throw new RefusedCommand(refusal);
  }

  /** The document is missing only if an offline recovery has left its key out. */
  documentOf({ key, createSequence }: Row): Document | undefined {
    const stored = this.view.find(key, createSequence);
    this.spend(SEEK_COST + (typeof stored?.contents === 'string' ? stored.contents.length * COST.byte : 0));
    return stored && new Document(this.view, stored, this.atMs, this.spend);
  }
}
