import { type JsonPath, parsePath } from '../../json/path.ts';
import type { IndexDefinition } from '../language/definition.ts';
import { stopWordsOf } from '../language/words.ts';

/** The definition of an index, prepared for use. */
export interface Schema extends IndexDefinition {
  /** The path of each field, if the index is on JSON documents. */
  readonly paths: readonly JsonPath[];
  readonly ignoredWords: ReadonlySet<string>;
}

export function schemaOf(definition: IndexDefinition): Schema {
  const { keyType, fields } = definition;
  const paths = keyType === 'json' ? fields.map(({ source }) => parsePath(source)) : [];
  return { ...definition, paths, ignoredWords: stopWordsOf(definition) };
}
