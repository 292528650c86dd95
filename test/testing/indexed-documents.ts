/** JSON documents with an index that has every type of field, and the answers that a server must give. */
import assert from 'node:assert/strict';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { call, LATER_MS } from './redis-contents.ts';
import type { ReplyValue, RespConnection } from './resp-connection.ts';

/** A build needs several steps for so many. */
export const NOTES = 300;

const CREATE = [
  'FT.CREATE notes ON JSON PREFIX 2 note: \xff"\' SCORE 0.5 STOPWORDS 2 of the SCHEMA',
  '$.tag AS tag TAG SEPARATOR ; CASESENSITIVE $.kind AS kind TAG $.number AS number NUMERIC SORTABLE',
  '$.text AS text TEXT WEIGHT 2 NOSTEM SORTABLE',
  '$.vector AS vector VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 M 8',
].flatMap((part) => part.split(' '));

/** `JSON.parse` would change the first, and the second is stored in pieces. */
const OTHERS = {
  exact: '{"2":1.0,"1":9007199254740993,"\xc3\xa9":[null,"\\n"]}',
  large: JSON.stringify(Array.from({ length: 30_000 }, (_, at) => at)),
};

/** Sends commands whose words are separated by spaces. None may fail. Returns the last reply. */
export async function run(
  connection: RespConnection,
  ...lines: readonly string[]
): Promise<ReplyValue | undefined> {
  const replies = await Promise.all(lines.map((line) => call(connection, ...line.split(' '))));
  assert.ifError(replies.find((reply) => reply instanceof Error));
  return replies.at(-1);
}

function noteOf(number: number): string {
  return JSON.stringify({
    tag: `All;T${number % 100}`,
    number,
    text: `running,w${number}`,
    vector: [number, 0],
  });
}

/** The index is created first, so it is complete at once. */
export async function writeDocuments(connection: RespConnection): Promise<void> {
  assert.equal(await call(connection, ...CREATE), 'OK');
  await run(
    connection,
    ...Array.from({ length: NOTES }, (_, number) => `JSON.SET note:${number} $ ${noteOf(number)}`),
    ...Object.entries(OTHERS).map(([key, text]) => `JSON.SET ${key} $ ${text}`),
    'JSON.SET note:wrong $ {"number":"one"}',
    `PEXPIREAT note:7 ${LATER_MS}`,
  );
}

export async function assertDocuments(connection: RespConnection): Promise<void> {
  for (const [key, text] of Object.entries(OTHERS))
    assert.equal(await run(connection, `JSON.GET ${key}`), text);
  for (let number = 0; number < NOTES; number += 7)
    assert.equal(await run(connection, `JSON.GET note:${number}`), noteOf(number));
  assert.equal(await run(connection, 'PEXPIRETIME note:7'), LATER_MS);
}

export async function indexProperty(
  connection: RespConnection,
  name: string,
): Promise<ReplyValue | undefined> {
  const info = (await run(connection, 'FT.INFO notes')) as ReplyValue[];
  return info[info.indexOf(name) + 1];
}

/** Waits for the end of a build, and checks the documents and their index. */
export async function assertSearchable(connection: RespConnection): Promise<void> {
  await assertDocuments(connection);
  await eventually('the index is built', async () => (await indexProperty(connection, 'indexing')) === 0);
  const options = ['NOCONTENT', 'SORTBY', 'number', 'PARAMS', '2', 'origin', '\0'.repeat(8), 'DIALECT', '2'];
  for (const [query, numbers] of Object.entries({
    '@tag:{T7}': [7, 107, 207],
    '@tag:{t7}': [],
    '@number:[298 +inf]': [298, 299],
    'running w42': [42],
    '@text:run': [],
    '*=>[KNN 2 @vector $origin]': [0, 1],
  })) {
    const found = await call(connection, 'FT.SEARCH', 'notes', query, ...options);
    assert.deepEqual([query, found], [query, [numbers.length, ...numbers.map((number) => `note:${number}`)]]);
  }
}

/** Makes the index count a second failure for the one wrong document, which a new build would not find. */
export async function markIndex(connection: RespConnection): Promise<void> {
  await run(connection, 'JSON.SET note:wrong $.number "two"');
}

export async function assertNotRebuilt(connection: RespConnection): Promise<void> {
  assert.equal(await indexProperty(connection, 'indexing'), 0);
  assert.equal(await indexProperty(connection, 'hash_indexing_failures'), 2);
  await assertSearchable(connection);
}
