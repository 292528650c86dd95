/** The routes of the admin port through which a standby follows its primary. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StepOutcome } from '../../node/lib/admin-api/replication.ts';
import { parseStepOutcome } from '../../node/lib/admin-api/replication-responses.ts';
import { BundleWriter, encodeBatch } from '../../node/src/codec/command-batch.ts';
import { encodeRecord, entryRecord } from '../../node/src/codec/wal-record.ts';
import { INTERNAL } from '../../node/src/kv/wrappers/internal-codes.ts';
import { type CommandsValue, NOOP, type Value } from '../../node/src/paxos/entry.ts';
import { type Site, StandbyPair } from '../testing/standby.ts';

const BALLOT = { round: 1_000, replica: 1 };

function ask({ cluster }: Site, route: string, init?: RequestInit): Promise<Response> {
  return fetch(`http://127.0.0.1:${cluster.address(0).adminPort}/v1/${route}`, init);
}

function record(slot: number, value: Value = NOOP): Buffer {
  return Buffer.from(entryRecord({ slot, ballot: BALLOT, value }));
}

function batch(code: number, ...args: readonly string[]): CommandsValue {
  const bundle = new BundleWriter(1);
  bundle.add(code, args);
  return encodeBatch({ tag: BALLOT, stampMs: 1, number: 1, expire: false }, [bundle.seal(1)]);
}

async function assertInvalid(response: Response, rule: RegExp): Promise<void> {
  assert.match(await response.text(), rule);
  assert.equal(response.status, 400);
}

test('the admin port', async (t) => {
  const { first, second } = await StandbyPair.start(t, { replicators: false });
  const { cluster, following, term } = await second.replication();
  const { primary, slot } = following ?? assert.fail('it is no standby');
  const post = (query: string, ...records: readonly Uint8Array[]): Promise<Response> =>
    ask(second, `replication/entries?cluster=${cluster}&primary=${primary}&${query}`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/octet-stream' },
      body: Buffer.concat(records),
    });
  const read = (from: number, waitMs: number): Promise<Response> =>
    ask(first, `log/entries?from=${from}`, { headers: { 'PaxosKV-Wait-Ms': String(waitMs) } });
  const follow = async (query: string, ...records: readonly Uint8Array[]): Promise<StepOutcome> =>
    parseStepOutcome(await (await post(query, ...records)).json());

  await t.test('logs no malformed step or run', async () => {
    const before = await second.cluster.status(0);
    for (const [fields, rule] of [
      [{ step: 'constructor' }, /step must be one of open/],
      [{ step: 'take' }, /number must be an integer from 1/],
      [{ step: 'take', number: 1.5 }, /number must be an integer/],
      [{ step: 'take', number: 1, cluster: 'abc' }, /cluster must be 32/],
      [{ step: 'take', number: 1, to: primary }, /a field of the step take must be one of number/],
      [{ step: 'open', number: 1, to: primary, endpoints: ['a,b'] }, /endpoints\[0\] must be one address/],
      [{ step: 'abort', number: 1, reason: 'x'.repeat(9_000) }, /reason must be a string of at most/],
      [{ step: 'drop', number: 1, to: primary, receipt: '{}' }, /receipt must be/],
      [{ step: 'promote', term: { promotions: 0 } }, /term.handover must be an integer/],
      [{ step: 'report', term, problem: { cause: 'rain', detail: '' } }, /problem.cause must be one of/],
    ] as const) {
      const body = JSON.stringify({ cluster, ...fields });
      const headers = { 'Content-Type': 'application/json' };
      await assertInvalid(await ask(second, 'replication/steps', { method: 'POST', headers, body }), rule);
    }
    const next = slot + 1;
    const truncated: Value = { kind: 'commands', bytes: batch(INTERNAL.watch, 'key').bytes.subarray(0, -1) };
    for (const records of [
      [record(next).subarray(0, -8)],
      [record(next).fill(7, 12, 13)],
      [encodeRecord({ kind: 'chosen', slot: next })],
      [record(next - 2), record(next)],
      [record(next + 1)],
      [record(next, truncated)],
      [record(next, batch(60_000))],
      [record(next, batch(INTERNAL.replicate, '{'))],
      [record(next, batch(INTERNAL.replicate, 'null'))],
      [record(next, batch(INTERNAL.replicate, JSON.stringify({ cluster, step: 'report' })))],
      [record(next, batch(INTERNAL.replicate, JSON.stringify({ cluster, step: 'follow' }), 'no records'))],
    ])
      assert.match((await follow(`through=${next}`, ...records)).refusal ?? '', /^the records are invalid/);
    await assertInvalid(await post(''), /through must be given/);
    await assertInvalid(await post('through=1&digest=xyz'), /digest must be 16/);
    assert.equal(
      (await post(`through=${next}`, record(next, batch(INTERNAL.watch, 'x'.repeat(8 * 2 ** 20))))).status,
      413,
    );
    assert.partialDeepStrictEqual(await second.cluster.status(0), { ready: true, chosen: before?.chosen });
  });

  await t.test('waits for entries, and returns the digest that a standby computes from them', async () => {
    await assertInvalid(await read(1, 1_001), /paxoskv-wait-ms must be an integer from 0 to 1000/);
    assert.equal((await read(slot + 1_000, 1)).headers.get('PaxosKV-Digest'), null);
    let through = slot;
    for (const value of ['one', 'two', undefined]) {
      if (value !== undefined)
        await fetch(`http://127.0.0.1:${first.cluster.address(0).httpPort}/v1/kv/key`, {
          method: 'PUT',
          body: value,
        });
      const response = await read(through + 1, 100);
      through = Number(response.headers.get('PaxosKV-Slot'));
      const { refusal, status } = await follow(`through=${through}`, await response.bytes());
      assert.equal(refusal, null);
      assert.equal(response.headers.get('PaxosKV-Digest'), status.following?.digest, 'StandbyEqualsPrimary');
    }
  });

  await t.test('replays a run up to an entry of a newer release, and names the cause', async () => {
    const next = ((await second.replication()).following?.slot ?? 0) + 1;
    const newer: Value = {
      kind: 'configuration',
      configuration: { version: 200, alpha: 1, members: [], removed: [] },
    };
    const { refusal, status } = await follow(
      `through=${next + 2}`,
      record(next),
      record(next + 1, newer),
      record(next + 2, batch(60_000)),
    );
    assert.match(refusal ?? '', /version/);
    assert.partialDeepStrictEqual(status, { problem: { cause: 'version' }, following: { slot: next } });
  });
});
