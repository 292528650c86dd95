/** `hibernate on` and `hibernate off`: set `spec.hibernated`, and wait for its effect. */
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { patchCluster, readCluster, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { progressTowards, WAIT_OPTIONS, waiterOf } from '../waiting.ts';

export const HIBERNATE_ON: Command = {
  name: 'hibernate on',
  operands: [CLUSTER_NAME],
  summary: 'Stop all pods and keep their volumes',
  notes: 'Sets spec.hibernated, and waits until the pods are gone.',
  examples: ['demo'],
  options: WAIT_OPTIONS,
  run: (invocation) => hibernate(invocation, true),
};

export const HIBERNATE_OFF: Command = {
  name: 'hibernate off',
  operands: [CLUSTER_NAME],
  summary: 'Start a hibernated cluster with all its data',
  notes: 'Removes spec.hibernated, and waits until all replicas are ready.',
  examples: ['demo'],
  options: WAIT_OPTIONS,
  run: (invocation) => hibernate(invocation, false),
};

async function hibernate(invocation: Invocation, hibernated: boolean): Promise<ExitCode> {
  const { kubectl, name, line, output } = invocation;
  const wait = waiterOf(invocation);
  requireUnpaused(await readCluster(kubectl, name));
  const { spec } = await patchCluster(kubectl, name, { spec: { hibernated: hibernated || null } });
  // The API server silently drops a field that the installed CRD does not define.
  if (hibernated && spec.hibernated !== true)
    throw refused('the installed operator does not support hibernation', 'upgrade the operator');
  const done = !line.has('no-wait');
  if (done) await wait((cluster) => progressTowards(cluster, hibernated ? 'Hibernated' : 'MembersReady'));
  output.result(
    { name, hibernated, done },
    `${name} ${done ? 'is' : 'will be'} ${hibernated ? 'hibernated' : 'awake'}`,
  );
  return EXIT.ok;
}
