/**
 * The source of `docs/openapi.yaml`. The routes define their query parameters and limits, and this file adds
 * the descriptions.
 */
import {
  DELETE_PARAMETERS,
  GET_PARAMETERS,
  PUT_PARAMETERS,
} from '../../../node/src/servers/http/keys/kv-routes.ts';
import { LISTING_PARAMETERS, PAGE_KEYS_MAX } from '../../../node/src/servers/http/keys/listing.ts';
import { TXN_PARAMETERS } from '../../../node/src/servers/http/keys/txn-route.ts';
import { WATCH_PARAMETERS, WATCH_PATH } from '../../../node/src/servers/http/watch/watch-route.ts';
import { DATABASES_MAX } from '../../../node/src/kv/limits.ts';
import { PAXOSKV_VERSION } from '../../../node/lib/release.ts';
import { BOOLEAN, DEADLINE, INTEGER, named, object, type Schema, SCHEMAS, TEXT, TTL } from './schemas.ts';

type Content = Readonly<Record<string, { readonly schema: Schema }>>;

interface Reply {
  readonly description: string;
  readonly headers?: Readonly<Record<string, object>>;
  readonly content?: Content;
}

export interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly parameters: readonly object[];
  readonly requestBody?: { readonly required: true; readonly content: Content };
  readonly responses: Readonly<Record<string, Reply>>;
}

const PARAMETERS = {
  key: [TEXT, 'The key, as percent-encoded bytes'],
  db: [{ type: 'integer', minimum: 0, maximum: DATABASES_MAX - 1 }, 'The database; 0 by default'],
  prefix: [TEXT, 'Return only keys with this prefix'],
  after: [TEXT, 'Return only keys that sort after this key'],
  limit: [
    { type: 'integer', minimum: 1, maximum: PAGE_KEYS_MAX },
    'The maximum number of keys or elements per page',
  ],
  values: [BOOLEAN, 'With values'],
  deadlines: [BOOLEAN, 'Include expiry times; requires values=true'],
  consistency: [
    { ...TEXT, enum: ['linearizable', 'stale'] },
    'The read consistency; a stale read does not need a quorum',
  ],
  elements: [BOOLEAN, 'Return a page of the elements of a collection'],
  cursor: [TEXT, 'The position or cursor at which the page of elements starts'],
  ttl: [TTL, 'The TTL of the key'],
  expiresAtMs: [DEADLINE, 'The expiry time of the key; an alternative to ttl'],
  from: [INTEGER, 'The first revision to report'],
  prev: [BOOLEAN, 'Include the previous value in each change'],
  shard: [INTEGER, 'In a sharded cluster, return only the keys of this shard'],
  slots: [TEXT, 'Return only the keys in this range of hash slots, such as 0-8191; an alternative to shard'],
  slot: [INTEGER, 'In a sharded cluster, open the session at the shard of this hash slot'],
  session: [TEXT, 'The id of the session'],
  'If-Match': [TEXT, 'Execute only if the key has this ETag; * matches any existing key'],
  'If-None-Match': [
    TEXT,
    'Execute only if the key does not have this ETag; * requires that the key does not exist',
  ],
  'Idempotency-Key': [
    TEXT,
    'SESSION/SEQUENCE; a request that is retried with the same value is executed only once',
  ],
  'Last-Event-ID': [INTEGER, 'Resume after this revision'],
} as const satisfies Record<string, readonly [Schema, string]>;

function inside(place: 'path' | 'query' | 'header', ...names: (keyof typeof PARAMETERS)[]): object[] {
  return names.map((name) => {
    const [schema, description] = PARAMETERS[name];
    return { name, in: place, required: place === 'path' || undefined, description, schema };
  });
}

const json = (schema: Schema): Content => ({ 'application/json': { schema } });
const problem = (description: string): Reply => ({
  description,
  content: { 'application/problem+json': { schema: named('Problem') } },
});

function operation(
  operationId: string,
  summary: string,
  parameters: readonly object[],
  responses: Operation['responses'],
  content?: Content,
): Operation {
  const body = content === undefined ? {} : { requestBody: { required: true, content } as const };
  const failure = problem(
    'An error. Status 503 means that the request was not executed, and 504 that the write may or may not take effect. In a sharded cluster, 307 redirects to another shard',
  );
  return { operationId, summary, parameters, ...body, responses: { ...responses, default: failure } };
}

