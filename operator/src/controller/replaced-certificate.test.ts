/** One change gives a running cluster a Secret of another authority and deletes the old Secret. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../../node/lib/tls/testing/certificates.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';

async function strandedCluster(t: TestContext): Promise<ControlledCluster> {
  const cluster = new ControlledCluster();
  t.after(() => cluster.stop());
  for (const name of ['old', 'new']) {
    const authority = new Authority(t, name);
    const { certificate, key } = authority.issue('DNS:*.demo-peers.shop.svc');
    cluster.createSecret(name, {
      'tls.crt': readFileSync(certificate, 'utf8'),
      'tls.key': readFileSync(key, 'utf8'),
      'ca.crt': authority.pem.toString(),
    });
  }
  await cluster.start({ replicas: 3, tls: { secretName: 'old' } });
  await cluster.settled();
  await cluster.whileOperatorIsDown(async () => {
    cluster.deleteSecret('old');
    // The simulated StatefulSet derives its revision from the image alone.
    await cluster.patch({ tls: { secretName: 'new' }, image: 'good:2' });
  });
  await eventually('a person is asked', () => cluster.condition('Degraded')?.reason === 'TlsChangeBlocked');
  assert.match(
    cluster.condition('Degraded')?.message ?? '',
    /the Secret old does not exist.*kubectl delete pod demo-0 demo-1 demo-2.*spec\.hibernated/,
  );
  return cluster;
}

test(
  'pods that the operator cannot verify are reported, and deleting them helps',
  { skip: withoutOpenssl },
  async (t) => {
    const cluster = await strandedCluster(t);
    cluster.deletePods();
    await eventually('the pods are updated', () => cluster.condition('MembersUpdated')?.status === 'True');
    await cluster.settled();
  },
);

test(
  'a hibernation also replaces pods that the operator cannot verify',
  { skip: withoutOpenssl },
  async (t) => {
    const cluster = await strandedCluster(t);
    await cluster.patch({ hibernated: true });
    await eventually('no pod runs', () => cluster.condition('Hibernated')?.status === 'True');
    await cluster.patch({ hibernated: false });
    await eventually('the pods are updated', () => cluster.condition('MembersUpdated')?.status === 'True');
    await cluster.settled();
  },
);
