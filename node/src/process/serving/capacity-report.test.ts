import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WriteRefusal } from '../../replica/replica-api.ts';
import { NOTHING_COLD } from '../../kv/heap/cold/cold-tier.ts';
import { capacityReport } from './capacity-report.ts';

const MIB = 1024 * 1024;
const MACHINE = {
  memoryBytes: 230 * MIB,
  memoryLimitBytes: 256 * MIB,
  diskUsedBytes: 170 * MIB,
  diskTotalBytes: 200 * MIB,
};
const DATA = {
  bytes: 37 * MIB,
  evictableBytes: 0,
  stateBytes: { waits: 0, sessions: 0, uploads: 0, cursors: 0 },
  quotaBytes: 36 * MIB,
  configuredQuotaBytes: 0,
  volumeQuotaBytes: 0,
  neededBytes: 0,
  residentBytes: 0,
  cold: NOTHING_COLD,
  safeQuotaBytes: 36 * MIB,
  isBudgetEnforced: true,
  managedSettings: new Map(),
  libraries: 0,
  searchDialect: 1,
  diskFull: false,
};
const PORTS = { peerPort: 1, redisPort: 2, clusterPort: 3, httpPort: 4, adminPort: 5 };
const MEMBERS = [0, 1, 2].map((index) => ({
  id: index + 1,
  voter: true,
  addresses: { host: `demo-${index}.demo-peers.shop.svc`, ...PORTS },
  connected: true,
  lagSlots: undefined,
  roundTripMs: undefined,
}));

const details = () => ({ snapshots: { peakDataBytes: undefined } });

function described(refusal: WriteRefusal): string {
  const { writesRefused } = capacityReport(
    { id: 1, members: MEMBERS, data: DATA, refusal, details },
    MACHINE,
  );
  return `${writesRefused?.cause}: ${writesRefused?.message}`;
}

test('a refusal for full disks names their members, and gives the figures of the own disk', () => {
  assert.match(
    described({ cause: 'disk', members: [2] }),
    /^disk: .* the disk of demo-1 has no room .* 37\.0 MiB of data\.$/,
  );
  assert.match(
    described({ cause: 'disk', members: [1, 3] }),
    /disks of demo-0 \(170 MiB of 200 MiB used\) and demo-2 have /,
  );
  assert.match(
    described({ cause: 'disk', members: [] }),
    /the disk of the leader, or of too many followers, has /,
  );
});

test('a refusal for the safe quota or for memory points at the memory limit', () => {
  assert.match(described({ cause: 'quota' }), /^quota: .*\(37\.0 MiB\) .* 36\.0 MiB that the memory limit /);
  assert.match(
    described({ cause: 'memory' }),
    /^memory: .* by demo-0, because it uses 230 MiB of its memory limit of 256 MiB\.$/,
  );
});

test('a refusal names the first three full databases', () => {
  const databases = [1, 2, 3, 4, 5].map((index) => ({ index, bytes: 2 * MIB, quotaBytes: MIB }));
  assert.match(
    described({ cause: 'databaseQuota', databases }),
    /^quota: .* databases 1 \(2\.0 MiB of 1\.0 MiB\), 2 .*, 3 .* and 2 more, /,
  );
});
