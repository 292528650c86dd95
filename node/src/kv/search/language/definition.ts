/** An index stores its definition as JSON, so its names and order are part of the format. */

export interface IndexDefinition {
  readonly keyType: 'hash' | 'json';
  /** There is at least one. The empty prefix covers all keys. */
  readonly prefixes: readonly string[];
  /** The factor of every document's score. */
  readonly score: number;
  /** They are case-folded. Null stands for the default list. */
  readonly stopWords: readonly string[] | null;
  readonly fields: readonly Field[];
}

export type Field = TagField | NumericField | TextField | VectorField;

interface FieldBasics {
  /** The field of a hash, or the path in a JSON document. */
  readonly source: string;
  /** The name that queries use. */
  readonly name: string;
  /** With `SORTABLE`, a text is `folded` before it is sorted, unless `UNF` keeps it `exact`. */
  readonly sorting: 'undeclared' | 'folded' | 'exact';
  /** `WITHSUFFIXTRIE` is only reported, because every text or tag field can be searched by suffix. */
  readonly declaresSuffixTrie?: true;
}

export interface TagField extends FieldBasics {
  readonly type: 'TAG';
  /** One byte, or empty if a value is a single tag. */
  readonly separator: string;
  readonly isCaseSensitive: boolean;
}

export interface NumericField extends FieldBasics {
  readonly type: 'NUMERIC';
}

export interface TextField extends FieldBasics {
  readonly type: 'TEXT';
  readonly weight: number;
  readonly isStemmed: boolean;
}

export interface VectorField extends FieldBasics {
  readonly type: 'VECTOR';
  /** The algorithm and its parameters are only reported, because every search is exact. */
  readonly algorithm: 'FLAT' | 'HNSW';
  readonly parameters: readonly (readonly [name: string, value: string])[];
  readonly componentBytes: 4 | 8;
  readonly dimensions: number;
  readonly metric: 'COSINE' | 'IP' | 'L2';
}
