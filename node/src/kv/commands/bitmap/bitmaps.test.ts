import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { STRING_BYTES_MAX } from '../../limits.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

describe('bitmaps', () => {
  it('count the ones of a range of bytes or bits', () => {
    const client = new Caller();
    client.call('SET b foobar');
    assert.equal(client.call('BITCOUNT b'), 26);
    assert.equal(client.call('BITCOUNT b 1 1'), 6);
    assert.equal(client.call('BITCOUNT b 5 30 BIT'), 17);
    assert.equal(client.call('BITCOUNT b -1 -2'), 0);
    assert.equal(client.call('BITCOUNT nothing'), 0);
  });

  it('count and find bits across the parts in which long values are read', () => {
    const client = new Caller();
    const length = 200_001;
    client.words('SET', 'b', '\0'.repeat(length));
    client.words('SETBIT', 'b', String(65_536 * 8), '1');
    client.words('SETBIT', 'b', String(length * 8 - 1), '1');
    assert.equal(client.call('BITCOUNT b'), 2);
    assert.equal(client.words('BITCOUNT', 'b', '0', String(length * 8 - 2), 'BIT'), 1);
    assert.equal(client.call('BITPOS b 1'), 65_536 * 8);
    assert.equal(client.words('BITPOS', 'b', '1', '65537'), length * 8 - 1);
  });

  it('end with zeros, unless an end is named', () => {
    const client = new Caller();
    client.words('SET', 'b', '\xff\xff');
    assert.equal(client.call('BITPOS b 0'), 16);
    assert.equal(client.call('BITPOS b 0 0 -1'), -1);
  });

  it('are combined up to the length of the longest', () => {
    const client = new Caller();
    client.words('SET', 'a', '\xff\x0f\x01');
    client.words('SET', 'b', '\xf0');
    assert.equal(client.call('BITOP AND and a b'), 3);
    assert.equal(client.call('GET and'), '\xf0\0\0');
    client.call('BITOP NOT not a');
    assert.equal(client.call('GET not'), '\0\xf0\xfe');
    assert.equal(client.call('BITOP OR a nothing'), 0);
    assert.equal(client.call('EXISTS a'), 0);
  });

  it('are not combined when they are too long together in version 3', () => {
    const client = new Caller();
    client.store.state.agreedVersion = 3;
    client.words('SET', 'b', 'x'.repeat(STRING_BYTES_MAX));
    assert.equal(client.call('BITOP OR t b b b b'), STRING_BYTES_MAX);
    assert.deepEqual(
      client.call('BITOP OR t b b b b b'),
      new ErrorReply('ERR the source values are too long: the limit is 33554432 bytes together'),
    );
  });
});

describe('bitfields', () => {
  it('hold integers of any width at any bit', () => {
    const client = new Caller();
    assert.deepEqual(
      client.call('BITFIELD f SET i5 3 -7 SET u63 #1 9223372036854775807 GET i5 3'),
      [0, 0, -7],
    );
    assert.deepEqual(client.call('BITFIELD_RO f GET u63 63 GET i64 1000'), [9223372036854775807n, 0]);
  });

  it('wrap, stop at their limit, or stay when a sum does not fit', () => {
    const client = new Caller();
    client.call('BITFIELD f SET u8 0 250');
    assert.deepEqual(client.call('BITFIELD f OVERFLOW FAIL INCRBY u8 0 10'), [null]);
    assert.deepEqual(client.call('BITFIELD f OVERFLOW SAT INCRBY u8 0 10'), [255]);
    assert.deepEqual(client.call('BITFIELD f INCRBY u8 0 10'), [9]);
    client.call('BITFIELD f OVERFLOW SAT SET i5 0 -9223372036854775808 SET u5 8 -1');
    assert.deepEqual(client.call('BITFIELD_RO f GET i5 0 GET u5 8'), [-16, 31]);
  });

  it('are no change when they hold what is written already', () => {
    const client = new Caller();
    client.call('BITFIELD f SET u8 0 250');
    const { revision } = client.store.state;
    client.call('BITFIELD f SET u8 0 250');
    assert.equal(client.store.state.revision, revision);
  });

  it('end where the longest value of version 3 does', () => {
    const client = new Caller();
    client.store.state.agreedVersion = 3;
    const error = new ErrorReply('ERR bit offset is not an integer or out of range');
    assert.deepEqual(
      client.words('BITFIELD', 'f', 'SET', 'u8', String(STRING_BYTES_MAX * 8 - 7), '1'),
      error,
    );
    assert.deepEqual(client.words('BITFIELD', 'f', 'SET', 'u8', String(STRING_BYTES_MAX * 8 - 8), '1'), [0]);
  });
});
