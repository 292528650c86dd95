/** Reads the options that searches and aggregations share, and parses a query according to them. */
import { ArgumentReader, flag } from '../../declaration/argument-reader.ts';
import { quotable } from '../../error-replies.ts';
import type { Field } from './definition.ts';
import { CONDITIONS_MAX, FIELDS_MAX, NAME_BYTES_MAX } from './limits.ts';
import { readCount, readExtendedChoice, readLanguage, readList, refuseValue } from './option-values.ts';
import { parseQuery, type Query } from './query-parser.ts';
import { positionOf, type QuerySettings } from './query-reader.ts';
import { refuseArgument, requireAtMost } from './refusals.ts';
import type { SearchRequest } from './request.ts';

/** What parsing needs to know of the cluster. */
export interface QueryEnvironment extends Pick<QuerySettings, 'isExtended' | 'checksNegations' | 'spend'> {
  readonly defaultDialect: number;
}

export interface QuerySchema {
  readonly fields: readonly Field[];
  readonly ignoredWords: ReadonlySet<string>;
}

export interface QueryOptions {
  readonly DIALECT?: number;
  readonly INFIELDS?: readonly string[];
  readonly NOSTOPWORDS?: true;
  readonly PARAMS?: ReadonlyMap<string, string>;
  readonly SCORER?: SearchRequest['scorer'];
  readonly VERBATIM?: true;
}

type QueryOptionReaders = {
  readonly [Name in keyof QueryOptions]-?: () => NonNullable<QueryOptions[Name]>;
} & {
  readonly LANGUAGE: () => void;
  readonly TIMEOUT: () => number;
};

export type ParsedQuery = Query &
  Pick<SearchRequest, 'scorer' | 'returnsAllMatches'> & { readonly settings: QuerySettings };

const SCORERS = ['BM25STD', 'BM25', 'TFIDF'] as const;
const EXTENDED_SCORERS = ['TFIDF.DOCNORM', 'DISMAX', 'DOCSCORE'] as const;
const LEFT_OUT_SCORERS = ['BM25STD.NORM', 'BM25STD.TANH', 'HAMMING'];

/** Returns readers for `ArgumentReader.leadingOptions`. */
export function queryOptionReaders(
  reader: ArgumentReader,
  { isExtended }: QueryEnvironment,
): QueryOptionReaders {
  return {
    DIALECT: () => Number(readExtendedChoice(reader, 'DIALECT', ['1', '2'], ['3', '4'], isExtended)),
    INFIELDS: () => readList(reader, 'INFIELDS', FIELDS_MAX),
    LANGUAGE: () => readLanguage(reader),
    NOSTOPWORDS: flag,
    PARAMS: () => readParameters(reader),
    SCORER: () =>
      readExtendedChoice(reader, 'SCORER', SCORERS, EXTENDED_SCORERS, isExtended, LEFT_OUT_SCORERS),
    // A search is never cut short.
    TIMEOUT: () => readCount(reader, 'TIMEOUT'),
    VERBATIM: flag,
  };
}

export function parseQueryWith(
  { fields, ignoredWords }: QuerySchema,
  query: string,
  options: QueryOptions,
  { isExtended, checksNegations, defaultDialect, spend }: QueryEnvironment,
): ParsedQuery {
  const { DIALECT: dialect = defaultDialect } = options;
  const settings: QuerySettings = {
    fields,
    isExtended,
    checksNegations,
    isNegated: false,
    dialect: dialect === 1 ? 1 : 2,
    parameters: options.PARAMS ?? new Map(),
    stopWords: options.NOSTOPWORDS ? new Set() : ignoredWords,
    isStemmed: options.VERBATIM === undefined,
    textFields: textFieldsOf(fields, options.INFIELDS ?? []),
    spend,
  };
  return {
    ...parseQuery(query, settings),
    scorer: options.SCORER ?? 'BM25STD',
    returnsAllMatches: dialect >= 3,
    settings,
  };
}

function textFieldsOf(fields: readonly Field[], names: readonly string[]): number[] {
  const positions =
    names.length === 0 ? fields.keys() : new Set(names.flatMap((name) => positionOf(fields, name) ?? []));
  return [...positions].filter((position) => fields[position]?.type === 'TEXT');
}

function readParameters(reader: ArgumentReader): Map<string, string> {
  const list = readList(reader, 'PARAMS', 2 * CONDITIONS_MAX);
  if (list.length % 2 !== 0) refuseValue('the count of PARAMS', 'even', String(list.length));
  const parameters = new Map<string, string>();
  for (const [name, value] of new ArgumentReader(list).pairs()) {
    requireAtMost(name.length, NAME_BYTES_MAX, 'bytes in the name of a parameter');
    if (parameters.has(name)) refuseArgument(`PARAMS has the parameter '${quotable(name)}' twice`);
    parameters.set(name, value);
  }
  return parameters;
}
