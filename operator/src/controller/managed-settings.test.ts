import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applySettings } from './managed-settings.ts';

const ENGINE = { leaseReads: false, dataQuota: '1Gi' };

async function sentFor(spec: Parameters<typeof applySettings>[0], managedSettings: Record<string, string>) {
  let sent: unknown;
  const status = await applySettings(spec, { managedSettings }, (settings) => {
    sent = settings;
    return Promise.resolve();
  });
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

test('routing, JSON and search, and the handling of unconfirmed pops are settings too', async () => {
  const routing = { pipelineOrder: 'slot', crossSlotCommands: 'refuse' } as const;
  const overrides = [{ index: 2, unconfirmedPops: 'return' }] as const;
  for (const [jsonAndSearch, value] of [
    [true, 'yes'],
    [false, 'no'],
  ] as const) {
    const spec = { engine: { leaseReads: false }, routing, databases: { jsonAndSearch, overrides } };
    assert.deepEqual((await sentFor(spec, {})).sent, {
      'pipeline-order': 'slot',
      'cross-slot-commands': 'refuse',
      'json-and-search': value,
      'db2-unconfirmed-pops': 'return',
    });
  }
});
