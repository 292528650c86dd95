import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commandByName } from '../execution/registry.ts';
import { encodeReply } from '../../servers/resp/wire/encoder.ts';
import { ReplyStream } from '../../servers/resp/wire/reply-stream.ts';
import { PausedRead, PausedWrite } from '../execution/paused-command.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Store } from '../store.ts';
import { Caller } from '../testing/caller.ts';
import { FILLING, LONG_WRITES, ORDERED_READS, UNORDERED_READS } from '../testing/long-commands.ts';

function filled(): Caller {
  const client = new Caller();
  for (const words of FILLING) client.words(...words);
  return client;
}

function begin(client: Caller, line: string): ReturnType<Store['executor']['begin']> {
  const [name = '', ...args] = line.split(' ');
  return client.store.executor.begin(commandByName(name)?.code ?? 0, args, client);
}

function beginRead(client: Caller, line: string): PausedRead {
  const read = begin(client, line);
  assert.ok(read instanceof PausedRead, line);
  return read;
}

function assertError(reply: unknown, pattern: RegExp): void {
  assert.ok(reply instanceof ErrorReply);
  assert.match(reply.message, pattern);
}

describe('commands in steps', () => {
  it('read the data of their own moment while it is changed, deleted and made anew', () => {
    const client = filled();
    let changes = 0;
    const change = (): void => {
      changes += 1;
      const at = (changes * 977) % 6_000;
      for (const line of [
        `HSET hash m${at} new`,
        `LSET list ${at} 7`,
        `SREM set m${at}`,
        `SADD even m${at}`,
        `ZINCRBY zset 9 m${at}`,
        `ZREM places m${at}`,
        `XDEL stream ${at}-1`,
      ])
        client.call(line);
      if (changes === 60) client.call('DEL hash list set even zset places stream');
      if (changes === 80) for (const words of FILLING) client.words(...words);
      if (changes === 150) client.call('FLUSHALL');
      client.store.reclaimer.reclaim();
    };
    const reads = [...ORDERED_READS, ...UNORDERED_READS, 'DUMP hash', 'DUMP stream'].map((line) => {
      change();
      return { line, expected: client.call(line), read: beginRead(client, line) };
    });
    for (const { line, expected, read } of reads) {
      const stream = new ReplyStream(read, 3);
      let text = '';
      for (; !stream.isDone; text += stream.take(100_000)) change();
      assert.equal(text, encodeReply(expected, 3), line);
    }
    assert.ok(changes > 150);
  });

  it('show nothing of a write before its last step', () => {
    const [client, twin] = [filled(), filled()];
    for (const each of [client, twin])
      each.words('RPUSH', 'long', ...Array.from({ length: 900 }, (_, index) => String(index).repeat(900)));
    for (const [line, check] of [...LONG_WRITES, ['COPY long to REPLACE', 'LRANGE to 0 -1']]) {
      const before = client.call(check);
      const write = begin(client, line);
      assert.ok(write instanceof PausedWrite, line);
      let reply = write.step();
      const during = reply === undefined ? begin(client, check) : before;
      for (let steps = 0; reply === undefined; reply = write.step(), steps += 1) {
        client.store.reclaimer.reclaim();
        if (steps % 4 === 0) assert.deepEqual(client.call(check), before, line);
      }
      assert.deepEqual(during instanceof PausedRead ? during.atOnce() : during, before, line);
      assert.deepEqual(reply, twin.call(line));
      assert.deepEqual(client.call(check), twin.call(check));
      assert.equal(client.store.state.digest.text, twin.store.state.digest.text);
    }
    assert.deepEqual(client.call('LRANGE to 0 -1'), client.call('LRANGE long 0 -1'));
  });

  it('are refused before they begin when they cost too much in version 3, sooner in a transaction', () => {
    const client = filled();
    client.store.state.agreedVersion = 3;
    const { revision } = client.store.state;
    assertError(begin(client, `SUNIONSTORE to${' set'.repeat(100)}`), /^ERR too many elements.* 2097152;/);
    assertError(begin(client, `SUNION${' set'.repeat(400)}`), /^ERR too many elements.* 16777216;/);
    const code = commandByName('SUNIONSTORE')?.code ?? 0;
    assertError(
      client.store.executor.executeWithin(code, `to${' set'.repeat(12)}`.split(' '), client),
      /^ERR too many elements.* 524288;/,
    );
    assert.equal(client.store.state.revision, revision);
  });

  it('give up the oldest read when too much is kept for it', () => {
    const client = new Caller();
    const long = 'x'.repeat(8_000_000);
    client.words('RPUSH', 'list', long);
    const oldest = beginRead(client, 'LRANGE list 0 -1');
    for (let round = 0; round < 40; round += 1) {
      const newer = beginRead(client, 'LRANGE list 0 -1');
      client.words('LSET', 'list', '0', long);
      client.store.reclaimer.reclaim();
      assert.ok(Array.isArray(newer.atOnce()));
    }
    assertError(oldest.atOnce(), /^ERR too much data has changed/);
  });
});
