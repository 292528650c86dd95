/** Parses the arguments of `FT.CREATE` that follow the name of the index. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, flag, refuse } from '../../declaration/argument-reader.ts';
import { quotable } from '../../error-replies.ts';
import { parsePath } from '../../json/path.ts';
import { foldCase } from './case-folding.ts';
import type { Field, IndexDefinition, VectorField } from './definition.ts';
import {
  DEFINITION_BYTES_MAX,
  DIMENSIONS_MAX,
  FIELDS_MAX,
  NAME_BYTES_MAX,
  PREFIXES_MAX,
  STOP_WORDS_MAX,
  WEIGHT_MAX,
} from './limits.ts';
import {
  readChoice,
  readCount,
  readLanguage,
  readList,
  readNumber,
  readValue,
  refuseLeftOut,
  refuseValue,
  totalBytes,
} from './option-values.ts';
import { refuseArgument, requireAtMost } from './refusals.ts';

const LEFT_OUT_OF_INDEX = [
  'FILTER',
  'INDEXALL',
  'LANGUAGE_FIELD',
  'NOFIELDS',
  'NOFREQS',
  'NOOFFSETS',
  'PAYLOAD_FIELD',
  'SCORE_FIELD',
  'SKIPINITIALSCAN',
  'TEMPORARY',
];
const LEFT_OUT_OF_FIELD = ['INDEXEMPTY', 'INDEXMISSING', 'NOINDEX', 'PHONETIC'];
const LEFT_OUT_COMPONENTS = ['FLOAT16', 'BFLOAT16', 'INT8', 'UINT8'];

const SUFFIX_TRIE = { declaresSuffixTrie: true } as const;

export function parseDefinition(args: readonly string[]): IndexDefinition {
  requireAtMost(totalBytes(args), DEFINITION_BYTES_MAX, 'bytes in the definition of the index');
  const reader = new ArgumentReader(args);
  const {
    ON,
    PREFIX = [],
    SCORE = 1,
    STOPWORDS,
  } = reader.leadingOptions({
    ON: () => readChoice(reader, 'ON', ['HASH', 'JSON']),
    PREFIX: () => readList(reader, 'PREFIX', PREFIXES_MAX),
    SCORE: () => readNumber(reader, 'SCORE', 1),
    STOPWORDS: () => readList(reader, 'STOPWORDS', STOP_WORDS_MAX),
    LANGUAGE: readLanguage,
    // Every index behaves as these two options ask.
    MAXTEXTFIELDS: flag,
    NOHL: flag,
  });
  refuseLeftOut(reader, 'FT.CREATE', LEFT_OUT_OF_INDEX);
  if (reader.remaining > 0 && !reader.accept('SCHEMA'))
    refuseArgument(`FT.CREATE has no option '${quotable(reader.next())}'; put SCHEMA before the fields`);
  const keyType = ON === 'JSON' ? 'json' : 'hash';
  return {
    keyType,
    prefixes: PREFIX.length === 0 ? [''] : PREFIX,
    score: SCORE,
    stopWords: STOPWORDS === undefined ? null : [...new Set(STOPWORDS.map(foldCase))],
    fields: readFields(reader, keyType === 'json'),
  };
}

function readFields(reader: ArgumentReader, isJson: boolean): Field[] {
  if (reader.remaining === 0) refuseArgument('FT.CREATE needs SCHEMA, followed by at least one field');
  const fields = new Map<string, Field>();
  while (reader.remaining > 0) {
    const field = readField(reader, isJson);
    refuseLeftOut(reader, 'FT.CREATE', LEFT_OUT_OF_FIELD);
    if (fields.has(field.name)) refuse(new ErrorReply(`Duplicate field in schema - ${quotable(field.name)}`));
    requireAtMost(fields.set(field.name, field).size, FIELDS_MAX, 'fields in the schema');
  }
  return [...fields.values()];
}

function readField(reader: ArgumentReader, isJson: boolean): Field {
  const source = reader.next();
  const name = reader.accept('AS') ? readValue(reader, 'AS') : source;
  const owner = `the field '${quotable(name)}'`;
  requireAtMost(name.length, NAME_BYTES_MAX, `bytes in the name of ${owner}`);
  const type = readChoice(
    reader,
    `the type of ${owner}`,
    ['TAG', 'NUMERIC', 'TEXT', 'VECTOR'],
    ['GEO', 'GEOSHAPE'],
  );
  // This refuses a malformed path before anything is stored.
  if (isJson) parsePath(source);
  const SORTABLE = (): Field['sorting'] => (reader.accept('UNF') || isJson ? 'exact' : 'folded');
  switch (type) {
    case 'VECTOR':
      return { source, name, sorting: 'undeclared', type, ...readVector(reader, owner) };
    case 'NUMERIC': {
      const options = reader.leadingOptions({ SORTABLE });
      return { source, name, sorting: options.SORTABLE === undefined ? 'undeclared' : 'exact', type };
    }
    case 'TEXT': {
      const {
        SORTABLE: sorting = 'undeclared',
        WEIGHT: weight = 1,
        NOSTEM = false,
        WITHSUFFIXTRIE,
      } = reader.leadingOptions({
        SORTABLE,
        WEIGHT: () => readNumber(reader, `WEIGHT of ${owner}`, WEIGHT_MAX),
        NOSTEM: flag,
        WITHSUFFIXTRIE: flag,
      });
      return { source, name, sorting, type, weight, isStemmed: !NOSTEM, ...(WITHSUFFIXTRIE && SUFFIX_TRIE) };
    }
    case 'TAG': {
      const options = reader.leadingOptions({
        SORTABLE,
        SEPARATOR: () => readSeparator(reader, `SEPARATOR of ${owner}`),
        CASESENSITIVE: flag,
        WITHSUFFIXTRIE: flag,
      });
      const { SEPARATOR: separator = isJson ? '' : ',', CASESENSITIVE: isCaseSensitive = false } = options;
      const sorting = options.SORTABLE && isCaseSensitive ? 'exact' : (options.SORTABLE ?? 'undeclared');
      return {
        source,
        name,
        sorting,
        type,
        separator,
        isCaseSensitive,
        ...(options.WITHSUFFIXTRIE && SUFFIX_TRIE),
      };
    }
  }
}

function readSeparator(reader: ArgumentReader, option: string): string {
  const separator = readValue(reader, option);
  return separator.length === 1 ? separator : refuseValue(option, 'a single byte', separator);
}

function readVector(outer: ArgumentReader, owner: string): Omit<VectorField, keyof Field> {
  const algorithm = readChoice(outer, `the algorithm of ${owner}`, ['FLAT', 'HNSW'], ['SVS-VAMANA']);
  const reader = new ArgumentReader(readList(outer, `${algorithm} in ${owner}`, Infinity));
  const count = (option: string) => (): number => readCount(reader, `${option} of ${owner}`);
  const { TYPE, DIM, DISTANCE_METRIC, ...tuning } = reader.leadingOptions({
    TYPE: () => readChoice(reader, `TYPE of ${owner}`, ['FLOAT32', 'FLOAT64'], LEFT_OUT_COMPONENTS),
    DIM: () => readCount(reader, `DIM of ${owner}`, 1),
    DISTANCE_METRIC: () => readChoice(reader, `DISTANCE_METRIC of ${owner}`, ['COSINE', 'IP', 'L2']),
    INITIAL_CAP: count('INITIAL_CAP'),
    BLOCK_SIZE: count('BLOCK_SIZE'),
    M: count('M'),
    EF_CONSTRUCTION: count('EF_CONSTRUCTION'),
    EF_RUNTIME: count('EF_RUNTIME'),
    EPSILON: () => readNumber(reader, `EPSILON of ${owner}`, Number.MAX_SAFE_INTEGER),
  });
  if (reader.remaining > 0) refuseArgument(`${owner} has the unknown parameter '${quotable(reader.next())}'`);
  if (TYPE === undefined || DIM === undefined || DISTANCE_METRIC === undefined)
    refuseArgument(`${owner} needs the parameters TYPE, DIM and DISTANCE_METRIC`);
  requireAtMost(DIM, DIMENSIONS_MAX, `dimensions in ${owner}`);
  return {
    algorithm,
    parameters: Object.entries(tuning).map(([name, value]) => [name, String(value)]),
    componentBytes: TYPE === 'FLOAT32' ? 4 : 8,
    dimensions: DIM,
    metric: DISTANCE_METRIC,
  };
}
