import assert from 'node:assert/strict';
import { test } from 'node:test';
import { outvotedBy } from './outvoted.ts';

/** This replica has the digest "a". The peers are numbered from 1, and the first `voters` of them vote. */
function verdict(digests: string, voters: number, isOwnVote: boolean): readonly number[] | undefined {
  const answers = new Map(digests.split('').map((digest, index) => [index + 1, digest]));
  const isQuorum = (peers: ReadonlySet<number>): boolean =>
    2 * [...peers].filter((peer) => peer <= voters).length > voters + Number(isOwnVote);
  return outvotedBy('a', answers, isQuorum)?.replicas;
}

test('a voter is outvoted only by a quorum that agrees on another digest', () => {
  assert.deepEqual(verdict('bb', 2, true), [1, 2]);
  assert.deepEqual(verdict('babb', 4, true), [1, 3, 4]);
  for (const digests of ['', 'aa', 'ab', 'b', 'bc'])
    assert.equal(verdict(digests, 2, true), undefined, digests);
  for (const digests of ['bb', 'bbcc', 'bbaa']) assert.equal(verdict(digests, 4, true), undefined, digests);
});

test('learners do not make a quorum, so neither of two voters is ever outvoted', () => {
  assert.equal(verdict('bbb', 1, true), undefined);
});

test('a sole voter outvotes a learner only if another learner agrees', () => {
  assert.equal(verdict('b', 1, false), undefined);
  assert.deepEqual(verdict('bb', 1, false), [1, 2]);
});
