/** Finds the test files, and tells their kinds apart. Paths are relative to the root of the repository. */
import { globSync } from 'node:fs';
import path from 'node:path';

export function testFiles(): string[] {
  return globSync('{node,operator,test,bench,monitoring,scripts}/**/*.test.ts', {
    cwd: path.join(import.meta.dirname, '..'),
    exclude: (file) => path.basename(file) === 'node_modules',
  });
}

/** Unit tests that take too much CPU time to run after every edit. The gate runs them. */
export const HEAVY_TESTS: readonly string[] = [
  'node/simulation/cluster/',
  'node/simulation/simulate.test.ts',
  'node/simulation/shards/run.test.ts',
  'node/src/kv/execution/work-bounds.test.ts',
  'node/src/servers/resp/connection/pipelines.test.ts',
  'node/src/servers/resp/dispatch/hostile-values.test.ts',
  'node/src/servers/resp/output/reply-memory.test.ts',
  'node/src/kv/collections/element-memory.test.ts',
  'operator/testing/takeover.test.ts',
];

export function isHeavy(file: string): boolean {
  return HEAVY_TESTS.some((start) => file.startsWith(start));
}

/**
 * Tests next to the sources are quick, except the heavy ones and those that run Prometheus. Tests that only
 * read the repository are also quick.
 */
export function startsClusters(file: string): boolean {
  if (file.startsWith('monitoring/alerts/') || isHeavy(file)) return true;
  return file.startsWith('test/') && !/^test\/(?:repository|testing)\//.test(file);
}
