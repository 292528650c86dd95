/**
 * Grows a cluster of real processes from one replica to five and back under load, without losing an
 * acknowledged write.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseReplicaStatus } from '../../node/lib/admin-api/replica-status.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Load } from '../testing/load.ts';
import { CLUSTER_ID, RealOperator } from '../testing/operator.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const CLIENTS = 6;
/** Requests between two changes: a fraction of a second of this load. */
const SOME_REQUESTS = 100;

/** Until the leader has noticed that a link is down, it accepts changes that it should refuse. */
async function missedBy(operator: RealOperator, indexes: readonly number[], id: string): Promise<void> {
  for (const index of indexes) {
    await eventually(`replica ${index} sees that ${id} is gone`, async () => {
      const { members } = parseReplicaStatus(await operator.status(index));
      return members.some((member) => member.id === id && !member.connected);
    });
  }
}

test('a cluster grows from one replica to five and shrinks to another one under load, and loses nothing', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 5);
  const operator = new RealOperator(cluster);
  await operator.found(0);
  const load = new Load(t, cluster, CLIENTS);
  for (const index of [1, 2, 3, 4]) {
    await load.progress(SOME_REQUESTS);
    await operator.add(index);
  }
  await cluster.allReady();
  // Remove the first replica, then the current leader: once directly, and once after a leadership transfer.
  await load.progress(SOME_REQUESTS);
  await operator.remove(0);
  await load.progress(SOME_REQUESTS);
  await operator.remove(await operator.leader());
  await load.progress(SOME_REQUESTS);
  const leading = await operator.leader();
  await operator.insist('POST', '/v1/transfer');
  await operator.remove(leading);
  await load.progress(SOME_REQUESTS);
  const follower = operator.members.find((index) => index !== leading);
  await operator.remove(follower ?? -1);
  await load.progress(SOME_REQUESTS);
  await load.stop();
  t.diagnostic(load.summary);
  assert.equal(operator.members.length, 1);
  await load.assertNothingLost(operator.members);
});

test('requests to change members say why they are refused, and may be repeated', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 3);
  const operator = new RealOperator(cluster);
  const [zero, one, two] = await Promise.all([0, 1, 2].map((index) => operator.status(index)));
  assert.ok(zero && one && two);
  assert.match(zero.unreadyReasons.join(), /it has not joined a cluster/);
  const wrong = await operator.ask(0, 'POST', '/v1/bootstrap', { cluster: CLUSTER_ID, replica: one.id });
  assert.equal(wrong?.status, 409);
  await operator.found(0);
  await operator.found(0);
  const other = await operator.ask(0, 'POST', '/v1/bootstrap', { cluster: 'c2'.repeat(16) });
  assert.equal(
    other?.body['detail'],
    `this replica belongs to cluster ${CLUSTER_ID}, and cannot bootstrap another one`,
  );
  await operator.add(1);
  await operator.add(1);
  await cluster.ready(0, 1);
  // An unknown id, so that the request is harmless if this replica has become the leader.
  const refused = await eventually('a follower names the leader', async () => {
    const follower = (await operator.leader()) === 0 ? 1 : 0;
    const answer = await operator.ask(follower, 'DELETE', `/v1/members/${'f'.repeat(12)}`);
    return answer?.status === 421 ? { follower, answer } : undefined;
  });
  assert.equal(
    (refused.answer.body['leader'] as { id: string }).id,
    refused.follower === 0 ? one.id : zero.id,
  );

  // With one of two voters down, the other is blocked. A dead learner blocks nothing.
  await operator.tell('POST', '/v1/members', { id: two.id, ...cluster.address(2) });
  await cluster.kill(2);
  await missedBy(operator, [0, 1], two.id);
  const early = await operator.tell('POST', `/v1/members/${two.id}/promote`);
  assert.equal(early.status, 409);
  assert.match(String(early.body['detail']), /has not caught up/);
  cluster.restart(2);
  await operator.add(2);
  await cluster.kill(2);
  await missedBy(operator, [0, 1], two.id);
  const risky = await operator.tell('DELETE', `/v1/members/${one.id}`);
  assert.equal(risky.status, 409);
  assert.match(String(risky.body['detail']), /only 1 of 2 voters would be connected/);
  await operator.insist('DELETE', `/v1/members/${two.id}`);
  const again = await operator.tell('DELETE', `/v1/members/${two.id}`);
  assert.deepEqual([again.status, again.body['already']], [200, true]);
  // The replica restarts and learns of its removal.
  cluster.restart(2);
  assert.equal(await cluster.ended(2), 'exit code 4');
  assert.ok(cluster.lines(2).some((line) => /was removed from the cluster/.test(line)));
  const back = await operator.tell('POST', '/v1/members', { id: two.id, ...cluster.address(2) });
  assert.match(String(back.body['detail']), /was removed, and ids are never reused/);
});
