import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../../../testing/fast-check.ts';
import { textsIn, withLength } from '../../collections/pages/entry-text.ts';
import { openPayload, sealPayload } from '../../dump/payload.ts';
import { ErrorReply, OK } from '../../../redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

/** For each key, the commands that read its whole value. `$` stands for the key. */
const READS: Readonly<Record<string, readonly string[]>> = {
  string: ['GET $'],
  list: ['LRANGE $ 0 -1'],
  set: ['SMEMBERS $'],
  zset: ['ZRANGE $ 0 -1 WITHSCORES'],
  hash: ['HGETALL $', 'HPEXPIRETIME $ FIELDS 2 f1 f2'],
  stream: ['XINFO STREAM $ FULL COUNT 0'],
};

/** Writes that exercise each part of a value. */
const WRITES = [
  'LPOP $',
  'SPOP $ 2',
  'ZPOPMIN $ 9',
  'HPERSIST $ FIELDS 1 f1',
  'XADD $ MAXLEN ~ 1 * a b',
  'XREADGROUP GROUP g ann STREAMS $ >',
  'XAUTOCLAIM $ g bob 0 0',
  'XGROUP DELCONSUMER $ g ann',
];

function filled(length: number): Caller {
  const client = new Caller();
  for (let index = 1; index <= length; index += 1) {
    client.call(`APPEND string \xff${index}`);
    client.call(`RPUSH list ${index} ''`);
    client.call(`SADD set ${-index}`);
    client.call(`ZADD zset ${index / 7} m${index} -inf low`);
    client.call(`HSET hash f${index} ${index}`);
    client.call(`XADD stream ${index}-1 field ${index}`);
  }
  client.call('HPEXPIRE hash 5000 FIELDS 1 f2');
  client.call('XGROUP CREATE stream g 0');
  client.call('XGROUP CREATE stream idle $');
  client.call('XGROUP CREATECONSUMER stream g bob');
  client.call('XREADGROUP GROUP g ann COUNT 2 STREAMS stream >');
  client.call('XDEL stream 1-1');
  return client;
}

describe('RESTORE', () => {
  it('makes the value that was dumped, of each type and size, in the place of any other', () => {
    for (const length of [3, 1_500]) {
      const client = filled(length);
      const bytes = client.store.quota.usedBytes;
      for (const [key, reads] of Object.entries(READS)) {
        assert.equal(client.words('RESTORE', 'to', '0', client.words('DUMP', key) as string, 'REPLACE'), OK);
        for (const read of [...reads, 'DUMP $'])
          assert.deepEqual(client.call(read.replace('$', 'to')), client.call(read.replace('$', key)));
      }
      client.call('DEL to');
      assert.equal(client.store.quota.usedBytes, bytes);
    }
  });

  it('sets the expiry time that it is given, and leaves out what has expired', () => {
    const client = filled(3);
    const payload = client.call('DUMP hash') as string;
    client.nowMs += 5_000;
    client.words('RESTORE', 'to', '700', payload);
    assert.equal(client.call('PTTL to'), 700);
    assert.deepEqual(client.call('HKEYS to'), ['f1', 'f3']);
    client.words('RESTORE', 'to', String(client.nowMs + 9), payload, 'REPLACE', 'ABSTTL');
    assert.equal(client.call('PTTL to'), 9);
    assert.equal(client.words('RESTORE', 'to', '1', payload, 'REPLACE', 'ABSTTL'), OK);
    assert.equal(client.call('EXISTS to'), 0);
  });

  it('reads a payload of version 1, and refuses it with any byte changed', () => {
    const client = new Caller();
    const payload = Buffer.from('50584b5601046861736801310401660176a3f5bcfb', 'hex');
    for (const index of payload.keys()) {
      const damaged = Buffer.from(payload.with(index, (payload[index] as number) ^ 2)).toString('latin1');
      assert.deepEqual(
        client.words('RESTORE', 'to', '0', damaged),
        new ErrorReply('ERR DUMP payload version or checksum are wrong'),
      );
    }
    client.words('RESTORE', 'to', '0', payload.toString('latin1'));
    assert.equal(client.call('HGET to f'), 'v');
  });

  it('refuses a malformed payload whose checksum is right, or makes a sound value of it', () => {
    const source = filled(3);
    const contents = Object.keys(READS).map(
      (key) => openPayload(source.words('DUMP', key) as string) as string,
    );
    const text = fc.constantFrom(
      '',
      '0',
      '1',
      '-1',
      'nan',
      '9223372036854775807',
      '2-1',
      '0-0',
      'f1',
      'ann',
      's',
      'e',
      'g',
      'c',
      'p',
      '\x80',
      '\xff\xff\xff\xff\x0f',
    );
    const client = new Caller();
    const counts = { refused: 0, taken: 0 };
    fc.assert(
      fc.property(
        fc.constantFrom(...contents),
        fc.nat(2),
        fc.nat(),
        fc.nat(),
        text,
        (content, kind, first, second, inserted) => {
          const [type = '', count = '', ...rows] = textsIn(content);
          const row = rows[first % rows.length] as string;
          const changed =
            kind === 0
              ? (rows[second % rows.length] as string)
              : textsIn(row)
                  .toSpliced(second % 4, 1, inserted)
                  .map(withLength)
                  .join('');
          const at = first % content.length;
          const malformed =
            kind === 2
              ? content.slice(0, at) + inserted + content.slice(at + 1)
              : [type, count, ...rows.with(first % rows.length, changed)].map(withLength).join('');
          client.call('SET to before');
          if (client.words('RESTORE', 'to', '0', sealPayload(malformed), 'REPLACE') === OK) {
            counts.taken += 1;
            const again = client.call('DUMP to');
            if (again !== null)
              assert.equal(client.words('RESTORE', 'to', '0', again as string, 'REPLACE'), OK);
            for (const line of [...Object.values(READS).flat(), ...WRITES])
              client.call(line.replace('$', 'to'));
          } else {
            counts.refused += 1;
            assert.equal(client.call('GET to'), 'before');
          }
          client.call('DEL to');
          assert.equal(client.store.quota.usedBytes, 0);
        },
      ),
      { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 2_000) },
    );
    assert.ok(counts.refused > 0 && counts.taken > 0);
  });
});
