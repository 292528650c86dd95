import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { desiredObjects } from '../desired/desired-objects.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { LiveBindings } from './live-bindings.ts';
import { dataOf } from './secret-data.ts';
import { CurrentObjects } from './testing/current-objects.ts';

/** Returns a function that reconciles the Secrets, given the password of all users and the one in effect. */
function secretsOf(t: TestContext, spec: object) {
  const server = new FakeApiServer();
  t.after(() => server.close());
  const { metadata, spec: parsed } = inputExample(spec);
  const cluster = { metadata, spec: parsed, status: {} } as PaxosCluster;
  return async (seconds: number, password: string, accepted: string) => {
    const check = (_: string, asked: string): Promise<boolean> => Promise.resolve(asked === accepted);
    const bindings = await new LiveBindings(
      new CurrentObjects(server),
      cluster,
      check,
      seconds * 1_000,
    ).observe({
      ofDefault: { password },
      ofUsers: new Map([['shop', { password }]]),
      mayBind: true,
    });
    for (const secret of desiredObjects(inputExample(spec, bindings)).filter(
      ({ kind }) => kind === 'Secret',
    )) {
      if (server.find(SECRET, secret.metadata) !== undefined) server.delete(SECRET, secret.metadata);
      server.create(SECRET, { ...secret, metadata: { ...secret.metadata, ownerReferences: [] } });
    }
    const read = (name: string) => dataOf(server.find(SECRET, { ...metadata, name }));
    return { read, sent: bindings.userPasswords.get('shop')?.password };
  };
}

test("a user's binding appears when the replicas know the user, and always has one working password", async (t) => {
  const reconcile = secretsOf(t, {
    gateway: { bind: true },
    users: [{ name: 'shop', rules: '+get', database: 2 }],
  });
  const uriAfter = async (password: string, accepted: string) =>
    (await reconcile(0, password, accepted)).read('demo-binding-shop')?.['uri'];
  assert.equal(await uriAfter('old', ''), undefined);
  assert.equal(await uriAfter('old', 'old'), 'redis://shop:old@demo-gateway.shop.svc:6379/2');
  assert.equal(await uriAfter('n/w\r\nold\r\n', 'old'), 'redis://shop:old@demo-gateway.shop.svc:6379/2');
  const { read } = await reconcile(0, 'n/w\r\nold\r\n', 'n/w');
  assert.partialDeepStrictEqual(read('demo-binding-shop'), {
    password: 'n/w',
    database: '2',
    uri: 'redis://shop:n%2Fw@demo-gateway.shop.svc:6379/2',
  });
});

test('the replicas keep a password that a secret manager has replaced', async (t) => {
  const source = { secretName: 'vault', secretKey: 'redis' };
  const reconcile = secretsOf(t, {
    auth: { ...source, previousPasswordSeconds: 600 },
    users: [{ name: 'shop', rules: '+get', ...source }],
  });
  const stateAt = async (seconds: number, password: string, accepted: string) => {
    const { read, sent } = await reconcile(seconds, password, accepted);
    assert.equal(sent, read('demo-passwords')?.['password']);
    assert.equal(read('demo-binding-shop')?.['password'], read('demo-service-binding')?.['password']);
    return [sent, read('demo-service-binding')?.['password']];
  };
  assert.deepEqual(await stateAt(0, 'old', 'old'), ['old', 'old']);
  assert.deepEqual(await stateAt(10, 'new', 'old'), ['new\nold', 'old']);
  assert.deepEqual(await stateAt(90, 'new', 'new'), ['new\nold', 'new']);
  assert.deepEqual(await stateAt(100, 'new', 'new'), ['new\nold', 'new']);
  assert.deepEqual(await stateAt(699, 'new', 'new'), ['new\nold', 'new']);
  assert.deepEqual(await stateAt(700, 'new', 'new'), ['new', 'new']);
});
