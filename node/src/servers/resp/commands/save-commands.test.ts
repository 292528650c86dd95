import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { Saves } from '../saves.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

/** A server whose snapshots end when the test says so. */
async function start(t: TestContext) {
  const replica = new StoreReplica();
  const disk = { nowMs: 5000, refusal: undefined as Error | undefined };
  const requests: ((error: Error | undefined, slot: number) => void)[] = [];
  const saves = new Saves(
    replica,
    (done) => (disk.refusal === undefined ? void requests.push(done) : done(disk.refusal, 0)),
    () => disk.nowMs,
  );
  const { port } = await runServer(t, replica, { saves });
  const [client, other] = await Promise.all([RawClient.open(port), RawClient.open(port)]);
  const finish = async (error?: Error): Promise<void> =>
    (await eventually('a snapshot is requested', () => requests.shift()))(error, 1);
  const persistence = (): Promise<string> => {
    other.send('INFO persistence\nPING\n');
    return other.expectMatch(/PONG/);
  };
  return { client, other, disk, finish, persistence };
}

test('SAVE and later requests of its client wait for the snapshot, and other clients do not', async (t) => {
  const { client, other, disk, finish, persistence } = await start(t);
  await client.ask('SET a 1\nSAVE\nLASTSAVE\n', '+OK\r\n');
  await other.ask('LASTSAVE\nSET b 1\n', ':5\r\n+OK\r\n');
  assert.equal(client.received, '');
  disk.nowMs = 9000;
  await finish();
  await client.expect('+OK\r\n:9\r\n');
  assert.match(await persistence(), /since_last_save:1\r\n[^]*last_save_time:9\r\n[^]*rdb_saves:1\r\n/);
});

test('BGSAVE replies at once, and starts a second save only with SCHEDULE', async (t) => {
  const { client, finish, persistence } = await start(t);
  await client.ask(
    'BGSAVE\nBGSAVE\nBGSAVE schedule\nBGSAVE now\n',
    '+Background saving started\r\n-ERR Background save already in progress\r\n' +
      '+Background saving scheduled\r\n-ERR syntax error\r\n',
  );
  await finish();
  assert.match(await persistence(), /rdb_bgsave_in_progress:1/);
  await finish();
  assert.match(await persistence(), /rdb_bgsave_in_progress:0/);
});

test('a save that fails is reported, and does not advance LASTSAVE', async (t) => {
  const { client, disk, finish, persistence } = await start(t);
  await client.ask('BGSAVE\n', '+Background saving started\r\n');
  disk.nowMs = 9000;
  await finish(new Error('no space'));
  client.send('SAVE\nLASTSAVE\n');
  await finish(new Error('no space'));
  await client.expect('-ERR no snapshot was taken: no space\r\n:5\r\n');
  assert.match(await persistence(), /rdb_last_bgsave_status:err/);
  disk.refusal = new Error('shutting down');
  await client.ask('BGSAVE\nSAVE\n', '-ERR no snapshot was taken: shutting down\r\n'.repeat(2));
});

test('LASTSAVE is the current time, except while a save is in progress', async (t) => {
  const { client, disk, finish } = await start(t);
  disk.nowMs = 7000;
  await client.ask('LASTSAVE\nBGSAVE\n', ':7\r\n+Background saving started\r\n');
  disk.nowMs = 9000;
  await client.ask('LASTSAVE\n', ':7\r\n');
  await finish();
  await client.ask('LASTSAVE\n', ':9\r\n');
});

test('SAVE is refused in a transaction', async (t) => {
  const { client } = await start(t);
  client.send('MULTI\nSAVE\nEXEC\n');
  await client.expectMatch(/^\+OK\r\n-ERR Command not allowed inside a transaction\r\n-EXECABORT/);
});

test('BGREWRITEAOF takes a snapshot, which INFO shows as a rewrite and not as a save', async (t) => {
  const { client, disk, finish, persistence } = await start(t);
  await client.ask('BGREWRITEAOF\n', '+Background append only file rewriting started\r\n');
  await client.ask('BGREWRITEAOF\n', '-ERR Background append only file rewriting already in progress\r\n');
  assert.match(await persistence(), /rdb_bgsave_in_progress:0[^]*aof_rewrite_in_progress:1/);
  await finish();
  assert.match(await persistence(), /rdb_saves:0[^]*aof_rewrite_in_progress:0/);
  disk.refusal = new Error('shutting down');
  await client.ask('BGREWRITEAOF\n', '-ERR no snapshot was taken: shutting down\r\n');
});
