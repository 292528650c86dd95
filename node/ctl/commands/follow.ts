/** `paxosctl follow` runs the replicator of a cluster. */
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { LOG_OPTIONS } from '../../lib/logging/logging-options.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { PEER_OPTIONS } from '../replication/peer-options.ts';

export const FOLLOW: Command = {
  name: 'follow',
  operands: [],
  summary: "Continuously copy a primary's log to the standby at --endpoints",
  notes:
    'Runs until it is stopped, and retries after failures; paxosctl status shows the lag and any problem. With both --primary and --archive, it reads the archive whenever the primary cannot supply the log. With neither, it uses the address that was given to seed or switchover. Run it for the primary too, with --primary naming the standby: it then takes part in switchovers, and fences its cluster if the standby was promoted by force. If --endpoints is a new shard, it carries out the split, and needs the cluster secret in --primary-secret-file. Stop it when the split has ended.',
  options: [
    ...PEER_OPTIONS,
    {
      name: 'archiver',
      value: 'URL',
      help: "status port of a new shard's archiver, for which the split waits",
    },
    { name: 'status-port', value: 'PORT', help: 'serve /livez and /readyz (default: no server)' },
    { name: 'listen-host', value: 'ADDRESS', help: 'address of that server', fallback: '127.0.0.1' },
    { name: 'exit-with-parent', help: 'stop when standard input closes' },
    LOG_OPTIONS.format,
    LOG_OPTIONS.level,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    // Imported lazily, so that the other commands start sooner.
    const { runReplicator } = await import('../replication/run-replicator.ts');
    await runReplicator(invocation);
    return EXIT.ok;
  },
};
