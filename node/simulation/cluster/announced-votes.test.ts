import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';

const WRITES = 8;
const codeOf = (name: string) => commandByName(name)?.code ?? assert.fail(name);

test('a read that waits for slots of a replaced leader gets its answer from the next one', () => {
  const options = { version: VERSION, alpha: 16, lease: true, timing: TIMING, batchEagerBytes: 1 };
  const story = new SmallStory(new Random(1), { ...options, unwrittenBytesMax: 2 ** 20 });
  const leader = story.leader();
  const followers = story.cluster.machines.filter((machine) => machine !== leader);
  assert.equal(story.ask(leader, 'INCR', 'k'), 1);

  // The leader proposes each forwarded write in a slot of its own, and announces its votes to nobody.
  for (const { place } of followers) story.network.cut(leader.place, place);
  for (let token = 1; token <= WRITES; token += 1) {
    followers[0]?.replica?.clients.write(codeOf('INCR'), ['other'], { settle: () => {} }, token);
    story.pass(25);
  }
  const readIndex = leader.replica?.core.leadership?.readIndex ?? 0;
  const answers: unknown[] = [];
  leader.replica?.clients.read(codeOf('GET'), ['k'], { settle: (_, got) => answers.push(got) }, 1);
  story.pass(10);

  for (const { place } of followers) story.network.reset(leader.place, place, 'soon');
  story.passUntil(() => story.cluster.leader !== leader, 2_000, 10);
  for (const { place } of followers) story.network.mend(leader.place, place);
  story.passUntil(() => answers.length > 0, 5_000, 10);
  assert.ok(story.cluster.chosen.last < readIndex, 'the next leader needs fewer slots');
  assert.deepEqual(answers, ['1']);
});
