/** Parses the arguments of `FT.SEARCH` that follow the name of the index. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, flag, refuse } from '../../declaration/argument-reader.ts';
import { quotable } from '../../error-replies.ts';
import { COST } from '../../work/long-work.ts';
import type { Field } from './definition.ts';
import { CONDITIONS_MAX, DEFINITION_BYTES_MAX, FIELDS_MAX, NAME_BYTES_MAX, TOKENS_MAX } from './limits.ts';
import {
  numberIn,
  readChoice,
  readCount,
  readLanguage,
  readList,
  readValue,
  refuseLeftOut,
  refuseValue,
  totalBytes,
} from './option-values.ts';
import { parseQuery } from './query-parser.ts';
import { positionOf, type QuerySettings, SYNTAX_BYTE_COST } from './query-reader.ts';
import { refuseArgument, requireAtMost } from './refusals.ts';
import type { Condition, ReturnedField, SearchRequest } from './request.ts';
import { type Bound, rangeOf } from './value-clauses.ts';

const LEFT_OUT = [
  'EXPANDER',
  'EXPLAINSCORE',
  'FORMAT',
  'GEOFILTER',
  'HIGHLIGHT',
  'INKEYS',
  'INORDER',
  'PAYLOAD',
  'SLOP',
  'SUMMARIZE',
  'WITHCURSOR',
  'WITHPAYLOADS',
  'WITHSORTKEYS',
];
const LEFT_OUT_SCORERS = ['BM25STD.NORM', 'BM25STD.TANH', 'DISMAX', 'DOCSCORE', 'HAMMING', 'TFIDF.DOCNORM'];

const FIRST_PAGE = { offset: 0, limit: 10 };

export function parseRequest(
  { fields, ignoredWords }: { readonly fields: readonly Field[]; readonly ignoredWords: ReadonlySet<string> },
  args: readonly string[],
  spend: QuerySettings['spend'],
): SearchRequest {
  requireAtMost(args.length, TOKENS_MAX, 'arguments of FT.SEARCH');
  spend(fields.length * COST.read);
  const reader = new ArgumentReader(args);
  const query = reader.next();
  const filters: Condition[] = [];
  const options = reader.leadingOptions({
    DIALECT: () => readChoice(reader, 'DIALECT', ['1', '2'], ['3', '4']),
    FILTER: () => requireAtMost(filters.push(readFilter(reader, fields)), FIELDS_MAX, 'uses of FILTER'),
    INFIELDS: () => readList(reader, 'INFIELDS', FIELDS_MAX),
    LANGUAGE: readLanguage,
    LIMIT: () => ({
      offset: readCount(reader, 'the offset of LIMIT'),
      limit: readCount(reader, 'the count of LIMIT'),
    }),
    NOCONTENT: flag,
    NOSTOPWORDS: flag,
    PARAMS: readParameters,
    RETURN: () => readReturned(reader, spend),
    SCORER: () => readChoice(reader, 'SCORER', ['BM25STD', 'BM25', 'TFIDF'], LEFT_OUT_SCORERS),
    SORTBY: readOrder,
    VERBATIM: flag,
    WITHSCORES: flag,
    // A search is never cut short, and its total is always exact.
    TIMEOUT: () => readCount(reader, 'TIMEOUT'),
    WITHCOUNT: flag,
    WITHOUTCOUNT: flag,
  });
  refuseLeftOut(reader, 'FT.SEARCH', LEFT_OUT);
  if (reader.remaining > 0) refuseArgument(`FT.SEARCH has no option '${quotable(reader.next())}'`);
  const { condition, nearest, distanceNames } = parseQuery(query, {
    fields,
    dialect: options.DIALECT === '2' ? 2 : 1,
    parameters: options.PARAMS ?? new Map(),
    stopWords: options.NOSTOPWORDS ? new Set() : ignoredWords,
    isStemmed: options.VERBATIM === undefined,
    textFields: textFieldsOf(fields, options.INFIELDS ?? []),
    spend,
  });
  const { SORTBY: sortBy } = options;
  if (sortBy !== undefined && !distanceNames.has(sortBy.name)) requireSortable(fields, sortBy.name);
  return {
    condition: filters.length === 0 ? condition : { kind: 'and', parts: [condition, ...filters] },
    nearest,
    sortBy,
    ...(options.LIMIT ?? FIRST_PAGE),
    returned: options.NOCONTENT ? [] : options.RETURN,
    withScores: options.WITHSCORES ?? false,
    scorer: options.SCORER ?? 'BM25STD',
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

function readReturned(outer: ArgumentReader, spend: QuerySettings['spend']): ReturnedField[] {
  const list = readList(outer, 'RETURN', Infinity);
  const bytes = totalBytes(list);
  requireAtMost(bytes, DEFINITION_BYTES_MAX, 'bytes in the fields of RETURN');
  spend(bytes * SYNTAX_BYTE_COST);
  const returned: ReturnedField[] = [];
  for (const reader = new ArgumentReader(list); reader.remaining > 0;) {
    const source = reader.next();
    const name = reader.accept('AS') ? readValue(reader, 'AS in RETURN') : source;
    requireAtMost(returned.push({ source, name }), FIELDS_MAX, 'fields in RETURN');
  }
  return returned;
}

function readOrder(reader: ArgumentReader): SearchRequest['sortBy'] {
  const name = readValue(reader, 'SORTBY');
  return { name, isDescending: !reader.accept('ASC') && reader.accept('DESC') };
}

function requireSortable(fields: readonly Field[], name: string): void {
  if (positionOf(fields, name) === undefined)
    refuse(new ErrorReply(`Property \`${quotable(name)}\` not loaded nor in schema`));
}

function readFilter(reader: ArgumentReader, fields: readonly Field[]): Condition {
  const position = positionOf(fields, readValue(reader, 'FILTER'));
  const isNumeric = position !== undefined && fields[position]?.type === 'NUMERIC';
  return rangeOf(isNumeric ? position : undefined, readBound(reader), readBound(reader));
}

function readBound(reader: ArgumentReader): Bound {
  const option = 'a bound of FILTER';
  const text = readValue(reader, option);
  const isExcluded = text.startsWith('(');
  return {
    value: numberIn(text.slice(Number(isExcluded))) ?? refuseValue(option, 'a number', text),
    isExcluded,
  };
}
