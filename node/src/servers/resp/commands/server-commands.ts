/** Commands about the server: replication, disk, memory. */
import { getHeapStatistics } from 'node:v8';
import { MEMORY_USAGE_CODE, refuseUsageOptions } from '../../../kv/scripts/memory-usage.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { NOT_AN_INTEGER } from '../../../kv/error-replies.ts';
import { Double, ErrorReply, MapReply, OK } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { ReplicaStatus } from '../../../replica/replica-api.ts';
import { type ClientReply, type CommandResult, LaterReply, Verbatim } from '../wire/client-reply.ts';
import type { Caller } from '../client/caller.ts';
import type { ConnectionCommand } from './connection-command.ts';
import { connectionCommand, containerCommand, subcommand } from './connection-command.ts';
import { type Arguments } from '../../../kv/declaration/syntax.ts';
import { PAXOSKV_VERSION, REDIS_VERSION } from '../../../../lib/release.ts';
import { type ProcessMemory, processMemory } from './process-memory.ts';
import { moduleList } from './modules.ts';

const NEGATIVE_TIMEOUT = new ErrorReply('ERR timeout is negative');
const NO_MASTER = new ErrorReply(
  'ERR PaxosKV cannot be a replica of another server; to replicate from a Redis server, use paxosctl import --from redis://HOST',
);

export const SERVER_COMMANDS: readonly ConnectionCommand[] = [
  connectionCommand({
    syntax: 'WAIT numreplicas timeout',
    summary: 'Return the number of other replicas that have the previous writes',
    difference: 'Never waits, because a majority already has the previous writes',
    group: 'generic',
    flags: ['noscript'],
    shard: 'any',
    tips: ['request_policy:all_shards', 'response_policy:agg_min'],
    run: wait,
  }),
  connectionCommand({
    syntax: 'WAITAOF numlocal numreplicas timeout',
    summary: 'Return the number of replicas that have synced the previous writes to disk',
    difference: 'Never waits, because a majority already has the previous writes',
    group: 'generic',
    flags: ['noscript'],
    shard: 'any',
    tips: ['request_policy:all_shards', 'response_policy:agg_min'],
    run: waitForDisks,
  }),
  connectionCommand({
    syntax: 'ROLE',
    summary: 'Return the role in replication',
    difference: 'Depends on `replication-topology`. The Redis port accepts writes in either role',
    group: 'server',
    flags: ['noscript', 'loading', 'stale', 'fast'],
    run: role,
  }),
  connectionCommand({
    syntax: 'DEBUG subcommand [arg ...]',
    summary: 'Inspect the internals of the server',
    difference: 'Always refused',
    group: 'server',
    flags: ['admin', 'noscript', 'loading', 'stale'],
    run: () => new ErrorReply('ERR DEBUG command not allowed'),
  }),
  connectionCommand({
    syntax: 'MONITOR',
    summary: 'Show commands as they are executed',
    difference: 'Shows the commands of the Redis clients of one replica',
    group: 'server',
    flags: ['admin', 'noscript', 'loading', 'stale'],
    isGuarded: true,
    waitsFor: 'all',
    run: ({ server, connection }) => {
      server.diagnostics.monitors.add(connection);
      return OK;
    },
  }),
  connectionCommand({
    syntax: 'LOLWUT [arg ...]',
    summary: 'Return the version',
    difference: 'Prints no artwork',
    group: 'server',
    flags: ['readonly', 'fast'],
    run: () => new Verbatim(`PaxosKV ${PAXOSKV_VERSION}, compatible with Redis ver. ${REDIS_VERSION}\n`),
  }),
  ...(['REPLICAOF', 'SLAVEOF'] as const).map((name) =>
    connectionCommand({
      syntax: `${name} host port`,
      summary: 'Has no effect. Accepts only the arguments NO ONE',
      difference: 'Replicating from another server is not supported',
      group: 'server',
      flags: ['admin', 'noscript', 'stale'],
      run: (_caller, [host, port]) => (/^no$/i.test(host) && /^one$/i.test(port) ? OK : NO_MASTER),
    }),
  ),
  containerCommand({
    syntax: 'MODULE subcommand [arg ...]',
    summary: 'Inspect modules',
    difference: 'Modules cannot be loaded. JSON, search and Bloom filters are built in',
    group: 'server',
    flags: ['admin', 'noscript'],
    subcommands: [
      subcommand({
        syntax: 'LIST',
        summary: 'List `bf`, and `search` and `ReJSON` if the selected database has search',
        tips: ['nondeterministic_output_order'],
        run: ({ server, client }) => moduleList(server, client.database),
      }),
    ],
  }),
  containerCommand({
    syntax: 'MEMORY subcommand [arg ...]',
    summary: 'Inspect memory',
    difference: 'USAGE returns the size that counts toward the data quota',
    group: 'server',
    flags: ['readonly'],
    waitsFor: 'writes',
    subcommands: [
      subcommand({
        syntax: 'USAGE key [SAMPLES count]',
        summary:
          'Return the bytes that the key takes on this replica, as counted in used_memory_dataset of INFO',
        run: memoryUsage,
      }),
      subcommand({
        syntax: 'STATS',
        summary: 'Return how this replica uses memory',
        difference: 'Behind a gateway, it adds up one replica of each shard',
        tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
        run: memoryStats,
      }),
      subcommand({
        syntax: 'MALLOC-STATS',
        summary: "Return the statistics of this replica's allocator, which is the heap of V8",
        tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
        run: heapStatistics,
      }),
      subcommand({
        syntax: 'PURGE',
        summary: 'Has no effect: free memory is returned to the system automatically',
        tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
        run: () => OK,
      }),
      subcommand({
        syntax: 'DOCTOR',
        summary: 'Return where to find information about memory',
        tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
        run: () => new Verbatim('See the process metrics for memory usage.'),
      }),
    ],
  }),
];

