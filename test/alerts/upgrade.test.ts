/** An upgrade from the real release 0.6.0 is visible while it is incomplete. */
import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { jsonOf, paxosctlAt, statusOnceLed } from '../testing/paxosctl.ts';
import { releaseNamed, sourcesMissing, programsOf } from '../testing/releases.ts';
import { prometheusMissing } from './testing/real-prometheus.ts';
import { watchedCluster } from './testing/watched-cluster.ts';

const release = releaseNamed('0.6.0');
const skip = prometheusMissing() || sourcesMissing(release);

test('paxosctl status and PaxosKVVersionsDiffer show an upgrade from 0.6.0', { skip }, async (t) => {
  const directory = temporaryDirectory(t, 'upgrade');
  const program = path.join(directory, 'replica.ts');
  symlinkSync(programsOf(release).replica, program);
  const { cluster, prometheus } = await watchedCluster(t, 3, { program });
  rmSync(program);
  symlinkSync(REPLICA_PROGRAM, program);
  const upgrade = async (index: number): Promise<void> => {
    await cluster.kill(index);
    cluster.restart(index);
    await cluster.allReady();
  };
  const releases = async (): Promise<string[]> => {
    const said = await statusOnceLed(() => paxosctlAt(cluster, [0], ['status', '--output', 'json']));
    return (jsonOf(said) as { release: string }[]).map((row) => row.release).toSorted();
  };

  await upgrade(0);
  assert.deepEqual(await releases(), ['0.6.0', '0.6.0', PAXOSKV_VERSION]);
  await prometheus.fires('PaxosKVVersionsDiffer');

  await upgrade(1);
  await upgrade(2);
  assert.deepEqual(await releases(), [PAXOSKV_VERSION, PAXOSKV_VERSION, PAXOSKV_VERSION]);
  await prometheus.resolves('PaxosKVVersionsDiffer');
});
