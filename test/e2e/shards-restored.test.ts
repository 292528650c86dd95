import assert from 'node:assert/strict';
import { succeeded } from '../testing/paxosctl.ts';
import { scratchFolder, startIn } from '../testing/plugin.ts';
import { Cluster, inPod } from './testing/cluster.ts';
import { assertFilled, fill, shardsReady, SPLIT_MS } from './testing/shards.ts';
import { SMALL_SPEC, story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

story('all shards are backed up, and restored to one moment beside the original', async (world) => {
  const { namespace } = world;
  await namespace.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'backups' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const archive = { volume: { claimName: 'backups' } };
  const demo = await world.createCluster(1, { shards: 2, backup: { destination: archive } });
  await shardsReady(world, demo, 2);
  await fill(demo, 'in time');
  const time = (await inPod(demo, 'date -u +%FT%T.%3NZ')).trim();
  await fill(demo, 'too late');
  await demo.annotate({ 'paxoskv.dev/backup': 'all' });
  await untilTrue('all shards have the requested backup', SPLIT_MS, async () => {
    return (await demo.read()).status?.backup?.request?.phase === 'Completed';
  });

  const restored = new Cluster(namespace, 'restored');
  await restored.apply({
    ...SMALL_SPEC,
    replicas: 1,
    shards: 2,
    storage: { ...SMALL_SPEC.storage, retentionPolicy: { whenDeleted: 'Delete' } },
    bootstrap: { recovery: { source: archive, time } },
  });
  await shardsReady(world, restored, 2);
  await assertFilled(restored, 'in time');
  await fill(restored, 'only in the copy');
  await assertFilled(demo, 'too late');

  await world.context.test("a shard's volumes are deleted only with the whole cluster", async () => {
    await new Cluster(namespace, 'restored-s1').remove();
    await restored.condition('Ready', ({ status }) => status !== 'True', SPLIT_MS);
    await shardsReady(world, restored, 2);
    await assertFilled(restored, 'only in the copy');
    await restored.remove();
    await untilTrue('the volumes of all shards are gone', SPLIT_MS, async () => {
      return !(await namespace.list('pvc')).some(({ metadata }) => metadata.name.includes('restored'));
    });
  });

  await world.context.test('the plugin shows, saves and restores all shards', async (t) => {
    const folder = scratchFolder(t);
    const plugin = async (line: string): Promise<string> => {
      const words = ['kubectl', 'paxoskv', ...line.split(' '), '-n', namespace.name] as const;
      const { out } = succeeded(await startIn(t, folder, words).ended);
      world.log(`${line}\n${out}`);
      return out;
    };
    assert.match(await plugin('status demo'), /demo-s1.*8192-16383/);
    await plugin('backup demo --file all.backup');
    await plugin('restore copy --from demo --file all.backup');
    await assertFilled(new Cluster(namespace, 'copy'), 'too late');
  });
});
