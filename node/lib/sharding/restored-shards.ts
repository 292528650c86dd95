/** The sentence with which `paxosctl restore` tells people and the operator which shards to restore. */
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