const BYTES: Content = { 'application/octet-stream': { schema: { ...TEXT, format: 'binary' } } };
const REVISION = { ETag: { schema: TEXT }, 'PaxosKV-Revision': { schema: INTEGER } };
const ONE_KEY = [...inside('path', 'key'), ...inside('header', 'If-Match', 'If-None-Match')];
const ONCE = inside('header', 'Idempotency-Key');
const ABSENT = { 404: problem('There is no such key') };
const REJECTED = { 412: problem('A precondition failed') };

export const PATHS: Readonly<Record<string, Readonly<Record<string, Operation>>>> = {
  '/v1/kv': {
    get: operation('listKeys', 'List keys in byte order', inside('query', ...LISTING_PARAMETERS), {
      200: { description: 'A page of keys', content: json(named('KeyPage')) },
    }),
  },
  '/v1/kv/{key}': {
    get: operation(
      'getKey',
      'Read a string, or the elements of a collection',
      [...ONE_KEY, ...inside('query', ...GET_PARAMETERS)],
      {
        200: {
          description: 'The value, or a page of elements with elements=true',
          headers: { ...REVISION, 'PaxosKV-Expires-At': { schema: DEADLINE } },
          content: { ...BYTES, ...json(named('CollectionPage')) },
        },
        304: { description: 'Not modified: the ETag matches If-None-Match', headers: REVISION },
        409: problem('The key holds another type'),
        ...ABSENT,
        ...REJECTED,
      },
    ),
    put: operation(
      'putKey',
      'Set a key',
      [...ONE_KEY, ...ONCE, ...inside('query', ...PUT_PARAMETERS)],
      {
        201: { description: 'Created', headers: REVISION },
        204: { description: 'Replaced', headers: REVISION },
        ...REJECTED,
      },
      BYTES,
    ),
    delete: operation(
      'deleteKey',
      'Delete a key',
      [...ONE_KEY, ...ONCE, ...inside('query', ...DELETE_PARAMETERS)],
      {
        204: { description: 'Deleted', headers: REVISION },
        ...ABSENT,
        ...REJECTED,
      },
    ),
  },
  '/v1/query': {
    post: operation(
      'query',
      'Read like GET /v1/kv, with the query in the body, for keys that are too long for a URL',
      [],
      {
        200: {
          description: 'A value, a page of keys or a page of elements',
          content: { ...BYTES, ...json({ type: 'object' }) },
        },
      },
      {
        'application/x-www-form-urlencoded': { schema: object({}, { key: TEXT, prefix: TEXT, after: TEXT }) },
      },
    ),
  },
  '/v1/txn': {
    post: operation(
      'transact',
      'Execute the success operations if all conditions hold, and otherwise the failure operations',
      [...ONCE, ...inside('query', ...TXN_PARAMETERS)],
      {
        200: {
          description: 'The results of the branch that was executed',
          content: json(named('TransactionResult')),
        },
      },
      json(named('Transaction')),
    ),
  },
  [WATCH_PATH]: {
    get: operation(
      'watch',
      'Watch a key or a prefix',
      [...inside('query', ...WATCH_PARAMETERS), ...inside('header', 'Last-Event-ID')],
      {
        200: {
          description:
            'Server-sent events: created, change, bookmark, ended. The data of a change has the schema Change',
          content: { 'text/event-stream': { schema: TEXT } },
        },
        410: problem('The history of this replica does not contain the requested revision'),
      },
    ),
  },
  '/v1/sessions': {
    post: operation('openSession', 'Open a session for Idempotency-Key', inside('query', 'slot'), {
      201: { description: 'Opened', content: json(object({ id: TEXT })) },
    }),
  },
  '/v1/sessions/{session}': {
    delete: operation('endSession', 'Close a session', inside('path', 'session'), {
      204: { description: 'Ended' },
      410: problem('There is no such session'),
    }),
  },
  '/v1/replica': {
    get: operation('getReplica', 'Get the status of this replica', [], {
      200: { description: 'Its status', content: json(named('ReplicaStatus')) },
    }),
  },
};

export const DOCUMENT = {
  openapi: '3.1.0',
  info: {
    title: 'PaxosKV',
    version: PAXOSKV_VERSION,
    description:
      'The /v1 API, which every replica serves on its HTTP port. See docs/reference/http.md and docs/reference/watch.md. /v1/kv?key={key} is the same as /v1/kv/{key}, for keys such as .. that cannot appear in a path.',
    license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
  },
  servers: [{ url: 'http://127.0.0.1:8379' }],
  security: [{}, { password: [] }, { user: [] }],
  paths: PATHS,
  components: {
    securitySchemes: {
      password: { type: 'http', scheme: 'bearer' },
      user: { type: 'http', scheme: 'basic' },
    },
    schemas: SCHEMAS,
  },
};
