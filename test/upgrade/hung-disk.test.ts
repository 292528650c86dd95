/** A hung disk is noticed during an upgrade, whichever of the leader and the follower runs release 0.3.0. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { FAULTY_REPLICA } from '../testing/machine-faults.ts';
import { poll } from '../testing/poll.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { asSeenByLeader, HUNG, inject, requestRemoval, writeThrough } from '../testing/sick-disks.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.3.0');
const [OLD, NEW, HEALTHY] = [0, 1, 2];

test(
  'an idle cluster of two releases does not rely on a hung disk',
  { skip: sourcesMissing(RELEASE) },
  async (t) => {
    const directory = temporaryDirectory(t, 'paxoskv-upgrade');
    const program = programsOf(RELEASE).replica;
    writeFileSync(path.join(directory, `replica-${OLD}.faults.json`), JSON.stringify({ program }));
    const mixed = await MixedCluster.start(t, 3, FAULTY_REPLICA, { directory });
    const { cluster } = mixed;
    await mixed.agreesOn(RELEASE.version);

    await mixed.makeLeader(NEW);
    await poll('the old follower has caught up', async () => (await asSeenByLeader(cluster, OLD)).caughtUp);
    await inject(cluster, OLD, HUNG);
    await poll('the new leader notices', async () => (await asSeenByLeader(cluster, OLD)).caughtUp === false);
    assert.match(await requestRemoval(cluster, HEALTHY), /quorum-at-risk/);
    await inject(cluster, OLD, {});

    await mixed.makeLeader(OLD);
    await inject(cluster, NEW, HUNG);
    await poll('the new follower is not ready', async () => (await cluster.readiness(NEW))?.code === 503);
    await poll('the old leader sees a lag', async () => {
      await writeThrough(cluster, OLD);
      return ((await asSeenByLeader(cluster, NEW)).lagSlots ?? 0) > 64;
    });
    assert.match(await requestRemoval(cluster, HEALTHY), /quorum-at-risk/);
    await cluster.kill(...cluster.indexes);
  },
);
