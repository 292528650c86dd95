/** Programs that check the roles of the servers that they find. */
import { test } from 'node:test';
import { runIn } from '../testing/installation.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { askOnce, singleMaster } from '../testing/topology.ts';
import { folderOf, installAll, JAVA_LIBRARIES, PYTHON } from './testing/languages.ts';
import { assertNchanDelivers, withoutNchan } from './testing/nchan.ts';
import { startService } from './testing/service.ts';

const skipped = await installAll(['python', 'java']);

test('programs accept the topology', async (suite) => {
  const cluster = await RealCluster.start(suite, 3, LIMITED_REPLICAS);
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);
  const balancer = await startService(suite, () => ports);
  const nchan = (how: string, given: readonly number[]): Promise<void> =>
    suite.test(`Nchan ${how}`, { skip: withoutNchan }, (t) => assertNchanDelivers(t, given));
  const glide = (how: string, given: readonly number[]): Promise<void> =>
    suite.test(`valkey-glide ${how}`, { skip: skipped.get('python') ?? false }, async () => {
      await runIn(folderOf('python'), PYTHON, 'glide_client.py', ...given.map(String));
    });

  await nchan('with one address', ports.slice(0, 1));
  await nchan('with all addresses', ports);
  await nchan('through a load balancer', [balancer]);
  await glide('through a load balancer', [balancer]);

  await askOnce(balancer, 'CONFIG SET replication-topology single-master');
  const master = await singleMaster(ports);
  const replica = ports.find((port) => port !== master) as number;
  await nchan('with the address of the single master', [master]);
  await nchan('with the address of a replica of the single master', [replica]);
  await glide('with all addresses and a single master', ports);
  await suite.test('Lettuce with a single master', { skip: skipped.get('java') ?? false }, async () => {
    await runIn(
      folderOf('java'),
      'java',
      '-cp',
      JAVA_LIBRARIES,
      'LettuceReplicas.java',
      String(replica),
      '5',
    );
  });
});