/** Reads this replica's own data, since it is about this process. */
function memoryUsage({ server, client }: Caller, args: Arguments<2>): ClientReply {
  const read = inDatabase(client.database, 'read', MEMORY_USAGE_CODE, [args[1]]);
  return refuseUsageOptions(args) ?? server.replica.readStale(read.code, read.args);
}

function memoryStats({ server, client }: Caller): CommandResult {
  const survey = server.sharding?.surveyFor(client);
  if (survey === undefined) {
    const { keys, data } = server.topology.status();
    return statsReply(keys, data.bytes, server.memory.bytes, processMemory());
  }
  return new LaterReply((resolve) => {
    void survey.figures().then(({ databases, fields }) => {
      const keys = databases.reduce((sum, each) => sum + each.keys, 0);
      return resolve(
        statsReply(keys, fields.used_memory_dataset, fields.mem_clients_normal, {
          usedBytes: fields.used_memory_process,
          peakBytes: fields.used_memory_process_peak,
          residentBytes: fields.used_memory_rss,
        }),
      );
    });
  });
}

/** Returns the fields of Redis's `MEMORY STATS` that apply to PaxosKV. */
function statsReply(keys: number, dataBytes: number, clientsBytes: number, memory: ProcessMemory): MapReply {
  const { usedBytes, peakBytes, residentBytes } = memory;
  return new MapReply([
    ['peak.allocated', peakBytes],
    ['total.allocated', usedBytes],
    ['clients.normal', clientsBytes],
    ['keys.count', keys],
    ['keys.bytes-per-key', keys === 0 ? 0 : Math.floor(dataBytes / keys)],
    ['dataset.bytes', dataBytes],
    ['dataset.percentage', new Double((100 * dataBytes) / Math.max(1, usedBytes))],
    ['peak.percentage', new Double((100 * usedBytes) / Math.max(1, peakBytes))],
    ['fragmentation', new Double(residentBytes / Math.max(1, usedBytes))],
    ['fragmentation.bytes', residentBytes - usedBytes],
  ]);
}

function heapStatistics(): ClientReply {
  const lines = Object.entries(getHeapStatistics()).map(([name, value]) => `${name}: ${value}\n`);
  return new Verbatim(lines.join(''));
}

/**
 * Never has to wait: the replies to earlier writes come first, and a write gets its reply when a quorum has
 * it on disk.
 */
function wait({ server }: Caller, args: readonly string[]): ClientReply {
  const refused = refuseNumbers(args);
  return refused ?? acknowledging(server.topology.status());
}

function waitForDisks({ server }: Caller, args: readonly string[]): ClientReply {
  const refused = refuseNumbers(args);
  return refused ?? [1, acknowledging(server.topology.status())];
}

function refuseNumbers(args: readonly string[]): ErrorReply | undefined {
  const numbers = args.map(parseInteger);
  if (numbers.includes(undefined)) return NOT_AN_INTEGER;
  const timeout = numbers.at(-1) ?? 0;
  return timeout < 0 ? NEGATIVE_TIMEOUT : undefined;
}

/**
 * Returns the number of other voters that count as having the writes on disk: at least a quorum, and all
 * connected voters.
 */
function acknowledging(status: ReplicaStatus): number {
  const voters = status.members.filter((member) => member.voter);
  const connected = voters.filter((member) => member.connected && member.id !== status.id).length;
  return Math.max(connected, Math.floor(voters.length / 2));
}

function role({ server }: Caller): ClientReply {
  const status = server.topology.status();
  const { master, replicas } = server.topology.roles(status);
  if (master !== undefined)
    return ['slave', master.host, master.port, master.connected ? 'connected' : 'connect', status.applied];
  const listed = replicas.map(({ host, port, offset }): Reply => [host, String(port), String(offset)]);
  return ['master', status.applied, listed];
}
