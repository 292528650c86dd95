/**
 * `GET /v1/kv/{key}?elements=true`: the elements of a collection as JSON, page by page. Each page is one
 * read.
 */
import type { ServerResponse } from 'node:http';
import { InvalidInput } from '../../../../lib/errors.ts';
import { parseId } from '../../../kv/collections/stream/stream-id.ts';
import type { ElementRow, ElementsReply, StreamState } from '../../../kv/commands/internal/element-pages.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import type { CollectionType } from '../../../kv/heap/value-type.ts';
import { loginOf } from '../client-guard.ts';
import { bytesInJson } from './bytes-in-json.ts';
import { read, readOptions, readOptionsSuffix } from './consistency.ts';
import { noSuchKey, wrongType } from './found-key.ts';
import { limitParameter } from './listing.ts';
import { LongValues } from './long-values.ts';
import { percentEncode } from '../transport/percent-encoding.ts';
import { refused, sendProblem } from '../transport/problem.ts';
import type { RequestQueue } from '../request-queue.ts';
import { replyOf } from '../transport/responses.ts';

type Json = Readonly<Record<string, unknown>>;

export interface CollectionPage {
  readonly type: CollectionType;
  readonly revision: number;
  readonly expiresAtMs?: number;
  /** The length of the whole collection. */
  readonly length: number;
  readonly elements: readonly Json[];
  /** The metadata of a stream. */
  readonly stream?: Json;
  /** The URL of the next page. */
  readonly next?: string;
}

const READ_COMMANDS: Readonly<Record<CollectionType, string>> = {
  list: 'lrange',
  json: 'json.get',
  bloom: 'bf.scandump',
  set: 'smembers',
  zset: 'zrange',
  hash: 'hgetall',
  stream: 'xrange',
};

const ELEMENT: Readonly<Record<CollectionType, (row: ElementRow) => Json>> = {
  list: ([value = '']) => bytesInJson({ value }),
  // The text is not embedded, because the parsers of clients would round its numbers.
  json: ([value = '']) => bytesInJson({ value }),
  bloom: ([iterator, value = '']) => ({ iterator: Number(iterator), ...bytesInJson({ value }) }),
  set: ([member = '']) => bytesInJson({ member }),
  // JSON has no number for infinity.
  zset: ([member = '', score = '']) => ({
    ...bytesInJson({ member }),
    score: score.endsWith('inf') ? score : Number(score),
  }),
  hash: ([field = '', value = '', expiry]) => ({
    ...bytesInJson({ field, value }),
    ...expiryOf(Number(expiry)),
  }),
  stream: ([id, ...texts]) => ({
    id,
    fields: Array.from({ length: texts.length / 2 }, (_, pair) =>
      bytesInJson({ field: texts[2 * pair] as string, value: texts[2 * pair + 1] as string }),
    ),
  }),
};

/** Throws `InvalidInput` that names the parameter if the query is invalid. */
export function answerElements(
  calls: RequestQueue,
  key: string,
  parameters: ReadonlyMap<string, string>,
  response: ServerResponse,
): void {
  const limit = limitParameter(parameters);
  const options = readOptions(parameters);
  const cursor = parameters.get('cursor') ?? '0';
  if (!/^\d+(?:-\d+)?$/.test(cursor) || parseId(cursor) === undefined) {
    throw new InvalidInput(
      'cursor',
      cursor,
      'must be a position, a stream entry id, or the "next" cursor of a page',
    );
  }
  const address = `/v1/kv?key=${percentEncode(key)}&elements=true&limit=${limit}${readOptionsSuffix(options)}`;
  read(calls, options, response, INTERNAL.elements, [key, cursor, String(limit)], (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    if (reply === null) return sendProblem(response, noSuchKey());
    const page = reply as ElementsReply;
    const requests = readsOf(page, key).map(([name = '', ...args]) => ({
      name,
      args,
      database: options.database,
    }));
    const refusal = calls.refusalOf(loginOf(response.req), requests);
    if (refusal === undefined) answerPage(page, address, response);
    else sendProblem(response, refused(refusal));
  });
}

/** The Redis commands that return what the page holds. */
function readsOf([type, , , , , , stream]: ElementsReply, key: string): string[][] {
  if (type === 'string') return [];
  const hasGroups = stream !== null && stream[3].length > 0;
  return [
    [READ_COMMANDS[type], key],
    ...(hasGroups
      ? [
          ['xinfo', 'groups', key],
          ['xpending', key],
        ]
      : []),
  ];
}

function answerPage(reply: ElementsReply, address: string, response: ServerResponse): void {
  const [type, revision, expiresAtMs, rows, length, cursor, stream] = reply;
  if (type === 'string') {
    sendProblem(response, wrongType(type));
    return;
  }
  const longValues = new LongValues();
  const elements = rows.map((row) => ELEMENT[type](row.map(longValues.hide)));
  const page: CollectionPage = {
    type,
    revision,
    ...expiryOf(Number(expiresAtMs)),
    length,
    ...(stream === null ? { elements } : streamJson(elements, stream)),
    ...(cursor === '' ? {} : { next: `${address}&cursor=${cursor}` }),
  };
  response.setHeader('PaxosKV-Revision', String(revision));
  longValues.send(response, page);
}

function streamJson(
  entries: readonly Json[],
  state: StreamState,
): Pick<CollectionPage, 'elements' | 'stream'> {
  const [lastId, entriesAdded, maxDeletedId, groups, pending] = state;
  const byId = Map.groupBy<unknown, ElementRow>(pending, ([id]) => id);
  return {
    elements: entries.map((entry) => ({ ...entry, pending: byId.get(entry['id'])?.map(pendingJson) })),
    stream: { lastId, entriesAdded: Number(entriesAdded), maxDeletedId, groups: groups.map(groupJson) },
  };
}

function groupJson([name = '', lastId, count]: ElementRow): Json {
  return { ...bytesInJson({ name }), lastId, entriesRead: count === '' ? undefined : Number(count) };
}

function pendingJson([, group = '', consumer = '', atMs, deliveries]: ElementRow): Json {
  return { ...bytesInJson({ group, consumer }), deliveredAtMs: Number(atMs), deliveries: Number(deliveries) };
}

function expiryOf(expiresAtMs: number): { readonly expiresAtMs?: number } {
  return expiresAtMs === 0 ? {} : { expiresAtMs };
}
