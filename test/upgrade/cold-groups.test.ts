/** The standbys and shards of every release that has them go on after a cold upgrade. */
import { test } from 'node:test';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { upgradeColdWithShards, upgradeColdWithStandby } from './testing/cold-upgrade.ts';

for (const release of releasesSupporting(5).slice(0, THOROUGH ? undefined : 1)) {
  const options = { skip: sourcesMissing(release) };
  test(`a primary and a standby of ${release.name} are killed under load, and go on`, options, (t) =>
    upgradeColdWithStandby(t, release),
  );
  test(`two shards of ${release.name} are killed under load, and go on`, options, (t) =>
    upgradeColdWithShards(t, release),
  );
}
