/** Everything that states the number of this release agrees with the root `package.json`. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { Draft } from '../../scripts/generate/draft.ts';
import { renumberedFiles } from '../../scripts/generate/release-number.ts';

const root = path.join(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const { version } = JSON.parse(read('package.json')) as { version: string };

test('a new release number replaces the current one in packages, programs, charts and images', () => {
  const renumbered = new Map(
    renumberedFiles(new Draft(), '71.2.3-rc.1').map((file) => [file.path, file.text]),
  );
  for (const file of globSync(
    '{{node,operator}/package.json,{node,operator}/src/*/release.ts,charts/*/Chart.yaml,Dockerfile.*,*.hcl}',
    { cwd: root },
  )) {
    assert.equal(renumbered.get(file), read(file).replaceAll(version, '71.2.3-rc.1'), file);
  }
  assert.equal(renumbered.get('package-lock.json')?.split('71.2.3-rc.1').length, 5);
});

/** This finds files that `scripts/generate/release-number.ts` should list but does not. */
test('no manifest, chart or manual page names an image or a package of another release', () => {
  const files = globSync('{README.md,{charts,deploy,docs,manifests}/**/*.{md,yaml,json,tpl,txt,service}}', {
    cwd: root,
  });
  const stated = files.flatMap((file) =>
    [
      ...read(file).matchAll(
        /(?:paxoskv\/\w+:|paxoskv[-_]|app\.kubernetes\.io\/version: )(\d+\.\d+\.\d+(?:-\w+\.\d+)?)/g,
      ),
    ].map(([, number]) => ({ file, number })),
  );
  assert.ok(stated.some(({ file }) => file === 'manifests/operator.yaml'));
  assert.deepEqual(
    stated.filter(({ number }) => number !== version),
    [],
  );
});

test('the changelog begins with this release', () => {
  assert.equal(/^## (.*)$/m.exec(read('CHANGELOG.md'))?.[1], version);
});

test('the notes of the cluster chart name the newest cluster version', () => {
  assert.equal(
    /\$version := (\d+)/.exec(read('charts/paxoskv-cluster/templates/NOTES.txt'))?.[1],
    String(VERSION),
  );
});
