import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isConfirmedLeader, newestLeader } from './leader.ts';
import type { Role } from './replica-status.ts';

function newestOf(...claims: readonly (readonly [Role, string])[]): string | undefined {
  return newestLeader(claims, ([role, ballot]) => ({ role, ballot }))?.[1];
}

test('newestLeader() orders the claims by round, and then by replica', () => {
  assert.equal(newestOf(['leader', '9.b'], ['leader', '10.a'], ['candidate', '11.c']), '10.a');
  assert.equal(newestOf(['leader', '9.a'], ['leader', '9.b']), '9.b');
  assert.equal(newestOf(['leader', '9.b'], ['leader', '9.a']), '9.b');
  assert.equal(newestOf(['follower', '9.a']), undefined);
});

test('isConfirmedLeader() requires a majority of distinct voters that have promised no higher ballot', () => {
  const members = ['a', 'b', 'c', 'learner'].map((id) => ({ id, voter: id !== 'learner' }));
  const claim = { id: 'a', role: 'leader', ballot: '9.a', members } as const;
  const own = { id: 'a', leader: 'a', promised: '9.a' };
  const follower = { ...own, id: 'b' };
  assert.equal(isConfirmedLeader(claim, [own, follower]), true);
  assert.equal(isConfirmedLeader({ ...claim, role: 'follower' }, [own, follower]), false);
  const others = [
    own,
    { ...own, id: 'learner' },
    { ...follower, promised: '10.c' },
    { ...follower, leader: 'c' },
  ];
  for (const other of others) assert.equal(isConfirmedLeader(claim, [own, other]), false);
});
