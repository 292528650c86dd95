import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { Kubectl } from '../kubectl.ts';
import { replaceableMember } from './replace.ts';

const kubectl = new Kubectl({ texts: () => [] }, assert.fail);
const CONDITIONS = ['QuorumAvailable', 'MembersSpread'].map((type) => ({ type, status: 'True' }));

/** Asks for a replacement in a cluster whose pod demo-2 is down. */
function ask(pod: string, status: object = {}): string {
  const members = [0, 1, 2].map((ordinal) => ({
    id: `id-${ordinal}`,
    pod: `demo-${ordinal}`,
    role: 'Voter',
    ready: ordinal < 2,
  }));
  const cluster = {
    metadata: { name: 'demo' },
    spec: {},
    status: { members, conditions: CONDITIONS, ...status },
  };
  return replaceableMember(kubectl, cluster as unknown as PaxosCluster, pod);
}

test('replace accepts only a member that the quorum does not need, one at a time', () => {
  assert.equal(ask('demo-2'), 'id-2');
  assert.throws(() => ask('demo-1'), /no quorum of ready voters without demo-1/);
  assert.throws(() => ask('demo-7'), /must be one of demo-0, demo-1, demo-2/);
  assert.throws(() => ask('demo-2', { conditions: [] }), /reports no quorum/);
  assert.throws(
    () => ask('demo-2', { conditions: CONDITIONS.slice(0, 1) }),
    /operator cannot replace members/,
  );
  const replacement = { phase: 'Running', pod: 'demo-2', replicaId: 'former' };
  assert.equal(ask('demo-2', { replacement }), 'former');
  assert.throws(() => ask('demo-1', { replacement }), /demo-2 is being replaced/);
});
