/** `RECORD=1 npm test -- metrics-doc` regenerates the tables of `docs/reference/metrics.md`. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { DURING_FIRST_BACKUP } from '../../node/ctl/archive/testing/example-metrics.ts';
import { metricsTable } from '../../node/src/observe/metrics-table.ts';
import { exampleMetrics } from '../../node/src/observe/testing/example-metrics.ts';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { OperatorMetrics } from '../../operator/src/metrics.ts';
import { withGeneratedParts } from '../../scripts/generated-parts.ts';

const FILE = path.join(import.meta.dirname, '../../docs/reference/metrics.md');

test('docs/reference/metrics.md lists every metric of the replica, the operator and the archiver', () => {
  const replica = exampleMetrics(new StoreReplica()).registry;
  const operator = new OperatorMetrics({ loops: [], informers: () => [], clusters: () => [] }).registry;
  const page = readFileSync(FILE, 'utf8');
  const fresh = withGeneratedParts(page, {
    replica: metricsTable(replica, (name) => name.startsWith('paxoskv_')),
    // Other systems provide fewer process metrics.
    ...(process.platform === 'linux' && {
      process: metricsTable(replica, (name) => !name.startsWith('paxoskv_')),
    }),
    operator: metricsTable(operator, (name) => !/^(?:process|nodejs)_/.test(name)),
    archiver: metricsTable(DURING_FIRST_BACKUP, () => true),
  });
  if (process.env['RECORD'] === '1') writeFileSync(FILE, fresh);
  else assert.equal(page, fresh, 'docs/reference/metrics.md is stale: RECORD=1 npm test -- metrics-doc');
});
