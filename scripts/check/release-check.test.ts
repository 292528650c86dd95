/** No test is forgotten: the release check and the long stages together run every one. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import { isHeavy, testFiles } from '../test-files.ts';
import { defaultRunOf, ownScriptOf, selects } from '../test-suites.ts';
import { GATE } from './gate.ts';
import { LONG_STAGES } from './long-stages.ts';
import { RELEASE_CHECK } from './release-check.ts';
import type { Stage } from '../stages/stage.ts';

const ALL_STAGES = [...RELEASE_CHECK, ...LONG_STAGES];
const files = testFiles();
const commandsOf = (stages: readonly Stage[]) => stages.flatMap(({ commands }) => commands);
const filtersOf = (stages: readonly Stage[]) =>
  commandsOf(stages)
    .flatMap((command) => /npm test -- (.*)/.exec(command)?.[1]?.split(' ') ?? [])
    .filter((word) => !word.startsWith('-'));
const testScripts = Object.keys(manifest.scripts).filter((name) => /^test:(?!cluster$)/.test(name));

test('the nightly workflow runs the release check, and every long stage whose programs it can install', () => {
  const workflow = readFileSync(
    path.join(import.meta.dirname, '../../.github/workflows/nightly.yaml'),
    'utf8',
  );
  const jobs = Array.from(workflow.matchAll(/^ +- check\b(.*)$/gm), ([, names = '']) => names.trim());
  assert.ok(jobs.includes(''));
  assert.deepEqual(
    [...jobs.flatMap((names) => names.match(/\S+/g) ?? []), 'modules'].toSorted(),
    LONG_STAGES.map(({ name }) => name).toSorted(),
  );
});

test('no two stages have one name', () => {
  assert.equal(new Set(ALL_STAGES.map(({ name }) => name)).size, ALL_STAGES.length);
});

test('the stages run the quick tests, the heavy ones, every cluster test and every long suite', () => {
  assert.ok(commandsOf(RELEASE_CHECK).includes('npm test -- --fail-on-skip --heavy'));
  assert.ok(commandsOf(RELEASE_CHECK).includes('npm test -- --fail-on-skip'));
  const filters = filtersOf(ALL_STAGES);
  const others = files.filter(
    (file) => defaultRunOf(file) !== 'quick' && !isHeavy(file) && ownScriptOf(file) === undefined,
  );
  assert.deepEqual(
    others.filter((file) => !filters.some((filter) => selects(filter, file))),
    [],
  );
});

test('the stages run every test script', () => {
  const words = commandsOf(ALL_STAGES).flatMap((command) => command.split(' '));
  assert.deepEqual(
    testScripts.filter((name) => !words.includes(name)),
    [],
  );
});

test('each test that npm test cannot run is run by its own script', () => {
  // Another test checks that the list of stories is complete.
  const patterns = ['test/e2e/*'];
  const runner = readFileSync(path.join(import.meta.dirname, '../../test/api-servers/main.ts'), 'utf8');
  patterns.push(...Array.from(runner.matchAll(/api-servers\/[\w-]+/g), ([name]) => `test/${name}.test.ts`));
  const isRun = (file: string) => patterns.some((pattern) => path.matchesGlob(file, pattern));
  assert.deepEqual(
    files.filter((file) => ownScriptOf(file) !== undefined && !isRun(file)),
    [],
  );
});

test('each path in a stage matches a test', () => {
  const filters = filtersOf([...GATE, ...ALL_STAGES]);
  assert.deepEqual(
    filters.filter((filter) => !files.some((file) => selects(filter, file))),
    [],
  );
});
