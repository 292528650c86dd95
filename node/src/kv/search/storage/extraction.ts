/** Computes the row and the vectors of a document. */
import { limitError } from '../../../../lib/redis/reply.ts';
import { quotable } from '../../error-replies.ts';
import type { DocumentView, StoredDocument } from '../../keyspace/index-storage.ts';
import { textOf } from '../../pages/long-entry.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { COST } from '../../work/long-work.ts';
import type { Field } from '../language/definition.ts';
import { tagsOf, wordsOf } from '../language/words.ts';
import { Document } from './document.ts';
import { fieldValues, PARSED_BYTE_COST, sortTextOf } from './field-values.ts';
import { type Cell, FREQUENCY_MAX, type Outcome, Row, type RowFields, SORT_TEXT_BYTES_MAX } from './row.ts';
import type { Schema } from './schema.ts';

/**
 * A document is indexed without a pause, so these limits keep that to about a second. A long novel has a
 * third of these entries and bytes.
 */
export const DOCUMENT_ENTRIES_MAX = 65_536;
export const INDEXED_BYTES_MAX = 8 * 1024 * 1024;
const DOCUMENT_COST_MAX = 8_000_000;

export interface Extracted {
  readonly row: Row;
  /** The bytes of the vectors, by the position of their field. */
  readonly vectors: readonly (string | undefined)[];
  /** Why the outcome is not `indexed`. */
  readonly failure: string | undefined;
  readonly cost: number;
}

/** The fields of a hash that have expired at `atMs` are left out. */
export function extract(
  schema: Schema,
  view: DocumentView,
  stored: StoredDocument,
  { document, key }: Pick<RowFields, 'document' | 'key'>,
  atMs: number,
): Extracted {
  const extraction = new Extraction(schema, view, stored, atMs);
  const { outcome, failure, vectors, cost, cells, words } = extraction.run();
  const { fieldsDueMs } = extraction.document;
  // The offending field of a hash may expire, and the postings of the others must then find the hash.
  const hasValues = outcome === 'indexed' || (outcome === 'wrongType' && fieldsDueMs !== 0);
  const row = Row.of({
    document,
    key,
    expiresAtMs: stored.expiresAtMs,
    fieldsDueMs,
    outcome,
    words: hasValues ? words : 0,
    cells: hasValues ? cells : [],
  });
  return { row, vectors, failure, cost };
}

class Extraction {
  readonly document: Document;
  readonly vectors: (string | undefined)[] = [];
  cells: readonly (Cell | undefined)[] = [];
  outcome: Outcome = 'indexed';
  failure: string | undefined;
  words = 0;
  cost = 0;
  readonly #schema: Schema;
  #entries = 0;
  #bytes = 0;

  constructor(schema: Schema, view: DocumentView, stored: StoredDocument, atMs: number) {
    this.#schema = schema;
    this.document = new Document(view, stored, atMs, (cost) => {
      this.cost += cost;
      if (this.cost > DOCUMENT_COST_MAX) refuseSize('evaluating the paths of the schema takes too long');
    });
  }

  run(): this {
    try {
      this.cells = this.#schema.fields.map((field, position) => this.#cellOf(field, position));
    } catch (error) {
      if (!(error instanceof RefusedCommand)) throw error;
      this.outcome = 'tooLarge';
      this.failure = error.message;
    }
    return this;
  }

  #cellOf(field: Field, position: number): Cell | undefined {
    const counts = new Map<string, number>();
    let sortText: string | undefined;
    this.cost += COST.lookup;
    for (const value of fieldValues(this.#schema, this.document, position)) {
      if (value === undefined) {
        this.outcome = 'wrongType';
        this.failure ??= `the field ${quotable(field.source)} must hold ${expectedOf(field)}`;
        return undefined;
      }
      this.#bytes += value.length;
      if (this.#bytes > INDEXED_BYTES_MAX)
        refuseSize(`its indexed fields have more than ${INDEXED_BYTES_MAX} bytes`);
      const text = textOf(value);
      this.#add(field, position, text, counts);
      if (field.type === 'NUMERIC') sortText ??= text;
      const isText = field.type === 'TAG' || field.type === 'TEXT';
      sortText ??= isText ? sortTextOf(field, text).slice(0, SORT_TEXT_BYTES_MAX) : '';
    }
    if (sortText === undefined) return undefined;
    const frequencies = field.type === 'TEXT' ? Buffer.from([...counts.values()]).latin1Slice() : '';
    return { sortText, frequencies, values: [...counts.keys()] };
  }

  #add(field: Field, position: number, text: string, counts: Map<string, number>): void {
    this.cost += text.length * (field.type === 'VECTOR' ? COST.byte : PARSED_BYTE_COST);
    if (field.type === 'NUMERIC') this.#count(text, counts);
    else if (field.type === 'TAG') for (const tag of tagsOf(text, field)) this.#count(tag, counts);
    else if (field.type === 'VECTOR') {
      this.#countEntry();
      this.vectors[position] = (this.vectors[position] ?? '') + text;
    } else {
      for (const word of wordsOf(text, this.#schema.ignoredWords)) {
        this.words += 1;
        this.#count(word, counts);
      }
    }
  }

  #count(value: string, counts: Map<string, number>): void {
    const count = counts.get(value) ?? 0;
    if (count === 0) this.#countEntry();
    if (count < FREQUENCY_MAX) counts.set(value, count + 1);
  }

  #countEntry(): void {
    this.#entries += 1;
    this.cost += COST.read;
    if (this.#entries > DOCUMENT_ENTRIES_MAX)
      refuseSize(`it has more than ${DOCUMENT_ENTRIES_MAX} distinct words, tags, numbers and vectors`);
  }
}

function expectedOf(field: Field): string {
  if (field.type === 'VECTOR')
    return `vectors of ${field.dimensions} numbers of the type FLOAT${8 * field.componentBytes}`;
  return { NUMERIC: 'numbers', TAG: 'strings or booleans', TEXT: 'strings' }[field.type];
}

function refuseSize(reason: string): never {
  throw new RefusedCommand(limitError(reason));
}
