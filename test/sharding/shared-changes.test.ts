/** A change of users or settings covers every shard, whichever port of whichever shard receives it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ask } from './testing/one-request.ts';

async function askAll(cluster: ShardedCluster, requests: string): Promise<string[]> {
  return await Promise.all(
    cluster.shards.map((_, shard) => ask(cluster.address(shard).clusterPort, requests)),
  );
}

async function admin(
  cluster: ShardedCluster,
  route: string,
  body: unknown,
  headers: Record<string, string> = {},
): Promise<Response> {
  const [method = '', path] = route.split(' ');
  return await fetch(`http://127.0.0.1:${cluster.address(0).adminPort}${path}`, {
    method,
    headers: { 'Content-Type': 'application/json', ...headers },
    body: JSON.stringify(body),
  });
}

test('in a cluster with two shards', async (t) => {
  const cluster = await ShardedCluster.start(t);
  const [first, second] = [cluster.address(0), cluster.address(1)];
  const assertLogins = async (login: string, expected: RegExp): Promise<void> => {
    for (const reply of await askAll(cluster, `AUTH ${login}`)) assert.match(reply, expected, login);
  };

  await t.test('users and settings change everywhere, through either port of either shard', async () => {
    const ports = [first, second].flatMap(({ redisPort, clusterPort }) => [redisPort, clusterPort]);
    for (const [index, port] of ports.entries()) {
      assert.equal(await ask(port, 'ACL SETUSER ann on >secret +@all'), 'OK');
      await assertLogins('ann secret', /^OK/);
      assert.equal(await ask(port, 'ACL DELUSER ann'), '1');
      await assertLogins('ann secret', /WRONGPASS/);
      assert.equal(await ask(port, `CONFIG SET hz ${index + 1}`), 'OK');
      assert.deepEqual(await askAll(cluster, 'CONFIG GET hz'), [`hz,${index + 1}`, `hz,${index + 1}`]);
    }
  });

  await t.test('a client may send the same change to every shard at once', async () => {
    assert.deepEqual(await askAll(cluster, 'ACL SETUSER bob on >one +@all'), ['OK', 'OK']);
    assert.deepEqual(await askAll(cluster, 'CONFIG SET hz 20'), ['OK', 'OK']);
    for (const reply of await askAll(cluster, 'ACL DELUSER bob')) assert.match(reply, /^[01]$/);
    await assertLogins('bob one', /WRONGPASS/);
  });

  await t.test('a user who deletes itself gets the reply, and is gone everywhere', async () => {
    await ask(first.redisPort, 'ACL SETUSER eve on >secret +@all');
    assert.equal(await ask(first.redisPort, 'AUTH eve secret|ACL DELUSER eve'), '1');
    await assertLogins('eve secret', /WRONGPASS/);
  });

  await t.test('a transaction, a script and a user without the permission change no shard', async () => {
    await ask(first.redisPort, 'ACL SETUSER joe on >secret +ping');
    for (const port of [first.redisPort, second.clusterPort]) {
      assert.match(await ask(port, 'MULTI|ACL DELUSER joe'), /CROSSSLOT .* outside of MULTI/);
      assert.match(await ask(port, 'MULTI|CONFIG SET hz 99|EXEC'), /EXECABORT/);
      assert.match(await ask(port, 'AUTH joe secret|ACL DELUSER joe'), /NOPERM/);
    }
    assert.match(await ask(first.clusterPort, "EVAL redis.call('acl','deluser','joe') 0"), /ERR/);
    await assertLogins('joe secret', /^OK/);
    assert.deepEqual(await askAll(cluster, 'CONFIG GET hz'), ['hz,20', 'hz,20']);
  });

  await t.test('the admin port changes every shard, unless the request names only one', async () => {
    const users = [{ name: 'shop', rules: 'on >secret' }];
    const created = await admin(cluster, 'PUT /v1/users', { users });
    assert.deepEqual(await created.json(), { changed: ['shop'], refused: [] });
    await assertLogins('shop secret', /^OK/);
    await admin(cluster, 'PUT /v1/users', { users: [] }, { 'PaxosKV-Scope': 'shard' });
    assert.equal(await ask(second.clusterPort, 'AUTH shop secret'), 'OK');
    const deleted = await admin(cluster, 'PUT /v1/users', { users: [] });
    assert.deepEqual(await deleted.json(), { changed: ['shop'], refused: [] });
    await assertLogins('shop secret', /WRONGPASS/);
    await admin(cluster, 'PUT /v1/users/default', { rules: '-dbsize' });
    for (const reply of await askAll(cluster, 'DBSIZE')) assert.match(reply, /NOPERM/);
    await admin(cluster, 'POST /v1/settings', { settings: { hz: '30' } });
    await admin(cluster, 'PUT /v1/settings/managed', { settings: { timeout: '900' } });
    assert.deepEqual(await askAll(cluster, 'CONFIG GET hz'), ['hz,30', 'hz,30']);
    assert.deepEqual(await askAll(cluster, 'CONFIG GET timeout'), ['timeout,900', 'timeout,900']);
  });

  await t.test('the route between shards refuses other commands', async () => {
    const { lineage } = await cluster.shard(0).replication();
    for (const args of [['FLUSHALL'], ['SETUSER'], ['DELUSER', 7], ['DELUSER', '€'], 'SET']) {
      const { status } = await admin(cluster, `POST /v1/shard/changes?lineage=${lineage}&shard=0`, {
        user: 'default',
        args,
      });
      assert.equal(status, 400, JSON.stringify(args));
    }
  });

  await t.test('a shard that is down is named in an error, and the remedy works', async () => {
    await ask(first.redisPort, 'ACL SETUSER ann on >old >new');
    await cluster.shard(1).cluster.kill(0);
    const [reply, response] = await Promise.all([
      ask(first.redisPort, 'ACL SETUSER ann <old'),
      admin(cluster, 'POST /v1/settings', { settings: { hz: '40' } }),
    ]);
    assert.match(reply, /UNKNOWNOUTCOME .* may be missing on shard 1 .* send the change again/);
    assert.equal(response.status, 504);
    assert.match(await response.text(), /may be missing on shard 1/);
    cluster.shard(1).cluster.restart(0);
    await cluster.shard(1).cluster.allReady();
    assert.equal(await ask(second.clusterPort, 'ACL SETUSER ann <old'), 'OK');
    await assertLogins('ann old', /WRONGPASS/);
    await assertLogins('ann new', /^OK/);
  });

  await t.test('no change is lost while a shard splits', async () => {
    const split = await cluster.beginSplit();
    const names: string[] = [];
    const finished = split.finish().then(() => true);
    while (!(await Promise.race([finished, Promise.resolve(false)]))) {
      const name = `user${names.length % 500}`;
      assert.equal(await ask(second.clusterPort, `ACL SETUSER ${name} on`), 'OK');
      names.push(name);
    }
    const [users, ...others] = await askAll(cluster, 'ACL USERS');
    assert.deepEqual(others, [users, users]);
    assert.ok(names.every((name) => users?.split(',').includes(name)));
  });

  await t.test('requirepass closes every shard, and its sender stays connected', async () => {
    assert.equal(await ask(first.redisPort, 'CONFIG SET requirepass a-long-password|PING'), 'PONG');
    for (const reply of await askAll(cluster, 'GET a')) assert.match(reply, /NOAUTH/);
    await assertLogins('a-long-password', /^OK/);
  });

  await t.test(
    'shards without a secret keep reaching each other through quick changes of the password',
    async () => {
      let password = 'a-long-password';
      for (const [index, port] of [second.clusterPort, first.redisPort, second.clusterPort].entries()) {
        const next = `password-number-${index}`;
        assert.equal(await ask(port, `AUTH ${password}|CONFIG SET requirepass ${next}`), 'OK');
        password = next;
      }
      await assertLogins(password, /^OK/);
    },
  );
});
