/** Runs `npm run generate` in copies of the repository. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { helmMissing } from '../testing/helm.ts';

const root = path.join(import.meta.dirname, '../..');
const skip = !existsSync(path.join(root, '.git')) && 'this is not a git checkout';
const NO_HELM = { PATH: '' };

function copyOfRepository(t: TestContext): string {
  const copy = mkdtempSync(path.join(tmpdir(), 'paxoskv-generate-'));
  t.after(() => rmSync(copy, { recursive: true }));
  const list = [
    'ls-files',
    '--cached',
    '--others',
    '--exclude-standard',
    ':!test',
    ':!*.test.ts',
    ':!node_modules',
  ];
  for (const file of execFileSync('git', list, { cwd: root, encoding: 'utf8' }).trim().split('\n')) {
    if (existsSync(path.join(root, file))) cpSync(path.join(root, file), path.join(copy, file));
  }
  symlinkSync(path.join(root, 'node_modules'), path.join(copy, 'node_modules'));
  return copy;
}

function generate(
  cwd: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, ['scripts/generate/main.ts', ...args], {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, NODE_COMPILE_CACHE: path.join(cwd, '.cache'), ...env },
  });
}

function read(copy: string, file: string): string {
  return readFileSync(path.join(copy, file), 'utf8');
}

function edit(copy: string, file: string, pattern: RegExp, replacement: string): void {
  assert.match(read(copy, file), pattern);
  writeFileSync(path.join(copy, file), read(copy, file).replace(pattern, replacement));
}

test(
  '--check names exactly the files that one run updates, and writes none',
  { skip: skip || helmMissing() },
  (t) => {
    const copy = copyOfRepository(t);
    const template = 'charts/paxoskv-operator/templates/crd.yaml';
    edit(copy, 'package.json', /"version": ".*"/, '"version": "71.2.3"');
    rmSync(path.join(copy, template));

    const check = generate(copy, ['--check']);
    assert.equal(check.status, 1);
    assert.match(check.stderr, /run: npm run generate\n$/);
    assert.ok(!existsSync(path.join(copy, template)));

    const run = generate(copy, []);
    assert.equal(run.status, 0, run.stderr);
    assert.deepEqual(run.stdout.match(/(?<=^updated: ).*/gm), check.stderr.match(/(?<=^stale: ).*/gm));
    assert.match(read(copy, 'docs/openapi.yaml'), /version: 71\.2\.3/);
    assert.match(read(copy, 'manifests/operator.yaml'), /image: paxoskv\/operator:71\.2\.3/);
    assert.equal(generate(copy, ['--check']).status, 0);
  },
);

test('a missing helm is a failure, unless it is left out and the chart is unchanged', { skip }, (t) => {
  const copy = copyOfRepository(t);
  const missing = generate(copy, ['--check'], NO_HELM);
  assert.equal(missing.status, 1);
  assert.match(missing.stderr, /helm is not on the PATH/);

  const leftOut = generate(copy, ['--check', '--without-helm'], NO_HELM);
  assert.equal(leftOut.status, 0, leftOut.stderr);
  assert.match(leftOut.stdout, /manifests\/install\.yaml was not rendered/);

  edit(copy, 'charts/paxoskv-operator/values.yaml', /^/, '# A change.\n');
  const changed = generate(copy, ['--check', '--without-helm'], NO_HELM);
  assert.equal(changed.status, 1);
  assert.match(changed.stderr, /manifests\/install\.yaml: the file is stale/);
});

test('a page without its marker is reported, and the other files are still updated', { skip }, (t) => {
  const copy = copyOfRepository(t);
  edit(copy, 'docs/reference/commands.md', /<!-- end of generated.*/, '');
  edit(copy, 'docs/reference/metrics.md', /\| counter \|/, '| wrong |');
  const { status, stderr } = generate(copy, ['--without-helm']);
  assert.equal(status, 1);
  assert.match(stderr, /docs\/reference\/commands\.md: the page must contain/);
  assert.equal(read(copy, 'docs/reference/metrics.md'), read(root, 'docs/reference/metrics.md'));
});

test('an unknown argument, or an option that npm has consumed, is a usage error', { skip }, (t) => {
  const copy = copyOfRepository(t);
  const unknown = generate(copy, ['--chek']);
  assert.equal(unknown.status, 2);
  assert.match(unknown.stderr, /must be one of --check.*--chek/);
  const consumed = generate(copy, [], { npm_lifecycle_event: 'generate', npm_config_check: 'true' });
  assert.equal(consumed.status, 2);
  assert.match(consumed.stderr, /npm run generate -- --check/);
});
