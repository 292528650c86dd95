/**
 * Packs PaxosKV, installs it as docs/start/install.md says, and uses it from there. Needs the npm registry,
 * for dependencies and for other versions of Node.js.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, describe, test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { runbookAnnotations } from '../../monitoring/alerts/alert.ts';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import manifest from '../../package.json' with { type: 'json' };
import { RespConnection } from '../testing/resp-connection.ts';
import { Project } from './testing/project.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const OLDEST_NODE = `${manifest.config.oldestNode}.0`;

const top = mkdtempSync(path.join(tmpdir(), 'paxoskv-package-'));
const tarball = path.join(top, `paxoskv-${PAXOSKV_VERSION}.tgz`);
const installed = new Project(path.join(top, 'from-tarball'));
const node20 = new Project(path.join(top, 'node-20'));

before(() => {
  installed.run(`cd '${ROOT}' && npm pack --pack-destination ${top}`);
  installed.run(`npm install ${tarball}`);
  installed.run(`npm install --global --prefix ${top}/global ${tarball}`);
  node20.run('npm install node@20');
});
after(() => rmSync(top, { recursive: true }));

test('the command in the annotation of an alert prints its runbook', () => {
  const [, command] = runbookAnnotations('PaxosKVNoLeader').runbook.split('run: ');
  assert.match(installed.run(`export npm_config_prefix=${top}/global; ${command}`), /^# PaxosKVNoLeader\n/);
});

function projectOnNode20(name: string): Project {
  const project = new Project(path.join(top, name));
  project.node = path.join(node20.directory, 'node_modules/node/bin/node');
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

/** Variables that point npm to a registry on this machine, with an empty cache. */
function registry(port: number): string {
  return `npm_config_registry=http://127.0.0.1:${port} npm_config_noproxy=127.0.0.1 npm_config_cache=${top}/npm`;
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

test('with a Node.js that is new enough, nothing downloads another', () => {
  assert.equal(installed.run('find node_modules cache -type f -name node'), '');
});

describe('from a tarball, on Node.js 20', () => {
  let project: Project;
  const downloads = (): string => project.run('find cache -name node -o -name "download-*"');

  before(() => {
    project = projectOnNode20('on-node-20');
    project.run(`npm install --ignore-scripts ${tarball}`);
  });

  test('a download that fails says why, and leaves nothing behind', async (t) => {
    const stalled = createServer((socket) => socket.on('error', () => undefined).resume()).listen(
      0,
      '127.0.0.1',
    );
    await once(stalled, 'listening');
    t.after(() => stalled.close());
    const stalls = registry((stalled.address() as AddressInfo).port);
    for (const [settings, reason] of [
      [registry(await freePortBase(1)), /ECONNREFUSED.*try: check the registry/s],
      [`${stalls} PAXOSKV_INSTALL_SECONDS=1`, /did not finish within 1 s/],
      [`XDG_CACHE_HOME=${tarball}`, /try: set XDG_CACHE_HOME/],
      ['-u HOME -u XDG_CACHE_HOME', /try: set HOME/],
    ] as const) {
      const { status, stderr } = project.attempt(`env ${settings} paxosctl --version`);
      assert.match(stderr, /or newer is needed, this is 20\./);
      assert.match(stderr, reason);
      assert.equal(status, 2);
    }
    const interrupted = await project.start(t, `env ${stalls} paxosctl --version`, /Downloading/);
    assert.equal(await interrupted.stop(), 'SIGTERM');
    assert.equal(downloads(), '');
  });

  test('two programs can start at once, and later ones need no download', () => {
    const lines = project.run('paxosctl --version & paxoskv --version && wait $!').split('\n');
    assert.deepEqual(lines.toSorted(), [`paxosctl ${PAXOSKV_VERSION}`, `paxoskv ${PAXOSKV_VERSION}`]);
    assert.match(downloads(), /^cache\/paxoskv\/[^/]+\/node$/);
    assert.equal(project.attempt('paxoskv-replica --version').stderr, '');
  });

  test('a global installation that was made with a newer Node.js runs, and stays unchanged', () => {
    assert.equal(project.run(`${top}/global/bin/paxosctl --version`), `paxosctl ${PAXOSKV_VERSION}`);
    assert.equal(project.run(`find ${top}/global -newer package.json`), '');
  });

  test('exit codes and signals pass through, and no replica outlives SIGKILL', async (t) => {
    assert.equal(project.attempt('paxosctl status --endpoints').status, 2);
    const command = replicaCommand(await freePortBase(1));
    for (const [signal, end] of [
      ['SIGINT', 0],
      ['SIGKILL', 'SIGKILL'],
      ['SIGTERM', 0],
    ] as const) {
      const replica = await project.start(t, command, /\blead/);
      process.kill(replica.pid, 'SIGUSR2');
      await replica.prints(/SIGUSR2/);
      assert.equal(await replica.stop(signal), end);
    }
  });

  test('a signal to the process group reaches the program once', async (t) => {
    const replica = await project.start(t, replicaCommand(await freePortBase(1)), /\blead/);
    const groups = project.run('ps -A -o pgid=');
    assert.equal(groups.split('\n').filter((group) => Number(group) === replica.pid).length, 1);
    process.kill(-replica.pid, 'SIGUSR2');
    await replica.prints(/SIGUSR2/);
  });

  test('a cluster ends with the npx that started it', async (t) => {
    const command = `npx --no-install paxoskv --replicas 1 --port-base ${await freePortBase(1)}`;
    const cluster = await project.start(t, command, /The cluster is ready/);
    await cluster.stop();
  });

  test('a package that npm was not allowed to build says so', () => {
    const { status, stderr } = project.attempt('rm -r node_modules/paxoskv/dist && paxoskv');
    assert.match(stderr, /was not built.*try: install it again/s);
    assert.equal(status, 2);
  });
});

test(`from a git URL, Node.js 20 runs the programs, and prefers ${OLDEST_NODE} beside it to a download`, async (t) => {
  const project = projectOnNode20('from-git');
  project.run(`npm install ${gitUrl('paxoskv.git')}`);
  const withEarlierDownload = `XDG_CACHE_HOME=${top}/on-node-20/cache`;
  assert.equal(
    project.run(`${withEarlierDownload} npx --no-install paxoskv --version`),
    `paxoskv ${PAXOSKV_VERSION}`,
  );
  project.run(`npm install node@${OLDEST_NODE}`);
  await useCluster(t, project);
  assert.equal(project.run('find cache -name node'), '');
});

test('Node.js 20 installs from a git URL although the package `node` fails, as it does on macOS', () => {
  const project = projectOnNode20('without-runtime');
  const preload = path.join(top, 'without-runtime.cjs');
  const mark = path.join(top, 'has-failed');
  const fail = `require('node:fs').writeFileSync('${mark}', ''), process.exit(1)`;
  writeFileSync(preload, `if (/installArchSpecificPackage/.test(process.argv[1])) ${fail};`);
  project.run(`NODE_OPTIONS='--require ${preload}' npm install ${gitUrl('without-runtime.git')}`);
  assert.ok(existsSync(mark));
  assert.ok(existsSync(path.join(project.directory, 'node_modules/paxoskv/dist/client/client.js')));
});
