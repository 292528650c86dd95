/** The search commands. Programs match the errors for existing and missing indexes, which lack a code. */
import { ErrorReply, OK, SetReply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, orRefuse, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { quotable } from '../../error-replies.ts';
import { search } from '../../search/execution/search.ts';
import { createArguments } from '../../search/language/create-arguments.ts';
import { parseAlteration, parseDefinition } from '../../search/language/definition-parser.ts';
import { DEFINITION_BYTES_MAX, INDEXES_MAX, NAME_BYTES_MAX } from '../../search/language/limits.ts';
import { totalBytes } from '../../search/language/option-values.ts';
import { SYNTAX_BYTE_COST } from '../../search/language/query-reader.ts';
import { requireAtMost } from '../../search/language/refusals.ts';
import { parseRequest } from '../../search/language/request-parser.ts';
import { createIndex, extendIndex } from '../../search/storage/index-build.ts';
import { dropWithDocuments, findIndex } from '../../search/storage/index-lifecycle.ts';
import { schemaOfIndex, SearchIndex } from '../../search/storage/search-index.ts';
import { COST, COST_OF_WORK } from '../../work/long-work.ts';
import { requireSearch } from './availability.ts';
import { queryEnvironmentOf, spend } from './environment.ts';
import { indexInfo } from './index-info.ts';

const COMMON = {
  group: 'search',
  shard: 'first',
  allKeysOf: 'selectedDatabase',
  usesIndexes: true,
} as const;

/** The cost of the part of `FT.INFO` that does not depend on the definition. */
const INFO_COST = 4 * COST_OF_WORK;

export const SEARCH_COMMANDS: readonly Command[] = [
  command({
    ...COMMON,
    syntax:
      'FT.CREATE name [ON (HASH|JSON)] [PREFIX count prefix ...] [SCORE score] [STOPWORDS count [word ...]] SCHEMA field type [argument ...]',
    summary: 'Create a search index on hashes or JSON documents',
    difference: 'From Redis 8.0; see [search](search.md)',
    code: 740,
    flags: ['write', 'denyoom', 'noscript'],
    run(keyspace, [name, ...args], { permissions }) {
      requireSearch(keyspace);
      if (findIndex(keyspace, name) !== undefined) return new ErrorReply('Index already exists');
      requireAtMost(name.length, NAME_BYTES_MAX, 'bytes in the name of the index');
      requireAtMost(keyspace.indexes.all.length + 1, INDEXES_MAX, 'indexes in the database');
      spend(keyspace, Math.min(totalBytes(args), DEFINITION_BYTES_MAX) * SYNTAX_BYTE_COST);
      const definition = parseDefinition(args, keyspace.rules.extendsSearch);
      orRefuse(permissions?.refusePrefixes('ft.create', definition.prefixes, 'read', keyspace.database));
      createIndex(keyspace, name, definition);
      return OK;
    },
  }),
  command({
    ...COMMON,
    syntax: 'FT.ALTER name SCHEMA ADD field type [argument ...]',
    summary: 'Add fields to a search index',
    difference: 'From Redis 8.0; see [search](search.md)',
    code: 759,
    flags: ['write', 'denyoom', 'noscript'],
    run(keyspace, [name, ...args], { permissions }) {
      requireSearch(keyspace);
      const stored = findIndex(keyspace, name) ?? refuse(new ErrorReply('Unknown index name'));
      const schema = schemaOfIndex(keyspace.indexes, stored);
      orRefuse(permissions?.refusePrefixes('ft.alter', schema.prefixes, 'read', keyspace.database));
      const bytes = totalBytes(createArguments(schema)) + totalBytes(args);
      spend(keyspace, Math.min(bytes, DEFINITION_BYTES_MAX) * SYNTAX_BYTE_COST);
      extendIndex(keyspace, stored, parseAlteration(schema, args));
      return OK;
    },
  }),
  command({
    ...COMMON,
    syntax:
      'FT.SEARCH name query [NOCONTENT] [VERBATIM] [WITHSCORES] [RETURN count [field ...]] [SCORER scorer] [SORTBY field [ASC|DESC]] [LIMIT offset count] [PARAMS count (parameter value) ...] [DIALECT dialect]',
    summary: 'Return the documents that match a query',
    difference: 'From Redis 8.0; sees every acknowledged write, and finds the exact nearest vectors',
    code: 741,
    flags: ['readonly'],
    mayTakeLong: true,
    run(keyspace, [name, ...args], { permissions }) {
      requireSearch(keyspace);
      const stored = findIndex(keyspace, name) ?? refuse(new ErrorReply(`${quotable(name)}: no such index`));
      const schema = schemaOfIndex(keyspace.indexes, stored);
      orRefuse(permissions?.refusePrefixes('ft.search', schema.prefixes, 'read', keyspace.database));
      const request = parseRequest(schema, args, queryEnvironmentOf(keyspace));
      return search(keyspace, stored, request);
    },
  }),
  command({
    ...COMMON,
    syntax: 'FT.INFO name',
    summary: 'Return the definition, size and state of a search index',
    difference: 'From Redis 8.0; has fewer statistics',
    code: 742,
    flags: ['readonly'],
    run(keyspace, [name], { permissions }) {
      requireSearch(keyspace);
      const stored = findIndex(keyspace, name) ?? refuse(new ErrorReply('Unknown index name'));
      const index = new SearchIndex(keyspace.indexes, stored);
      orRefuse(permissions?.refusePrefixes('ft.info', index.schema.prefixes, 'read', keyspace.database));
      spend(keyspace, INFO_COST + costOfTexts(createArguments(index.schema)));
      return indexInfo(keyspace, index);
    },
  }),
  command({
    ...COMMON,
    syntax: 'FT._LIST',
    summary: 'Return the names of the search indexes of the database',
    difference: 'From Redis 8.0',
    code: 743,
    flags: ['readonly'],
    run(keyspace) {
      requireSearch(keyspace);
      const names = keyspace.indexes.all.map(({ name }) => name);
      spend(keyspace, costOfTexts(names));
      return new SetReply(names);
    },
  }),
  command({
    ...COMMON,
    syntax: 'FT.DROPINDEX name [DD]',
    summary: 'Delete a search index, and with `DD` also its documents',
    difference: 'From Redis 8.0',
    code: 744,
    flags: ['write', 'noscript'],
    run(keyspace, [name, ...args], { permissions }) {
      requireSearch(keyspace);
      const stored = findIndex(keyspace, name) ?? refuse(new ErrorReply('Unknown Index name'));
      const reader = new ArgumentReader(args);
      const withDocuments = reader.accept('DD');
      // Older releases of redis-py send an empty argument in place of DD.
      if (reader.peek() === '') reader.next();
      reader.end();
      const { prefixes } = schemaOfIndex(keyspace.indexes, stored);
      const access = withDocuments ? 'write' : 'read';
      orRefuse(permissions?.refusePrefixes('ft.dropindex', prefixes, access, keyspace.database));
      if (withDocuments) dropWithDocuments(keyspace, stored);
      else keyspace.indexes.drop(stored);
      return OK;
    },
  }),
];

function costOfTexts(texts: readonly string[]): number {
  return texts.length * COST.lookup + totalBytes(texts) * COST.byte;
}
