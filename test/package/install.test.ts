/**
 * Packs PaxosKV, installs it as docs/start/install.md says, and uses it from there. Needs the npm registry,
 * for dependencies and for other versions of Node.js.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { runbookAnnotations } from '../../monitoring/alerts/alert.ts';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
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
  installed.run(`npm install --global --prefix ${top}/global ${tarball}`);
});
after(() => rmSync(top, { recursive: true }));

test('the command in the annotation of an alert prints its runbook', () => {
  const [, command] = runbookAnnotations('PaxosKVNoLeader').runbook.split('run: ');
  assert.match(installed.run(`export npm_config_prefix=${top}/global; ${command}`), /^# PaxosKVNoLeader\n/);
});

function projectOnNode(version: string): Project {
  const runtime = new Project(path.join(top, `node-${version}`));
  runtime.run(`npm install node@${version}`);
  const project = new Project(path.join(top, `on-node-${version}`));
  project.node = path.join(runtime.directory, 'node_modules/node/bin/node');
  return project;
}

/** Creates a repository with the sources, including their uncommitted changes. */
function gitUrl(name: string): string {
  const git = `git -C '${ROOT}' --git-dir ${top}/${name} --work-tree . -c user.name=test -c user.email=test@example.com`;
  installed.run(
    `git init --bare ${top}/${name} && ${git} add --all && ${git} commit --quiet --no-gpg-sign --message test`,
  );
  return `git+file://${top}/${name}`;
}

function replicaCommand(portBase: number): string {
  const { redisPort, clusterPort, peerPort, httpPort, adminPort } = addressesOf(portBase, 0);
  return `paxoskv-replica --dir alone --redis-port ${redisPort} --cluster-port ${clusterPort} --peer-port ${peerPort} --http-port ${httpPort} --admin-port ${adminPort}`;
}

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

/** Compiles the example of docs/develop/client.md against the package's types, and runs it. */
function runClientExample(project: Project, portBase: number): string {
  const [, example = ''] =
    /```ts\n(.*?)```/s.exec(readFileSync(path.join(ROOT, 'docs/develop/client.md'), 'utf8')) ?? [];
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

test('the gateway is installed', () => {
  assert.equal(installed.run('paxoskv-gateway --version'), `paxoskv-gateway ${PAXOSKV_VERSION}`);
});

test('paxoskv-replica names the packages that traces need, and starts with them and a limit for its heap', async (t) => {
  const portBase = await freePortBase(1);
  // No request is made, so no trace is sent.
  const command = `${replicaCommand(portBase)} --traces-endpoint http://127.0.0.1:${addressesOf(portBase, 0).httpPort}`;
  const { status, stdout } = installed.attempt(`${command} 2>&1`);
  assert.equal(status, 2);
  installed.run(/npm install '@opentelemetry.*'/.exec(stdout)?.[0] ?? assert.fail(stdout));
  const replica = await installed.start(t, command, /\blead/);
  assert.match(installed.run(`ps -ww -o args= -p ${replica.pid}`), /--max-old-space-size-percentage/);
  assert.equal(await replica.stop(), 0);
});

test('a global installation puts the programs on the path', () => {
  assert.equal(installed.run(`${top}/global/bin/paxoskv-replica --version`), `paxoskv ${PAXOSKV_VERSION}`);
});

test('the package has the manual without the pages for contributors', () => {
  const docs = path.join(installed.directory, 'node_modules/paxoskv/docs');
  assert.ok(existsSync(path.join(docs, 'start/install.md')));
  assert.ok(!existsSync(path.join(docs, 'internals')));
});

test('a cluster ends with the npx that started it', async (t) => {
  const command = `npx --no-install paxoskv --dir single --replicas 1 --port-base ${await freePortBase(1)}`;
  const cluster = await installed.start(t, command, /The cluster is ready/);
  await cluster.stop();
});

test('on an older Node.js, each program says which release it needs', () => {
  for (const version of ['16', '24']) {
    const project = projectOnNode(version);
    for (const program of Object.keys(manifest.bin)) {
      const { status, stderr } = project.attempt(`${top}/global/bin/${program} --version`);
      assert.match(stderr, new RegExp(`^PaxosKV needs Node.js 26.10 or newer, but .+ is ${version}\\.`));
      assert.equal(status, 2);
    }
  }
});

test(`from a git URL, Node.js ${OLDEST_NODE} builds the package and runs a cluster`, async (t) => {
  const project = projectOnNode(OLDEST_NODE);
  project.run(`npm install ${gitUrl('paxoskv.git')}`);
  await useCluster(t, project);
});

test('a package that npm was not allowed to build says so', () => {
  const { status, stderr } = installed.attempt(
    'mkdir unbuilt && cp -r node_modules/paxoskv/node unbuilt && node unbuilt/node/bin/paxoskv.mjs',
  );
  assert.match(stderr, /was not built.*try: install it again/s);
  assert.equal(status, 2);
});
