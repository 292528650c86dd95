/** A cluster as a Helm release. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import type { Cluster } from './cluster.ts';

const CHART = path.join(import.meta.dirname, '../../../charts/paxoskv-cluster');
const HELM_TIMEOUT_MS = 120_000;

/** Installs the release, or upgrades it and keeps its other values. */
export function installCluster({ name, namespace }: Cluster, values: object, chart = CHART): void {
  const args = ['upgrade', '--install', '--reset-then-reuse-values', name, chart, '--values', '-'];
  execFileSync('helm', [...args, '--namespace', namespace.name], {
    input: JSON.stringify(values),
    timeout: HELM_TIMEOUT_MS,
  });
}
