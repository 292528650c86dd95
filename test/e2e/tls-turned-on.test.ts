/** A running cluster gets TLS from the operator, while clients keep writing. */
import assert from 'node:assert/strict';
import type { KubeObject } from './testing/kube.ts';
import { Load } from './testing/load.ts';
import { story } from './testing/story.ts';
import { until, untilTrue } from './testing/waiting.ts';

const ROLLED_MS = 180_000;
const RESTORED_MS = 30_000;
const SHOW_NAMES = `tls.connect({ port: 6379, ca: fs.readFileSync(process.env.PAXOSCTL_TLS_CA_FILE) }, function () {
  console.log(this.getPeerCertificate().subjectaltname);
  this.end();
})`;

story('TLS is turned on under load, and a new certificate restarts no pod', async (world) => {
  const { namespace } = world;
  const inPod = (...words: string[]): Promise<string> =>
    namespace.must('exec', 'demo-0', '--container=node', '--', ...words);
  const valueOf = async (name: string, key: string): Promise<string> =>
    atob(
      (await namespace.find<KubeObject & { data?: Record<string, string> }>('secret', name))?.data?.[key] ??
        '',
    );
  const deleteAndExpectBack = async (name: string, key: string): Promise<void> => {
    const value = await valueOf(name, key);
    await namespace.must('delete', 'secret', name, '--wait=false');
    await untilTrue(`an event says that ${name} was restored`, RESTORED_MS, async () =>
      (await namespace.events('SecretRestored')).some(({ message }) => message.includes(name)),
    );
    assert.ok(value !== '' && (await valueOf(name, key)) === value, `${name} has the same ${key}`);
  };
  const expectSchemes = async (uri: string, tlsUri: string): Promise<void> => {
    for (const name of ['demo-service-binding', 'demo-auth']) {
      const uris = [await valueOf(name, 'uri'), await valueOf(name, 'tls-uri')];
      assert.deepEqual(
        uris.map((each) => each.split(':')[0]),
        [uri, tlsUri],
        name,
      );
    }
  };
  const cluster = await world.createCluster(3);
  const plain = await world.load(cluster);
  await deleteAndExpectBack('demo-auth', 'password');
  await deleteAndExpectBack('demo-cluster-secret', 'secret');
  world.log('deleted Secrets were restored');

  await assert.rejects(cluster.patch({ tls: { managed: true } }), /must be added with allowPlaintext/);
  await cluster.patch({ tls: { managed: true, allowPlaintext: true } });
  await cluster.healthy(ROLLED_MS);
  await expectSchemes('redis', 'rediss');
  const secure = await Load.start(cluster, cluster.name, { tls: true });
  await plain.assertNoOutage();
  world.log(`the ports accept both; without TLS, ${await plain.assertNothingLost()}`);

  await cluster.patch({ tls: { allowPlaintext: null } });
  await cluster.healthy(ROLLED_MS);
  const refused = "net.connect(6379).on('data', (data) => console.log(String(data))).end('PING\\r\\n')";
  assert.match(await inPod('node', '--eval', refused), /TLS/);
  await expectSchemes('rediss', 'rediss');
  world.log('the ports accept only TLS');

  const pods = async (): Promise<string[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
  const before = await pods();
  await deleteAndExpectBack('demo-tls-ca', 'ca.key');
  await cluster.patch({ readService: {} });
  // The kubelet updates mounted Secrets about once a minute.
  await until('the certificate names the new Service', ROLLED_MS, async () => {
    const names = await inPod('node', '--eval', SHOW_NAMES);
    return names.includes('DNS:demo-read.') && names.includes('.svc.cluster.local')
      ? { done: true }
      : { yet: names };
  });
  await cluster.healthy(ROLLED_MS);
  assert.deepEqual(await pods(), before, 'a new certificate restarts no pod');
  await inPod('paxosctl', 'status');
  await secure.assertNoOutage();
  world.log(`the certificate was replaced; with TLS, ${await secure.assertNothingLost()}`);
});
