/**
 * Bundles the worker of the seed pool in the same way as the servers. V8 runs a bundle faster than separate
 * modules, and a seed has the same trace in both forms.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

const ROOT = path.join(import.meta.dirname, '../..');
const BUILDER = 'scripts/build-servers.ts';
const ENTRY = 'simulation/seed-worker';

/** Returns the file of the bundle, which is deleted when this process ends. */
export function bundleWorker(): URL {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-simulator-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  execFileSync(process.execPath, [BUILDER, folder, ENTRY], { cwd: ROOT, stdio: 'inherit' });
  return pathToFileURL(path.join(folder, `${ENTRY}.js`));
}
