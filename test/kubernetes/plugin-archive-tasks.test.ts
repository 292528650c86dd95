/** `kubectl paxoskv restore-keys` and `archive events` in situations that are rare in a real Kubernetes. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { ARCHIVE_EVENTS } from '../../node/ctl/commands/archive-events.ts';
import { RESTORE_KEYS } from '../../node/ctl/commands/restore-keys.ts';
import { PLUGIN } from '../../operator/plugin/program.ts';
import { archiverDeployment } from '../../operator/src/desired/archive/archiver.ts';
import { inputExample } from '../../operator/src/desired/testing/input-example.ts';
import { demo, GET_DEMO, pod, StandInKubectl } from '../testing/stand-in-kubectl.ts';

const BACKUP = { destination: { volume: { claimName: 'backups' } } };
const RESTORE = 'restore-keys demo --before-flush 5:1';
const DELETION = /^delete pod demo-restore-keys-[0-9a-f]{6} /m;

/** The name of the pod is random, so `exec` and the requests for it are answered ahead of the stand-in. */
function kubectlWhoseExecDoes(t: TestContext, exec: string, container: object = {}): StandInKubectl {
  const kubectl = new StandInKubectl(t);
  const input = inputExample({ backup: BACKUP });
  const succession = { overlaps: true };
  kubectl.answer(GET_DEMO, demo({ backup: BACKUP }));
  kubectl.answer(
    'get deployment demo-archiver',
    archiverDeployment(input, input.spec.backup ?? assert.fail(), succession),
  );
  kubectl.answer('pod', pod('task', { name: 'restore-keys', ...container }));
  const cases = `case "$1 $2" in
  create*) cat >/dev/null; exit ;;
  delete*) exit ;;
  'get pod') cat 'answer pod'; exit ;;
  exec*) ${exec}; exit ;;
esac
for word`;
  const script = readFileSync(kubectl.file('kubectl'), 'utf8');
  writeFileSync(
    kubectl.file('kubectl'),
    script.replace('for word', () => cases),
  );
  return kubectl;
}

function callsOf(kubectl: StandInKubectl): string {
  return readFileSync(kubectl.file('calls'), 'utf8');
}

test('the plugin offers every option of paxosctl that does not locate the archive', () => {
  for (const { name, options } of [RESTORE_KEYS, ARCHIVE_EVENTS]) {
    const offered = PLUGIN.commands.find((command) => command.name === name)?.options ?? [];
    for (const option of options.filter((each) => !/^(?:from$|cluster$|s3-|azure-)/.test(each.name)))
      assert.deepEqual(
        offered.find((each) => each.name === option.name),
        option,
      );
  }
});

test('a mistake in the options is reported before kubectl is called', async (t) => {
  const kubectl = new StandInKubectl(t);
  for (const [line, message] of [
    ['restore-keys demo', /--before-flush must be given, unless --time or --backup is/],
    ['restore-keys demo --before-flush 5', /--before-flush must be the position/],
    [`${RESTORE} --memory 512`, /--memory must be a quantity of at least 128Mi/],
    ['archive events demo --since noon', /--since must be a date and time/],
  ] as const) {
    const { code, error } = await kubectl.run(line);
    assert.match(error, message);
    assert.equal(code, 2);
  }
  assert.equal(existsSync(kubectl.file('calls')), false);
});

test('a cluster without an archive is refused', async (t) => {
  const { code, error } = await new StandInKubectl(t).run(RESTORE);
  assert.match(error, /demo has no spec\.backup/);
  assert.equal(code, 4);
});

test('the two streams and the exit code of paxosctl are passed on, and finished pods are deleted', async (t) => {
  const kubectl = kubectlWhoseExecDoes(t, "echo out; printf 'problem\\npaxosctl exited with code 3\\n' >&2");
  kubectl.answer(
    'get pods archive',
    ['Succeeded', 'Running'].map((phase) => ({ ...pod(phase), status: { phase } })),
  );
  const { code, out, error } = await kubectl.run(`${RESTORE} --match a* --match b* --cluster-id 7f -o json`);
  assert.deepEqual([code, out, error], [3, 'out\n', 'problem\n']);
  const calls = callsOf(kubectl);
  assert.match(calls, / restore-keys --before-flush=5:1 --match=a\* --match=b\* --cluster=7f --output=json /);
  assert.match(calls, /^delete pod Succeeded --/m);
  assert.match(calls, DELETION);
});

test('a lost connection is not taken for success, even if kubectl exits with 0', async (t) => {
  const kubectl = kubectlWhoseExecDoes(t, 'echo half');
  const { code, error } = await kubectl.run(RESTORE);
  assert.match(error, /connection to its pod was lost.*repeat the command/s);
  assert.equal(code, 5);
  assert.match(callsOf(kubectl), DELETION);
});

test('a pod that runs out of memory says how to get more', async (t) => {
  const kubectl = kubectlWhoseExecDoes(t, "mv 'answer killed' 'answer pod'; false");
  const state = { terminated: { reason: 'OOMKilled', exitCode: 137 } };
  kubectl.answer('killed', pod('task', { name: 'restore-keys', state }));
  assert.match((await kubectl.run(RESTORE)).error, /, because the pod ran out of memory.*--memory/s);
});

test('a pod that does not start is deleted, and its reason is shown', async (t) => {
  const kubectl = kubectlWhoseExecDoes(t, 'false', { state: { waiting: { reason: 'ImagePullBackOff' } } });
  const { code, error } = await kubectl.run(`${RESTORE} --timeout 1ms`);
  assert.match(error, /did not start: .*ImagePullBackOff/);
  assert.equal(code, 4);
  assert.match(callsOf(kubectl), DELETION);
});
