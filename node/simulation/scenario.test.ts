/**
 * Golden tests: each file in `scenarios/` holds commands for the consensus core and their recorded output.
 * `node --test --test-update-snapshots node/simulation/scenario.test.ts` records the output again. Commit
 * such a change only if it is intended and you understand its cause.
 */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { runCommands } from './scenario-runner/commands.ts';
import { World } from './scenario-runner/world.ts';

const folder = path.join(import.meta.dirname, 'scenarios');

for (const name of globSync('*.txt', { cwd: folder }).toSorted()) {
  const file = path.join(folder, name);
  test(`the scenario ${path.basename(name, '.txt').replaceAll('-', ' ')} has its recorded outcome`, (t) => {
    const world = new World();
    const told = replay(readFileSync(file, 'utf8'), (block) => runCommands(world, block));
    t.assert.fileSnapshot(told, file, { serializers: [String] });
  });
}

/** Runs every block of commands, and returns the file's text with the actual output. */
function replay(text: string, run: (block: string) => string): string {
  const blocks = text.trimEnd().split(/\n\n+/);
  const told = blocks.map((block) => {
    const input = block.split('\n----')[0] ?? '';
    const commands = input.split('\n').filter((line) => !line.startsWith('#'));
    return commands.length === 0 ? input : `${input}\n----\n${run(commands.join('\n'))}`;
  });
  return `${told.join('\n\n')}\n`;
}
