/**
 * Answers `FT.SEARCH` by scanning all documents, and shares no code with `kv/search`. Every index of the
 * workload has the fields `tags`, `rank`, `text` and `vector`. Scores are not modelled.
 */
import assert from 'node:assert/strict';
import { MapReply, mapOf, ProtocolReply, type Reply, Status } from '../../lib/redis/reply.ts';
import { MEANINGS, RADIUS, RADIUS_QUERY, STOP_WORD, type Values } from './naive-queries.ts';

export interface NaiveDocument {
  readonly key: string;
  /** The text of a JSON document, or the live fields of a hash. */
  readonly content: string | Readonly<Record<string, string>>;
}

/** A JSON document of the workload. A `rank` that is a string keeps it out of the index. */
export interface DocumentFields {
  /** It is unique for each write, and is not indexed. */
  readonly id?: string;
  readonly tags?: readonly string[];
  readonly rank?: number | string;
  readonly text?: string;
  readonly vector?: readonly number[];
}

interface Match extends NaiveDocument, Values {
  readonly id: string | undefined;
  /** The position in the order of creation, which breaks ties. */
  readonly position: number;
  readonly distance: number | undefined;
}

/** The documents must be in the order of their creation. `args` begin with the name of the index. */
export function searchByScan(documents: readonly NaiveDocument[], args: readonly string[]): ProtocolReply {
  const after = (word: string): string[] => (args.includes(word) ? args.slice(args.indexOf(word) + 1) : []);
  const [filter = '', nearest] = (args[1] ?? '').split('=>[KNN ');
  const target = componentsOf(after('target')[0] ?? '');
  const meaning =
    filter === RADIUS_QUERY
      ? ({ distance = Infinity }: Match) => distance <= RADIUS
      : (MEANINGS.get(filter) ?? assert.fail(`the naive store does not know the query ${filter}`));
  let matches = documents
    .filter(isIndexable)
    .map((document, position) => matchOf(document, position, target))
    .filter((match) => meaning({ ...match, isStemmed: nearest === undefined }));
  if (nearest !== undefined)
    matches = sortedBy(matches, 'distance', 1)
      .filter(({ vector }) => vector !== undefined)
      .slice(0, Number.parseInt(nearest, 10));
  if (args.includes('SORTBY')) matches = sortedBy(matches, 'rank', args.includes('DESC') ? -1 : 1);
  const [offset = 0, limit = 10] = after('LIMIT').map(Number);
  const results = matches.slice(offset, offset + limit).map((match) => ({
    key: match.key,
    fields: args.includes('NOCONTENT') ? undefined : returnedFields(match, after('RETURN').slice(1)),
  }));
  return new ProtocolReply(
    [matches.length, ...results.flatMap(({ key, fields }) => (fields === undefined ? [key] : [key, fields]))],
    mapOf({
      attributes: [],
      total_results: matches.length,
      format: new Status('STRING'),
      results: results.map(({ key, fields }) => mapOf({ id: key, extra_attributes: fields, values: [] })),
      warning: [],
    }),
  );
}

export function isIndexable(document: NaiveDocument): boolean {
  return !Number.isNaN(Number(fieldsOf(document).rank ?? 0));
}

function fieldsOf({ content }: NaiveDocument): DocumentFields {
  if (typeof content === 'string') return JSON.parse(content) as DocumentFields;
  const { tags, vector, ...others } = content;
  return { ...others, tags: tags?.split(',') ?? [], ...(vector && { vector: componentsOf(vector) }) };
}

function matchOf(document: NaiveDocument, position: number, target: readonly number[]): Match {
  const { id, tags = [], rank, text = '', vector } = fieldsOf(document);
  return {
    ...document,
    id,
    position,
    tags: tags.map((tag) => tag.toLowerCase()),
    rank: rank === undefined ? undefined : Number(rank),
    words: (text.toLowerCase().match(/\w+/g) ?? []).filter((word) => word !== STOP_WORD),
    vector,
    distance: vector?.reduce((sum, component, at) => sum + (component - (target[at] ?? 0)) ** 2, 0),
  };
}

/** Documents without the value come last in both directions. */
function sortedBy(matches: readonly Match[], name: 'rank' | 'distance', direction: 1 | -1): Match[] {
  return matches.toSorted(
    (one, other) =>
      Number(one[name] === undefined) - Number(other[name] === undefined) ||
      direction * ((one[name] ?? 0) - (other[name] ?? 0) || one.position - other.position),
  );
}

function returnedFields({ id, rank, distance }: Match, names: readonly string[]): Reply {
  const values: Record<string, string | number | undefined> = { id, '$.id': id, rank, distance };
  return new MapReply(
    names.filter((name) => values[name] !== undefined).map((name) => [name, String(values[name])]),
  );
}

function componentsOf(vector: string): number[] {
  const bytes = Buffer.from(vector, 'latin1');
  return Array.from({ length: bytes.length / 4 }, (_, at) => bytes.readFloatLE(4 * at));
}

/** Returns the reply that a script or a client with RESP2 gets. */
export function inResp2(reply: Reply): Reply {
  if (reply instanceof ProtocolReply) return inResp2(reply.resp2);
  if (reply instanceof MapReply) return reply.entries.flat();
  return Array.isArray(reply) ? reply.map(inResp2) : reply;
}
