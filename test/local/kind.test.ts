/**
 * How `npm run test:e2e` and `npm run demo` create and remove their cluster. Scripts that record their
 * arguments stand in for Docker, kind, kubectl, Helm and curl.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { scratchFolder } from '../testing/plugin.ts';

const ROOT = path.join(import.meta.dirname, '../..');
const E2E = [process.execPath, 'test/e2e/main.ts'];
const DEMO = [process.execPath, 'scripts/demo/main.ts'];
const KIND = 'scripts/kubernetes/kind.sh';
const USERS_KUBECONFIG = '/production';

/** `cases` are branches of a shell `case` over the command line, which override the default behaviour. */
function laptop(t: TestContext, cases = '') {
  const home = scratchFolder(t);
  const log = path.join(home, 'calls');
  writeFileSync(log, '');
  for (const program of ['docker', 'kind', 'kubectl', 'helm', 'curl']) {
    const script = `#!/bin/sh
      echo "${program} $* [$KUBECONFIG]" >>"$HOME/calls"
      case "${program} $*" in
        ${cases}
        *' version'*) grep '^ *${program}_version=' ${KIND} ;;
        'kind create'*) cat "$8" >>"$HOME/calls" ;;
        'docker build'*) echo "$3" >>"$HOME/images" ;;
        'docker image inspect'*) grep -qx "$3" "$HOME/images" ;;
        *' --insert '*) touch "$HOME/$8" ;;
        *' --check '*) test -f "$HOME/$8" ;;
        *' --delete '*) rm "$HOME/$8" ;;
        'kubectl apply'*) echo 'no API server' >&2; exit 1 ;;
      esac`;
    writeFileSync(path.join(home, program), script, { mode: 0o755 });
  }
  const env = { HOME: home, PATH: `${home}:${process.env['PATH']}`, KUBECONFIG: USERS_KUBECONFIG };
  const start = (...[program = '', ...args]: string[]) => {
    const child = spawn(program, args, { cwd: ROOT, env });
    t.after(() => child.kill());
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
      ([stdout, stderr]) => ({ stdout, stderr, code: child.exitCode }),
    );
    return { child, ended };
  };
  return {
    home,
    start,
    run: (...words: string[]) => start(...words).ended,
    calls: () => readFileSync(log, 'utf8'),
  };
}

test('the stories get their own cluster and images, which are removed after a failure', async (t) => {
  const { home, run, calls } = laptop(t);
  writeFileSync(path.join(home, 'images'), 'paxoskv/operator:e2e\n');
  const { code, stdout } = await run(...E2E, '--story', 'leader-killed');
  assert.equal(code, 1);
  assert.match(stdout, /^✖ leader-killed/m);
  assert.match(calls(), /kind create cluster .*--image kindest\/node:\S+@sha256:/);
  assert.deepEqual(calls().match(/zone-\w/g), ['zone-a', 'zone-b', 'zone-c']);
  assert.match(calls(), /kind load .*node:e2e [^]*kind load .*operator:e2e [^]*kubectl apply[^]*kind delete/);
  assert.match(calls(), /docker image rm paxoskv\/node:e2e /);
  assert.doesNotMatch(calls(), /docker image rm paxoskv\/operator:e2e /, "the user's image stays");
  assert.doesNotMatch(calls(), /e2e-from-/, 'only upgrades need earlier releases');
  assert.ok(!calls().includes(USERS_KUBECONFIG));
});

for (const [name, command] of Object.entries({ 'test:e2e': [...E2E, '--story=leader-killed'], demo: DEMO })) {
  for (const step of ['kind create', 'docker build', 'kubectl apply']) {
    test(`${name} removes its cluster after Ctrl-C during "${step}"`, async (t) => {
      const { home, start, calls } = laptop(
        t,
        `'${step}'*) while [ -d "\${KUBECONFIG%/*}" ]; do sleep 0.1; done ;;`,
      );
      const { child, ended } = start(...command);
      await eventually('the step runs', () => calls().includes(step));
      child.kill('SIGINT');
      await ended;
      assert.match(calls(), new RegExp(`${step}[^]*kind delete cluster`));
      assert.deepEqual(globSync('.cache/paxoskv/kind-clusters/*', { cwd: home }), []);
    });
  }

  test(`${name} says that it needs Docker`, async (t) => {
    const { run, calls } = laptop(t, `'docker info') exit 1 ;;`);
    const { code, stderr } = await run(...command);
    assert.equal(code, 1);
    assert.match(stderr, /Install Docker and start its engine/);
    assert.doesNotMatch(calls(), /^(?:kind|curl) /m);
  });
}

