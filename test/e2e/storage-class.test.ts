/** A misspelt StorageClass is named, and can be corrected. */
import assert from 'node:assert/strict';
import { Cluster } from './testing/cluster.ts';
import { CREATION_TIMEOUT_MS, SMALL_SPEC, story, type World } from './testing/story.ts';

const specWith = (storageClassName?: string): object => ({
  ...SMALL_SPEC,
  replicas: 3,
  storage: { ...SMALL_SPEC.storage, storageClassName },
});

async function misspelt(world: World): Promise<Cluster> {
  const cluster = new Cluster(world.namespace, 'demo');
  await cluster.apply(specWith('standrd'));
  world.log(await cluster.names('VolumePending'));
  assert.match((await cluster.read()).status?.message ?? '', /StorageClass "standrd"/);
  return cluster;
}

story('the cluster starts after its StorageClass is corrected', async (world) => {
  const cluster = await misspelt(world);
  await cluster.apply(specWith('standard'));
  await cluster.healthy(CREATION_TIMEOUT_MS);
});

story('a new resource with the default class does not wait for the retained claims', async (world) => {
  const cluster = await misspelt(world);
  await cluster.remove();
  await cluster.apply(specWith());
  await cluster.healthy(CREATION_TIMEOUT_MS);
});
