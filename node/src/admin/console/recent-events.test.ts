import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentEvents } from './recent-events.ts';

test('a long message is not cut within a command', () => {
  const events = new RecentEvents(() => 0);
  const reason = `${'word '.repeat(70)}end.`;
  const text = `${reason} Run paxosctl member add 00000000000a demo-1.demo-peers.shop.svc:7379 --promote`;
  events.observe({ kind: 'notice', name: 'stranger', text });
  assert.deepEqual(events.latest, [{ atMs: 0, text: `reports: ${reason} …` }]);
});
