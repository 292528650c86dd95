/**
 * CLUSTER and related commands: describe the cluster to clients that choose a node themselves, as Redis
 * Cluster does.
 */
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { type ClusterMap, clusterMap, mapOfOtherDatabases } from '../cluster/cluster-map.ts';
import {
  clusterInfo,
  clusterNodes,
  clusterReplicas,
  clusterShards,
  clusterSlots,
} from '../cluster/cluster-replies.ts';
import { countKeysInSlot, getKeysInSlot } from './keys-in-slot.ts';
import { nodeId, sharedId } from '../topology.ts';
import type { Caller } from '../client/caller.ts';
import type { ConnectionCommand, Run } from './connection-command.ts';
import { connectionCommand, containerCommand, subcommand } from './connection-command.ts';

/** Redis's text. With any other reply, a client would mistake the plain port for a Redis Cluster node. */
const DISABLED = new ErrorReply('ERR This instance has cluster support disabled');

const SCANS_THE_SHARD = 'Scans all keys of the shard, and requires the permission to run `SCAN`';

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
    difference: 'Works only on the cluster port. A cluster without shards appears as one shard',
    group: 'cluster',
    flags: ['stale'],
    subcommands: [
      subcommand({
        syntax: 'INFO',
        summary: 'Return information about the cluster',
        tips: ['nondeterministic_output'],
        run: (caller) => clusterInfo(mapOf(caller)),
      }),
      subcommand({
        syntax: 'SLOTS',
        summary: 'Return the slot range of each shard, with the leader first and then the other voters',
        tips: ['nondeterministic_output'],
        run: (caller) => clusterSlots(mapOf(caller)),
      }),
      subcommand({
        syntax: 'SHARDS',
        summary: 'Return the shards and their nodes',
        tips: ['nondeterministic_output'],
        run: (caller) => clusterShards(mapOf(caller), caller.server.usesTls),
      }),
      subcommand({
        syntax: 'NODES',
        summary: 'Return the members, one line each',
        tips: ['nondeterministic_output'],
        run: (caller) => clusterNodes(mapOf(caller)),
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
        summary: 'Return the number of keys that this shard has in the hash slot',
        difference: `Works only in a sharded cluster. ${SCANS_THE_SHARD}`,
        run: countKeysInSlot,
      }),
      subcommand({
        syntax: 'GETKEYSINSLOT slot count',
        summary: 'Return keys that this shard has in the hash slot',
        difference: SCANS_THE_SHARD,
        tips: ['nondeterministic_output'],
        run: getKeysInSlot,
      }),
      subcommand({
        syntax: 'MYSHARDID',
        summary: 'Return the id of this shard',
        tips: ['nondeterministic_output'],
        run: ({ server }) => sharedId(server.topology.status()),
      }),
      ...(['REPLICAS', 'SLAVES'] as const).map((name) =>
        subcommand({
          syntax: `${name} node-id`,
          summary: 'Return the other members of the shard that this node leads',
          tips: ['nondeterministic_output'],
          run: (caller, [, id]) => clusterReplicas(mapOf(caller), id),
        }),
      ),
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
    flags: ['loading', 'stale', 'fast'],
    shard: 'any',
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
    flags: ['loading', 'stale', 'fast'],
    shard: 'any',
    run: ({ client }) => {
      client.readOnly = false;
      return OK;
    },
  }),
  onlyOnClusterPort(
    connectionCommand({
      syntax: 'ASKING',
      summary: 'Follow an ASK redirection',
      difference: 'Has no effect, because all keys of a hash slot change shards at once',
      group: 'cluster',
      flags: ['fast'],
      shard: 'any',
      run: () => OK,
    }),
  ),
];

function mapOf({ server, client }: Caller): ClusterMap {
  const map = clusterMap(server.topology.announced(), server.sharding?.directory.shards ?? []);
  return client.database === 0 ? map : mapOfOtherDatabases(map);
}
