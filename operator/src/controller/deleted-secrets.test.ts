/** What happens to generated Secrets that are deleted while the controller runs a cluster. */
import assert from 'node:assert/strict';
import { after, before, suite, test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';

suite('a generated Secret that is deleted', () => {
  const cluster = new ControlledCluster();
  const restored = async (name: string, key: string, value: string | undefined): Promise<void> => {
    await eventually(`${name} exists again`, () => cluster.secret(name)?.[key] !== undefined);
    assert.equal(cluster.secret(name)?.[key], value);
  };

  before(async () => {
    await cluster.start({ replicas: 1 });
    await cluster.settled();
  });
  after(() => cluster.stop());

  test('is restored with the same value, and an event says so', async () => {
    for (const [name, key] of [
      ['demo-auth', 'password'],
      ['demo-cluster-secret', 'secret'],
    ] as const) {
      const value = cluster.secret(name)?.[key];
      cluster.deleteSecret(name);
      await restored(name, key, value);
      await cluster.event('SecretRestored', new RegExp(`^the Secret ${name} .*: restored`));
    }
  });

  test('is restored from the binding by an operator that has never seen it', async () => {
    const password = cluster.secret('demo-auth')?.['password'];
    await cluster.whileOperatorIsDown(() => cluster.deleteSecret('demo-auth'));
    await restored('demo-auth', 'password', password);
    await cluster.event('SecretRestored', /from the Secret demo-service-binding$/);
  });

  test('is not replaced if the StatefulSet and the pods are deleted with it', async () => {
    const password = cluster.secret('demo-auth')?.['password'];
    await cluster.whileOperatorIsDown(async () => {
      await cluster.deleteWorkload();
      cluster.deleteSecret('demo-auth');
    });
    await restored('demo-auth', 'password', password);
  });

  test('is reported if no copy is left, until the user creates it', async () => {
    await cluster.whileOperatorIsDown(() => {
      for (const name of ['demo-auth', 'demo-service-binding', 'demo-cluster-secret'])
        cluster.deleteSecret(name);
    });
    await eventually('the loss is reported', () => cluster.condition('SecretsReady')?.status === 'False');
    assert.match(
      cluster.condition('SecretsReady')?.message ?? '',
      /demo-cluster-secret does not exist.*cluster-secret\/secret.*demo-auth does not exist.*lock clients out/,
    );
    assert.equal(cluster.secret('demo-auth'), undefined);
    assert.equal(cluster.secret('demo-cluster-secret'), undefined);
    await cluster.whileOperatorIsDown(() => {
      cluster.createSecret('demo-auth', { password: 'chosen' });
      cluster.createSecret('demo-cluster-secret', { secret: 'also chosen' });
    });
    await restored('demo-service-binding', 'password', 'chosen');
    await cluster.settled();
  });
});
