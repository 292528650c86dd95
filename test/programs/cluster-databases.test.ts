/** A cluster client uses a database other than 0, as it can with Valkey 9. */
import { test } from 'node:test';
import { runIn } from '../testing/installation.ts';
import { LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { folderOf, installAll, PYTHON } from './testing/languages.ts';

const skip = (await installAll(['python'])).get('python') ?? false;

test('valkey-glide works in several databases, with and without shards', { skip }, async (t) => {
  const cluster = await ShardedCluster.start(t, { ...LIMITED_REPLICAS, shards: 0, replicas: 3 });
  const runAt = async (shard: number): Promise<void> => {
    await runIn(
      folderOf('python'),
      PYTHON,
      '-B',
      'glide_databases.py',
      String(cluster.address(shard).clusterPort),
    );
  };
  await runAt(0);
  await cluster.growTo(2);
  await runAt(1);
});
