import assert from 'node:assert/strict';
import { once } from 'node:events';
import http, { type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { suite, test, type TestContext } from 'node:test';
import { BUSY_HEADER } from '../../../node/lib/admin-api/busy-header.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { USAGE } from '../../testing/model-status.ts';
import { ReplicaBusy, ReplicaClient, type ReplicaTimeouts } from './replica-client.ts';

const ID = 'a'.repeat(12);
const BALLOT = `1.${ID}`;

function statusAt(chosen: number): string {
  const slots = { chosen, applied: chosen, durable: chosen, revision: 0, keys: 0, uptimeMs: 0 };
  const role = { id: ID, role: 'leader', leader: ID, ballot: BALLOT, promised: BALLOT, ready: true };
  const cluster = { cluster: null, version: 8, members: [], removed: [], changeUnderWay: false };
  const digest = { slot: 0, value: '0'.repeat(16) };
  const data = {
    databases: [],
    search: { defaultDialect: 2, count: 0, indexes: [] },
    dataQuotaBytes: 0,
    usage: USAGE,
  };
  const findings = {
    slowedGateways: [],
    logReaders: [],
    quarantined: false,
    differences: [],
    unreadyReasons: [],
  };
  return JSON.stringify({
    ...slots,
    ...role,
    ...cluster,
    ...data,
    ...findings,
    digest,
    release: '0.7.0',
    supports: 8,
  });
}

/** A replica that executes long commands back to back. It answers requests only in `finishCommand`. */
async function busyReplica(t: TestContext, timeouts: Partial<ReplicaTimeouts> = {}) {
  const replica = { probes: 0, requests: 0, hangs: false, waiting: new Set<ServerResponse>() };
  const server = http.createServer((request, response) => {
    if (request.url !== '/livez') {
      replica.requests += 1;
      replica.waiting.add(response);
    } else if (!replica.hangs) {
      replica.probes += 1;
      response.setHeader(BUSY_HEADER, 'true').end('{}');
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new ReplicaClient(() => true, { statusMs: 600, changeMs: 600, busyMs: 60_000, ...timeouts });
  t.after(() => {
    client.close();
    server.close().closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  const endpoint = { address: '127.0.0.1', port, host: 'demo-0', secret: undefined, authority: undefined };
  const finishCommand = async (chosen: number, requestsSoFar: number): Promise<void> => {
    await eventually('the requests have arrived', () => replica.requests >= requestsSoFar);
    for (const response of replica.waiting) response.end(statusAt(chosen));
    replica.waiting.clear();
  };
  return { replica, client, endpoint, finishCommand };
}

suite('a replica under sustained load', { concurrency: true }, () => {
  test('is described by the report that it gave between two commands, until it hangs', async (t) => {
    const { replica, client, endpoint, finishCommand } = await busyReplica(t);
    await assert.rejects(client.status(endpoint), ReplicaBusy);
    for (const chosen of [1, 2]) {
      // Each status leaves two requests: its own, and one that stays open.
      await finishCommand(chosen, 2 * chosen);
      assert.equal((await client.status(endpoint))?.chosen, chosen);
    }
    replica.hangs = true;
    assert.equal(await client.status(endpoint), undefined);
  });

  test('counts as silent if one command exceeds the limit', async (t) => {
    const { client, endpoint } = await busyReplica(t, { busyMs: 1_000 });
    await assert.rejects(client.status(endpoint), ReplicaBusy);
    await eventually(
      'the reconcile goes on',
      async () => (await client.status(endpoint).catch(() => 0)) !== 0,
    );
    assert.equal(await client.status(endpoint), undefined);
  });

  test('gets more time for a change, which outdates its earlier reports', async (t) => {
    const { replica, client, endpoint, finishCommand } = await busyReplica(t);
    await assert.rejects(client.status(endpoint), ReplicaBusy);
    await finishCommand(1, 2);
    const promoted = client.promote(endpoint, ID);
    await eventually('the timeout was extended repeatedly', () => replica.probes > 3);
    await finishCommand(2, 4);
    await promoted;
    await assert.rejects(client.status(endpoint), ReplicaBusy);
  });

  test('does not hold a change for longer than the limit', async (t) => {
    const { client, endpoint } = await busyReplica(t, { busyMs: 1_000 });
    await assert.rejects(client.promote(endpoint, ID), { code: 'no-answer' });
  });
});
