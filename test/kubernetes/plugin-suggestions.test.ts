/** A command that the plugin suggests reaches the cluster that the plugin was asked about. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { demo, GET_DEMO, StandInKubectl } from '../testing/stand-in-kubectl.ts';

/** The arguments that kubectl would get if the command were pasted into a shell. */
function argumentsOf(command: string | undefined): string[] {
  const script = `kubectl() { printf '%s\\n' "$@"; }; ${command}`;
  return execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trimEnd().split('\n');
}

test('a hint has the namespace, the context and the kubeconfig, but not the token', async (t) => {
  const kubectl = new StandInKubectl(t);
  kubectl.answer(GET_DEMO, demo({ paused: true }));
  const { error } = await kubectl.run(
    "hibernate on demo -n drill --context a;b --kubeconfig it's$HOME --token hidden",
  );
  assert.deepEqual(argumentsOf(/try: (.*)/.exec(error)?.[1]), [
    ...'patch paxoscluster demo --type merge -p {"spec":{"paused":false}}'.split(' '),
    '--namespace=drill',
    '--context=a;b',
    "--kubeconfig=it's$HOME",
    '--token=TOKEN',
  ]);
});

test("a command in a message of the operator gets the user's context", async (t) => {
  const kubectl = new StandInKubectl(t);
  const message = 'run "kubectl delete pod demo-0 --namespace=shop", or wait';
  const status = { observedGeneration: 1, conditions: [{ type: 'Progressing', status: 'True', message }] };
  kubectl.answer(GET_DEMO, { ...demo(), status });
  kubectl.answer('patch paxosclusters.paxoskv.dev demo', demo({ hibernated: true }));
  const { error } = await kubectl.run('hibernate on demo --context staging --timeout 1ms');
  assert.deepEqual(argumentsOf(/run "(.*)", or wait/.exec(error)?.[1]), [
    ...'delete pod demo-0 --namespace=shop'.split(' '),
    '--context=staging',
  ]);
});
