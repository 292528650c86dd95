/** Replicas of different releases share one log, so the commands of a released version must never change. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { rulesOf } from '../../node/src/kv/rules/selection.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { commandListOf, recordedCommands } from '../released/testing/command-list.ts';
import { RELEASES } from '../testing/releases.ts';

test('a released version has exactly its commands, so a new command needs an unreleased version', async () => {
  assert.ok(RELEASES.length >= 3 && RELEASES.every(({ version }) => version <= VERSION));
  const today = Object.entries(await commandListOf(path.join(import.meta.dirname, '../..')));
  for (const release of RELEASES) {
    assert.deepEqual(
      today.filter(([code]) => rulesOf(release.version).supports({ code: Number(code) })),
      recordedCommands(release.name).map(({ code, name, access }) => [String(code), `${name} ${access}`]),
    );
  }
});
