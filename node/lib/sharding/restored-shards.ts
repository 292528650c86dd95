/** The sentences of `paxosctl restore` that both people and the operator read. */
import { counted } from '../counted.ts';

/** The shards have the numbers from 0 to `count` - 1. */
export interface RestoredShards {
  readonly count: number;
  readonly time: string;
}

export function restoredShardsText({ count, time }: RestoredShards): string {
  return `The cluster had ${counted(count, 'shard')} at ${time}.`;
}

/** Returns undefined if the output is that of a cluster without shards. */
export function parseRestoredShards(output: string): RestoredShards | undefined {
  const [, count, time] = /The cluster had (\d+) shards? at (\S+Z)\./.exec(output) ?? [];
  return time === undefined ? undefined : { count: Number(count), time };
}

/** What a restore has created. */
export interface RestoredCluster {
  readonly cluster: string;
  /** The amount and the origin of the data. */
  readonly content: string;
}

export function restoredClusterText({ cluster, content }: RestoredCluster): string {
  return `Cluster ${cluster}: ${content}.`;
}

export function parseRestoredCluster(output: string): RestoredCluster | undefined {
  const [, cluster, content = ''] = /^Cluster ([\da-f]{32}): (.*)\.$/m.exec(output) ?? [];
  return cluster === undefined ? undefined : { cluster, content };
}
