import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { Caller } from '../../testing/caller.ts';

/** The stream `s` with entries from 1-0 on, all of which are pending in the groups from `g0` on. */
function withPending(entries: number, groups: number): Caller {
  const client = new Caller();
  for (let id = 1; id <= entries; id += 1) client.call(`XADD s ${id} f v`);
  for (let group = 0; group < groups; group += 1) {
    client.call(`XGROUP CREATE s g${group} 0`);
    client.call(`XREADGROUP GROUP g${group} a STREAMS s >`);
  }
  return client;
}

function idsOf(client: Caller, key = 's'): number[] {
  return (client.call(`XRANGE ${key} - +`) as [string][]).map(([id]) => Number.parseInt(id, 10));
}

function errorOf(reply: Reply): string {
  assert(reply instanceof ErrorReply);
  return reply.message;
}

function workOf(line: string, groups: number, entries = 2): number {
  const client = withPending(entries, groups);
  client.store.work.restartCount();
  client.call(line);
  return client.store.work.counted;
}

const WITH_GROUPS = [
  'XDELEX s DELREF IDS 2 1 2',
  'XDELEX s ACKED IDS 2 1 2',
  'XACKDEL s g0 DELREF IDS 2 1 2',
  'XACKDEL s g0 ACKED IDS 2 1 2',
  'XTRIM s MAXLEN 0 DELREF',
  'XTRIM s MINID 3 ACKED',
  'XADD s DELREF MAXLEN 1 * f v',
  'XADD s ACKED MAXLEN 1 * f v',
];

describe('deletion policies', () => {
  it('ACKED deletes an entry when the last group acknowledges it', () => {
    const client = withPending(1, 2);
    assert.deepEqual(client.call('XACKDEL s g0 ACKED IDS 2 1 1'), [2, -1]);
    assert.deepEqual(client.call('XDELEX s ACKED IDS 1 1'), [2]);
    assert.deepEqual(client.call('XACKDEL s g1 ACKED IDS 1 1'), [1]);
    assert.deepEqual(idsOf(client), []);
  });

  it('ACKED trims around the entries that are pending or unread', () => {
    const client = withPending(6, 2);
    for (const line of ['XADD s 7 f v', 'XACK s g0 1 3 4 5 6', 'XACK s g1 1 2 3 4 6']) client.call(line);
    assert.equal(client.call('XTRIM s MAXLEN 5 ACKED'), 2);
    assert.deepEqual(idsOf(client), [2, 4, 5, 6, 7]);
    assert.equal(client.call('XADD s ACKED MAXLEN 0 8 f v'), '8-0');
    assert.deepEqual(idsOf(client), [2, 5, 7, 8]);
  });

  it('ACKED skips long runs of pending entries, and finds the acknowledged ones between them', async () => {
    const filled = withPending(600, 2);
    const ids = Array.from({ length: 600 }, (_, index) => index + 1);
    const range = fc.tuple(fc.nat(599), fc.constantFrom(1, 2, 40, 300));
    const acknowledged = fc
      .array(range, { maxLength: 6 })
      .map((ranges) => ranges.flatMap(([start, length]) => ids.slice(start, start + length)));
    const trims = fc.constantFrom('XTRIM c MAXLEN 0 ACKED', 'XADD c ACKED MINID 601 601 f v');
    const property = fc.property(acknowledged, acknowledged, trims, (first, second, trim) => {
      filled.call('COPY s c REPLACE');
      filled.call(`XACK c g0 0 ${first.join(' ')}`.trim());
      filled.call(`XACK c g1 0 ${second.join(' ')}`.trim());
      filled.call(trim);
      const kept = ids.filter((id) => !first.includes(id) || !second.includes(id));
      assert.deepEqual(idsOf(filled, 'c'), trim.startsWith('XADD') ? [...kept, 601] : kept);
    });
    await fc.assert(property, { numRuns: 40 });
  });

  it('ACKED is charged about the same for 200 pending entries as for 5,000', () => {
    for (const line of ['XADD s ACKED MAXLEN 10 * f v', 'XTRIM s MAXLEN 10 ACKED'])
      assert(workOf(line, 2, 5_000) < 2 * workOf(line, 2, 200), line);
  });

  it('XTRIM with ACKED does not mistake a deleted pending entry for an acknowledged one', () => {
    const client = withPending(300, 1);
    for (const line of ['XDEL s 150', 'XACK s g0 151']) client.call(line);
    assert.equal(client.call('XTRIM s MAXLEN 0 ACKED'), 1);
  });

  it('DELREF trims many pending entries, and keeps those that were deleted earlier pending', () => {
    const client = withPending(1_000, 2);
    client.call('XDEL s 300');
    assert.equal(client.call('XTRIM s MINID 1000 DELREF'), 998);
    assert.deepEqual(client.call('XPENDING s g1'), [2, '300-0', '1000-0', [['a', '2']]]);
  });

  it('are charged for each group, unless they keep the references', () => {
    for (const line of WITH_GROUPS) assert(workOf(line, 101) >= workOf(line, 1) + 100, line);
    for (const line of ['XDELEX s IDS 1 1', 'XACKDEL s g0 IDS 1 1', 'XADD s ACKED MAXLEN 9 * f v'])
      assert(workOf(line, 101) < workOf(line, 1) + 10, line);
  });

  it('change nothing if they exceed the work budget', () => {
    const client = withPending(2, 300);
    const before = client.call('DUMP s');
    client.setWorkBudget(1_000_000);
    for (const line of WITH_GROUPS) assert.match(errorOf(client.call(line)), /exceeds the budget/, line);
    assert.equal(client.call('DUMP s'), before);
  });

  it('remain errors in the log of version 3', () => {
    const client = withPending(1, 1);
    client.store.state.agreedVersion = 3;
    assert.match(errorOf(client.call('XADD s KEEPREF * f v')), /^ERR Invalid stream ID/);
    assert.equal(errorOf(client.call('XTRIM s MAXLEN 0 DELREF')), 'ERR syntax error');
  });
});
