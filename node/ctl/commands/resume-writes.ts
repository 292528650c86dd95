/** `paxosctl resume-writes` ends the wait of a restarted primary that has no news of its standby. */
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { throughElection } from '../replication/attempt.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { ReplicationClient } from '../replication/replication-client.ts';
import { requireUnsharded } from '../sharding/require-unsharded.ts';

export const RESUME_WRITES: Command = {
  name: 'resume-writes',
  operands: [],
  summary: 'Let a restarted primary accept writes without news of its standby',
  notes:
    'After all of its replicas have restarted, a primary accepts no writes until it knows that no standby was promoted meanwhile. Use this command if a standby is down or deleted. If that standby was promoted after all, the writes that this cluster then accepts will be lost. The command is safe to repeat.',
  options: [
    { name: 'standby-is-not-promoted', help: 'confirm that no standby has been promoted (required)' },
    {
      name: 'forget',
      help: 'do not wait after later restarts either; a standby that still follows is recorded again',
    },
  ],
  async run({ line, connections, output, signal }: Invocation): Promise<ExitCode> {
    if (!line.has('standby-is-not-promoted'))
      throw new CommandFailure(
        EXIT.usage,
        '--standby-is-not-promoted is missing: if a standby was promoted, both clusters will accept writes',
        'check the standby with paxosctl status, and pass --standby-is-not-promoted',
      );
    const primary = new ReplicationClient(new ClusterLink(connections), signal);
    const status = await throughElection(() => primary.status(), signal);
    const { cluster, role, standbys = [] } = status;
    requireUnsharded(status);
    if (role !== 'primary')
      throw refused(`cluster ${cluster} has the role ${role}, not primary`, 'check paxosctl status');
    const step = line.has('forget') ? 'dismiss' : 'enlist';
    for (const standby of standbys) {
      const outcome = await throughElection(() => primary.submit(cluster, { step, standby }), signal);
      if (outcome.status.role !== 'primary')
        throw refused(
          `cluster ${cluster} has taken the role ${outcome.status.role}`,
          'check paxosctl status',
        );
    }
    const forgotten = step === 'dismiss' ? standbys : [];
    const note = forgotten.length > 0 ? ` It has forgotten standby ${forgotten.join(', ')}.` : '';
    output.result({ cluster, forgotten }, `Cluster ${cluster} waits for no standby.${note}`);
    return EXIT.ok;
  },
};
