/** LangGraph's savers and store. */
import assert from 'node:assert/strict';
import { Annotation, Command, interrupt, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { ShallowRedisSaver } from '@langchain/langgraph-checkpoint-redis/shallow';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { DIMENSIONS, embeddings, url } from './search-support.mjs';

const FINISHED = { log: ['héllo', 'drafted', 'yes'] };
const log = Annotation({ reducer: (all, added) => [...all, ...added], default: () => [] });
const builder = new StateGraph(Annotation.Root({ log }))
  .addNode('draft', () => ({ log: ['drafted'] }))
  .addNode('approve', () => ({ log: [interrupt('Send it?')] }))
  .addEdge(START, 'draft')
  .addEdge('draft', 'approve');

for (const { Saver, steps } of [
  { Saver: RedisSaver, steps: [2, 1, 0, -1] },
  { Saver: ShallowRedisSaver, steps: [2] },
]) {
  const checkpointer = await Saver.fromUrl(url, { defaultTTL: 60, refreshOnRead: true });
  const graph = builder.compile({ checkpointer });
  const threads = [1, 10].map((number) => ({ configurable: { thread_id: `${Saver.name}-${number}` } }));
  for (const thread of threads) {
    await graph.invoke({ log: ['héllo'] }, thread);
    assert.deepEqual((await graph.getState(thread)).next, ['approve']);
    assert.deepEqual(await graph.invoke(new Command({ resume: 'yes' }), thread), FINISHED);
    assert.deepEqual(
      await Array.fromAsync(graph.getStateHistory(thread), (state) => state.metadata.step),
      steps,
    );
  }
  const last = checkpointer.list(threads[0], { filter: { source: 'loop', step: 2 } });
  assert.deepEqual(await Array.fromAsync(last, ({ metadata }) => metadata.step), [2]);
  await checkpointer.deleteThread(threads[0].configurable.thread_id);
  assert.deepEqual((await graph.getState(threads[0])).values, {});
  assert.deepEqual((await graph.getState(threads[1])).values, FINISHED);
  await checkpointer.end();
}

const store = await RedisStore.fromConnString(url, {
  index: { dims: DIMENSIONS, embed: embeddings, fields: ['text'] },
});
const keysOf = async (...search) => (await store.search(...search)).map(({ key }) => key);
// The store finds the item to replace with a text query, which must tell these namespaces apart.
const users = ['u-2', 'u1', 'u10'];
for (const text of ['coffee', 'tea'])
  for (const user of users) await store.put(['users', user], 'drink', { text, user });
for (const user of users)
  assert.deepEqual((await store.get(['users', user], 'drink')).value, { text: 'tea', user });
await store.delete(['users', 'u1'], 'drink');
assert.deepEqual(await store.listNamespaces({ prefix: ['users'] }), [
  ['users', 'u-2'],
  ['users', 'u10'],
]);
for (const [key, text] of Object.entries({ pets: 'a cat and a dog', pet: 'a cat', trip: 'a train' }))
  await store.put(['notes', 'ann'], key, { text });
assert.deepEqual(await keysOf(['notes'], { filter: { text: 'a train' } }), ['trip']);
assert.deepEqual(await keysOf(['notes', 'ann'], { query: 'cat', limit: 2 }), ['pet', 'pets']);
await store.close();
