/** `paxosctl seed`: creates the directories of a standby from a running primary or from its archive. */
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { DIRECTORY_OPTIONS, MEMBER_COLUMNS, memberRows } from '../offline/new-cluster.ts';
import { holdsReplica } from '../offline/restore-directory.ts';
import { PEER_OPTIONS } from '../replication/peer-options.ts';
import { SHARD_OPTION } from '../seeding/shard-option.ts';

export const SEED: Command = {
  name: 'seed',
  operands: [],
  summary: 'Create the directories of a standby cluster from its primary or an archive',
  notes:
    'Copies the data from --primary, or from --archive if the primary is not given or does not respond. ' +
    'Refuses at once if the data cannot fit into the memory or the disk. Each directory must be empty or ' +
    'contain only what an interrupted run left behind. Start each replica with the address that you gave ' +
    'in --address, and then run paxosctl follow. The primary keeps the log that the standby needs for up ' +
    'to an hour. With --shard, it creates a new shard instead: see paxosctl shards split.',
  options: [
    ...DIRECTORY_OPTIONS,
    ...PEER_OPTIONS,
    SHARD_OPTION,
    { name: 'cluster', value: 'ID', help: 'cluster to copy, if the archive contains several' },
    {
      name: 'memory-limit',
      value: 'SIZE',
      help: 'memory of each new replica (default: the cgroup limit or machine memory)',
    },
    { name: 'status-port', value: 'PORT', help: 'serve the progress at /v1/status on this port' },
    { name: 'listen-host', value: 'ADDRESS', help: 'address of that port', fallback: '127.0.0.1' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output } = invocation;
    const directories = line.texts('dir');
    if (line.has('if-empty') && line.has('dir') && directories.every(holdsReplica)) {
      if (output.json) output.value([]);
      output.note('The directories already hold replicas: nothing was copied.');
      return EXIT.ok;
    }
    // It is loaded on demand, because the store would slow down the start of every other command.
    const { seedStandby, seededText } = await import('../seeding/seed-standby.ts');
    const seeded = await seedStandby(invocation);
    const { members, cluster, primary, slot, keys } = seeded;
    const rows = memberRows(directories, members);
    output.rows(
      rows.map((row) => ({ ...row, cluster, primary, slot, keys })),
      MEMBER_COLUMNS,
    );
    const next = seeded.shard === undefined ? 'run paxosctl follow' : 'let paxosctl shards split finish';
    output.note(`${seededText(seeded)}\nStart its replicas, and then ${next}.`);
    return EXIT.ok;
  },
};
