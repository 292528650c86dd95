import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { compressed, sealed, text } from '../../../../lib/redis/testing/rdb-values.ts';
import { FUNCTION_SUBCOMMANDS } from './functions.ts';
import { Caller } from '../../testing/caller.ts';

const NOT_A_PAYLOAD = new ErrorReply('ERR DUMP payload version or checksum are wrong');

/** What Redis 8.8 dumped for a library whose function `f` returns 52 times `a`. It is compressed. */
const DUMPED =
  "\xf5\xc3@E@w\x1f#!lua name=a\nredis.register_func\ttion('f', \xe0\x00\r\n) return 'a\xe0*\x00\x05' end)" +
  '\x0e\x00\x04\x98\xbeyv[\xf2\x96';
const LIBRARY = `\xf5${text("#!lua name=b\nredis.register_function('g', function() return 1 end)")}`;

function restore(client: Caller, payload: string, policy = 'APPEND'): Reply {
  return client.store.executor.execute(
    FUNCTION_SUBCOMMANDS.restore.code,
    ['RESTORE', payload, policy],
    client,
  );
}

test('FUNCTION RESTORE loads the libraries that Redis has dumped', () => {
  const client = new Caller();
  assert.deepEqual([restore(client, DUMPED), restore(client, sealed(LIBRARY))], [OK, OK]);
  assert.deepEqual([client.call('FCALL f 0'), client.call('FCALL g 0')], ['a'.repeat(52), 1]);
  assert.equal(restore(client, sealed(''), 'FLUSH'), OK);
  assert.deepEqual(client.call('FCALL f 0'), new ErrorReply('ERR Function not found'));
});

test('a damaged or oversized payload changes no library', () => {
  const client = new Caller();
  restore(client, DUMPED);
  for (const [payload, error] of [
    [DUMPED.replace('name=a', 'name=b'), /version or checksum/],
    [sealed(LIBRARY, 10_000), /version or checksum/],
    [sealed(`${LIBRARY}\0${text('a string')}`), /Bad data format/],
    [sealed(LIBRARY.slice(0, -1)), /Bad data format/],
    [sealed(`${LIBRARY}\xf5${compressed('ab', 24_000)}`), /libraries are too large/],
    [sealed('\xf5\0'.repeat(5_000)), /libraries are too large/],
    [DUMPED.padStart(2 ** 24), /libraries are too large/],
  ] as const) {
    assert.match((restore(client, payload, 'FLUSH') as ErrorReply).message, error);
    assert.equal(client.call('FCALL f 0'), 'a'.repeat(52));
  }
});

test('in the log of version 3, a payload of Redis remains an error', () => {
  const client = new Caller();
  client.store.state.agreedVersion = 3;
  assert.deepEqual(restore(client, DUMPED), NOT_A_PAYLOAD);
});
