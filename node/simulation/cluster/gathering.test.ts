import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import type { Outcome } from '../../src/replica/replica-api.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';

const CLIENTS = 10;
const WRITES = 2_000;

test('clients that wait for each reply share one round, and the last ones are answered too', () => {
  const story = new SmallStory(new Random(1), {
    version: VERSION,
    timing: TIMING,
    segmentBytes: 2 ** 20,
    batchEagerBytes: 2 ** 16,
    dataQuotaBytes: undefined,
  });
  const { process, replica } = story.leader();
  assert(process !== undefined && replica !== undefined);
  for (const { disk } of story.cluster.machines) {
    disk.calm();
    disk.syncDelayMs = 5;
  }
  const { code } = commandByName('INCR') ?? assert.fail();
  const replies: Outcome[] = [];
  const write = (): void => replica.clients.write(code, ['counter'], { settle }, 1);
  const settle = (_: number, outcome: Outcome): void => {
    if (replies.push(outcome) + CLIENTS <= WRITES) process.after(0.5, write);
  };
  const firstSlot = replica.core.chosen;
  for (let client = 0; client < CLIENTS; client += 1) process.after(client, write);
  for (let seconds = 0; seconds < 60 && replies.length < WRITES; seconds += 1) story.pass(1_000);
  assert.equal(Number(replies.at(-1)), WRITES);
  const writesPerSlot = WRITES / (replica.core.chosen - firstSlot);
  assert.ok(writesPerSlot > 0.7 * CLIENTS, `${writesPerSlot} writes shared a slot`);
});
