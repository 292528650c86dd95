import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applySettings } from './managed-settings.ts';

const ENGINE = { leaseReads: false, dataQuota: '1Gi' };

async function sentFor(
  spec: Parameters<typeof applySettings>[0],
  managedSettings?: Record<string, string>,
  clusterVersion = 6,
) {
  let sent: unknown;
  const status = await applySettings(
    spec,
    { clusterVersion, ...(managedSettings && { managedSettings }) },
    (settings) => {
      sent = settings;
      return Promise.resolve();
    },
  );
  return { sent, status };
}

test('the settings are sent only if the leader has others', async () => {
  const overrides = [
    { index: 0, evictionPolicy: 'noeviction' },
    { index: 1, quota: '1k' },
  ] as const;
  const databases = { count: 4, evictionPolicy: 'allkeys-lfu', evictionSamples: 9, overrides } as const;
  const settings = {
    'db1-maxmemory': '1000',
    'db0-maxmemory-policy': 'noeviction',
    databases: '4',
    maxmemory: '1073741824',
    'maxmemory-policy': 'allkeys-lfu',
    'maxmemory-samples': '9',
  };
  const spec = { engine: ENGINE, databases };
  assert.deepEqual(await sentFor(spec, {}), { sent: settings, status: { ready: true } });
  assert.deepEqual(await sentFor(spec, settings), { sent: undefined, status: { ready: true } });
  assert.deepEqual(await sentFor({ engine: { leaseReads: false } }, settings), {
    sent: {},
    status: undefined,
  });
});

test('older replicas get nothing, and the status says so only if the flag does not suffice', async () => {
  assert.deepEqual(await sentFor({ engine: ENGINE }), { sent: undefined, status: undefined });
  const { sent, status } = await sentFor({ engine: ENGINE, databases: { count: 4 } });
  assert.equal(sent, undefined);
  assert.match(status?.message ?? '', /when all members run release 0\.3\.0/);
});

test('spec.routing waits for cluster version 6, without holding up the other settings', async () => {
  const spec = { engine: ENGINE, routing: { pipelineOrder: 'slot', crossSlotCommands: 'refuse' } } as const;
  const { sent, status } = await sentFor(spec, {}, 5);
  assert.deepEqual([sent, status?.ready], [{ maxmemory: '1073741824' }, false]);
  assert.match(status?.message ?? '', /spec\.routing takes effect at cluster version 6/);
  assert.deepEqual(await sentFor(spec, {}), {
    sent: { maxmemory: '1073741824', 'pipeline-order': 'slot', 'cross-slot-commands': 'refuse' },
    status: { ready: true },
  });
});

test('unconfirmedPops is a setting of its database, which waits for cluster version 7', async () => {
  const overrides = [{ index: 2, quota: '1k', unconfirmedPops: 'return' }] as const;
  const spec = { engine: { leaseReads: false }, databases: { overrides } };
  const { sent, status } = await sentFor(spec, {}, 6);
  assert.deepEqual(sent, { 'db2-maxmemory': '1000' });
  assert.match(
    status?.message ?? '',
    /^unconfirmedPops in spec\.databases\.overrides takes effect at cluster version 7/,
  );
  assert.deepEqual(await sentFor(spec, {}, 7), {
    sent: { 'db2-maxmemory': '1000', 'db2-unconfirmed-pops': 'return' },
    status: { ready: true },
  });
});

test('spec.databases.jsonAndSearch waits for cluster version 6 too', async () => {
  for (const [jsonAndSearch, value] of [
    [true, 'yes'],
    [false, 'no'],
  ] as const) {
    const spec = { engine: { leaseReads: false }, databases: { count: 4, jsonAndSearch } };
    const { sent, status } = await sentFor(spec, {}, 5);
    assert.deepEqual(sent, { databases: '4' });
    assert.match(status?.message ?? '', /^spec\.databases\.jsonAndSearch takes effect at cluster version 6/);
    assert.deepEqual((await sentFor(spec, {})).sent, { databases: '4', 'json-and-search': value });
  }
});
