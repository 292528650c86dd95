import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import { Informer } from '../kube/informer.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { ServerSideApplier } from '../kube/server-side-apply.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { UserStatus } from '../resource/status/users.ts';
import { CachedObjects, type ClusterObjects } from './cluster-objects.ts';
import { ObjectWriter } from './object-writer.ts';
import { SharedSecrets } from './shared-secrets.ts';
import { NO_REPLICAS } from './testing/no-replicas.ts';
import { surplusUserSecrets } from '../desired/desired-objects.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { ReplicaFailure } from '../replica-client/replica-client.ts';
import { applyDefaultRules, applyUsers, managesUsers } from './managed-users.ts';

const users = [
  { name: 'shop', rules: '+get' },
  { name: 'audit', rules: '+ttl', secretName: 'demo-user-old' },
];
const userPasswords = new Map([
  ['shop', { password: 'new\r\n# until May\nold\n' }],
  ['audit', { lacking: 'it does not exist' }],
]);
const input = { ...inputExample({ users }), userPasswords };
const hash = (text: string): string => createHash('sha256').update(text).digest('hex');

test('replicas get a hash of each password, and none for a user whose Secret is missing', async () => {
  const statuses = await applyUsers(input, [], (sent) => {
    assert.deepEqual(
      sent.map(({ rules }) => rules),
      [`on +get resetpass #${hash('new')} #${hash('old')}`, 'on +ttl resetpass'],
    );
    return Promise.resolve(new Map());
  });
  assert.deepEqual(statuses, [
    { name: 'shop', secretName: 'demo-user-shop', bindingName: 'demo-binding-shop', ready: true },
    {
      name: 'audit',
      secretName: 'demo-user-old',
      bindingName: 'demo-binding-audit',
      ready: false,
      message: 'it does not exist',
    },
  ]);
});

test('a comment without a space is no password, and the status says so', async () => {
  const given = new Map([['shop', { password: '#production\nreal\n' }]]);
  const [shop] = await applyUsers({ ...input, userPasswords: given }, [], ([sent]) => {
    assert.equal(sent?.rules, `on +get resetpass #${hash('real')}`);
    return Promise.resolve(new Map());
  });
  assert.equal(shop?.ready, false);
  assert.match(shop.message ?? '', /^a line of the Secret demo-user-shop begins with #/);
});

test('a user that has left the spec stays in the status until the cluster has deleted it', async () => {
  const before = [{ name: 'gone', secretName: 'demo-user-gone', ready: true }];
  const failed = await applyUsers(inputExample({}), before, () =>
    Promise.reject(new ReplicaFailure('no-answer', 'timeout')),
  );
  assert.deepEqual(
    failed.map(({ name, ready }) => [name, ready]),
    [['gone', false]],
  );
  assert.deepEqual(await applyUsers(inputExample({}), failed, () => Promise.resolve(new Map())), []);
});

test('a restored shard gets the users of the spec even if there are none, also after the restore has ended', () => {
  const { spec } = inputExample({});
  const request = { annotation: 'first', phase: 'Completed', message: '' } as const;
  const result = { toCluster: 'restored', content: '' };
  assert.equal(managesUsers(spec, { shardRestore: { token: 'first' } }), false);
  assert.equal(managesUsers(spec, { shardRestore: { token: 'second', request, result } }), true);
});

test('a generated Secret is surplus once no user needs it and the spec does not name it', () => {
  const surplus = surplusUserSecrets(input, ['shop', 'audit', 'old', 'gone']);
  assert.deepEqual(
    surplus.map(({ name }) => name),
    ['demo-user-audit', 'demo-binding-old', 'demo-user-gone', 'demo-binding-gone'],
  );
});

test('the Secret of a user is generated, generated anew when it is deleted, and goes with the user', async (t) => {
  const server = new FakeApiServer();
  const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
  const { namespace } = input.metadata;
  const informer = new Informer({
    api,
    kind: SECRET,
    selection: { namespace, labels: {} },
    onChange: () => {},
    observer: () => {},
  });
  informer.start();
  t.after(async () => {
    await informer.stop();
    server.close();
  });
  const cached = new CachedObjects(new Map([[SECRET, [informer]]]));
  const reasons: string[] = [];
  const secrets = new SharedSecrets(
    { api, cached, replicas: NO_REPLICAS },
    (_, { reason }) => void reasons.push(reason),
  );
  const statuses: UserStatus[] = [];
  const cluster = { ...input, status: { users: statuses } } as unknown as PaxosCluster;
  const name = { namespace, name: 'demo-user-shop' };
  const password = async (): Promise<string | undefined> =>
    (await secrets.credentialsOf(cluster, { statefulSet: undefined, pods: [] })).userPasswords.get('shop')
      ?.password;
  const first = await password();
  const { uid } = (await eventually('the Secret is there', () => cached.find(SECRET, name))).metadata;
  assert.equal(await password(), first);
  statuses.push({ name: 'shop', secretName: name.name, ready: true });
  await api.delete(SECRET, { ...name, uid });
  await eventually('there is another password', async () => (await password()) !== first || undefined);
  await eventually('the new Secret is there', () => cached.find(SECRET, name));
  assert.deepEqual(reasons, ['SecretRegenerated']);
  const writer = new ObjectWriter({ api, applier: new ServerSideApplier(api), cached });
  await writer.write(inputExample({}), { pods: [], claims: [] } as unknown as ClusterObjects);
  assert.equal(server.find(SECRET, name), undefined);
});

test('the user default is in the status from its restriction until it has all permissions again', async () => {
  const sent: string[] = [];
  const send = (rules: string): Promise<undefined> => Promise.resolve(void sent.push(rules));
  const [open, restricted] = [inputExample({}), inputExample({ auth: { rules: '-flushall' } })];
  assert.deepEqual(await applyDefaultRules(open, [], send), []);
  const listed = await applyDefaultRules(restricted, [], send);
  assert.deepEqual(listed, [{ name: 'default', secretName: 'demo-auth', ready: true }]);
  assert.equal(managesUsers(restricted.spec, { users: listed }), false);
  const failed = await applyDefaultRules(open, listed, () =>
    Promise.reject(new ReplicaFailure('no-answer', 'timeout')),
  );
  assert.partialDeepStrictEqual(failed, [{ name: 'default', ready: false }]);
  assert.deepEqual(await applyDefaultRules(open, failed, send), []);
  assert.deepEqual(sent, ['-flushall', '']);
});
