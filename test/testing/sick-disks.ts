/** Steps that the tests of slow, hung and full disks share. The cluster must run `FAULTY_REPLICA`. */
import assert from 'node:assert/strict';
import { type MemberStatus, parseReplicaStatus } from '../../node/lib/admin-api/replica-status.ts';
import type { Faults } from './faulty-replica.ts';
import { faultsNoticed, setFaults } from './machine-faults.ts';
import { poll } from './poll.ts';
import type { RealCluster } from './real-cluster.ts';
import { RespConnection } from './resp-connection.ts';

export const HUNG: Faults = { slowDiskMs: 3_600_000 };
/** Several attempts at an election on slow disks fit into this time. It only ends a test that has failed. */
const WRITE_MS_MAX = 90_000;

export async function inject(cluster: RealCluster, index: number, faults: Faults): Promise<void> {
  setFaults(cluster, index, faults);
  await faultsNoticed(cluster, index);
}

/** Repeats a write through the replica until it succeeds. */
export async function writeThrough(cluster: RealCluster, index: number, value = 'value'): Promise<void> {
  await poll(
    'SickMinorityIsTolerated: a write succeeds',
    async () => {
      const client = await RespConnection.open(cluster.address(index).redisPort);
      const reply = await client.ask('SET', 'key', value);
      client.close();
      return reply === '+OK\r\n';
    },
    WRITE_MS_MAX,
  );
}

/** Returns what the leader reports about a replica. */
export async function asSeenByLeader(cluster: RealCluster, index: number): Promise<MemberStatus> {
  const { members } = parseReplicaStatus(await cluster.status(await cluster.leader()));
  const { peerPort } = cluster.address(index);
  return members.find(({ addresses }) => addresses.peerPort === peerPort) ?? assert.fail('it is no member');
}

/** Asks the leader to remove a replica, and returns the body of the response. */
export async function requestRemoval(cluster: RealCluster, index: number): Promise<string> {
  const { id } = await asSeenByLeader(cluster, index);
  const { adminPort } = cluster.address(await cluster.leader());
  return await (await fetch(`http://127.0.0.1:${adminPort}/v1/members/${id}`, { method: 'DELETE' })).text();
}
