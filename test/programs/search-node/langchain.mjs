/** LangChain's two vector stores. */
import assert from 'node:assert/strict';
import { FluentRedisVectorStore, Num, RedisVectorStore, Tag } from '@langchain/redis';
import { createClient } from 'redis';
import { embeddings, url } from './search-support.mjs';

const redisClient = await createClient({ url }).connect();
const documents = [
  { pageContent: 'a cat and a dog', metadata: { owner: 'bob', year: 2020 } },
  { pageContent: 'a cat', metadata: { owner: 'ann', year: 2021 } },
  { pageContent: 'a train', metadata: { owner: 'cyd van dam', year: 2022 } },
];
const customSchema = [
  { name: 'owner', type: 'tag' },
  { name: 'year', type: 'numeric' },
];

for (const { store, filter } of [
  { store: new RedisVectorStore(embeddings, { redisClient, indexName: 'plain' }), filter: ['van', 'von'] },
  {
    store: new FluentRedisVectorStore(embeddings, { redisClient, indexName: 'fluent', customSchema }),
    filter: Tag('owner').ne('ann').and(Num('year').gt(2020)),
  },
]) {
  const texts = async (...search) =>
    (await store.similaritySearch(...search)).map(({ pageContent }) => pageContent);
  // The plain store numbers its keys with the count in FT.INFO.
  for (const document of documents) await store.addDocuments([document]);
  assert.deepEqual(await texts('cat', 2), ['a cat', 'a cat and a dog']);
  const [[nearest, distance]] = await store.similaritySearchWithScore('dog', 1);
  assert.deepEqual([nearest.metadata, distance.toFixed(2)], [documents[0].metadata, '0.29']);
  assert.deepEqual(await texts('cat', 2, filter), ['a train']);
  await store.delete({ deleteAll: true });
  assert.equal(await redisClient.dbSize(), 0);
}
await redisClient.quit();
