/** A busy follower applies several slots together, but only while no client would notice. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';

const IGNORED = { settle: () => undefined };
const codeOf = (name: string): number => commandByName(name)?.code ?? assert.fail(name);

type Clients = NonNullable<ReturnType<SmallStory['leader']>['replica']>['clients'];

let seed = 1;

/** Skips the seeds that draw an older version or other timing. */
function currentStory(): SmallStory {
  for (; ; seed += 1) {
    const story = new SmallStory(new Random(seed));
    const { timing, version } = story.cluster.options;
    if (version === VERSION && timing === TIMING) return story;
  }
}

/** Counts how often a follower has unapplied slots between two turns, while the leader writes. */
function postponements(attend: (clients: Clients) => void): number {
  const story = currentStory();
  const leader = story.leader();
  const followers = story.cluster.machines.filter((machine) => machine !== leader);
  for (const { process, replica } of followers) process?.run(() => replica && attend(replica.clients));
  story.pass(1_000);
  const lagging = (): number =>
    followers.filter(({ replica }) => (replica?.flowMonitor.queueDepths['unapplied'] ?? 0) > 0).length;
  let count = 0;
  for (let step = 0; step < 500; step += 1) {
    leader.process?.run(() => leader.replica?.clients.write(codeOf('DEL'), ['key'], IGNORED, 1));
    story.pass(1);
    count += lagging();
  }
  story.pass(1_000);
  assert.equal(lagging(), 0);
  return count;
}

test('a follower without clients postpones applying, and catches up by itself', () => {
  assert.ok(postponements(() => undefined) > 20);
});

const SUBSCRIBER = { receive: () => undefined, invalidate: () => undefined, missedMessages: () => undefined };

for (const [client, attend] of Object.entries<(clients: Clients) => void>({
  'a blocked write': (clients) => clients.write(codeOf('BLPOP'), ['list', '0'], IGNORED, 1),
  'a blocked read': (clients) =>
    clients.read(codeOf('XREAD'), ['BLOCK', '0', 'STREAMS', 's', '$'], IGNORED, 1),
  'a subscriber': (clients) => clients.broker.subscribe('channel', 'news', SUBSCRIBER),
  'a recent stale read': (clients) => void clients.readStale(codeOf('GET'), ['key']),
})) {
  test(`a follower with ${client} applies each slot as soon as it is chosen`, () => {
    assert.equal(postponements(attend), 0);
  });
}