test('a demo that was kept is reused until it is removed', async (t) => {
  const { run, calls } = laptop(t);
  await run(...DEMO, '--keep');
  await run(...DEMO, '--keep');
  assert.doesNotMatch(calls(), /kind create[^]*kind (?:create|delete)/);
  assert.equal((await run(...DEMO, '--remove')).code, 0);
  assert.match(calls(), /kind create[^]*kind delete cluster --name paxoskv-demo/);
  assert.ok(!calls().includes(USERS_KUBECONFIG));
});

test('tests that are run directly ignore an exported KUBECONFIG', async (t) => {
  const { run, calls } = laptop(t);
  for (const file of ['e2e/readme', 'e2e/leader-killed', 'crd/spec', 'kubernetes/runtime/runtime']) {
    const { code, stdout } = await run(process.execPath, `test/${file}.test.ts`);
    assert.equal(code, 0, file);
    assert.match(stdout, /E2E_KUBECONFIG/, file);
  }
  assert.equal(calls(), '');
});

test('a node goes silent before it is killed, and only workers can fail', async (t) => {
  const { run, calls } = laptop(t);
  assert.equal((await run(KIND, 'node', 'kill', 'postgres')).code, 2);
  assert.equal(calls(), '');
  await run(KIND, 'node', 'kill', 'paxoskv-e2e-worker2');
  assert.match(calls(), /--insert POSTROUTING.*DROP.*\ndocker kill paxoskv-e2e-worker2/);
});

test('repeating an isolation or its end has no effect', async (t) => {
  const { run, calls } = laptop(t);
  for (const verb of ['isolate', 'isolate', 'rejoin', 'rejoin'])
    assert.equal((await run(KIND, 'node', verb, 'paxoskv-e2e-worker')).code, 0);
  assert.deepEqual(calls().match(/--(?:insert|delete)/g), ['--insert', '--insert', '--delete', '--delete']);
});

test('a killed worker is started before it gets an image', async (t) => {
  const { run, calls } = laptop(t, `'docker ps'*) echo paxoskv-e2e-worker3 ;; *' ctr version') ;;`);
  await run(KIND, 'up');
  assert.equal((await run(KIND, 'build', 'paxoskv/node:e2e', 'Dockerfile.node', '.')).code, 0);
  assert.match(calls(), /docker start paxoskv-e2e-worker3[^]*kind load/);
});

test('nodes and images have the native platform, whatever the default of the user is', async (t) => {
  const { run } = laptop(t, `'kind create'* | 'docker build'*) test -z "$DOCKER_DEFAULT_PLATFORM" ;;`);
  for (const command of [['up'], ['build', 'paxoskv/node:e2e', 'Dockerfile.node', '.']])
    assert.equal((await run('env', 'DOCKER_DEFAULT_PLATFORM=linux/amd64', KIND, ...command)).code, 0);
});

test('a cluster that cannot be created or removed gets an error with a remedy', async (t) => {
  const { run } = laptop(t, `'kind create'*) exit 1 ;; 'docker info') test -z "$STOPPED" ;;`);
  assert.match((await run(KIND, 'up')).stderr, /see "If kind fails"/);
  assert.match((await run('env', 'STOPPED=1', KIND, 'down')).stderr, /Cannot remove.*start its engine/);
});

test('a download is installed only if its checksum matches', async (t) => {
  const correct = createHash('sha256').update('exit 0\n').digest('hex');
  for (const [checksum, installed] of [
    ['0123', 0],
    [correct, 1],
  ] as const) {
    const { home, run } = laptop(
      t,
      `'kind version'*) echo v0.1.0 ;; curl*.sha256sum) echo '${checksum}  kind' ;; curl*) echo 'exit 0' >"$5" ;;`,
    );
    assert.equal((await run(KIND, 'tools')).code, 1 - installed);
    assert.equal(globSync('.cache/paxoskv/*/kind', { cwd: home }).length, installed);
  }
});

test('bad options are refused before anything is created', async (t) => {
  const { run, calls } = laptop(t);
  for (const [command, message] of [
    [[...E2E, '--story=readme', '--story=smok'], /--story must be a name or label.*smoke/],
    [[...E2E, '--times=0'], /--times must be a whole number/],
    [[...E2E, '--stroy=readme'], /--story/],
    [[...DEMO, '--keep', '--remove'], /must not be combined/],
  ] as const) {
    const { code, stderr } = await run(...command);
    assert.equal(code, 2);
    assert.match(stderr, message);
  }
  assert.equal(calls(), '');
});
