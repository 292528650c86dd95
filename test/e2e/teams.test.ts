/** Users with their own databases and bindings, and passwords that a secret manager replaces. */
import assert from 'node:assert/strict';
import { fromSecret, startApplication } from './testing/application.ts';
import { repliesAt } from './testing/cluster.ts';
import { story, type World } from './testing/story.ts';
import { until, untilTrue } from './testing/waiting.ts';

/** The operator reads a foreign Secret every 45 s, and a kubelet takes up to 90 s to deliver a change. */
const CHANGED_MS = 200_000;
const PREVIOUS_SECONDS = 30;
const RULES = '~* &* +@all -@dangerous';
const REFLECTED = { 'reflector.v1.k8s.emberstack.com/reflection-allowed': 'true' };
const BINDINGS = ['demo-service-binding', 'demo-binding-shop', 'demo-binding-mail'];

story('every binding has one password that works, also during a rotation', async (world) => {
  const { namespace, log } = world;
  await namespace.must(
    'create',
    'secret',
    'generic',
    'vault',
    '--from-literal=admin=admin-1',
    '--from-literal=mail=mail-1',
  );
  const cluster = await world.createCluster(3, {
    gateway: {},
    auth: { secretName: 'vault', secretKey: 'admin', previousPasswordSeconds: PREVIOUS_SECONDS },
    users: [
      {
        name: 'shop',
        rules: RULES,
        database: 1,
        binding: { labels: { team: 'shop' }, annotations: REFLECTED },
      },
      { name: 'mail', rules: RULES, database: 2, secretName: 'vault', secretKey: 'mail' },
    ],
  });
  const applications = await Promise.all(
    BINDINGS.map((name) =>
      startApplication(namespace, { name: `of-${name}`, env: [fromSecret(name, 'REDIS_URL', 'uri')] }),
    ),
  );
  const { uri = '', password } = await namespace.secret('demo-binding-shop');
  assert.match(uri, /^redis:\/\/shop:\w+@demo-gateway\..*:6379\/1$/);
  const { metadata } = await namespace.get('secret', 'demo-binding-shop');
  assert.partialDeepStrictEqual(metadata, { labels: { team: 'shop' }, annotations: REFLECTED });
  const lines = [`AUTH shop ${password}`, 'SELECT 2', 'SELECT 1', 'EXISTS of-demo-binding-shop:counter'];
  assert.match(await repliesAt(namespace, 'demo-0', '127.0.0.1', ...lines), /^\+OK\s+-NOPERM.*\s+\+OK\s+:1/);
  log('each team works in its own database');

  const pods = async (): Promise<string[]> => (await cluster.pods()).map((pod) => pod.metadata.uid);
  const podsBefore = await pods();
  await namespace.patch('secret', 'vault', { stringData: { admin: 'admin-2', mail: 'mail-2' } });
  await namespace.patch('secret', 'demo-user-shop', { stringData: { password: `shop-2\n${password}` } });
  const waiting = new Set(BINDINGS);
  await until('all bindings have the new passwords', CHANGED_MS, async () => {
    for (const name of waiting) {
      const bound = await namespace.secret(name);
      assert.equal(await accepting(world, `${bound['username']} ${bound['password']}`), 3, `${name} works`);
      if (!bound['password']?.endsWith('-2')) continue;
      waiting.delete(name);
      const { closedConnections } = (await applications[BINDINGS.indexOf(name)]?.assertExact()) ?? {};
      assert.equal(closedConnections, 0, 'an application with the previous password has time to restart');
    }
    return waiting.size === 0 ? { done: true } : { yet: [...waiting].join() };
  });
  log('the bindings changed after all replicas accepted the new passwords');

  for (const login of ['default admin-1', 'mail mail-1'])
    await untilTrue(`${login} has expired`, CHANGED_MS, async () => (await accepting(world, login)) === 0);
  assert.deepEqual(await pods(), podsBefore, 'no pod was restarted');
});

/** The number of replicas that accept a user name and a password. */
async function accepting({ namespace }: World, login: string): Promise<number> {
  const replies = await Promise.all(
    [0, 1, 2].map((ordinal) => repliesAt(namespace, `demo-${ordinal}`, '127.0.0.1', `AUTH ${login}`)),
  );
  return replies.filter((reply) => reply.startsWith('+OK')).length;
}
