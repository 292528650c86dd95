/** `paxosctl shards join`: lets restored or recovered shards serve as one cluster again. */
import { setTimeout as pause } from 'node:timers/promises';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { Connections } from '../client/connections.ts';
import { parseEndpoints } from '../client/endpoint.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { ReplicationClient } from '../replication/replication-client.ts';
import { compareDefinitions } from '../sharding/definition-differences.ts';
import { advanceJoin, type Joined } from '../sharding/join-shards.ts';

const RETRY_MS = 200;

export const SHARDS_JOIN: Command = {
  name: 'shards join',
  operands: [],
  summary: 'Let restored or recovered shards serve as one cluster',
  notes:
    'A shard serves no key of database 0 after paxosctl restore or paxosctl recover, because it may have ' +
    'forgotten a split. Start it, and then name ALL shards, including the new shard of an unfinished split. ' +
    'The shards will reach each other at these addresses. The command warns of users, functions and ' +
    'settings that differ between the shards, and is safe to repeat.',
  examples: ['--shards 2 --group 10.0.0.1,10.0.0.2,10.0.0.3 --group 10.0.1.1,10.0.1.2,10.0.1.3'],
  options: [
    { name: 'group', value: 'URL,...', help: 'admin endpoints of one shard (repeatable)', repeatable: true },
    { name: 'shards', value: 'N', help: 'number of shards, including the new shard of an unfinished split' },
    {
      name: 'without-target',
      help: 'confirm that the new shard of an unfinished split will never run again',
    },
    {
      name: 'reinstate',
      help: 'return hash slots to a fenced shard, and delete their keys in the shard that serves them now',
    },
    { name: 'wait', value: 'TIME', help: 'how long to wait for the shards', fallback: '30s' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const clients = clientsOf(invocation);
    const count = line.has('shards') ? line.integer('shards', 1, SHARDS_MAX) : undefined;
    const confirmed = { count, isTargetLost: line.has('without-target'), reinstates: line.has('reinstate') };
    const deadlineMs = performance.now() + (line.durationMs('wait') ?? 0);
    for (;;) {
      const outcome = await advanceJoin(clients, confirmed, signal).catch((error: unknown) => {
        if (error instanceof CommandFailure && error.exitCode !== EXIT.refused) return error;
        throw error;
      });
      if (outcome instanceof CommandFailure) {
        if (performance.now() > deadlineMs) throw outcome;
        await pause(RETRY_MS, undefined, { signal });
      } else if (outcome !== undefined) {
        const rows = resultRows(outcome);
        output.rows(rows, [
          { field: 'shard' },
          { field: 'slots' },
          { field: 'state' },
          { field: 'endpoints' },
        ]);
        if (rows.some(({ state }) => state === 'unused'))
          output.note('An unused group owns no hash slot. Stop its replicas, and delete their directories.');
        for (const warning of await compareDefinitions(outcome, signal)) output.warn(warning);
        return EXIT.ok;
      }
    }
  },
};

function clientsOf({ line, connections, signal }: Invocation): ReplicationClient[] {
  if (!line.has('group')) throw new InvalidInput('--group', undefined, 'must be given, once for each shard');
  const scheme = connections.endpoints[0]?.startsWith('https:') === true ? 'https' : 'http';
  return line.texts('group').map((list) => {
    const own = new Connections(
      { like: connections, endpoints: parseEndpoints('--group', list, scheme) },
      {},
    );
    return new ReplicationClient(new ClusterLink(own), signal);
  });
}

function resultRows({ groups, discard }: Joined) {
  return groups.map(({ endpoints, status }, index) => ({
    shard: shardOf(status),
    slots: status.target === null && status.ownership !== null ? rangeText(status.ownership.slots) : null,
    state: status.target === null ? 'serving' : discard.includes(index) ? 'unused' : 'following',
    cluster: status.cluster,
    endpoints,
  }));
}
