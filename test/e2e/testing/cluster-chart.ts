/** A cluster as a Helm release. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import type { Cluster } from './cluster.ts';

const CHART = path.join(import.meta.dirname, '../../../charts/paxoskv-cluster');
const HELM_TIMEOUT_MS = 120_000;

/** Installs the release, or upgrades it and keeps its other values. Returns the notes. */
export function installCluster({ name, namespace }: Cluster, values: object, chart = CHART): string {
  const args = ['upgrade', '--install', '--reset-then-reuse-values', name, chart, '--values', '-'];
  return execFileSync('helm', [...args, '--namespace', namespace.name], {
    encoding: 'utf8',
    input: JSON.stringify(values),
    timeout: HELM_TIMEOUT_MS,
  });
}

/** Throws if `helm test` fails. */
export function testCluster({ name, namespace }: Cluster): void {
  execFileSync('helm', ['test', name, '--namespace', namespace.name], { timeout: HELM_TIMEOUT_MS });
}

/** Revision 0 is the previous one. */
export function rollBackCluster({ name, namespace }: Cluster, revision = 0): void {
  const args = ['rollback', name, String(revision), '--namespace', namespace.name];
  execFileSync('helm', args, { timeout: HELM_TIMEOUT_MS });
}
