/** `hibernate on` and `hibernate off`: set `spec.hibernated`, and wait for its effect. */
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { patchCluster, readCluster, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { progressTowards, WAIT_OPTIONS, waiterOf } from '../waiting.ts';
import { progressOfShards, requireWholeCluster } from '../sharding/shards.ts';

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
  const before = await readCluster(kubectl, name);
  requireWholeCluster(kubectl, before, `hibernate ${hibernated ? 'on' : 'off'}`);
  requireUnpaused(kubectl, before);
  const { spec } = await patchCluster(kubectl, name, { spec: { hibernated: hibernated || null } });
  // The API server silently drops a field that the installed CRD does not define.
  if (hibernated && spec.hibernated !== true)
    throw refused('the installed operator does not support hibernation', 'upgrade the operator');
  const done = !line.has('no-wait');
  if (done)
    await wait((parent) =>
      progressOfShards(kubectl, parent, (cluster, { isNew }) => {
        if (cluster !== parent && (cluster.spec.hibernated === true) !== hibernated)
          return 'waiting for the operator';
        if (hibernated) return progressTowards(cluster, 'Hibernated');
        return isNew ? undefined : progressTowards(cluster, 'MembersReady');
      }),
    );
  output.result(
    { name, hibernated, done },
    `${name} ${done ? 'is' : 'will be'} ${hibernated ? 'hibernated' : 'awake'}`,
  );
  return EXIT.ok;
}
