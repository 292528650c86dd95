/** Commands about the server: replication, disk, memory. */
import { MEMORY_USAGE } from '../../kv/commands/internal/server.ts';
import { parseInteger } from '../../redis/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../kv/error-replies.ts';
import { ErrorReply, MapReply, OK } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { ReplicaStatus } from '../../replica/replica-api.ts';
import { type ClientReply, Verbatim } from '../wire/client-reply.ts';
import type { Caller, ConnectionCommand } from './connection-command.ts';
import { connectionCommand, containerCommand } from './connection-command.ts';

const NEGATIVE_TIMEOUT = new ErrorReply('ERR timeout is negative');

export const SERVER_COMMANDS: readonly ConnectionCommand[] = [
  connectionCommand('WAIT', 3, 'noscript', wait),
  connectionCommand('WAITAOF', 4, 'noscript', waitForDisks),
  connectionCommand('ROLE', 1, 'noscript loading stale fast', role),
  connectionCommand(
    'DEBUG',
    -2,
    'admin noscript loading stale',
    () => new ErrorReply('ERR DEBUG command not allowed'),
  ),
  connectionCommand('MONITOR', 1, 'admin noscript loading stale', ({ server, connection }) => {
    server.diagnostics.monitors.add(connection);
    return OK;
  }),
  // Every write is on disk before its reply.
  connectionCommand('LASTSAVE', 1, 'loading stale fast', ({ server }) => Math.floor(server.clock() / 1000)),
  containerCommand('MODULE', 'admin noscript', [
    { name: 'LIST', arity: 2, usage: '', help: 'Return an empty list: there are no modules.', run: () => [] },
  ]),
  containerCommand('MEMORY', 'readonly', [
    {
      name: 'USAGE',
      arity: -3,
      usage: '<key> [SAMPLES <count>]',
      help: 'Return the bytes that <key> takes on this replica, as counted in used_memory_dataset of INFO.',
      run: memoryUsage,
    },
    {
      name: 'STATS',
      arity: 2,
      usage: '',
      help: 'Return how this replica uses memory.',
      run: memoryStats,
    },
    {
      name: 'PURGE',
      arity: 2,
      usage: '',
      help: 'Accepted, without effect: free memory returns to the system by itself.',
      run: () => OK,
    },
    {
      name: 'DOCTOR',
      arity: 2,
      usage: '',
      help: 'Return where to find information about memory.',
      run: () => new Verbatim('See the metrics of the process for its use of memory.'),
    },
  ]),
];

/** Reads this replica's own data, since it is about this process. `SAMPLES` has no effect: all elements are counted. */
function memoryUsage({ server }: Caller, args: readonly string[]): ClientReply {
  const [, key = '', option, count] = args;
  if (option !== undefined) {
    if (option.toUpperCase() !== 'SAMPLES' || count === undefined || args.length > 4) return SYNTAX_ERROR;
    const samples = parseInteger(count);
    if (samples === undefined) return NOT_AN_INTEGER;
    if (samples < 0) return SYNTAX_ERROR;
  }
  return server.replica.readStale(MEMORY_USAGE.code, [key]);
}

/** Those of Redis's fields that have a meaning here. */
function memoryStats({ server }: Caller): ClientReply {
  const { keys, data } = server.topology.status();
  const { heapUsed, external } = process.memoryUsage();
  const used = heapUsed + external;
  return new MapReply([
    ['total.allocated', used],
    ['clients.normal', server.memory.bytes],
    ['keys.count', keys],
    ['keys.bytes-per-key', keys === 0 ? 0 : Math.floor(data.bytes / keys)],
    ['dataset.bytes', data.bytes],
  ]);
}

/** Never has to wait: the replies to earlier writes come first, and a write gets its reply when a quorum has it on disk. */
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

/** How many other voters have the writes on disk: a quorum does, and so do the voters that are connected. */
function acknowledging(status: ReplicaStatus): number {
  const voters = status.members.filter((member) => member.voter);
  const connected = voters.filter((member) => member.connected && member.id !== status.id).length;
  return Math.max(connected, Math.floor(voters.length / 2));
}

/** Every replica accepts writes: to its clients it is a master, and the other members are its replicas. */
function role({ server }: Caller): ClientReply {
  const status = server.topology.announced();
  const others = status.members.filter((member) => member.id !== status.id);
  const replicas = others.map(({ addresses }): Reply => [
    addresses.host,
    String(addresses.redisPort),
    String(status.applied),
  ]);
  return ['master', status.applied, replicas];
}
