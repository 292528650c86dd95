/** `npm start`: starts the processes of a cluster, says when it is ready, and stops all of them. */
import { setMaxListeners } from 'node:events';
import type { Ownership } from '../lib/sharding/ownership.ts';
import { AdminClient } from './admin-client.ts';
import { type ClusterStatus, leaderOf } from './cluster-watch.ts';
import { gatewayCommand } from './local-gateway.ts';
import { LocalGroup } from './local-group.ts';
import { describeCluster, describeEvent, describeShards } from './messages.ts';
import { type LocalOptions, shardAddresses } from './options.ts';
import { Pairing } from './pairing.ts';
import { ReplicaProcess } from './replica-process.ts';
import { shardsIn } from './shard-directories.ts';

/**
 * Runs until the signal aborts or no replica is left to restart. Resolves with the exit code once all
 * processes have exited. Throws `InvalidInput` if a password or TLS file is invalid.
 */
export async function runLocalCluster(
  options: LocalOptions & { readonly program: string },
  print: (line: string) => void,
  interrupted: AbortSignal,
): Promise<0 | 1> {
  const ended = new AbortController();
  const signal = AbortSignal.any([interrupted, ended.signal]);
  // Each request in flight adds a listener.
  setMaxListeners(0, signal);
  const parts = { client: new AdminClient(options.access), print, signal };
  const pairing = new Pairing(shardAddresses(options, 0), options, print);
  const groups = new Map<number, LocalGroup>();
  let driving: Promise<void> | undefined;
  let shards: readonly Ownership[] | undefined;
  let isAnnounced = false;
  const start = (shard: number): void => {
    groups.set(shard, new LocalGroup(shard, options, parts, shard === 0 ? observe : undefined));
  };
  const stop = async (shard: number): Promise<void> => {
    await groups.get(shard)?.stop();
    groups.delete(shard);
  };
  const drive = async (): Promise<void> => {
    // It is loaded on demand, because the store would slow down every other start.
    const { ShardDriver } = await import('./shard-driver.ts');
    shards = await new ShardDriver(options, { start, stop }, print, signal).run();
  };
  const observe = (status: ClusterStatus): void => {
    if (!isAnnounced) {
      const isSharded = status.some((each) => (each?.replication?.ownership ?? null) !== null);
      if (isSharded || (options.shards !== undefined && leaderOf(status) !== undefined)) driving ??= drive();
      const text = readyText(groups, driving === undefined ? [] : shards, options);
      isAnnounced = text !== undefined;
      if (text !== undefined) print(text);
    }
    pairing.observe(status);
  };
  for (const shard of shardsIn(options.directory)) start(shard);
  const gateway = startGateway(options, print);
  // This also visits the groups that are added meanwhile.
  for (const group of groups.values()) await group.watched;
  const code = interrupted.aborted ? 0 : 1;
  print(code === 0 ? 'Stopping the cluster ...' : 'All replicas have exited.');
  ended.abort();
  await Promise.all([pairing.stop(), gateway?.stop(), driving]);
  await Promise.all([...groups.keys()].map(stop));
  return code;
}

/** Returns undefined until the cluster is ready. `shards` is undefined while they are still being set up. */
function readyText(
  groups: ReadonlyMap<number, LocalGroup>,
  shards: readonly Ownership[] | undefined,
  options: LocalOptions,
): string | undefined {
  if (shards === undefined || [...groups.values()].some(({ leader }) => leader === undefined))
    return undefined;
  if (shards.length > 0) return describeShards(shards, [...groups.keys()], options);
  const { access, sentinel, gatewayPort } = options;
  return describeCluster(
    shardAddresses(options, 0),
    groups.get(0)?.leader ?? 0,
    access,
    sentinel,
    gatewayPort,
  );
}

function startGateway(options: LocalOptions, print: (line: string) => void): ReplicaProcess | undefined {
  const { gatewayPort, restart } = options;
  if (gatewayPort === undefined) return undefined;
  const command = gatewayCommand(gatewayPort, shardAddresses(options, 0), options);
  const gateway = new ReplicaProcess({ index: 0, command, restart }, (event) => {
    const line = describeEvent(event, 'gateway');
    if (line !== undefined) print(line);
  });
  gateway.start();
  return gateway;
}
