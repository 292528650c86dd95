/** Finds the test files, and tells their kinds apart. Paths are relative to the root of the repository. */
import { globSync } from 'node:fs';
import path from 'node:path';

export function testFiles(): string[] {
  return globSync('{node,operator,test,bench,monitoring,scripts}/**/*.test.ts', {
    cwd: path.join(import.meta.dirname, '..'),
    exclude: (file) => path.basename(file) === 'node_modules',
  });
}

/**
 * Tests next to the sources are quick, except those that run Prometheus or whole simulated clusters. Tests
 * that only read the repository are also quick.
 */
export function startsClusters(file: string): boolean {
  if (file.startsWith('monitoring/alerts/') || file.startsWith('node/simulation/cluster/')) return true;
  return file.startsWith('test/') && !/^test\/(?:repository|testing)\//.test(file);
}
