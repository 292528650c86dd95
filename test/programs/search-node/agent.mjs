/** A LangGraph agent for the endurance story. Each request runs one thread through an interrupt. */
import assert from 'node:assert/strict';
import { Annotation, Command, interrupt, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { done, serve } from '../node/driver.mjs';

/** The checkpoints expire, so that the size of the data levels off. */
const TTL_MINUTES = 5;

const checkpointer = await RedisSaver.fromUrl(process.env.AGENT_URL, { defaultTTL: TTL_MINUTES });
// The saver recreates its own indexes before every write, which would hide the loss of an index.
const { ft } = checkpointer.client;
await ft.create(
  'threads',
  { '$.thread_id': { type: 'TAG', AS: 'id' } },
  { ON: 'JSON', PREFIX: 'checkpoint:' },
);

const log = Annotation({ reducer: (all, added) => [...all, ...added], default: () => [] });
const graph = new StateGraph(Annotation.Root({ log }))
  .addNode('draft', () => ({ log: ['drafted'] }))
  .addNode('approve', () => ({ log: [interrupt('Send it?')] }))
  .addEdge(START, 'draft')
  .addEdge('draft', 'approve')
  .compile({ checkpointer });

await serve(async (number) => {
  const thread = { configurable: { thread_id: `thread${number}` } };
  await graph.invoke({ log: [number] }, thread);
  const finished = await graph.invoke(new Command({ resume: 'yes' }), thread);
  assert.deepEqual(finished, { log: [number, 'drafted', 'yes'] });
  // The history comes from a search, which must find every checkpoint.
  const steps = await Array.fromAsync(graph.getStateHistory(thread), (state) => state.metadata.step);
  assert.deepEqual(new Set(steps), new Set([-1, 0, 1, 2]));
  assert.equal((await ft.search('threads', `@id:{thread${number}}`)).total, 4);
  done(number);
});
