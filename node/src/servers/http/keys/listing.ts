/** `GET /v1/kv?prefix=…`: keys in byte order, page by page. Each page is one read. */
import type { ServerResponse } from 'node:http';
import { InvalidInput } from '../../../../lib/errors.ts';
import { containsSlot, rangeText, type SlotRange } from '../../../../lib/sharding/ownership.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { replyOf } from '../transport/responses.ts';
import type { RequestQueue } from '../request-queue.ts';
import { parseScope } from '../sharding/scope.ts';
import { keyProblem } from './key.ts';
import { setBytes } from './bytes-in-json.ts';
import { LongValues } from './long-values.ts';
import { percentEncode } from '../transport/percent-encoding.ts';
import { sendProblem } from '../transport/problem.ts';
import { booleanParameter, integerParameter, parseQuery } from '../transport/query.ts';
import { read, type ReadOptions, readOptions, readOptionsSuffix } from './consistency.ts';

/** The maximum number of keys on a page, which is built and sent in one piece. */
export const PAGE_KEYS_MAX = 1000;
const PAGE_KEYS_DEFAULT = 100;
export const LISTING_PARAMETERS = [
  'prefix',
  'after',
  'limit',
  'values',
  'deadlines',
  'consistency',
  'db',
  'shard',
  'slots',
] as const;

/**
 * The reply of `kv.list`: the rows, the store's revision, and whether more keys follow. Each row holds the
 * key, the value or null, the modification revision, the expiry time or 0 if requested, and a collection's
 * type.
 */
type Page = readonly [
  readonly (readonly [string, string | null, number, (number | bigint)?, string?])[],
  number,
  number,
];

/** Any of these parameters marks the request as a listing. */
const OWN_PARAMETER = /(?:^|&)(?:prefix|after|limit|values|deadlines|shard|slots)(?:=|&|$)/;

export function isListing(query: string): boolean {
  return OWN_PARAMETER.test(query);
}

/** Parses the page size, in keys or in elements of a collection. */
export function limitParameter(parameters: ReadonlyMap<string, string>): number {
  return integerParameter(parameters, 'limit', 1, PAGE_KEYS_MAX, PAGE_KEYS_DEFAULT);
}

interface Listing extends ReadOptions {
  readonly prefix: string;
  readonly limit: number;
  readonly values: boolean;
  /** Whether to include the expiry times of the keys that have one. */
  readonly deadlines: boolean;
  readonly slots?: SlotRange | undefined;
}

/** Responds with a listing. Throws `InvalidInput` that names the parameter if the query is invalid. */
export function answerListing(calls: RequestQueue, query: string, response: ServerResponse): void {
  const parameters = parseQuery(query, LISTING_PARAMETERS);
  const listing: Listing = {
    prefix: parameters.get('prefix') ?? '',
    limit: limitParameter(parameters),
    values: booleanParameter(parameters, 'values'),
    deadlines: booleanParameter(parameters, 'deadlines'),
    ...readOptions(parameters),
  };
  if (listing.deadlines && !listing.values) {
    throw new InvalidInput('deadlines', 'true', 'requires values=true');
  }
  const after = parameters.get('after') ?? '';
  const { routing } = calls;
  const { database, prefix } = listing;
  const selection = { database, key: prefix, isPrefix: true, ...parseScope(parameters, database) };
  const problem =
    keyProblem(prefix) ?? keyProblem(after) ?? routing.redirectionOf(routing.slotsOf(selection)?.first);
  if (problem !== undefined) {
    sendProblem(response, problem);
    return;
  }
  const content = listing.deadlines ? 'records' : listing.values ? 'values' : 'keys';
  const args = [listing.prefix, after, String(listing.limit), content];
  read(calls, listing, response, INTERNAL.list, args, (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    // This runs in the same turn as the read, so the page is from the range that is checked here.
    const refusal = routing.refusalOf(selection);
    if (refusal !== undefined) return sendProblem(response, refusal);
    const longValues = new LongValues();
    longValues.send(response, pageBody(reply, { ...listing, slots: routing.rangeOf(selection) }, longValues));
  });
}

function pageBody(reply: Reply, listing: Listing, longValues: LongValues): Record<string, unknown> {
  const [rows, revision, more] = reply as unknown as Page;
  const { slots } = listing;
  const wanted = slots === undefined ? rows : rows.filter(([key]) => containsSlot(slots, keySlot(key)));
  const items = wanted.map(([key, value, modifyRevision, expiresAtMs = 0, type]) => {
    const item: Record<string, unknown> = {};
    setBytes(item, 'key', key);
    item['revision'] = modifyRevision;
    if (listing.values) {
      // The value is null if the key holds a collection, whose elements a listing does not include.
      if (value === null) item['value'] = null;
      else setBytes(item, 'value', longValues.hide(value));
    }
    if (type !== undefined) item['type'] = type;
    if (listing.deadlines && expiresAtMs !== 0) item['expiresAtMs'] = Number(expiresAtMs);
    return item;
  });
  const last = rows.at(-1);
  return {
    revision,
    ...(slots === undefined ? {} : { slots: rangeText(slots) }),
    items,
    ...(more === 1 && last !== undefined ? { next: nextPage(listing, last[0]) } : {}),
  };
}

/** Builds the URL of the next page. Clients can follow it unchanged, even with binary keys. */
function nextPage(listing: Listing, after: string): string {
  return (
    `/v1/kv?prefix=${percentEncode(listing.prefix)}&after=${percentEncode(after)}` +
    `&limit=${listing.limit}${listing.values ? '&values=true' : ''}${listing.deadlines ? '&deadlines=true' : ''}${readOptionsSuffix(listing)}` +
    (listing.slots === undefined ? '' : `&slots=${rangeText(listing.slots)}`)
  );
}
