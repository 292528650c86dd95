/**
 * HTTP requests to the client and admin ports that cover every route, method, parameter and header of a
 * release. Each response is compared with the one that the release returned.
 */
import type { Addresses } from '../../../node/src/paxos/configuration.ts';

interface Request {
  readonly port: 'http' | 'admin';
  /** Method and target. */
  readonly line: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface HttpAnswer {
  readonly status: number;
  /** Only the headers on which programs rely. */
  readonly headers: Readonly<Record<string, string>>;
  /** The fields and their types for JSON, the names for metrics, and otherwise the text itself. */
  readonly body: string | readonly string[];
}

const KV = '/v1/kv';
const JSON_BODY = { 'Content-Type': 'application/json' };
const TXN = JSON.stringify({
  compare: [
    { key: 't', exists: false },
    { key: 'a', revision: 5 },
  ],
  success: [{ put: { key: 't', value: '1', ttl: '3600s' } }],
  failure: [
    { get: { key: 'a' } },
    { put: { key: 't', value: 'AQ==', valueEncoding: 'base64' } },
    { delete: { key: 'none' } },
  ],
});

/** `<id>` stands for the session that was opened last. */
export const HTTP_PROGRAM: readonly Request[] = [
  { port: 'http', line: `PUT ${KV}/a`, body: 'one' },
  { port: 'http', line: `PUT ${KV}/a`, body: 'two' },
  { port: 'http', line: `GET ${KV}/a` },
  { port: 'http', line: `HEAD ${KV}/a` },
  { port: 'http', line: `GET ${KV}/a`, headers: { 'If-None-Match': '"2"' } },
  { port: 'http', line: `GET ${KV}/a?consistency=stale` },
  { port: 'http', line: `PUT ${KV}/a`, headers: { 'If-Match': '"2"' }, body: 'three' },
  { port: 'http', line: `PUT ${KV}/a`, headers: { 'If-Match': '"2"' }, body: 'four' },
  { port: 'http', line: `PUT ${KV}/a`, headers: { 'If-None-Match': '*' }, body: 'four' },
  { port: 'http', line: `PUT ${KV}/a%2Fb%FF?ttl=3600s`, body: 'x' },
  { port: 'http', line: `PUT ${KV}/c?ttl=3600000ms`, body: 'x' },
  { port: 'http', line: `GET ${KV}/none` },
  { port: 'http', line: `DELETE ${KV}/c`, headers: { 'If-Match': '"1"' } },
  { port: 'http', line: `DELETE ${KV}/c` },
  { port: 'http', line: `DELETE ${KV}/c` },
  { port: 'http', line: `PATCH ${KV}/a` },
  { port: 'http', line: `GET ${KV}?prefix=a&limit=1&values=true` },
  { port: 'http', line: `GET ${KV}?after=a&consistency=stale` },
  { port: 'http', line: `GET ${KV}?limit=0` },
  { port: 'http', line: 'POST /v1/txn', body: TXN },
  { port: 'http', line: 'POST /v1/txn', body: TXN },
  { port: 'http', line: 'POST /v1/txn', body: '{' },
  { port: 'http', line: 'POST /v1/sessions' },
  { port: 'http', line: `PUT ${KV}/s`, headers: { 'Idempotency-Key': '<id>/1' }, body: '1' },
  { port: 'http', line: `PUT ${KV}/s`, headers: { 'Idempotency-Key': '<id>/1' }, body: '1' },
  { port: 'http', line: `PUT ${KV}/s`, headers: { 'Idempotency-Key': '<id>/1' }, body: '2' },
  { port: 'http', line: `PUT ${KV}/s`, headers: { 'Idempotency-Key': 'nonsense' }, body: '2' },
  { port: 'http', line: 'DELETE /v1/sessions/<id>' },
  { port: 'http', line: `PUT ${KV}/s`, headers: { 'Idempotency-Key': '<id>/2' }, body: '1' },
  {
    port: 'http',
    line: 'POST /store/set',
    body: '{"key":"g","value":"1"}',
    headers: { 'Content-Type': 'application/json' },
  },
  {
    port: 'http',
    line: 'POST /store/set',
    body: 'key=g&value=2',
    headers: { 'Content-Type': 'application/x-www-form-urlencoded' },
  },
  { port: 'http', line: 'GET /store/set/g/3' },
  { port: 'http', line: 'GET /store/get/g' },
  { port: 'http', line: 'GET /store/get/none' },
  { port: 'http', line: 'GET /store/nop' },
  { port: 'http', line: 'POST /store/nop' },
  { port: 'http', line: 'GET /log/print' },
  { port: 'http', line: 'GET /crash' },
  { port: 'http', line: 'GET /nowhere' },
  { port: 'http', line: 'GET /v1/watch?prefix=&from=1&prev=true' },
  { port: 'admin', line: 'GET /livez' },
  { port: 'admin', line: 'GET /readyz' },
  { port: 'admin', line: 'GET /readyz?verbose' },
  { port: 'admin', line: 'GET /v1/status' },
  { port: 'admin', line: 'GET /v1/digests' },
  { port: 'admin', line: 'GET /v1/log' },
  { port: 'admin', line: 'GET /v1/log-level' },
  { port: 'admin', line: 'PUT /v1/log-level', body: '{"level":"info"}' },
  { port: 'admin', line: 'POST /v1/snapshot' },
  { port: 'admin', line: 'GET /v1/backup' },
  { port: 'admin', line: 'POST /v1/members', body: '{' },
  { port: 'admin', line: 'DELETE /v1/members/000000000001' },
  { port: 'admin', line: 'POST /v1/members/000000000001/promote' },
  { port: 'admin', line: 'POST /v1/transfer', body: '{}' },
  { port: 'admin', line: 'POST /v1/bootstrap', body: '{}' },
  { port: 'admin', line: 'GET /console/' },
  { port: 'admin', line: 'GET /metrics' },
  { port: 'http', line: `PUT ${KV}/d?db=2`, body: 'two' },
  { port: 'http', line: `GET ${KV}/d?db=2` },
  { port: 'http', line: `GET ${KV}/d?db=16` },
  { port: 'http', line: `GET ${KV}?db=2` },
  { port: 'http', line: 'POST /v1/txn?db=2', body: TXN },
  { port: 'http', line: 'GET /v1/watch?prefix=&from=1&db=2' },
  { port: 'http', line: `DELETE ${KV}/d?db=2` },
  { port: 'admin', line: 'GET /v1/settings' },
  {
    port: 'admin',
    line: 'PUT /v1/settings/managed',
    headers: JSON_BODY,
    body: '{"settings":{"db9-maxmemory":"1mb"}}',
  },
  {
    port: 'admin',
    line: 'POST /v1/settings',
    headers: JSON_BODY,
    body: '{"settings":{"db9-maxmemory":null}}',
  },
  {
    port: 'admin',
    line: 'POST /v1/settings',
    headers: JSON_BODY,
    body: '{"settings":{"db9-maxmemory":"2mb"},"force":true}',
  },
  { port: 'admin', line: 'GET /v1/content-checks' },
  { port: 'admin', line: 'POST /v1/content-checks' },
  { port: 'admin', line: 'POST /v1/members/000000000001/trust' },
];

const HEADERS = ['etag', 'allow', 'content-type', 'retry-after', 'paxoskv-revision', 'paxoskv-replayed'];

/** Sends the requests in order. Returns the responses, keyed by number and request. */
export async function runHttpProgram(addresses: Addresses): Promise<Record<string, HttpAnswer>> {
  const answers: Record<string, HttpAnswer> = {};
  let session = '';
  for (const [index, { port, line, headers = {}, body }] of HTTP_PROGRAM.entries()) {
    const [method = '', target = ''] = line.replace('<id>', session).split(' ');
    const { host, httpPort, adminPort } = addresses;
    const response = await fetch(`http://${host}:${port === 'http' ? httpPort : adminPort}${target}`, {
      method,
      headers: Object.entries(headers).map(([name, value]) => [name, value.replace('<id>', session)]),
      redirect: 'manual',
      ...(body === undefined ? {} : { body }),
    });
    const type = response.headers.get('content-type') ?? '';
    const text = type.includes('event-stream') ? await firstEvents(response) : await textOf(response);
    if (line === 'POST /v1/sessions') session = (JSON.parse(text) as { id: string }).id;
    answers[`${index} ${line}`] = {
      status: response.status,
      headers: Object.fromEntries(
        HEADERS.flatMap((name) =>
          response.headers.has(name) && !type.includes('html')
            ? [[name, response.headers.get(name) ?? '']]
            : [],
        ),
      ),
      body: line.includes('backup') ? 'bytes' : told(text, type),
    };
  }
  return answers;
}

async function textOf(response: Response): Promise<string> {
  return Buffer.from(await response.arrayBuffer()).toString('latin1');
}

/** A watch never ends, so this reads only its creation event and the first change. */
async function firstEvents(response: Response): Promise<string> {
  let text = '';
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk as Uint8Array).toString('latin1');
    if (/event: change\ndata: .*\n/.test(text)) break;
  }
  return text;
}

function told(text: string, type: string): HttpAnswer['body'] {
  if (type.includes('json')) return fieldsOf(JSON.parse(text));
  if (type.includes('html')) return 'a page';
  if (type.includes('event-stream')) {
    const events = [...text.matchAll(/event: (\w+)\ndata: (.*)\n/g)].slice(0, 2);
    return events.flatMap(([, event, data]) => fieldsOf(JSON.parse(data ?? ''), event));
  }
  if (!text.startsWith('# HELP')) return text;
  return [...text.matchAll(/^# TYPE (\S+ \S+)$/gm)].map(([, metric]) => metric ?? '').toSorted();
}

/** Entries such as `members.0.id: string`. For a list, only the first element is described. */
export function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.length === 0 ? [`${path}: list`] : fieldsOf(value[0], `${path}.0`);
  if (typeof value !== 'object' || value === null)
    return [`${path}: ${value === null ? 'null' : typeof value}`];
  return Object.entries(value).flatMap(([name, each]) =>
    fieldsOf(each, path === '' ? name : `${path}.${name}`),
  );
}
