import assert from 'node:assert/strict';
import { test } from 'node:test';
import { request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { lines, ResumptionScene } from './testing/resumption-scene.ts';

test('requests run exactly once and in order when their replies are lost', async (t) => {
  const scene = await ResumptionScene.start(t);
  const { links } = scene;

  await scene.test(
    'a mixed pipeline runs without confirmations, and gets its first replies again',
    async (client) => {
      await scene.loseReplies(
        client,
        lines('INCR n', 'GET n', 'PING', 'MULTI', 'INCR n', 'EXEC', 'INCR n'),
        ':3',
      );
      links.cut();
      await client.expect(lines(':1', '$1', '1', '+PONG', '+OK', '+QUEUED', '*1', ':2', ':3'));
      assert.equal(await scene.direct('GET n'), '3');
    },
  );

  await scene.test('a repeated read does not see a later write of its connection', async (client) => {
    await scene.direct('SET k value');
    await scene.loseReplies(client, lines('GET k', 'DEL k'), 'value');
    assert.equal(await scene.direct('APPEND k s'), 6);
    links.cut();
    await client.expect(lines('$6', 'values', ':1'));
  });

  await scene.test(
    'a pop that has timed out does not take a later push of its connection',
    async (client) => {
      await scene.loseReplies(client, lines('BLPOP q 0.01', 'RPUSH q own'), '*-1');
      links.cut();
      await client.expect(lines('*-1', ':1'));
    },
  );

  await scene.test('a popped job of 10 MiB arrives', async (client) => {
    const job = 'j'.repeat(10 * 1024 * 1024);
    await client.ask(request('RPUSH', 'q', job, 'next'), lines(':2'));
    await scene.loseReplies(client, lines('BLPOP q 0'), 'jjj');
    links.cut();
    await client.expect(request('q', job));
    assert.equal(await scene.direct('LLEN q'), 1);
  });

  await scene.test('a job that was handed to a blocked client arrives', async (client) => {
    client.send(lines('BLPOP q 0'));
    await links.seesBlockedClient();
    links.loseOutput();
    await scene.direct('RPUSH q first second');
    await links.hasLost('first');
    links.cut();
    await client.expect(request('q', 'first'));
    assert.equal(await scene.direct('LLEN q'), 1);
  });

  for (const command of ['BLPOP q 1.5', 'XREAD BLOCK 1500 STREAMS s $']) {
    await scene.test(`${command} times out although it moves more often than that`, async (client) => {
      const startMs = performance.now();
      client.send(lines(command));
      await links.seesBlockedClient();
      const cuts = setInterval(() => links.cut(), 700);
      await client.expect(lines('*-1')).finally(() => clearInterval(cuts));
      assert(performance.now() - startMs > 1300, 'the command does not time out early');
    });
  }

  await scene.test('XREAD with $ gets an entry that was added before it moved', async (client) => {
    await client.ask(lines('SELECT 2', 'XADD s 1-1 f old'), lines('+OK', '$3', '1-1'));
    client.send(lines('XREAD BLOCK 0 STREAMS other s 0 $'));
    await links.seesBlockedClient();
    links.loseOutput();
    await scene.direct(`EVAL redis.call('select',2);redis.call('xadd','s','2-1','f','new') 0`);
    await links.hasLost('new');
    links.cut();
    await client.expect(lines('*1', '*2', '$1', 's', '*1', '*2', '$3', '2-1') + request('f', 'new'));
  });

  await scene.test('CLIENT UNBLOCK finds a client that has moved', async (client, id) => {
    client.send(lines('BLPOP q 0', 'INCR n'));
    await links.seesBlockedClient();
    links.cut();
    await links.seesBlockedClient();
    await scene.becomes(`CLIENT UNBLOCK ${id}`, 1);
    await client.expect(lines('*-1', ':1'));
  });

  await scene.test('long replies stay intact if the link is cut in the middle of one', async (client) => {
    const jobs = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(300_000));
    await client.ask(request('RPUSH', 'q', ...jobs), lines(':4'));
    links.framesUntilCut = 14;
    const replies = jobs.map((job, index) => lines('$300000', job).repeat(index === 0 ? 1 : 2));
    await client.ask(lines('LPOP q') + lines('LINDEX q 0', 'LPOP q').repeat(3), replies.join(''));
  });

  await scene.test('writes without replies run once', async (client) => {
    links.loseOutput();
    client.send(lines('CLIENT REPLY OFF', 'INCR n', '', 'INCR n'));
    await scene.becomes('GET n', '2');
    links.cut();
    await eventually('the requests are acknowledged', () => links.checkpoint);
    links.cut();
    await client.ask(lines('INCR n', 'CLIENT REPLY ON', 'INCR n'), lines('+OK', ':4'));
  });

  await scene.test('a message is published once', async (client) => {
    const subscriber = await scene.connect(scene.cluster.address(0).redisPort);
    await subscriber.ask(lines('SUBSCRIBE c'), lines('*3', '$9', 'subscribe', '$1', 'c', ':1'));
    await scene.loseReplies(client, lines('PUBLISH c one', 'PUBLISH c two'), lines(':1', ':1'));
    links.cut();
    await client.ask(lines('PUBLISH c last'), lines(':1', ':1', ':1'));
    await subscriber.expect(['one', 'two', 'last'].map((text) => request('message', 'c', text)).join(''));
  });

  await scene.test(
    'PXKV.SESSION OPEN returns a session that exists, and PXKV.ONCE works in it',
    async (client) => {
      // The first frame announces the id, and the second has the reply.
      links.framesUntilCut = 2;
      client.send(lines('PXKV.SESSION OPEN'));
      const session = (await client.expectMatch(/^\$16\r\n\w{16}\r\n$/)).slice(5, -2);
      assert.equal(links.framesUntilCut, Number.POSITIVE_INFINITY, 'the reply was lost');
      await scene.loseReplies(client, lines(`PXKV.ONCE ${session} 1 INCR n`), ':1');
      links.cut();
      await client.ask(lines(`PXKV.ONCE ${session} 1 INCR n`, 'INCR n'), lines(':1', ':1', ':2'));
    },
  );

  await scene.test('a new connection gets the same replies wherever its link is cut', async (admin) => {
    await admin.ask(lines('ACL SETUSER other on >pw ~* +@all'), lines('+OK'));
    const steps = [
      ['INCR n', ':1'],
      ['SELECT 1', '+OK'],
      ['INCR', "-ERR wrong number of arguments for 'incr' command"],
      ['INCR n', ':1'],
      ['AUTH other pw', '+OK'],
      ['EXISTS n', ':1'],
      ['MULTI', '+OK'],
      ['DEL n', '+QUEUED'],
      ['SELECT 0', '+QUEUED'],
      ['EXEC', '*2\r\n:1\r\n+OK'],
      ['CLIENT REPLY SKIP\r\nINCR n\r\nINCR n', ':3'],
      ['RESET', '+RESET'],
      ['GETDEL n', '$1\r\n3'],
    ] as const;
    admin.close();
    for (let frame = 1; links.framesUntilCut === Number.POSITIVE_INFINITY; frame += 1) {
      await scene.isLinked();
      const client = await scene.connect();
      links.framesUntilCut = frame;
      await client.ask(lines(...steps.map(([sent]) => sent)), lines(...steps.map(([, reply]) => reply)));
      client.close();
    }
  });

  await scene.test('a gateway that is stopping still delivers a lost job', async (client) => {
    await scene.direct('RPUSH q first second');
    await scene.loseReplies(client, lines('BLPOP q 0'), 'first');
    const stopped = scene.gateway.stop();
    await scene.gateway.reaches(0, 'ready');
    links.cut();
    await client.expect(request('q', 'first'));
    await client.expectClosed();
    assert.equal(await stopped, 0);
    assert.equal(await scene.direct('LLEN q'), 1);
  });
  await scene.cluster.assertSameState();
});
