/** A user whom `db=` restricts learns no key and no value of another database, also behind a gateway. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';

/** The first rules have no key pattern, so they give access to no database. */
const RULES = {
  shop: '~* &* +@all db=1',
  selected: '&* +@connection +@pubsub +client (~* +@all db=1)',
};

async function logIn(t: TestContext, port: number, user: string): Promise<PushClient> {
  const client = await PushClient.open(t, port);
  assert.equal(await client.ask(`AUTH ${user} secret`, 'SELECT 1'), 'OK');
  return client;
}

test('a user with one database', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const { redisPort } = cluster.address(0);
  const gateway = await RealGateway.start(cluster, { t });
  const admin = await PushClient.open(t, redisPort);
  for (const [user, rules] of Object.entries(RULES))
    assert.equal(await admin.ask(`ACL SETUSER ${user} on >secret ${rules}`), 'OK');
  await admin.ask('CONFIG SET notify-keyspace-events KE$');
  const write = async (): Promise<unknown> =>
    await admin.ask('SELECT 0', 'SET foreign 1', 'MULTI', 'SET hidden 1', 'SELECT 1', 'SET own 1', 'EXEC');

  for (const [way, port] of Object.entries({ directly: redisPort, 'behind a gateway': gateway.port })) {
    for (const user of Object.keys(RULES)) {
      await t.test(`${user} gets only its own invalidations ${way}`, async (each) => {
        const client = await logIn(each, port, user);
        assert.equal(await client.ask('CLIENT TRACKING ON BCAST'), 'OK');
        await write();
        assert.deepEqual(await client.through('invalidate own'), ['invalidate own']);
      });

      await t.test(`${user} gets only its own notifications ${way}`, async (each) => {
        const client = await logIn(each, port, user);
        await client.ask('PSUBSCRIBE *', 'SUBSCRIBE __keyevent@0__:set');
        await write();
        const last = 'pmessage * __keyevent@1__:set own';
        assert.deepEqual(await client.through(last), ['pmessage * __keyspace@1__:own set', last]);
      });
    }
  }

  await t.test('an unrestricted user still hears of all databases', async (each) => {
    const client = await PushClient.open(each, redisPort);
    await client.ask('CLIENT TRACKING ON BCAST');
    await write();
    assert.deepEqual(await client.through('invalidate hidden own'), [
      'invalidate foreign',
      'invalidate hidden own',
    ]);
  });

  await t.test('no other command shows the keys of another database', async (each) => {
    const listener = await PushClient.open(each, redisPort);
    await listener.ask('SUBSCRIBE __keyspace@0__:foreign', 'SUBSCRIBE __keyspace@1__:own');
    const client = await logIn(each, redisPort, 'shop');
    assert.equal(String(await client.ask('PUBSUB CHANNELS __keyspace*')), '__keyspace@1__:own');
    for (const command of ['MONITOR', 'SYNC', 'SLOWLOG GET']) {
      assert.match(String(await client.ask(command)), /NOPERM/, command);
      assert.match(String(await admin.ask(`ACL DRYRUN shop ${command}`)), /database/, command);
    }
  });
});
