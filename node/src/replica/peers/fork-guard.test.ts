import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigurationHistory } from '../../paxos/configuration-history.ts';
import { A, B, configuration } from '../../paxos/testing/members.ts';
import { ForkGuard } from './fork-guard.ts';

test('a peer that connects just before a copy applies its first slot as the leader is disconnected then', () => {
  const applier = { applied: 10, epoch: { round: 1, replica: A } };
  const disconnected: number[] = [];
  const guard = new ForkGuard({
    self: A,
    core: { configurations: new ConfigurationHistory([{ from: 2, configuration: configuration([A]) }]) },
    applier,
    identity: { joined: 'cluster' },
    isCopy: true,
    links: { disconnect: (peer) => void disconnected.push(peer) },
  });
  const epoch = { round: 4, replica: B };
  const hello = { applied: 3_000, epoch, configuredFrom: 2_000, isMember: true, forkPoints: [] };
  assert.equal(guard.judge(B, hello), undefined);
  guard.noteHello(B, hello);
  guard.review();
  assert.deepEqual(disconnected, []);
  Object.assign(applier, { applied: 11, epoch: { round: 1_800_000_000, replica: A } });
  guard.review();
  assert.deepEqual(disconnected, [B]);
  assert.match(guard.judge(B, hello) ?? '', /different histories/);
  applier.applied = 9_000;
  assert.deepEqual(guard.position.forkPoints, [{ applied: 11, epoch: applier.epoch }]);
});
