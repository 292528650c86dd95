/** Compares random searches with those of the server in `PAXOSKV_TEST_REDIS_MODULES`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RespReader, type ValueBuilder } from '../../node/lib/redis/resp-reader.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { Caller } from '../../node/src/kv/testing/caller.ts';
import { startRedisProgram } from '../../node/src/servers/resp/testing/redis-server.ts';
import { encodeReply } from '../../node/src/servers/resp/wire/encoder.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { type SearchCase, searchCases } from '../testing/searches.arbitrary.ts';

const PROGRAM = process.env['PAXOSKV_TEST_REDIS_MODULES'];
const RUNS = { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 50) };

/** Redis computes distances in single precision. */
const DISTANCE_ERROR_MAX = 1e-4;

type Value = string | null | Value[] | Fields;
interface Fields {
  [name: string]: Value;
}

const VALUES: ValueBuilder<Value> = {
  nil: null,
  scalar: (_type, text) => text,
  aggregate: (type, items) => (type === 'map' ? fieldsOf(items) : items),
};

function fieldsOf(value: Value | undefined): Fields {
  if (!Array.isArray(value)) return value as Fields;
  const fields: Fields = {};
  for (let at = 0; at < value.length; at += 2) fields[value[at] as string] = value[at + 1] as Value;
  return fields;
}

function decode(raw: string | undefined): Value {
  assert(raw !== undefined && !raw.startsWith('-'), raw ?? 'Redis has closed the connection');
  return new RespReader(VALUES).read({ buffer: Buffer.from(raw, 'latin1'), at: 0 }) as Value;
}

/** Gives a reply in RESP2 the shape of one in RESP3. */
function envelopeOf(reply: Value): Fields {
  if (!Array.isArray(reply)) return reply as Fields;
  const [total = null, ...items] = reply;
  const results = items.flatMap((id, at) => {
    const next = items[at + 1];
    return Array.isArray(id) ? [] : { id, ...(Array.isArray(next) && { extra_attributes: fieldsOf(next) }) };
  });
  return { total_results: total, results };
}

/** The order of ties may differ, so the order of the results is compared by their sort values. */
function comparable(reply: Value, sortBy: string | undefined): { exact: object; distances: number[] } {
  const { results, ...envelope } = envelopeOf(reply);
  const documents = new Map<unknown, unknown>();
  const order: unknown[] = [];
  const distances: number[] = [];
  for (const { extra_attributes: content, ...result } of results as Fields[]) {
    const { d: distance, ...fields } = (content ?? {}) as Fields;
    // Redis may return the folded text of a sortable field.
    if (typeof fields['s'] === 'string') fields['s'] = fields['s'].toLowerCase();
    // A deletion reorders the members of an object in Redis.
    if (typeof fields['$'] === 'string') fields['$'] = JSON.parse(fields['$']) as Value;
    documents.set(result['id'], { ...result, fields: content && fields });
    if (sortBy !== undefined) order.push(fields[sortBy]);
    if (distance !== undefined) distances.push(Number(distance));
  }
  if (sortBy !== 'd') distances.sort((one, other) => one - other);
  return { exact: { envelope, documents, order, distances: distances.length }, distances };
}

async function compare(
  redis: RespConnection,
  { definition, rounds }: SearchCase,
  protocol: 2 | 3,
): Promise<void> {
  const caller = new Caller();
  const askBoth = async ([name = '', ...args]: readonly string[]): Promise<(string | undefined)[]> => [
    encodeReply(caller.words(name, ...args), protocol),
    await redis.ask(name, ...args),
  ];
  await redis.pipeline([['FLUSHALL'], ['HELLO', String(protocol)]]);
  assert.deepEqual(await askBoth(['FT.CREATE', 'idx', ...definition]), ['+OK\r\n', '+OK\r\n']);
  const [ourInfo, theirInfo] = (await askBoth(['FT.INFO', 'idx'])).map((raw) => fieldsOf(decode(raw)));
  for (const name of ['index_name', 'index_definition', 'attributes', 'stopwords_list'])
    assert.deepEqual(ourInfo?.[name], theirInfo?.[name]);
  for (const { writes, searches } of rounds) {
    for (const write of writes) await askBoth(write);
    for (const search of searches) {
      const sortBy = search.includes('SORTBY') ? search[search.indexOf('SORTBY') + 1] : undefined;
      const replies = await askBoth(['FT.SEARCH', 'idx', ...search]);
      // Redis refuses some valid unions, such as `@g:{x} | @t:y` in dialect 1.
      if (replies[1]?.startsWith('-Syntax error') === true && search[0]?.includes(' | ') === true) continue;
      const [ours, theirs] = replies.map((raw) => comparable(decode(raw), sortBy));
      assert.deepEqual(ours?.exact, theirs?.exact);
      for (const [at, distance] of ours?.distances.entries() ?? [])
        assert(Math.abs(distance - Number(theirs?.distances[at])) < DISTANCE_ERROR_MAX, replies.join('\n'));
    }
  }
}

const skip = PROGRAM === undefined && 'PAXOSKV_TEST_REDIS_MODULES names no Redis with JSON and search';

for (const keys of ['hashes', 'documents']) {
  for (const dialect of [1, 2]) {
    test(`random searches of ${keys} in dialect ${dialect} find what Redis finds`, { skip }, async (t) => {
      const redis = await RespConnection.open(await startRedisProgram(t, PROGRAM as string));
      t.after(() => redis.close());
      const cases = searchCases(keys === 'documents', dialect);
      await fc.assert(
        fc.property(cases, fc.constantFrom(2, 3), (each, protocol) => compare(redis, each, protocol)),
        RUNS,
      );
    });
  }
}
