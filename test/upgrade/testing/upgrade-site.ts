import assert from 'node:assert/strict';
import { NO_CREDENTIALS } from '../../../node/src/process/options/credential-options.ts';
import type { ReleasePrograms } from '../../testing/releases.ts';
import type { Site } from '../../testing/standby.ts';

/**
 * Restarts the replicas with another release, by default the current one. It waits for the `given` version, which by
 * default is the one that the site reaches without a request.
 */
export async function upgradeSite(site: Site, given?: number, programs?: ReleasePrograms): Promise<void> {
  const { cluster } = site;
  const version = given ?? Math.max(6, (await site.replication()).version);
  for (const index of cluster.indexes) {
    cluster.signal(index, 'SIGTERM');
    assert.equal(await cluster.ended(index), 'exit code 0');
    cluster.restartWith(index, NO_CREDENTIALS, programs?.replica);
    await cluster.ready(index);
  }
  site.paxosctlChoices = programs === undefined ? {} : { program: programs.paxosctl };
  await site.until(`the cluster version is ${version}`, (status) => status.version === version);
}
