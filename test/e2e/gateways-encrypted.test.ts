import { fromGatewayBinding, startApplication } from './testing/application.ts';
import { story, UNBOUND } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const CHANGE_MS = 120_000;

story('a gateway on a selected node follows the cluster to TLS, and is removed', async (world) => {
  const { namespace, log } = world;
  const cluster = await world.createCluster(1);
  const [replica] = await cluster.pods();
  const spec = { nodeSelector: { 'kubernetes.io/hostname': replica?.spec.nodeName } };
  const change = async (patch: object): Promise<void> => {
    await cluster.patch(patch);
    await cluster.healthy(CHANGE_MS);
    await cluster.gatewaysReady(CHANGE_MS);
    log(`applied ${JSON.stringify(patch)}`);
  };
  await change({ gateway: { ...UNBOUND, ...spec } });
  const plain = await startApplication(namespace, {
    name: 'plain',
    env: [fromGatewayBinding('REDIS_URL', 'uri')],
    spec,
  });
  await change({ tls: { managed: true, allowPlaintext: true } });
  log(JSON.stringify(await plain.assertExact()));
  await namespace.killPod('plain');

  const env = [fromGatewayBinding('REDIS_URL', 'tls-uri'), fromGatewayBinding('REDIS_CA', 'ca.crt')];
  const encrypted = await startApplication(namespace, { name: 'encrypted', env, spec });
  await change({ tls: { allowPlaintext: null } });
  log(JSON.stringify(await encrypted.assertExact()));

  // The gateway would wait for this application.
  await namespace.killPod('encrypted');
  await cluster.patch({ gateway: { enabled: false } });
  const kinds = 'daemonsets,pods,services,secrets,serviceaccounts,networkpolicies';
  await untilTrue(
    'no object of the gateways is left',
    CHANGE_MS,
    async () => !(await namespace.must('get', kinds, '--output=name')).includes('gateway'),
  );
});
