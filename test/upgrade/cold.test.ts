/** The data of every release opens whole, with no command other than the start of this release. */
import { test } from 'node:test';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { RELEASES, sourcesMissing } from '../testing/releases.ts';
import { upgradeCold } from './testing/cold-upgrade.ts';

for (const release of THOROUGH ? RELEASES : RELEASES.slice(0, 1)) {
  const options = { skip: sourcesMissing(release) };
  test(`${release.name} is killed under load, and this release loses nothing`, options, (t) =>
    upgradeCold(t, release, false),
  );
  test(
    `${release.name} is killed under load and loses a disk, and this release loses nothing`,
    options,
    (t) => upgradeCold(t, release, true),
  );
}
