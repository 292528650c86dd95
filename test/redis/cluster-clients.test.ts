/** CLIENT LIST, KILL and UNBLOCK at three replicas, which are stopped and killed. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type ReplyValue, RespConnection, valueOf } from '../testing/resp-connection.ts';

/** With the longest names, this many clients need several pages. */
const MANY = 400;

interface Named {
  readonly id: string;
  readonly address: string;
  readonly connection: RespConnection;
  /** Sends the requests in one write, and returns the last reply. */
  ask(...requests: string[]): Promise<ReplyValue>;
}

function fieldOf(list: ReplyValue, field: string): string[] {
  assert.ok(typeof list === 'string');
  return Array.from(list.matchAll(new RegExp(`(?:^| )${field}=(\\S*)`, 'gm')), ([, value]) => value ?? '');
}

async function connect(t: TestContext, port: number, name: string): Promise<Named> {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  const ask = async (...requests: string[]): Promise<ReplyValue> =>
    valueOf((await connection.pipeline(requests.map((each) => each.split(' ')))).at(-1) ?? '-closed\r\n');
  const info = await ask(`CLIENT SETNAME ${name}`, 'CLIENT INFO');
  return { id: fieldOf(info, 'id').join(), address: fieldOf(info, 'addr').join(), connection, ask };
}

/** Connects `a`, `b` and `c` to one replica each, and waits until each lists exactly these three. */
async function connectToAll(t: TestContext, cluster: RealCluster): Promise<[Named, Named, Named]> {
  const at = (index: number, name: string): Promise<Named> =>
    connect(t, cluster.address(index).redisPort, name);
  const clients = await Promise.all([at(0, 'a'), at(1, 'b'), at(2, 'c')]);
  for (const client of clients) await listsEventually(client, 'a b c');
  return clients;
}

async function names(client: Named, request = 'CLIENT LIST'): Promise<string> {
  return fieldOf(await client.ask(request), 'name')
    .toSorted()
    .join(' ');
}

async function listsEventually(client: Named, expected: string): Promise<void> {
  await eventually(`the list is "${expected}"`, async () => (await names(client)) === expected || undefined);
}

async function closed({ connection }: Named): Promise<void> {
  await eventually('the connection is closed', () => connection.isClosed || undefined);
}

async function testListing(suite: TestContext, cluster: RealCluster): Promise<void> {
  await suite.test('with both ports, and with the ids that the clients know', async (t) => {
    const [a, b, c] = await connectToAll(t, cluster);
    const d = await connect(t, cluster.address(1).clusterPort, 'd');
    const ids = await Promise.all([a, b, c, d].map((client) => client.ask('CLIENT ID')));
    assert.equal(new Set(ids).size, 4);
    assert.deepEqual(fieldOf(await a.ask('CLIENT LIST'), 'id').toSorted(), ids.map(String).toSorted());
    const hello = (await b.ask('HELLO 2')) as ReplyValue[];
    assert.equal(hello[hello.indexOf('id') + 1], ids[1]);
  });

  await suite.test('by type and by id', async (t) => {
    const [a, b, c] = await connectToAll(t, cluster);
    await c.ask('SUBSCRIBE news');
    assert.equal(await names(a, 'CLIENT LIST TYPE pubsub'), 'c');
    assert.equal(await names(a, 'CLIENT LIST TYPE NORMAL'), 'a b');
    for (const absent of [1, 500]) {
      const others = Array.from({ length: absent }, (_, index) => index + 1).join(' ');
      const list = await a.ask(`CLIENT LIST ID ${c.id} ${others} ${a.id} ${b.id}`);
      assert.deepEqual(fieldOf(list, 'name'), ['c', 'a', 'b']);
    }
  });

  await suite.test('in pipelines and transactions', async (t) => {
    const [a, b] = await connectToAll(t, cluster);
    const replies = await a.connection.pipeline([['CLIENT', 'LIST'], ['INCR', 'n'], ['PING']]);
    assert.deepEqual(replies.slice(1), [':1\r\n', '+PONG\r\n']);
    const [list = null, count] = (await a.ask('MULTI', 'CLIENT LIST', 'INCR n', 'EXEC')) as ReplyValue[];
    assert.deepEqual([fieldOf(list, 'name').toSorted(), count], [['a', 'b', 'c'], 2]);
    assert.deepEqual(await a.ask('MULTI', `CLIENT KILL ID ${b.id}`, 'CLIENT KILL ID 1', 'EXEC'), [1, 0]);
  });

  await suite.test('with many clients, for several callers at once', async (t) => {
    const callers = await connectToAll(t, cluster);
    const long = 'x'.repeat(256);
    for (const index of [1, 2]) {
      for (let count = 0; count < MANY; count += 100) {
        const batch = Array.from({ length: 100 }, async () => {
          const client = await connect(t, cluster.address(index).redisPort, long);
          await client.ask(`CLIENT SETINFO LIB-NAME ${long}`);
        });
        await Promise.all(batch);
      }
    }
    for (let count = 0; count < 2; count += 1)
      callers.push(await connect(t, cluster.address(0).redisPort, 'e'));
    for (const list of await Promise.all(callers.map((caller) => caller.ask('CLIENT LIST')))) {
      const ids = fieldOf(list, 'id');
      assert.deepEqual([ids.length, new Set(ids).size], [2 * MANY + 5, 2 * MANY + 5]);
    }
  });
}

