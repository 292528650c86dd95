/** Checks the release, the user and process 1 in both Dockerfiles. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { importedFiles } from '../../scripts/imported-files.ts';
import { NODE_IMAGE, VERSION } from '../../operator/src/resource/release.ts';
import { podTemplate } from '../../operator/src/desired/pod-template.ts';
import { inputExample } from '../../operator/src/desired/testing/input-example.ts';

const root = path.join(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');

for (const name of ['node', 'operator']) {
  const text = readFileSync(path.join(root, `Dockerfile.${name}`), 'utf8');

  test(`Dockerfile.${name} is of this release`, () => {
    assert.match(text, new RegExp(`^ARG VERSION=${VERSION.replaceAll('.', '\\.')}$`, 'm'));
    assert.equal(NODE_IMAGE, `paxoskv/node:${VERSION}`);
  });

  test(`Dockerfile.${name} needs no variable that only BuildKit sets`, () => {
    assert.doesNotMatch(text, /\$\{?(?:BUILD|TARGET)[A-Z]+/);
  });

  test(`Dockerfile.${name} ends unprivileged, with node as process 1, and runs nothing in its last stage`, () => {
    const last = text.slice(text.lastIndexOf('\nFROM '));
    const user = /^USER (\d+):(\d+)$/m.exec(last);
    assert.match(last, /^ENTRYPOINT \["node", /m);
    assert.match(last, /^STOPSIGNAL SIGTERM$/m);
    assert.doesNotMatch(last, /^(?:RUN|ADD) /m);
    const { securityContext } = (podTemplate(inputExample()) as { spec: { securityContext: object } }).spec;
    assert.partialDeepStrictEqual(securityContext, {
      runAsUser: Number(user?.[1]),
      runAsGroup: Number(user?.[2]),
    });
  });
}

test('the operator has the page of the consoles that it leads to', () => {
  const operator = readFileSync(path.join(root, 'Dockerfile.operator'), 'utf8');
  assert.match(operator, /^COPY node\/console node\/console$/m);
  assert.match(readFileSync(path.join(root, '.dockerignore'), 'utf8'), /^!node\/console\/$/m);
});

test("the operator's image contains every source file that the operator imports", () => {
  const copied = [...read('Dockerfile.operator').matchAll(/^COPY (?!--)(.+) \S+$/gm)].flatMap(
    ([, sources = '']) => sources.split(' '),
  );
  const imported = [...importedFiles('operator/src/main.ts')];
  assert.ok(imported.includes('node/lib/logging/logger.ts'));
  assert.deepEqual(
    imported.filter((file) => !copied.some((source) => `${file}/`.startsWith(`${source}/`))),
    [],
  );
});

test("the replica's image contains every folder that paxosctl imports from", () => {
  const folders = new Set([...importedFiles('node/ctl/main.ts')].map((file) => file.split('/', 2).join('/')));
  assert.ok(folders.has('node/client'));
  const rules = read('.dockerignore').split('\n');
  for (const folder of folders) assert.ok(rules.includes(`!${folder}/`), folder);
});

test('the build and the compose file are of this release', () => {
  const bake = read('docker-bake.hcl');
  assert.ok(bake.includes(`:${VERSION}"`));
  assert.ok(read('deploy/compose.yaml').includes(NODE_IMAGE));
});

test('the released images pin a supported Node.js, and Renovate finds their base', () => {
  const bake = read('docker-bake.hcl');
  const { engines } = JSON.parse(read('package.json')) as { engines: { node: string } };
  const [major, minor] = engines.node.match(/\d+/g) ?? [];
  const { customManagers } = JSON.parse(read('renovate.json')) as {
    customManagers: [{ matchStrings: [string] }];
  };
  const { depName, currentValue } = new RegExp(customManagers[0].matchStrings[0]).exec(bake)?.groups ?? {};
  const pinned = new RegExp(`^node:${major}\\.(\\d+)\\.\\d+-bookworm-slim$`).exec(
    `${depName}:${currentValue}`,
  );
  assert.ok(Number(pinned?.[1]) >= Number(minor), currentValue);
  const latestOfMajor = `node:${major}-bookworm-slim`;
  for (const file of ['Dockerfile.node', 'Dockerfile.operator'])
    assert.ok(read(file).includes(`ARG BASE_IMAGE=${latestOfMajor}\n`), file);
});

test('no package in the images depends on the platform that installs it', () => {
  const { packages } = JSON.parse(readFileSync(path.join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, object>;
  };
  const native = Object.entries(packages).filter(
    ([, entry]) => !('dev' in entry) && ('cpu' in entry || 'hasInstallScript' in entry),
  );
  assert.deepEqual(native, []);
  for (const file of ['Dockerfile.node', 'Dockerfile.operator'])
    assert.doesNotMatch(read(file), /npm ci (?!--workspace )/, file);
});
