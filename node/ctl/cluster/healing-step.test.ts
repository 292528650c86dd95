import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healingStep, type Seat } from './healing-step.ts';

const addresses = { host: 'a', peerPort: 1, redisPort: 2, clusterPort: 3, httpPort: 4, adminPort: 5 };
const joined = { id: 'new', cluster: 'ours', ready: true };
const lost: Seat = {
  id: 'old',
  voter: true,
  connected: false,
  addresses,
  isNamed: true,
  occupant: { id: 'new', cluster: undefined, ready: false },
};
const learner: Seat = { ...lost, id: 'new', voter: false, connected: true, occupant: joined };

test('the new replica is added and catches up, then the lost one is removed, then the new one votes', () => {
  assert.deepEqual(healingStep([lost]), { kind: 'add', id: 'new', addresses });
  const occupant = { ...joined, ready: false };
  assert.equal(
    healingStep([
      { ...lost, occupant },
      { ...learner, occupant },
    ]).kind,
    'wait',
  );
  assert.deepEqual(healingStep([learner, { ...lost, occupant: joined }]), { kind: 'remove', id: 'old' });
  assert.deepEqual(healingStep([learner]), { kind: 'promote', id: 'new' });
  assert.deepEqual(healingStep([{ ...learner, voter: true }]), { kind: 'none' });
});

test('a member stays that is silent, has a link, is not named, or whose address a replica with data has', () => {
  for (const change of [
    { occupant: undefined },
    { connected: true },
    { isNamed: false },
    { occupant: joined },
  ])
    assert.equal(healingStep([{ ...lost, ...change }]).kind, 'wait');
});

test('a member stays whose name leads to another member, as when containers swap addresses', () => {
  const other = { ...learner, voter: true, addresses: { ...addresses, host: 'b' } };
  assert.equal(healingStep([{ ...lost, occupant: joined }, other]).kind, 'wait');
});

test('a learner that is not named stays a learner', () => {
  assert.equal(healingStep([{ ...learner, isNamed: false }]).kind, 'none');
});

test('a member stays whose name leads to the empty replica of another address', () => {
  const stopped = { ...lost, id: 'stopped', addresses: { ...addresses, host: 'b' } };
  assert.equal(healingStep([stopped, lost]).kind, 'wait');
});

test('a cluster is not whole while a member answers, but has no link to the leader', () => {
  assert.equal(healingStep([{ ...learner, voter: true, connected: false }]).kind, 'wait');
});
