/** All shards of a cluster share one destination. Shard 0 uses it as a cluster without shards does. */
import type { Destination } from '../destination.ts';

export function shardFolder(destination: Destination, shard: number): Destination {
  if (shard === 0) return destination;
  const inside = (name: string): string => `shard-${shard}/${name}`;
  return {
    url: `${destination.url}/shard-${shard}`,
    list: (folder, after) => destination.list(inside(folder), after),
    read: (name) => destination.read(inside(name)),
    write: (name, chunks, estimatedBytes) => destination.write(inside(name), chunks, estimatedBytes),
    remove: (name) => destination.remove(inside(name)),
    removeUnfinished: (folder) => destination.removeUnfinished(inside(folder)),
  };
}

/** Returns the shards other than 0 that have a folder, in ascending order. */
export async function shardsAt(destination: Destination): Promise<number[]> {
  return (await destination.list(''))
    .flatMap((name) => /^shard-([1-9]\d?)$/.exec(name)?.[1] ?? [])
    .map(Number)
    .toSorted((a, b) => a - b);
}
