/** `GET /v1/kv?prefix=…`: keys in byte order, page by page. Each page is one read. */
import type { ServerResponse } from 'node:http';
import { InvalidInput } from '../../errors.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { Reply } from '../../redis/reply.ts';
import { replyOf, sendJson } from '../transport/responses.ts';
import type { RequestQueue } from '../request-queue.ts';
import { keyProblem } from './key.ts';
import { setBytes } from './bytes-in-json.ts';
import { percentEncode } from '../transport/percent-encoding.ts';
import { sendProblem } from '../transport/problem.ts';
import { booleanParameter, integerParameter, parseQuery, staleParameter } from '../transport/query.ts';
import { read } from './consistency.ts';

/** Keys on one page, at most: a page is made and sent in one piece. */
export const PAGE_KEYS_MAX = 1000;
const PAGE_KEYS_DEFAULT = 100;
export const LISTING_PARAMETERS = ['prefix', 'after', 'limit', 'values', 'deadlines', 'consistency'] as const;

/** What `kv.list` answers: [key, value or null, modification revision, deadline or 0 if asked for, type of a collection] each, store's revision, more. */
type Page = readonly [
  readonly (readonly [string, string | null, number, (number | bigint)?, string?])[],
  number,
  number,
];

/** Any of them says that keys are to be listed. */
const OWN_PARAMETER = /(?:^|&)(?:prefix|after|limit|values|deadlines)(?:=|&|$)/;

export function isListing(query: string): boolean {
  return OWN_PARAMETER.test(query);
}

/** How many keys, or elements of a collection, a page is to have. */
export function limitParameter(parameters: ReadonlyMap<string, string>): number {
  return integerParameter(parameters, 'limit', 1, PAGE_KEYS_MAX, PAGE_KEYS_DEFAULT);
}

interface Listing {
  readonly prefix: string;
  readonly limit: number;
  readonly values: boolean;
  /** With the deadlines of the keys that have one. */
  readonly deadlines: boolean;
  readonly stale: boolean;
}

/** Answers a listing; throws `InvalidInput` that names the parameter when the query is not good. */
export function answerListing(calls: RequestQueue, query: string, response: ServerResponse): void {
  const parameters = parseQuery(query, LISTING_PARAMETERS);
  const listing: Listing = {
    prefix: parameters.get('prefix') ?? '',
    limit: limitParameter(parameters),
    values: booleanParameter(parameters, 'values'),
    deadlines: booleanParameter(parameters, 'deadlines'),
    stale: staleParameter(parameters),
  };
  if (listing.deadlines && !listing.values) {
    throw new InvalidInput('deadlines', 'true', 'must come with values=true');
  }
  const after = parameters.get('after') ?? '';
  const problem = keyProblem(listing.prefix) ?? keyProblem(after);
  if (problem !== undefined) {
    sendProblem(response, problem);
    return;
  }
  const content = listing.deadlines ? 'records' : listing.values ? 'values' : 'keys';
  const args = [listing.prefix, after, String(listing.limit), content];
  read(calls, listing.stale, response, INTERNAL.list, args, (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply !== undefined) sendJson(response, 200, pageBody(reply, listing));
  });
}

function pageBody(reply: Reply, listing: Listing): Record<string, unknown> {
  const [rows, revision, more] = reply as unknown as Page;
  const items = rows.map(([key, value, modifyRevision, expiresAtMs = 0, type]) => {
    const item: Record<string, unknown> = {};
    setBytes(item, 'key', key);
    item['revision'] = modifyRevision;
    if (listing.values) {
      // Null: the key holds a list, hash or the like, which this listing does not spell out.
      if (value === null) item['value'] = null;
      else setBytes(item, 'value', value);
    }
    if (type !== undefined) item['type'] = type;
    if (listing.deadlines && expiresAtMs !== 0) item['expiresAtMs'] = Number(expiresAtMs);
    return item;
  });
  const last = rows.at(-1);
  return {
    revision,
    items,
    ...(more === 1 && last !== undefined ? { next: nextPage(listing, last[0]) } : {}),
  };
}

/** The next page's address: clients follow it as it is, binary keys and all. */
function nextPage(listing: Listing, after: string): string {
  return (
    `/v1/kv?prefix=${percentEncode(listing.prefix)}&after=${percentEncode(after)}` +
    `&limit=${listing.limit}${listing.values ? '&values=true' : ''}${listing.deadlines ? '&deadlines=true' : ''}${listing.stale ? '&consistency=stale' : ''}`
  );
}
