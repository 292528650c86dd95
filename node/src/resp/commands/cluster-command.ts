/**
 * CLUSTER and related commands: describe the cluster to clients that choose a node themselves, as Redis
 * Cluster does.
 */
import { parseInteger } from '../../redis/integer.ts';
import { ErrorReply, MapReply, OK } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { PeerStatus, ReplicaStatus } from '../../replica/replica-api.ts';
import { type ClientReply, Verbatim } from '../wire/client-reply.ts';
import { keySlot, SLOT_COUNT } from '../../redis/key-slot.ts';
import { isHealthy, leaderOf, nodeId } from '../topology.ts';
import type { Caller, ConnectionCommand, Run } from './connection-command.ts';
import { connectionCommand, containerCommand, subcommand } from './connection-command.ts';
import { type Arguments } from '../../kv/declaration/syntax.ts';

const SLOT_LAST = SLOT_COUNT - 1;

/** Redis's text. With any other reply, a client would mistake the plain port for a Redis Cluster node. */
const DISABLED = new ErrorReply('ERR This instance has cluster support disabled');

/** After this error a client tries the next replica. It would accept an empty slot list and not retry. */
const NO_CLUSTER = new ErrorReply(
  'CLUSTERDOWN this replica does not belong to a cluster yet: connect to another replica',
);

/**
 * On the plain port, refuses the command as Redis does with `cluster_enabled` 0, after the checks of
 * subcommand and arity.
 */
function onlyOnClusterPort(command: ConnectionCommand): ConnectionCommand {
  const run: Run = (caller, args) =>
    caller.server.mode === 'cluster' ? command.run(caller, args) : (command.refuse(args) ?? DISABLED);
  return { ...command, run };
}

const CLUSTER = onlyOnClusterPort(
  containerCommand({
    syntax: 'CLUSTER subcommand [arg ...]',
    summary: 'Describe the cluster',
    difference: 'Works only on the cluster port. Reports one shard that owns all hash slots',
    group: 'cluster',
    since: 2,
    flags: ['stale'],
    subcommands: [
      subcommand({
        syntax: 'INFO',
        summary: 'Return information about the cluster',
        run: ({ server }) => clusterInfo(server.topology.announced()),
      }),
      subcommand({
        syntax: 'SLOTS',
        summary: 'Return the single slot range, with the leader first and then the other voters',
        run: ({ server }) => clusterSlots(server.topology.announced()),
      }),
      subcommand({
        syntax: 'SHARDS',
        summary: 'Return the single shard and its nodes',
        run: ({ server }) => clusterShards(server.topology.announced(), server.usesTls),
      }),
      subcommand({
        syntax: 'NODES',
        summary: 'Return the members, one line each',
        run: ({ server }) => clusterNodes(server.topology.announced()),
      }),
      subcommand({
        syntax: 'MYID',
        summary: 'Return the id of this node',
        run: ({ server }) => nodeId(server.topology.announced().id),
      }),
      subcommand({
        syntax: 'KEYSLOT key',
        summary: 'Return the hash slot of the key',
        run: (_caller, [, key]) => keySlot(key),
      }),
      subcommand({
        syntax: 'COUNTKEYSINSLOT slot',
        summary: 'Not supported: see DBSIZE',
        run: countKeysInSlot,
      }),
    ],
  }),
);

export const CLUSTER_COMMANDS: readonly ConnectionCommand[] = [
  CLUSTER,
  connectionCommand({
    syntax: 'READONLY',
    summary: 'Accept stale reads',
    difference: 'Works on both the Redis port and the cluster port',
    group: 'cluster',
    since: 2,
    flags: ['loading', 'stale', 'fast'],
    run: ({ client }) => {
      client.readOnly = true;
      return OK;
    },
  }),
  connectionCommand({
    syntax: 'READWRITE',
    summary: 'Return to linearizable reads',
    difference: 'Works on both the Redis port and the cluster port',
    group: 'cluster',
    since: 2,
    flags: ['loading', 'stale', 'fast'],
    run: ({ client }) => {
      client.readOnly = false;
      return OK;
    },
  }),
  // Slots never migrate, so ASKING has no effect.
  onlyOnClusterPort(
    connectionCommand({
      syntax: 'ASKING',
      summary: 'Follow an ASK redirection',
      difference: 'Has no effect: slots never move',
      group: 'cluster',
      since: 2,
      flags: ['fast'],
      run: () => OK,
    }),
  ),
];

