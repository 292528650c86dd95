/** `paxosctl shards split` adds one shard to a cluster outside Kubernetes. */
import { setTimeout as pause } from 'node:timers/promises';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import { rangeText, type SplitTarget } from '../../lib/sharding/ownership.ts';
import { nextGrowth } from '../../src/replication/plan/growth.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { Connections } from '../client/connections.ts';
import { isSameEndpoint, parseEndpoints } from '../client/endpoint.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { openSplit, readShards, type ShardGroup } from '../sharding/shard-groups.ts';
import { suggestedCommand } from '../../lib/suggested-command.ts';

const SWEEP_POLL_MS = 1_000;

interface OpenSplit {
  readonly source: ShardGroup;
  readonly split: SplitTarget;
}

export const SHARDS_SPLIT: Command = {
  name: 'shards split',
  operands: [],
  summary: 'Add one shard, which takes hash slots from the widest one',
  notes:
    'Opens the split, and prints the paxosctl seed command that creates the new replicas. Once you have started them, it copies the remaining writes and hands the hash slots over. The new shard needs as many replicas and as much memory as its source, and the same secrets and CA. Pass the same --count for each new shard. Repeat the command to continue a split that was interrupted before the handover. The replicas finish a handover by themselves. Exits with 4 if the split was refused or given up.',
  options: [
    { name: 'to', value: 'URL,...', help: 'admin endpoints that the new replicas will have (required)' },
    { name: 'count', value: 'N', help: 'final number of shards (default: the next possible one)' },
    {
      name: 'archiver',
      value: 'URL',
      help: "status port of the new shard's archiver, for which the split waits",
    },
    {
      name: 'wait',
      value: 'TIME',
      help: 'abort unless the new replicas respond within this time',
      fallback: '60m',
    },
    { name: 'no-wait', help: 'only open the split' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const appearMsMax = line.durationMs('wait') ?? 0;
    const archiver = line.has('archiver') ? new Connections(line, {}, { endpoints: 'archiver' }) : undefined;
    try {
      const open = await begin(invocation);
      if (open === undefined) return EXIT.ok;
      const { shard, slots } = open.split;
      const result = { shard, slots, source: open.source.status.ownership.shard };
      if (line.has('no-wait')) {
        output.result(
          { ...result, phase: open.source.status.handover?.phase },
          `${instructions(open)}\nThen repeat this command without --no-wait.`,
        );
        return EXIT.ok;
      }
      output.note(instructions(open));
      // Imported lazily, so that the other commands start sooner.
      const { driveSplit } = await import('../sharding/drive-split.ts');
      const print = (text: string): void => output.note(text);
      const { phase, reason } = await driveSplit({ ...open, archiver, appearMsMax, print, signal });
      if (phase !== 'completed')
        throw refused(
          `the split was given up, because ${reason}`,
          `shard ${result.source} keeps its hash slots; stop the new replicas, delete their directories, and repeat the command`,
        );
      output.result({ ...result, phase }, `Shard ${shard} now serves the hash slots ${rangeText(slots)}.`);
      return EXIT.ok;
    } catch (cause) {
      if (!signal.aborted) throw cause;
      const hint =
        'the replicas finish it if the step give was logged, which paxosctl shards status shows; otherwise, repeat the command, or run paxosctl shards abort';
      throw new CommandFailure(EXIT.unknown, 'the split was interrupted', hint, { cause });
    } finally {
      archiver?.close();
    }
  },
};

/** Opens the split unless it is in progress. Returns undefined if it has already completed. */
async function begin({ line, connections, output, signal }: Invocation): Promise<OpenSplit | undefined> {
  const to = line.text('to');
  if (to === undefined)
    throw new InvalidInput('--to', to, 'must name the admin endpoints of the new replicas');
  // They are logged without a scheme, because TLS may be turned on later.
  const endpoints = parseEndpoints('--to', to).map((endpoint) => endpoint.replace(/^.*\/\//, ''));
  const count = line.has('count') ? line.integer('count', 2, SHARDS_MAX) : undefined;
  const target = connections.withEndpoints(endpoints);
  const isNamed = (others: readonly string[]): boolean =>
    connections
      .withEndpoints(others)
      .endpoints.some((other) => target.endpoints.some((each) => isSameEndpoint(each, other)));
  for (let hasWaited = false; ;) {
    const shards = await readShards(connections, signal);
    const statuses = [...shards.values()].map(({ status }) => status);
    const growth = nextGrowth(statuses, count);
    if (growth.kind === 'continue') {
      const { source, split } = growth;
      if (isNamed(split.endpoints)) return { source: shards.get(source) as ShardGroup, split };
      throw refused(
        `a split to ${split.endpoints.join(',')} is in progress`,
        'pass those endpoints with --to to finish it, or run paxosctl shards abort',
      );
    }
    const { shard } =
      statuses.flatMap(({ ownership }) => ownership.shards).find((each) => isNamed(each.endpoints)) ?? {};
    if (shard !== undefined && shard > 0) {
      output.result({ shard, phase: 'completed' }, `The replicas at --to are already shard ${shard}.`);
      return undefined;
    }
    if (growth.kind === 'done')
      throw refused(`the cluster already has ${shards.size} shards`, 'raise or omit --count');
    if (growth.kind === 'unreachable') throw cannotGrow(shards.size, growth.counts);
    if (growth.kind === 'split') {
      await requireVacant(target, signal);
      await openSplit(shards.get(growth.source) as ShardGroup, growth, endpoints, signal);
      continue;
    }
    if (!hasWaited) output.note(`Waiting until shard ${growth.shard} has deleted the keys of other shards.`);
    hasWaited = true;
    await pause(SWEEP_POLL_MS, undefined, { signal });
  }
}

function cannotGrow(present: number, counts: readonly number[]): CommandFailure {
  const higher = counts.filter((count) => count > present);
  return refused(
    `the cluster has ${present} shards, and their number can only be multiplied, up to ${SHARDS_MAX}`,
    higher.length === 0 ? 'give the replicas more resources instead' : `--count can be ${higher.join(', ')}`,
  );
}

async function requireVacant(target: Connections, signal: AbortSignal): Promise<void> {
  const { results } = await new ClusterLink(target).askAll({
    path: '/livez',
    signal,
    parse: (answer) => answer,
  });
  // A load balancer without replicas answers with an error.
  const running = results.find(({ status }) => status === 200);
  if (running === undefined) return;
  throw refused(
    `a replica already runs at ${running.endpoint}, but a new shard is seeded after its split has begun`,
    'check --to. If that replica is left from a split that was given up, stop it and delete its directory',
  );
}

function instructions({ source: { connections, status }, split }: OpenSplit): string {
  const what = `Shard ${status.ownership.shard} gives the hash slots ${rangeText(split.slots)} to shard ${split.shard}.`;
  if (status.handover?.phase !== 'open') return what;
  const options = [
    '--shard',
    String(split.shard),
    '--primary',
    connections.endpoints.join(','),
    ...(connections.secretFor('admin') === undefined ? [] : ['--primary-secret-file', 'CLUSTER_SECRET_FILE']),
    ...(connections.tls.ca === undefined ? [] : ['--primary-ca-file', 'CA_FILE']),
    ...split.endpoints.flatMap((endpoint) => [
      '--dir',
      'DIR',
      '--address',
      `${endpoint.replace(/^.*\/\/|:\d+$/g, '')}:PEER_PORT`,
    ]),
  ];
  return `${what} Unless you have done so, create its replicas with this command, and start them:\n  ${suggestedCommand(['paxosctl', 'seed', ...options])}`;
}
