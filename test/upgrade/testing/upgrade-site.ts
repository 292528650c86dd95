import assert from 'node:assert/strict';
import { VERSION } from '../../../node/src/paxos/cluster-version.ts';
import { NO_CREDENTIALS } from '../../../node/src/process/options/credential-options.ts';
import type { Site } from '../../testing/standby.ts';

/** Restarts the replicas with the current release, and waits until they have agreed on the version. */
export async function upgradeSite(site: Site, version = VERSION): Promise<void> {
  const { cluster } = site;
  for (const index of cluster.indexes) {
    cluster.signal(index, 'SIGTERM');
    assert.equal(await cluster.ended(index), 'exit code 0');
    cluster.restartWith(index, NO_CREDENTIALS);
    await cluster.ready(index);
  }
  site.paxosctlChoices = {};
  await site.until(`the cluster version is ${version}`, (status) => status.version === version);
}
