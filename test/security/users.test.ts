/** ACL users on three real replicas. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { passwordHash } from '../../node/src/auth/passwords.ts';
import { secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { RawClient } from '../../node/src/servers/resp/testing/raw-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const ROOT = 'AUTH root root-password';
const ELECTION = /^-(?:CLUSTERDOWN|UNKNOWNOUTCOME)/m;

const fill = (part: number): string =>
  `SADD large ${Array.from({ length: 5_000 }, (_, at) => part * 5_000 + at).join(' ')}`;

test('users are the same on all replicas', async (t) => {
  const cluster = await RealCluster.start(t);
  const send = async (index: number, lines: string): Promise<RawClient> => {
    const client = await RawClient.open(cluster.address(index % 3).redisPort);
    t.after(() => client.close());
    client.send(`${lines}\n`);
    return client;
  };
  /** Returns the replies on a new connection. Retries only after an election. */
  const replies = (index: number, lines: string): Promise<string> =>
    eventually('a leader answers', async () => {
      const client = await send(index, `${lines}\nQUIT`);
      await client.expectClosed();
      return ELECTION.test(client.received)
        ? undefined
        : client.received.replaceAll('\r\n', ' ').replace(/ \+OK $/, '');
    });
  const admin = (method: string, route: string, body?: object): Promise<unknown> =>
    eventually('the admin port answers', async () => {
      const url = `http://127.0.0.1:${cluster.address(0).adminPort}${route}`;
      const response = await fetch(url, {
        method,
        headers: cluster.adminHeaders,
        body: JSON.stringify(body),
      });
      return response.ok ? await response.json() : undefined;
    });
  await replies(0, 'ACL SETUSER root on >root-password ~* &* +@all');
  cluster.administerWith({ ...NO_CREDENTIALS, password: secretsOf(t, ['root-password']).name });

  await t.test('a change holds at another replica as soon as it is acknowledged', async () => {
    for (let round = 0; round < 15; round += 1) {
      await replies(round, `ACL SETUSER ann reset on >pw${round} ~k${round} +@all`);
      const lines = `AUTH ann pw${round - 1}\nHELLO 2 AUTH ann pw${round}\nSET k${round} 1\nGET k${round - 1}`;
      assert.match(await replies(round + 1, lines), /^-WRONGPASS.* \*14 .* \+OK -NOPERM/);
    }
  });

  await t.test('a client that waits gets an element only while it may', async () => {
    await replies(0, 'ACL SETUSER ann reset on nopass ~q +@all');
    const waits = (): Promise<boolean> =>
      eventually(
        'the client waits',
        async () => (await replies(1, 'INFO clients')).includes('blocked_clients:1') || undefined,
      );
    const worker = await send(1, 'AUTH ann any\nBLPOP q 0\nBLPOP q 0');
    await waits();
    await replies(0, 'RPUSH q first');
    await worker.expectMatch(/first/);
    await waits();
    await replies(0, 'ACL SETUSER ann resetkeys\nRPUSH q second');
    await worker.expectMatch(/-NOPERM/);
    assert.match(await replies(0, 'LINDEX q -1'), /second/);
  });

  await t.test(
    'the commands of a user may take as long as others, and cause the same notifications',
    async () => {
      await replies(0, 'ACL SETUSER ann ~*');
      await replies(0, Array.from({ length: 12 }, (_, part) => fill(part)).join('\n'));
      const listener = await send(0, 'CONFIG SET notify-keyspace-events KA\nPSUBSCRIBE *');
      await listener.expectMatch(/psubscribe/);
      assert.match(
        await replies(1, 'AUTH ann any\nSUNIONSTORE copy large large\nBRPOP q 1'),
        /^\+OK :60000 /,
      );
      await listener.expectMatch(/sunionstore.*rpop/s);
    },
  );

  await t.test('the admin port replaces the users that it has set, and leaves others', async () => {
    const users = [
      { name: 'shop', rules: 'on >shop-password (~a +get)' },
      { name: 'typo', rules: '+gte' },
    ];
    await admin('PUT', '/v1/users', { users });
    assert.equal(await replies(1, 'AUTH shop shop-password\nGET a'), '+OK $-1');
    const again = JSON.stringify(await admin('PUT', '/v1/users', { users }));
    assert.match(again, /"changed":\[\],"refused":\[\{"name":"typo".*Unknown command/);
    await admin('PUT', '/v1/users', { users: [] });
    assert.equal(await replies(2, 'ACL USERS'), '*3 $3 ann $7 default $4 root');
  });

  await t.test(
    'a replica that has missed the end of open access executes nothing for anonymous clients',
    async () => {
      const leader = await cluster.leader();
      const [behind, other] = [(leader + 1) % 3, (leader + 2) % 3];
      await cluster.kill(behind);
      await replies(leader, `${ROOT}\nACL SETUSER default off\nSET a hidden\nRPUSH l hidden`);
      for (const index of [leader, other]) cluster.signal(index, 'SIGSTOP');
      cluster.restart(behind);
      await eventually('the replica listens', () => cluster.status(behind));
      const requests = ['GET a', 'SET a mine', 'BLPOP l 0', 'READONLY\nGET a', 'ACL SETUSER default on'];
      const clients = await Promise.all(requests.map((lines) => send(behind, `PING\n${lines}`)));
      for (const client of clients) await client.expectMatch(/PONG/);
      for (const index of [leader, other]) cluster.signal(index, 'SIGCONT');
      for (const client of clients) {
        await client.expectClosed();
        assert.doesNotMatch(client.received, /hidden/);
      }
      assert.match(await replies(behind, `PING\n${ROOT}\nGET a\nLINDEX l 0`), /^-NOAUTH.*hidden.*hidden/);
    },
  );

  await t.test('users outlast a snapshot and a restart, and the disk holds only hashes', async () => {
    await replies(0, `${ROOT}\nACL SETUSER root root-password\nFLUSHALL`);
    await admin('POST', '/v1/snapshot');
    await cluster.kill(0, 1, 2);
    const files = readdirSync(cluster.directory, { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    const isOnDisk = (text: string): boolean =>
      files.some(({ parentPath, name }) => readFileSync(path.join(parentPath, name)).includes(text));
    assert.deepEqual([passwordHash('root-password'), '-password'].map(isOnDisk), [true, false]);
    for (const index of [0, 1, 2]) cluster.restart(index);
    await cluster.allReady();
    assert.match(await replies(0, `PING\n${ROOT}\nSET a 1`), /^-NOAUTH.* \+OK \+OK$/);
    await cluster.assertSameState();
  });
});
