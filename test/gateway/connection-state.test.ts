import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RawClient } from '../../node/src/servers/resp/testing/raw-client.ts';
import { idOf, lines, ResumptionScene } from './testing/resumption-scene.ts';

const INVALIDATE_ALL = lines('>2', '$10', 'invalidate', '_');

async function useResp3(client: RawClient, options = ''): Promise<void> {
  client.send(lines(`HELLO 3 ${options}`));
  await client.expectMatch(/ReJSON.*args\r\n\*0\r\n$/s);
}

test('the state of a connection moves with it', async (t) => {
  const scene = await ResumptionScene.start(t);
  const { links } = scene;

  await scene.test('the user, protocol, database, names and id carry over', async (client, id) => {
    await scene.direct('ACL SETUSER ann on >pw ~a* +@all');
    await useResp3(client, 'AUTH ann pw SETNAME worker');
    await client.ask(lines('SELECT 3', 'CLIENT SETINFO LIB-NAME lib', 'INCR a'), lines('+OK', '+OK', ':1'));
    links.cut();
    await client.ask(lines('INCR a', 'GET absent', 'ACL WHOAMI'), lines(':2', '_', '$3', 'ann'));
    client.send(lines('INCR b'));
    await client.expectMatch(/^-NOPERM .*\r\n/);
    assert.equal(await idOf(client), id);
    assert.match(String(await scene.direct(`CLIENT LIST ID ${id}`)), /name=worker .*db=3 .*lib-name=lib/);
  });

  await scene.test('the options of SYNC carry over', async (client) => {
    await client.ask(lines('REPLCONF rdb-only 1', 'INCR synced'), lines('+OK', ':1'));
    links.cut();
    await client.ask(lines('INCR synced'), lines(':2'));
    client.send(lines('SYNC'));
    await client.expectMatch(/REDIS\d{4}/);
  });

  await scene.test('a repeated request runs in the database that it was sent to', async (client) => {
    await scene.direct('SET k zero');
    await scene.loseReplies(client, lines('GET k', 'SELECT 1', 'GET k'), '$-1');
    links.cut();
    await client.expect(lines('$4', 'zero', '+OK', '$-1'));
  });

  await scene.test('a client that has changed its own password resumes with the new one', async (client) => {
    await scene.direct('ACL SETUSER bob on >old ~* +@all');
    await client.ask(lines('AUTH bob old', 'ACL SETUSER bob resetpass >new'), lines('+OK', '+OK'));
    links.cut();
    await client.ask(lines('INCR n'), lines(':1'));
  });

  await scene.test('an open transaction carries over, twice', async (client) => {
    await client.ask(lines('INCR n', 'MULTI', 'INCR n'), lines(':1', '+OK', '+QUEUED'));
    links.cut();
    await client.ask(lines('INCR n'), lines('+QUEUED'));
    await scene.loseReplies(client, lines('EXEC'), ':3');
    links.cut();
    await client.ask(lines('INCR n'), lines('*2', ':2', ':3', ':4'));
  });

  await scene.test(
    'a transaction still fails if its refused command would now be accepted',
    async (client) => {
      await scene.direct('ACL SETUSER cy on >pw ~a +@all');
      client.send(lines('AUTH cy pw', 'MULTI', 'INCR b'));
      await client.expectMatch(/-NOPERM .*\r\n/);
      await scene.direct('ACL SETUSER cy ~b');
      links.cut();
      await client.ask(lines('EXEC'), lines('-EXECABORT Transaction discarded because of previous errors.'));
    },
  );

  await scene.test('a WATCH survives with its revisions, so only a change aborts EXEC', async (client) => {
    await client.ask(lines('WATCH n'), lines('+OK'));
    links.cut();
    await client.ask(lines('MULTI', 'INCR n'), lines('+OK', '+QUEUED'));
    links.cut();
    await client.ask(lines('EXEC', 'WATCH n', 'INCR n'), lines('*1', ':1', '+OK', ':2'));
    links.cut();
    await client.ask(lines('MULTI', 'INCR n', 'EXEC'), lines('+OK', '+QUEUED', '*-1'));
  });

  await scene.test(
    'an EXEC that had run returns its result although it has changed its watched key',
    async (client) => {
      await client.ask(lines('WATCH n'), lines('+OK'));
      await scene.loseReplies(client, lines('MULTI', 'INCR n', 'EXEC'), ':1');
      links.cut();
      await client.ask(lines('INCR n'), lines('+OK', '+QUEUED', '*1', ':1', ':2'));
    },
  );

  await scene.test('a WATCH behind a write survives too', async (client) => {
    await scene.loseReplies(client, lines('INCR n', 'WATCH n'), '+OK');
    links.cut();
    await client.ask(lines('MULTI', 'INCR n', 'EXEC'), lines(':1', '+OK', '+OK', '+QUEUED', '*1', ':2'));
  });

  await scene.test('a tracking client gets a full invalidation, and goes on tracking', async (client) => {
    await useResp3(client);
    await client.ask(lines('CLIENT TRACKING ON BCAST PREFIX a'), lines('+OK'));
    links.cut();
    await client.expect(INVALIDATE_ALL);
    await scene.direct('MSET b 1 a 1');
    await client.expect(lines('>2', '$10', 'invalidate', '*1', '$1', 'a'));
  });

  await scene.test('a kept reply to a tracked read is followed by an invalidation', async (client) => {
    await useResp3(client);
    await client.ask(lines('CLIENT TRACKING ON'), lines('+OK'));
    await scene.loseReplies(client, lines('SET k old', 'GET k'), 'old');
    await scene.direct('SET k new');
    links.cut();
    await client.expectMatch(/old\r\n>2\r\n\$10\r\ninvalidate\r\n_\r\n$/);
  });

  await scene.test('the target of REDIRECT gets the full invalidation', async (client) => {
    const target = await scene.connect(scene.cluster.address(0).redisPort);
    const id = await idOf(target);
    target.send(lines('SUBSCRIBE __redis__:invalidate'));
    await target.expectMatch(/:1\r\n/);
    await client.ask(lines(`CLIENT TRACKING ON REDIRECT ${id}`), lines('+OK'));
    links.cut();
    await target.expectMatch(/__redis__:invalidate\r\n[$*]-1\r\n/);
    await client.ask(lines('CLIENT GETREDIR'), lines(`:${id}`));
  });
});
