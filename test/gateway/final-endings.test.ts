import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { GatewayFrameWriter } from '../../node/lib/gateway-protocol/frame-writer.ts';
import { HEADER_BYTES } from '../../node/lib/gateway-protocol/frames.ts';
import { RawClient } from '../../node/src/servers/resp/testing/raw-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { LossyLinks } from './testing/lossy-links.ts';
import { lines, ResumptionScene } from './testing/resumption-scene.ts';

test('a connection closes when resuming it would hide something', async (t) => {
  const scene = await ResumptionScene.start(t);
  const { links, cluster } = scene;

  async function assertIsNotResumed(client: RawClient): Promise<void> {
    links.cut();
    client.send(lines('INCR late'));
    await client.expectClosed();
    assert.equal(client.received, '');
    assert.equal(await scene.direct('EXISTS late'), 0);
  }

  for (const [offset, where] of ['its own', 'another'].entries()) {
    await scene.test(
      `CLIENT KILL at ${where} replica is final even if the gateway misses it`,
      async (client, id) => {
        await scene.loseReplies(client, lines('INCR n'), ':1');
        assert.equal(await scene.direct(`CLIENT KILL ID ${id}`, ((await cluster.leader()) + offset) % 3), 1);
        await assertIsNotResumed(client);
        assert.equal(await scene.direct('GET n'), '1');
      },
    );
  }

  await scene.test('CLIENT KILL is final for a connection that has only read', async () => {
    const reader = await scene.connect();
    await reader.ask(lines('SELECT 7'), lines('+OK'));
    const [, id] = /^id=(\d+) .* db=7 /m.exec(String(await scene.direct('CLIENT LIST'))) ?? [];
    await scene.loseReplies(reader, lines('ECHO lost'), 'lost');
    assert.equal(await scene.direct(`CLIENT KILL ID ${id}`), 1);
    await assertIsNotResumed(reader);
  });

  await scene.test('CLIENT KILL is not repeated', async (client) => {
    // The first frame announces the command, and the second has the reply.
    links.framesUntilCut = 2;
    client.send(lines('CLIENT KILL TYPE pubsub'));
    await client.expectClosed();
  });

  await scene.test('a connection is resumable again once CLIENT KILL is answered', async (client) => {
    await client.ask(lines('CLIENT KILL TYPE pubsub'), lines(':0'));
    links.cut();
    await client.ask(lines('INCR n'), lines(':1'));
  });

  for (const [last, reply] of [
    ['QUIT', '+OK'],
    ['*x', '-ERR Protocol error: invalid multibulk length'],
  ] as const) {
    await scene.test(`the replies up to ${last} arrive, and nothing runs after it`, async (client) => {
      await scene.loseReplies(client, lines('INCR n', last, 'INCR n'), reply);
      links.cut();
      await client.expect(lines(':1', reply));
      await client.expectClosed();
      assert.equal(await scene.direct('GET n'), '1');
    });
  }

  await scene.test('a client that has given up during a move takes no job', async (client) => {
    await scene.direct('RPUSH q job');
    const writer = new GatewayFrameWriter(() => undefined);
    writer.finish(0);
    const finish = writer.take().slice(0, HEADER_BYTES);
    let lost = '';
    links.editInput = (frames) => {
      lost += frames;
      return '';
    };
    client.socket.end(lines('BLPOP q 0'));
    await eventually('the gateway has seen the end of the input', () => lost.includes(finish));
    links.editInput = (frames) => frames;
    links.cut();
    await client.expectClosed();
    assert.equal(await scene.direct('LLEN q'), 1);
  });

  await scene.test('a monitor is closed', async (client) => {
    await client.ask(lines('MONITOR'), lines('+OK'));
    links.cut();
    await client.expectClosed();
  });

  await scene.test('both connections of a REDIRECT are closed', async (target, id) => {
    const client = await scene.connect();
    await client.ask(lines(`CLIENT TRACKING ON REDIRECT ${id}`), lines('+OK'));
    await target.ask(lines('PING'), lines('+PONG'));
    await assertIsNotResumed(target);
    await client.expectClosed();
  });

  await scene.test('a revoked password resumes nothing', async (client) => {
    await scene.direct('ACL SETUSER ann on >pw ~* +@all');
    await client.ask(lines('AUTH ann pw', 'INCR n'), lines('+OK', ':1'));
    links.loseOutput();
    await scene.direct('ACL SETUSER ann resetpass >other');
    await assertIsNotResumed(client);
  });

  await scene.test('a write that has run is not reported as denied', async (client) => {
    await scene.direct('ACL SETUSER bob on >pw ~* +@all');
    await client.ask(lines('AUTH bob pw', 'INCR n'), lines('+OK', ':1'));
    await scene.loseReplies(client, lines('DECR n'), ':0');
    await scene.direct('ACL SETUSER bob -decr');
    await assertIsNotResumed(client);
  });

  await scene.test('the kept reply of another request does not make SELECT valid', async (client) => {
    await scene.loseReplies(client, lines('SET key 1'), '+OK');
    links.editInput = (frames) => frames.replace('SET key 1', 'SELECT -1');
    await assertIsNotResumed(client);
  });

  const edits = {
    'the credentials of another user': { user: 'default', password: null },
    'a wrong password': { password: 'wrong' },
    'a mode that the user may not use': { tracking: ['bcast'] },
    'a database that does not exist': { database: 99_999 },
    'an invalid name': { name: 'two\nlines' },
  };
  for (const [what, fields] of Object.entries(edits)) {
    await scene.test(`a state with ${what} is refused`, async (client) => {
      await scene.direct('ACL SETUSER cy on >pw ~* +@all -client');
      links.editState = (state) => JSON.stringify({ ...(JSON.parse(state) as object), ...fields });
      await client.ask(lines('AUTH cy pw', 'INCR n'), lines('+OK', ':1'));
      await assertIsNotResumed(client);
    });
  }

  await scene.test('the idle timeout closes an idle client, but not a blocked one', async (blocked) => {
    blocked.send(lines('BLPOP q 0'));
    await links.seesBlockedClient();
    const idle = await scene.connect();
    await idle.ask(lines('CONFIG SET timeout 1'), lines('+OK'));
    await idle.expectClosed();
    await scene.direct('RPUSH q job');
    await blocked.expectMatch(/job\r\n$/);
  });
});

test('a password from the file survives a move, and closes its connection when it is revoked', async (t) => {
  const directory = await mkdtemp(path.join(tmpdir(), 'paxoskv-password-'));
  t.after(() => rm(directory, { recursive: true }));
  const password = path.join(directory, 'password');
  await writeFile(password, 'the-first-long-password\n', { mode: 0o600 });
  const cluster = await RealCluster.start(t, 1, {
    access: { password, clusterSecret: undefined, tls: undefined },
  });
  const links = await LossyLinks.start(t, [cluster.address(0).redisPort]);
  const gateway = await RealGateway.start(links.ports, { t });
  const client = await RawClient.open(gateway.port);
  t.after(() => client.close());
  const refusal = '-NOAUTH Authentication required.';
  await client.ask(lines('INCR n'), lines(refusal));
  links.cut();
  await client.ask(lines('INCR n', 'AUTH the-first-long-password', 'INCR n'), lines(refusal, '+OK', ':1'));
  links.cut();
  await client.ask(lines('INCR n'), lines(':2'));
  await writeFile(password, 'the-second-long-password\n');
  await client.expectClosed();
  assert.doesNotMatch(gateway.output + cluster.story(), /long-password/);
});
