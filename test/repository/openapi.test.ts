/** docs/openapi.yaml describes what a server does. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { runHttpServer } from '../../node/src/servers/http/testing/running-server.ts';
import { commandByName } from '../../node/src/kv/execution/registry.ts';
import { shippedSources } from '../../scripts/dist.ts';
import { PATHS } from '../../scripts/generate/openapi/document.ts';
import { named, type Schema, SCHEMAS } from '../../scripts/generate/openapi/schemas.ts';

/** Stricter than JSON Schema: a field that the schema does not describe is a fault. */
function assertFits(value: unknown, schema: Schema | undefined, where: string): void {
  assert.ok(schema !== undefined, `${where} is not described`);
  if (schema.$ref !== undefined) return assertFits(value, SCHEMAS[path.basename(schema.$ref)], where);
  const type = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
  const hasType = [schema.type]
    .flat()
    .some((each) => (each === 'integer' ? Number.isInteger(value) : each === type));
  assert.ok(hasType && (schema.enum?.includes(value) ?? true), `${where} is ${JSON.stringify(value)}`);
  if (typeof value !== 'object' || value === null) return;
  for (const name of schema.required ?? []) assert.ok(name in value, `${where} lacks ${name}`);
  for (const [name, member] of Object.entries(value))
    assertFits(member, schema.items ?? schema.properties?.[name], `${where}.${name}`);
}

test('the OpenAPI document has each route below /v1, with the methods that the route allows', async (t) => {
  const { url } = await runHttpServer(t);
  const routes = [...shippedSources()]
    .filter(([file]) => file.startsWith('src/servers/http/'))
    .flatMap(([, text]) => [...text.matchAll(/\.(?:route|use)\('(\/v1[^']*)'/g)]);
  assert.ok(routes.length > 0);
  for (const [, route = ''] of routes) assert.ok(route.replace(/:(\w+)/, '{$1}') in PATHS, route);
  for (const [route, operations] of Object.entries(PATHS)) {
    const { headers } = await fetch(url(route), { method: 'PATCH' });
    assert.equal(
      headers.get('Allow')?.replace(', HEAD', ''),
      Object.keys(operations).join(', ').toUpperCase(),
    );
  }
});

const COMMANDS = [
  'RPUSH l \u00ff',
  'SADD s m',
  'ZADD z inf a 1.5 b',
  'HSET h f v',
  'HEXPIRE h 60 FIELDS 1 f',
  'XADD x 1 f v',
  'XGROUP CREATE x g 0',
  'XREADGROUP GROUP g c STREAMS x >',
];
const TRANSACTION = {
  compare: [{ key: 'a', exists: true }],
  success: [
    { put: { key: 'b', value: '/w==', valueEncoding: 'base64', ttl: '9s' } },
    ...['b', 'l', 'none'].map((key) => ({ get: { key } })),
    { delete: { key: 'b' } },
  ],
};
const STALE_TAG = { headers: { 'If-Match': '"1"' } };
const REQUESTS: readonly (readonly [line: string, init?: RequestInit])[] = [
  ['PUT /v1/kv/a'],
  ['PUT /v1/kv/a?ttl=60s', { body: 'value' }],
  ['PUT /v1/kv/a?ttl=never'],
  ...['GET', 'PUT', 'DELETE'].map((method) => [`${method} /v1/kv/a`, STALE_TAG] as const),
  ['GET /v1/kv/a', { headers: { 'If-None-Match': '*' } }],
  ...['a', 'l', 'none'].map((key) => [`GET /v1/kv/${key}`] as const),
  ...['l', 's', 'z', 'h', 'x'].map((key) => [`GET /v1/kv/${key}?elements=true`] as const),
  ['GET /v1/kv?values=true&deadlines=true&limit=2'],
  ['POST /v1/query', { body: 'key=a' }],
  ['POST /v1/txn', { body: JSON.stringify(TRANSACTION) }],
  ['DELETE /v1/kv/a'],
  ['DELETE /v1/kv/a'],
  ['GET /v1/watch?prefix=&from=1&prev=true'],
  ['GET /v1/watch?key=a&from=1000'],
  ['GET /v1/replica'],
  ['POST /v1/sessions'],
  ['DELETE LOCATION'],
  ['DELETE LOCATION'],
];

async function assertChangesFit(response: Response): Promise<void> {
  let text = '';
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString();
    if (/"delete","key":"a".*\n/.test(text)) break;
  }
  const changes = text.match(/(?<=event: change\ndata: ).*/g) ?? assert.fail(text);
  for (const data of changes) assertFits(JSON.parse(data), named('Change'), 'change');
}

test('a server gives each response that it lists, with the fields that it describes', async (t) => {
  const { url, replica } = await runHttpServer(t);
  for (const [name = '', ...args] of COMMANDS.map((line) => line.split(' '))) {
    replica.store.executor.execute(commandByName(name)?.code ?? 0, args, { nowMs: replica.nowMs, random: 0 });
  }
  assertFits(TRANSACTION, named('Transaction'), 'transaction');
  const operations = Object.values(PATHS).flatMap((methods) => Object.values(methods));
  const unseen = new Set(
    operations.flatMap(({ operationId, responses }) =>
      Object.keys(responses).map((status) => `${operationId} ${status}`),
    ),
  );
  let location = '';
  for (const [line, init] of REQUESTS) {
    const [method = '', target = ''] = line.replace('LOCATION', location).split(' ');
    const route = Object.keys(PATHS).find((each) =>
      new RegExp(`^${each.replace(/\{\w+\}/, '\\w+')}(?:\\?|$)`).test(target),
    );
    const { operationId, responses } = PATHS[route ?? '']?.[method.toLowerCase()] ?? assert.fail(line);
    const response = await fetch(url(target), { ...init, method });
    location = response.headers.get('Location') ?? location;
    unseen.delete(`${operationId} ${response.status}`);
    const { content } = responses[response.status] ?? responses['default'] ?? {};
    const [type = ''] = response.headers.get('Content-Type')?.split(';') ?? [];
    assert.ok(content === undefined ? type === '' : type in content, `${line}: ${response.status} ${type}`);
    if (type.endsWith('json')) assertFits(await response.json(), content?.[type]?.schema, line);
    if (type === 'text/event-stream') await assertChangesFit(response);
  }
  assert.deepEqual(
    [...unseen].filter((name) => !name.endsWith('default')),
    [],
  );
});
