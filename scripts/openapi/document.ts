/**
 * The source of `docs/openapi.yaml`. The routes say which query parameters they take, and their limits; this
 * file says what they mean.
 */
import { DELETE_PARAMETERS, GET_PARAMETERS, PUT_PARAMETERS } from '../../node/src/http/keys/kv-routes.ts';
import { LISTING_PARAMETERS, PAGE_KEYS_MAX } from '../../node/src/http/keys/listing.ts';
import { TXN_PARAMETERS } from '../../node/src/http/keys/txn-route.ts';
import { WATCH_PARAMETERS, WATCH_PATH } from '../../node/src/http/watch/watch-route.ts';
import { DATABASES_MAX } from '../../node/src/kv/limits.ts';
import { PAXOSKV_VERSION } from '../../node/src/release.ts';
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
  prefix: [TEXT, 'Only keys that begin with it'],
  after: [TEXT, 'Only keys after this one'],
  limit: [{ type: 'integer', minimum: 1, maximum: PAGE_KEYS_MAX }, 'Keys or elements on a page'],
  values: [BOOLEAN, 'With values'],
  deadlines: [BOOLEAN, 'With deadlines; needs values'],
  consistency: [{ ...TEXT, enum: ['linearizable', 'stale'] }, 'A stale read needs no quorum'],
  elements: [BOOLEAN, 'Reads a page of a collection'],
  cursor: [TEXT, 'Where the page of elements begins'],
  ttl: [TTL, 'When the key expires'],
  expiresAtMs: [DEADLINE, 'In place of ttl'],
  from: [INTEGER, 'The first revision to report'],
  prev: [BOOLEAN, 'With previous values'],
  session: [TEXT, 'The id of the session'],
  'If-Match': [TEXT, 'Only if the key has this ETag; * for any'],
  'If-None-Match': [TEXT, 'Only if the key does not have this ETag; * for a key that does not exist'],
  'Idempotency-Key': [TEXT, 'SESSION/SEQUENCE: a repeated request is executed once'],
  'Last-Event-ID': [INTEGER, 'Resumes after this revision'],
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
  const failure = problem('An error. 503: the request was not executed. 504: it may have been');
  return { operationId, summary, parameters, ...body, responses: { ...responses, default: failure } };
}

const BYTES: Content = { 'application/octet-stream': { schema: { ...TEXT, format: 'binary' } } };
const REVISION = { ETag: { schema: TEXT }, 'PaxosKV-Revision': { schema: INTEGER } };
const ONE_KEY = [...inside('path', 'key'), ...inside('header', 'If-Match', 'If-None-Match')];
const ONCE = inside('header', 'Idempotency-Key');
const ABSENT = { 404: problem('There is no such key') };
const REJECTED = { 412: problem('A condition does not hold') };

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
          description: 'The value; with elements=true a page of elements',
          headers: { ...REVISION, 'PaxosKV-Expires-At': { schema: DEADLINE } },
          content: { ...BYTES, ...json(named('CollectionPage')) },
        },
        304: { description: 'The string has the ETag in If-None-Match', headers: REVISION },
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
  '/v1/txn': {
    post: operation(
      'transact',
      'Execute success if all conditions hold, else failure',
      [...ONCE, ...inside('query', ...TXN_PARAMETERS)],
      { 200: { description: 'The results of either branch', content: json(named('TransactionResult')) } },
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
        410: problem('The replica does not have the changes from this revision on'),
      },
    ),
  },
  '/v1/sessions': {
    post: operation('openSession', 'Open a session for Idempotency-Key', [], {
      201: { description: 'Opened', content: json(object({ id: TEXT })) },
    }),
  },
  '/v1/sessions/{session}': {
    delete: operation('endSession', 'End a session', inside('path', 'session'), {
      204: { description: 'Ended' },
      410: problem('There is no such session'),
    }),
  },
  '/v1/replica': {
    get: operation('getReplica', 'Ask this replica about itself', [], {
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
      'The routes below /v1 of the HTTP port of any replica; docs/develop/http.md and docs/develop/watch.md explain them. /v1/kv?key={key} is the same as /v1/kv/{key}, for keys such as .. that a path cannot hold.',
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
