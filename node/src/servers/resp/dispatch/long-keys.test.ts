import { test } from 'node:test';
import { KEY_TOO_LONG } from '../../../kv/error-replies.ts';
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
      await client.ask(request(way + line), `-${KEY_TOO_LONG.message}${ending}\r\n`);
    }
    for (const line of ['DEL LONG', 'EXPIRE LONG 1', 'COPY LONG a'])
      await client.ask(request(way + line), ':0\r\n');
  }
});
