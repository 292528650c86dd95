/**
 * Golden tests: each file in `scenarios/` holds commands for the consensus core and their recorded output.
 * `node --test --test-update-snapshots node/simulation/scenario.test.ts` records the output again. Commit
 * such a change only if it is intended and you understand its cause.
 */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { replay } from './scenario-runner/commands.ts';
import { World } from './scenario-runner/world.ts';

const folder = path.join(import.meta.dirname, 'scenarios');

for (const name of globSync('*.txt', { cwd: folder }).toSorted()) {
  const file = path.join(folder, name);
  test(`the scenario ${path.basename(name, '.txt').replaceAll('-', ' ')} has its recorded outcome`, (t) => {
    const told = replay(readFileSync(file, 'utf8'), new World());
    t.assert.fileSnapshot(told, file, { serializers: [String] });
  });
}
