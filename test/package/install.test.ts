/**
 * Packs PaxosKV, installs it as docs/install.md says, and uses it from there. Needs the npm registry, for
 * dependencies and for other versions of Node.js.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { PAXOSKV_VERSION } from '../../node/src/release.ts';
import { eventually } from '../../node/src/testing/eventually.ts';
import manifest from '../../package.json' with { type: 'json' };
import { RespConnection } from '../testing/resp-connection.ts';
import { Project } from './testing/project.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const OLDEST_NODE = `${manifest.engines.node.replace('>=', '')}.0`;

const top = mkdtempSync(path.join(tmpdir(), 'paxoskv-package-'));
const tarball = path.join(top, `paxoskv-${PAXOSKV_VERSION}.tgz`);
const installed = new Project(path.join(top, 'from-tarball'));

before(() => {
  installed.run(`cd '${ROOT}' && npm pack --pack-destination ${top}`);
  installed.run(`npm install ${tarball}`);
});
after(() => rmSync(top, { recursive: true }));

/** Starts three replicas, writes at one, and reads at the others. */
async function useCluster(t: TestContext, project: Project): Promise<void> {
  const portBase = await freePortBase(3);
  const cluster = await project.start(t, `paxoskv --port-base ${portBase}`, /The cluster is ready/);
  const redis = await RespConnection.open(portBase);
  await eventually('a write succeeds', async () =>
    (await redis.ask('HSET', 'cart', 'apples', '3'))?.startsWith(':'),
  );
  redis.close();
  const admin = `http://127.0.0.1:${addressesOf(portBase, 1).adminPort}`;
  assert.equal(project.run(`paxosctl get cart --endpoints ${admin}`), 'apples\t3');
  assert.match(await (await fetch(`${admin}/console/`)).text(), /<h1>PaxosKV/);
  assert.equal(runClientExample(project, portBase), 'stock 9');
  assert.equal(await cluster.stop(), 0);
}

/** Compiles the example of docs/client.md against the package's types, and runs it. */
function runClientExample(project: Project, portBase: number): string {
  const [, example = ''] =
    /```ts\n(.*?)```/s.exec(readFileSync(path.join(ROOT, 'docs/client.md'), 'utf8')) ?? [];
  const moved = example.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (port) =>
    String(addressesOf(portBase, Number(port) - 8379).httpPort),
  );
  writeFileSync(path.join(project.directory, 'example.ts'), moved);
  return project.run(
    `'${ROOT}/node_modules/.bin/tsc' --strict --module nodenext example.ts && node example.js`,
  );
}

test('from a tarball, paxoskv runs a cluster, with a compile cache and without OpenTelemetry', async (t) => {
  await useCluster(t, installed);
  assert.notEqual(installed.run('find cache/paxoskv -type f'), '');
  assert.ok(!existsSync(path.join(installed.directory, 'node_modules/@opentelemetry/sdk-trace')));
});

test('each program tells its release and its options, and suggests a misspelt one', () => {
  for (const program of ['paxoskv', 'paxoskv-replica', 'paxosctl verify']) {
    assert.ok(installed.run(`${program} --version`).endsWith(` ${PAXOSKV_VERSION}`));
    assert.match(installed.run(`${program} -h`), /--dir DIR/);
    const { status, stderr } = installed.attempt(`${program} --dirr data`);
    assert.equal(status, 2);
    assert.match(stderr, /--dir\b/);
  }
});

test('paxoskv-replica names the packages that traces need, and starts with them and a limit for its heap', async (t) => {
  const { redisPort, clusterPort, peerPort, httpPort, adminPort } = addressesOf(await freePortBase(1), 0);
  const ports = `--redis-port ${redisPort} --cluster-port ${clusterPort} --peer-port ${peerPort} --http-port ${httpPort} --admin-port ${adminPort}`;
  // No request is made, so no trace is sent.
  const command = `paxoskv-replica --dir alone ${ports} --traces-endpoint http://127.0.0.1:${httpPort}`;
  const { status, stdout } = installed.attempt(`${command} 2>&1`);
  assert.equal(status, 2);
  installed.run(/npm install '@opentelemetry.*'/.exec(stdout)?.[0] ?? assert.fail(stdout));
  const replica = await installed.start(t, command, /\blead/);
  assert.match(readFileSync(`/proc/${replica.pid}/cmdline`, 'utf8'), /--max-old-space-size-percentage/);
  assert.equal(await replica.stop(), 0);
});

test('a global installation puts the programs on the path', () => {
  installed.run(`npm install --global --prefix ${top}/global ${tarball}`);
  assert.equal(installed.run(`${top}/global/bin/paxoskv-replica --version`), `paxoskv ${PAXOSKV_VERSION}`);
});

test(`from a git URL, Node.js 20 asks for a newer one, and runs a cluster with ${OLDEST_NODE} beside it`, async (t) => {
  const old = new Project(path.join(top, 'old-node'));
  old.run('npm install node@20');
  const project = new Project(path.join(top, 'from-git'));
  project.node = path.join(old.directory, 'node_modules/node/bin/node');
  // With changes that are not committed yet.
  const git = `git -C '${ROOT}' --git-dir ${top}/paxoskv.git --work-tree . -c user.name=test -c user.email=test@example.com`;
  project.run(
    `git init --bare ${top}/paxoskv.git && ${git} add --all && ${git} commit --quiet --no-gpg-sign --message test`,
  );
  project.run(`npm install git+file://${top}/paxoskv.git`);
  const { status, stderr } = project.attempt('paxoskv --version');
  assert.equal(status, 2);
  assert.match(stderr, /or newer is needed, this is 20\..*npm install node@/s);
  project.run(`npm install node@${OLDEST_NODE}`);
  await useCluster(t, project);
});
