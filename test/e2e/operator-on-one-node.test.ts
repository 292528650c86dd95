/** The two pods of the operator run on different nodes if they can, and otherwise share one. */
import assert from 'node:assert/strict';
import { PRESENT } from './testing/operator.ts';
import { story } from './testing/story.ts';

story(
  'the operator is installed and upgraded on a single node, and spreads when there are more',
  async ({ namespace, nodes, operator }) => {
    const nodesAfter = async (step: string): Promise<number> => {
      await operator.install(PRESENT, { podAnnotations: { 'example.com/step': step } });
      await namespace.must('rollout', 'status', 'deployment/paxoskv-operator');
      return new Set((await operator.ready(2)).map(({ spec }) => spec.nodeName)).size;
    };
    const others = nodes.workers.slice(1);
    for (const name of others) await nodes.cordon(name);
    assert.equal(await nodesAfter('installed'), 1);
    assert.equal(await nodesAfter('upgraded'), 1);
    await nodes.uncordon(others[0] ?? '');
    assert.equal(await nodesAfter('upgraded on two nodes'), 2);
  },
  { workers: 2, operators: 2, installed: false },
);