/**
 * Returns the master of all slots, which is the leader. Without a leader, it returns this replica, which is
 * known to be reachable: the client gets `CLUSTERDOWN` from it, and `MOVED` once there is a leader. Returns
 * undefined if this replica does not belong to a cluster.
 */
function masterOf(status: ReplicaStatus): PeerStatus | undefined {
  return leaderOf(status) ?? status.members.find(({ id }) => id === status.id) ?? status.members[0];
}

/** The master first, then the other healthy voters. Learners are left out: they may be far behind. */
function serving(status: ReplicaStatus, master: PeerStatus): PeerStatus[] {
  const others = status.members.filter(
    (member) => member.voter && member !== master && isHealthy(status, member),
  );
  return [master, ...others];
}

function clusterInfo(status: ReplicaStatus): Verbatim {
  const sound = leaderOf(status) !== undefined;
  const slots = masterOf(status) === undefined ? 0 : SLOT_COUNT;
  const lines = [
    `cluster_state:${sound ? 'ok' : 'fail'}`,
    `cluster_slots_assigned:${slots}`,
    `cluster_slots_ok:${sound ? slots : 0}`,
    'cluster_slots_pfail:0',
    `cluster_slots_fail:${sound ? 0 : slots}`,
    `cluster_known_nodes:${status.members.length}`,
    `cluster_size:${slots === 0 ? 0 : 1}`,
    `cluster_current_epoch:${status.ballot.round}`,
    `cluster_my_epoch:${status.ballot.round}`,
  ];
  return new Verbatim(`${lines.join('\r\n')}\r\n`);
}

function clusterSlots(status: ReplicaStatus): ClientReply {
  const master = masterOf(status);
  if (master === undefined) return NO_CLUSTER;
  const nodes = serving(status, master).map(({ id, addresses }): Reply => [
    addresses.host,
    addresses.clusterPort,
    nodeId(id),
    [],
  ]);
  return [[0, SLOT_LAST, ...nodes]];
}

/** Clients with and without TLS look for different fields, which have the same port number here. */
function clusterShards(status: ReplicaStatus, usesTls: boolean): ClientReply {
  const master = masterOf(status);
  if (master === undefined) return NO_CLUSTER;
  const nodes = status.members.map(
    (member): Reply =>
      new MapReply([
        ['id', nodeId(member.id)],
        ['port', member.addresses.clusterPort],
        ...(usesTls ? [['tls-port', member.addresses.clusterPort] as const] : []),
        ['ip', member.addresses.host],
        ['endpoint', member.addresses.host],
        ['role', member === master ? 'master' : 'replica'],
        ['replication-offset', status.applied],
        ['health', health(status, member)],
      ]),
  );
  return [
    new MapReply([
      ['slots', [0, SLOT_LAST]],
      ['nodes', nodes],
    ]),
  ];
}

function health(status: ReplicaStatus, member: PeerStatus): string {
  if (!isHealthy(status, member)) return 'fail';
  return member.voter ? 'online' : 'loading';
}

function clusterNodes(status: ReplicaStatus): Verbatim {
  const master = masterOf(status);
  let text = '';
  for (const member of status.members) {
    const { id, addresses } = member;
    const isMaster = member === master;
    const flags = [
      id === status.id ? 'myself' : '',
      isMaster ? 'master' : 'slave',
      isHealthy(status, member) ? '' : 'fail',
    ];
    const followed = isMaster || master === undefined ? '-' : nodeId(master.id);
    const link = isHealthy(status, member) ? 'connected' : 'disconnected';
    text +=
      `${nodeId(id)} ${addresses.host}:${addresses.clusterPort}@${addresses.peerPort} ` +
      `${flags.filter((flag) => flag !== '').join(',')} ${followed} 0 0 ${status.ballot.round} ${link}` +
      `${isMaster ? ` 0-${SLOT_LAST}` : ''}\n`;
  }
  return new Verbatim(text);
}

function countKeysInSlot(_caller: Caller, [, text]: Arguments<2>): ClientReply {
  const slot = parseInteger(text);
  if (typeof slot !== 'number' || slot < 0 || slot > SLOT_LAST) return new ErrorReply('ERR Invalid slot');
  return new ErrorReply(
    'ERR CLUSTER COUNTKEYSINSLOT is not supported: DBSIZE returns the number of all keys',
  );
}
