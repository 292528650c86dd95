/** `restore-keys` runs `paxosctl restore-keys` on the cluster's archive, in a pod of its own. */
import { TARGET_OPTIONS } from '../../../node/ctl/archive/restore-target.ts';
import { requestOf, RESTORE_KEYS_OPTIONS } from '../../../node/ctl/restore-keys/request.ts';
import type { CommandLine, OptionSpec } from '../../../node/lib/cli/command-line.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { runTask } from '../archive-task/run-task.ts';
import { TASK_OPTIONS, taskRequestOf } from '../archive-task/task-options.ts';
import { readAwakeCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { requireWholeCluster } from '../sharding/shards.ts';

const OPTIONS: readonly OptionSpec[] = [
  ...RESTORE_KEYS_OPTIONS,
  ...TARGET_OPTIONS.filter(({ name }) => name !== 'cluster'),
];

export const RESTORE_KEYS: Command = {
  name: 'restore-keys',
  operands: [CLUSTER_NAME],
  summary: 'Restore keys from before a flush, or from an earlier time, into the running cluster',
  notes:
    'Runs paxosctl restore-keys in a temporary pod, which needs as much memory as a replica, and exits with its exit code. Without --yes, only shows what would be restored. The command can be interrupted and repeated.',
  examples: [
    'demo --before-flush 81734:3',
    'demo --before-flush 81734:3 --existing merge --list-end right --yes',
    "demo --time 2026-03-01T14:30:00Z --match 'cart:42*' --existing replace --yes",
  ],
  options: [...OPTIONS, ...TASK_OPTIONS],
  async run(invocation) {
    const request = taskRequestOf(invocation, {
      words: ['restore-keys'],
      options: OPTIONS,
      check: (line) => check(line, invocation),
    });
    const cluster = await readAwakeCluster(invocation.kubectl, invocation.name);
    requireWholeCluster(invocation.kubectl, cluster, 'restore-keys');
    return await runTask(invocation, cluster, 'restore-keys', request);
  },
};

function check(line: CommandLine, { kubectl, name: cluster }: Invocation): void {
  requestOf(line);
  if (!['before-flush', 'time', 'backup'].some((name) => line.has(name)))
    throw new InvalidInput(
      '--before-flush',
      undefined,
      `must be given, unless --time or --backup is. ${kubectl.suggest('paxoskv', 'archive', 'events', cluster)} lists the flushes`,
    );
}
