/** Renders the map of the shards in the formats of the `CLUSTER` subcommands. */
import { rangeText, slotCount, type SlotRange } from '../../../../lib/sharding/ownership.ts';
import { quotable } from '../../../kv/error-replies.ts';
import { AWAITS_JOIN } from '../../../kv/sharding/refusals.ts';
import { ErrorReply, MapReply, type Reply } from '../../../../lib/redis/reply.ts';
import { Verbatim } from '../wire/client-reply.ts';
import type { ClusterMap, ClusterNode, ClusterShard } from './cluster-map.ts';

const NO_CLUSTER = new ErrorReply(
  'CLUSTERDOWN this replica does not belong to a cluster yet: connect to another replica',
);

type ServingShard = ClusterShard & { readonly slots: SlotRange; readonly master: ClusterNode };

function servingShards({ shards }: ClusterMap): ServingShard[] {
  return shards.filter(
    (shard): shard is ServingShard => shard.slots !== undefined && shard.master !== undefined,
  );
}

/** After an error a client tries the next replica. It would accept an empty list and not retry. */
function listShards(map: ClusterMap, describe: (shard: ServingShard) => Reply): Reply {
  if (map.own.master === undefined) return NO_CLUSTER;
  const shards = servingShards(map);
  return shards.length === 0 ? AWAITS_JOIN : shards.map(describe);
}

/** The state is that of this shard, because ioredis uses no shard at all while the state is `fail`. */
export function clusterInfo(map: ClusterMap): Verbatim {
  const serving = servingShards(map);
  const counts = { ok: 0, unreachable: 0, leaderless: 0 };
  for (const { state, slots } of serving) counts[state] += slotCount(slots);
  const lines = [
    `cluster_state:${map.own.state === 'ok' && serving.length > 0 ? 'ok' : 'fail'}`,
    `cluster_slots_assigned:${counts.ok + counts.unreachable + counts.leaderless}`,
    `cluster_slots_ok:${counts.ok}`,
    `cluster_slots_pfail:${counts.unreachable}`,
    `cluster_slots_fail:${counts.leaderless}`,
    `cluster_known_nodes:${map.shards.flatMap(({ nodes }) => nodes).length}`,
    `cluster_size:${serving.length}`,
    `cluster_current_epoch:${Math.max(...map.shards.map(({ epoch }) => epoch))}`,
    `cluster_my_epoch:${map.own.epoch}`,
  ];
  return new Verbatim(`${lines.join('\r\n')}\r\n`);
}

/** Lists the master first, then the other healthy voters. Learners are left out: they may be far behind. */
export function clusterSlots(map: ClusterMap): Reply {
  return listShards(map, ({ slots, master, nodes }) => {
    const serving = [master, ...nodes.filter((node) => node !== master && node.isVoter && node.isHealthy)];
    return [
      slots.first,
      slots.last,
      ...serving.map(({ host, clusterPort, id }) => [host, clusterPort, id, []]),
    ];
  });
}

/** Clients with and without TLS look for different fields, which have the same port number here. */
export function clusterShards(map: ClusterMap, usesTls: boolean): Reply {
  return listShards(map, ({ slots, master, nodes, offset }) => {
    const describe = (node: ClusterNode): Reply =>
      new MapReply([
        ['id', node.id],
        ['port', node.clusterPort],
        ...(usesTls ? [['tls-port', node.clusterPort] as const] : []),
        ['ip', node.host],
        ['endpoint', node.host],
        ['role', node === master ? 'master' : 'replica'],
        ['replication-offset', offset],
        ['health', healthOf(node)],
      ]);
    return new MapReply([
      ['slots', [slots.first, slots.last]],
      ['nodes', nodes.map(describe)],
    ]);
  });
}

function healthOf({ isHealthy, isVoter }: ClusterNode): string {
  if (!isHealthy) return 'fail';
  return isVoter ? 'online' : 'loading';
}

export function clusterNodes(map: ClusterMap): Verbatim {
  const lines = map.shards.flatMap((shard) => shard.nodes.map((node) => `${nodeLine(map, shard, node)}\n`));
  return new Verbatim(lines.join(''));
}

export function clusterReplicas(map: ClusterMap, masterId: string): Reply {
  const shard = map.shards.find(({ nodes }) => nodes.some(({ id }) => id === masterId));
  if (shard === undefined) return new ErrorReply(`ERR Unknown node ${quotable(masterId)}`);
  if (shard.master?.id !== masterId) return new ErrorReply('ERR The specified node is not a master');
  return shard.nodes.filter((node) => node !== shard.master).map((node) => nodeLine(map, shard, node));
}

/** A shard that this replica cannot reach is not flagged as failed, because clients may still reach it. */
function nodeLine(
  { ownId }: ClusterMap,
  { master, slots, state, epoch }: ClusterShard,
  node: ClusterNode,
): string {
  const { id, host, clusterPort, peerPort, isHealthy } = node;
  const isMaster = node === master;
  const flags = `${id === ownId ? 'myself,' : ''}${isMaster ? 'master' : 'slave'}${isHealthy ? '' : ',fail'}`;
  const followed = isMaster || master === undefined ? '-' : master.id;
  const link = isHealthy && state !== 'unreachable' ? 'connected' : 'disconnected';
  const range = isMaster && slots !== undefined ? ` ${rangeText(slots)}` : '';
  return `${id} ${host}:${clusterPort}@${peerPort} ${flags} ${followed} 0 0 ${epoch} ${link}${range}`;
}
