import { test } from 'node:test';
import { CREATED_KEY_BYTES_MAX } from '../../../kv/limits.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

function request(line: string): string {
  const words = line.replace('LONG', 'k'.repeat(CREATED_KEY_BYTES_MAX + 1)).split(' ');
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

test('a key over the limit can be deleted but not created, wherever it stands, also in a script', async (t) => {
  const client = await RawClient.open((await runServer(t, new StoreReplica())).port);
  for (const way of ['', 'EVAL return(redis.pcall(unpack(ARGV))) 0 ']) {
    const ending = way === '' ? '' : '. The script was rolled back and has changed nothing.';
    for (const line of [
      'SET LONG 1',
      'INCR LONG',
      'RENAME a LONG',
      'XGROUP CREATE LONG g 0 MKSTREAM',
      'SMOVE a LONG m',
      'SORT a STORE LONG',
      'ZRANGESTORE LONG a 0 1',
      'GEORADIUS a 0 0 1 m STORE LONG',
      'GEOSEARCHSTORE LONG a FROMLONLAT 0 0 BYRADIUS 1 m',
    ]) {
      await client.ask(
        request(way + line),
        `-ERR the key is too long: the limit is 1048576 bytes${ending}\r\n`,
      );
    }
    for (const line of ['DEL LONG', 'EXPIRE LONG 1', 'COPY LONG a'])
      await client.ask(request(way + line), ':0\r\n');
  }
});

test('version 7 keeps its limits of 64 KiB for a key and 4 KiB for a pattern, and version 8 allows more', async (t) => {
  const replica = new StoreReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  const [key, pattern] = ['k'.repeat(65_537), '?'.repeat(4097)];
  const writes = [`SET ${key} 1`, `EVAL return(redis.call(unpack(ARGV))) 0 SET ${key} 1`];
  replica.store.state.agreedVersion = 7;
  const tooLong = '-ERR the key is too long: the limit is 65536 bytes';
  await client.ask(request(`SET ${key} 1`), `${tooLong}\r\n`);
  await client.ask(
    request(writes[1] as string),
    `${tooLong}. The script was rolled back and has changed nothing.\r\n`,
  );
  for (const line of [`KEYS ${pattern}`, `SCAN 0 MATCH ${pattern}`, `PSUBSCRIBE ${pattern}`])
    await client.ask(request(line), '-ERR pattern is longer than 4096 bytes\r\n');
  replica.store.state.agreedVersion = 8;
  for (const line of writes) await client.ask(request(line), '+OK\r\n');
  await client.ask(request(`KEYS ${'?'.repeat(65_535)}*`), `*1\r\n$65537\r\n${key}\r\n`);
  await client.ask(request(`KEYS ${key}`), '-ERR pattern is longer than 65536 bytes\r\n');
});
