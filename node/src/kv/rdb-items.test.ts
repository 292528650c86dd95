import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FileSurvey, FileWriter } from '../../lib/redis/rdb/encoder/file.ts';
import { itemsOfView } from './rdb-items.ts';
import { Caller } from './testing/caller.ts';

/** `between` runs after the view is opened, and after each chunk. */
function keysOf(client: Caller, atMs: number, between = (): void => undefined): string {
  const view = client.store.openView();
  let text = '';
  between();
  for (const chunk of new FileWriter(new FileSurvey('redis')).add(itemsOfView(view, atMs))) {
    text += chunk;
    between();
  }
  view.close();
  return text;
}

function add(client: Caller, name: string): void {
  client.words('APPEND', 'string', name.repeat(3));
  client.words('LPUSH', 'list', name);
  client.words('SADD', 'set', name);
  client.words('ZADD', 'zset', '1', name);
  client.words('HSETEX', 'hash', 'PX', '9000', 'FIELDS', '1', name, name);
  client.words('XADD', 'stream', '*', name, name);
  client.call('XREADGROUP GROUP g ann STREAMS stream >');
}

test('an RDB file shows the moment of its view, whatever changes while it is written', () => {
  for (const last of ['DEL string list set zset hash stream', 'FLUSHALL']) {
    const client = new Caller();
    client.call('XGROUP CREATE stream g 0 MKSTREAM');
    for (let index = 0; index < 300; index += 1)
      add(client, String(index).padEnd(index % 99 ? 200 : 70_000, 'x'));
    const expected = keysOf(client, client.nowMs);
    let step = 0;
    const actual = keysOf(client, client.nowMs, () => {
      step += 1;
      add(client, `new${step}`);
      for (const line of [
        'RPOP list 20',
        'SPOP set 20',
        'ZPOPMIN zset 20',
        `SETRANGE string ${step}0000 changed`,
      ])
        client.call(line);
      client.call(`XAUTOCLAIM stream g other${step} 0 0`);
      client.call(step === 20 ? last : `XTRIM stream MAXLEN ${Math.max(0, 300 - 20 * step)}`);
    });
    assert.ok(step > 20);
    assert.ok(actual === expected, `the file has changed, with ${last}`);
  }
});

test('an RDB file leaves out the keys and fields that have expired but are not deleted yet', () => {
  for (const value of ['short', 'long'.repeat(20)]) {
    const client = new Caller();
    client.call('SET gone v PX 10');
    for (const key of ['emptied', 'h']) client.call(`HSETEX ${key} PX 10 FIELDS 1 gone ${value}`);
    client.call('HSET h f v');
    assert.equal(keysOf(client, client.nowMs + 10), '\xfe\0\x04\x01h\x01\x01f\x01v');
  }
});
