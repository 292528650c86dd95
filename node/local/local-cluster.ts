/** `npm start`: starts the processes of a cluster, says when it is ready, and stops all of them. */
import { setMaxListeners } from 'node:events';
import type { Ownership } from '../lib/sharding/ownership.ts';
import { AdminClient } from './admin-client.ts';
import { type ClusterStatus, leaderOf } from './cluster-watch.ts';
import { LocalGateway } from './local-gateway.ts';
import { LocalGroup } from './local-group.ts';
import { describeCluster, describeShards } from './messages.ts';
import { type LocalOptions, shardAddresses } from './options.ts';
import { Pairing } from './pairing.ts';
import { shardsIn } from './shard-directories.ts';

/**
 * Runs until the signal aborts, or the gateway or all replicas have exited for good. Resolves with the exit
 * code once all processes have exited. Throws `InvalidInput` if a password or TLS file is invalid.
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
  const { gatewayPort } = options;
  const gateway =
    gatewayPort === undefined
      ? undefined
      : new LocalGateway(gatewayPort, options, print, () => ended.abort());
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
  const observe = async (status: ClusterStatus): Promise<void> => {
    gateway?.observe(status);
    if (!isAnnounced) {
      const isSharded = status.some((each) => (each?.replication?.ownership ?? null) !== null);
      if (isSharded || (options.shards !== undefined && leaderOf(status) !== undefined)) driving ??= drive();
      const text = readyText(groups, driving === undefined ? [] : shards, options);
      if (text !== undefined && (await gateway?.isListening()) !== false) {
        isAnnounced = true;
        print(text);
      }
    }
    if (!signal.aborted) pairing.observe(status);
  };
  for (const shard of shardsIn(options.directory)) start(shard);
  // This also visits the groups that are added meanwhile.
  for (const group of groups.values()) await group.watched;
  const code = interrupted.aborted ? 0 : 1;
  print(signal.aborted ? 'Stopping the cluster ...' : 'All replicas have exited.');
  ended.abort();
  // The gateway needs the replicas in order to finish the requests that it has accepted.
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
  return describeCluster(groups.get(0)?.leader ?? 0, options);
}
