import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerMessage } from '../../codec/peer-message.ts';
import { PeerQueries } from './peer-queries.ts';

/** Replica 2 is connected, and the link to replica 3 takes no frames. */
function setUp() {
  const core = { pausableMs: 0 };
  const sent: PeerMessage[] = [];
  const send = (peer: number, message: PeerMessage): boolean => peer === 2 && sent.push(message) > 0;
  const queries = new PeerQueries(core, { send }, new Set([2, 3]));
  const answers: (readonly string[] | undefined)[] = [];
  const ask = (peer: number): void => queries.ask(peer, ['q'], (answer) => answers.push(answer));
  return { core, sent, queries, answers, ask };
}

test('a query ends once, with the answer of the peer that was asked', () => {
  const { queries, answers, ask } = setUp();
  ask(2);
  queries.receive(3, { kind: 'answer', id: 1, words: ['other'] });
  queries.receive(2, { kind: 'answer', id: 1, words: ['first'] });
  queries.receive(2, { kind: 'answer', id: 1, words: ['second'] });
  queries.close();
  assert.deepEqual(answers, [['first']]);
});

test('a query ends without an answer after a second, and a late answer is ignored', () => {
  const { core, queries, answers, ask } = setUp();
  ask(2);
  core.pausableMs = 999;
  queries.tick();
  assert.equal(answers.length, 0);
  core.pausableMs = 1000;
  queries.tick();
  queries.receive(2, { kind: 'answer', id: 1, words: ['late'] });
  assert.deepEqual(answers, [undefined]);
});

test('a query ends at once if it cannot be sent, its link goes down, or the replica stops', () => {
  const { queries, answers, ask } = setUp();
  ask(3);
  ask(2);
  queries.linkDown(3);
  assert.equal(answers.length, 1);
  queries.linkDown(2);
  assert.equal(answers.length, 2);
  ask(2);
  queries.close();
  ask(2);
  assert.deepEqual(answers, [undefined, undefined, undefined, undefined]);
});
