/** Injects machine faults into a cluster whose program is `FAULTY_REPLICA`. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { Faults } from './faulty-replica.ts';
import type { RealCluster } from './real-cluster.ts';

export const FAULTY_REPLICA = path.join(import.meta.dirname, 'faulty-replica.ts');

/** Sets the faults of a replica's machine. An empty object clears them. */
export function setFaults(cluster: RealCluster, index: number, faults: Faults = {}): void {
  const file = `${cluster.directoryOf(index)}.faults.json`;
  // Replace the file atomically, because the replica may read it at any moment.
  writeFileSync(`${file}.next`, JSON.stringify(faults));
  renameSync(`${file}.next`, file);
}

/** Resolves when a running replica has picked up the latest faults. */
export async function faultsNoticed(cluster: RealCluster, index: number): Promise<void> {
  const file = `${cluster.directoryOf(index)}.faults.json`;
  await eventually('the faults are noticed', () =>
    existsSync(`${file}.seen`) && readFileSync(`${file}.seen`, 'utf8') === readFileSync(file, 'utf8')
      ? true
      : undefined,
  );
}