async function testClosing(suite: TestContext, cluster: RealCluster): Promise<void> {
  await suite.test('reach another replica by id or address, if the other filters match', async (t) => {
    const [a, b, c] = await connectToAll(t, cluster);
    const d = await connect(t, cluster.address(2).clusterPort, 'd');
    assert.equal(await a.ask(`CLIENT KILL ID ${b.id} TYPE pubsub`), 0);
    assert.equal(await a.ask(`CLIENT KILL ID ${b.id} ADDR ${'x'.repeat(100_000)}`), 0);
    assert.equal(await a.ask(`CLIENT KILL ID ${b.id} USER default`), 1);
    assert.equal(
      await a.ask(`CLIENT KILL ADDR ${c.address} LADDR 127.0.0.1:${cluster.address(2).redisPort}`),
      1,
    );
    assert.equal(await a.ask(`CLIENT KILL ${d.address}`), 'OK');
    for (const client of [b, c, d]) await closed(client);
    assert.deepEqual(await a.ask('CLIENT KILL 127.0.0.1:1'), new Error('ERR No such client'));
  });

  await suite.test('close the connections of a user on all replicas and ports', async (t) => {
    const [a, b, c] = await connectToAll(t, cluster);
    const user = 'u'.repeat(256);
    assert.equal(await a.ask(`ACL SETUSER ${user} on nopass +@all`), 'OK');
    // After a linearizable read, a replica knows the user.
    for (const client of [b, c]) await client.ask('GET key');
    const logIn = async (port: number): Promise<typeof a> => {
      const client = await connect(t, port, 'd');
      assert.equal(await client.ask(`AUTH ${user} any`), 'OK');
      return client;
    };
    const ports = cluster.addresses.flatMap(({ redisPort, clusterPort }) => [redisPort, clusterPort]);
    const clients = await Promise.all(ports.map(logIn));
    const caller = await logIn(cluster.address(0).redisPort);
    assert.equal(await caller.ask(`CLIENT KILL USER ${user} TYPE pubsub`), 0);
    assert.equal(await caller.ask(`CLIENT KILL USER ${user} MAXAGE 3600`), 0);
    assert.equal(await caller.ask(`CLIENT KILL USER ${user}`), 6);
    for (const client of clients) await closed(client);
    assert.equal(await caller.ask(`CLIENT KILL USER ${user} SKIPME no`), 1);
    await closed(caller);
    assert.equal(await names(a), 'a b c');
  });

  await suite.test('close a client of another replica once it is old enough', async (t) => {
    const [a, b] = await connectToAll(t, cluster);
    await eventually('it is killed', async () => (await a.ask(`CLIENT KILL ID ${b.id} MAXAGE 1`)) === 1);
    await closed(b);
  });

  await suite.test('stay on one replica with any other filter', async (t) => {
    const [a] = await connectToAll(t, cluster);
    const laddr = `LADDR 127.0.0.1:${cluster.address(1).redisPort}`;
    for (const filter of [
      'TYPE normal',
      `USER default LADDR 127.0.0.1:${cluster.address(0).redisPort}`,
      'SKIPME yes',
    ]) {
      const neighbour = await connect(t, cluster.address(0).redisPort, 'd');
      assert.equal(await a.ask(`CLIENT KILL ${filter}`), 1);
      await closed(neighbour);
    }
    assert.equal(await a.ask(`CLIENT KILL ${laddr}`), 0);
    assert.equal(await names(a), 'a b c');
  });

  await suite.test('end the wait of a client of another replica', async (t) => {
    const [a, b] = await connectToAll(t, cluster);
    assert.equal(await a.ask(`CLIENT UNBLOCK ${b.id}`), 0);
    const error = new Error('UNBLOCKED client unblocked via CLIENT UNBLOCK');
    for (const [how, expected] of [
      ['TIMEOUT', null],
      ['ERROR', error],
    ] as const) {
      const popped = b.ask('BLPOP queue 0');
      await eventually(
        'it is unblocked',
        async () => (await a.ask(`CLIENT UNBLOCK ${b.id} ${how}`)) === 1 || undefined,
      );
      assert.deepEqual(await popped, expected);
    }
  });

  await suite.test('leave out a replica that is frozen or down, and need no quorum', async (t) => {
    const [a, b, c] = await connectToAll(t, cluster);
    cluster.signal(2, 'SIGSTOP');
    const other = await connect(t, cluster.address(1).redisPort, 'other');
    const replies = await Promise.all([
      names(a),
      other.ask(`CLIENT UNBLOCK ${c.id}`),
      b.ask('CLIENT KILL ID 1'),
    ]);
    assert.deepEqual(replies, ['a b other', 0, 0]);
    await cluster.kill(1, 2);
    assert.equal(await names(a), 'a');
    cluster.restart(1);
    await cluster.ready(1);
    const again = await connect(t, cluster.address(1).redisPort, 'again');
    assert.ok(Number(again.id) > Number(other.id));
    await listsEventually(a, 'a again');
  });
}

test('the clients of three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);
  await suite.test('are listed', (t) => testListing(t, cluster));
  await suite.test('CLIENT KILL and UNBLOCK', (t) => testClosing(t, cluster));
});
