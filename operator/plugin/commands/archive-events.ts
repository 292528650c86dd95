/** `archive events` runs `paxosctl archive events` on the cluster's archive, in a pod of its own. */
import { EVENT_OPTIONS, eventQueryOf } from '../../../node/ctl/archive/events/event-query.ts';
import { runTask } from '../archive-task/run-task.ts';
import { TASK_OPTIONS, taskRequestOf } from '../archive-task/task-options.ts';
import { readCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { requireWholeCluster } from '../sharding/shards.ts';

export const ARCHIVE_EVENTS: Command = {
  name: 'archive events',
  operands: [CLUSTER_NAME],
  summary: 'List the flushes in the archive, and the elements that were popped from lists',
  notes:
    'Runs paxosctl archive events in a temporary pod, which needs as much memory as a replica. The position of a flush is the value for restore-keys --before-flush.',
  examples: ['demo', "demo --since 2026-03-01T14:00:00Z --until 2026-03-01T14:30:00Z --popped 'queue:*'"],
  options: [...EVENT_OPTIONS, ...TASK_OPTIONS],
  async run(invocation) {
    const command = { words: ['archive', 'events'], options: EVENT_OPTIONS, check: eventQueryOf };
    const request = taskRequestOf(invocation, command);
    const cluster = await readCluster(invocation.kubectl, invocation.name);
    requireWholeCluster(invocation.kubectl, cluster, 'archive events');
    return await runTask(invocation, cluster, 'archive-events', request);
  },
};
