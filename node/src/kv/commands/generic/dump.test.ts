import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { textsIn, withLength } from '../../pages/entry-text.ts';
import { openPayload, sealPayload } from '../../dump/payload.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { THOROUGH_ONLY } from '../../../../lib/testing/thorough.ts';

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

function filled(length: number, format = 'redis'): Caller {
  const client = new Caller();
  client.store.state.definitions.set('setting', 'dump-format', format);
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

const FORMATS = ['redis', 'valkey', 'paxoskv'];

describe('DUMP', () => {
  it('returns the type, the value and the RDB version before the checksum', () => {
    const client = new Caller();
    client.call('SET k hello');
    assert.equal((client.call('DUMP k') as string).slice(0, -8), '\0\x05hello\x06\0');
  });

  it('uses the oldest RDB version that preserves the value', () => {
    const client = new Caller();
    const versionAfter = (line: string): number => {
      client.call(line);
      const payload = client.call('DUMP k') as string;
      return payload.charCodeAt(payload.length - 10);
    };
    for (const line of ['RPUSH k a', 'SADD k a', 'ZADD k 0.1 a', 'HSET k f v g w']) {
      client.call('DEL k');
      assert.equal(versionAfter(line), 6, line);
    }
    assert.equal(versionAfter('HPEXPIRE k 10 FIELDS 1 g'), 12);
    client.store.state.definitions.set('setting', 'dump-format', 'valkey');
    assert.equal(versionAfter('HLEN k'), 80);
    assert.equal(versionAfter('HPERSIST k FIELDS 1 g'), 6);
    client.call('DEL k');
    assert.equal(versionAfter('XADD k 1-1 f v'), 9);
    assert.equal(versionAfter('XGROUP CREATE k g 0'), 10);
    assert.equal(versionAfter('XGROUP CREATECONSUMER k g idle'), 11);
  });

  it('raises the RDB version of a stream whose lengths would crash older servers, unless it is for them', () => {
    for (const [format, name, value, version] of [
      ['redis', 1, 125, 9],
      ['redis', 16_377, 16_379, 9],
      ['redis', 1, 16_378, 14],
      ['redis', 16_378, 1, 14],
      ['redis', 1, 2_097_146, 14],
      ['valkey', 1, 16_378, 80],
      ['valkey-9.0', 1, 16_378, 9],
      ['redis-8.6', 16_378, 2_097_146, 9],
    ] as const) {
      const client = new Caller();
      client.store.state.definitions.set('setting', 'dump-format', format);
      client.words('XADD', 'k', '1-1', 'f'.repeat(name), 'v'.repeat(value));
      client.call('XADD k 2-1 f v');
      const payload = client.call('DUMP k') as string;
      assert.equal(payload.charCodeAt(payload.length - 10), version, `${format} ${name} ${value}`);
      client.words('RESTORE', 'copy', '0', payload);
      assert.equal(client.call('XLEN copy'), 2);
    }
  });

  it('returns the same bytes for the same work on a replica that has loaded a snapshot', () => {
    const client = filled(700);
    // Deletions leave pages partly empty, whereas a snapshot fills them.
    for (let index = 3; index < 700; index += 3) {
      for (const line of ['LREM list 1 $', 'SREM set -$', 'ZREM zset m$', 'HDEL hash f$', 'XDEL stream $-1'])
        client.call(line.replace('$', String(index)));
    }
    for (const line of [
      'APPEND string',
      'RPUSH list',
      'SADD set',
      'ZADD zset 1',
      'HSET hash f1',
      'XADD stream * f',
    ])
      client.call(`${line} ${'x'.repeat(300_000)}`);
    const copy = restored(snapshotOf(client.store));
    for (const key of Object.keys(READS)) {
      const [ours, theirs] = [client, copy].map((each) => {
        each.store.work.restartCount();
        return [each.words('DUMP', key), each.store.work.counted];
      });
      assert.deepEqual(ours, theirs, key);
    }
  });
});

describe('RESTORE', () => {
  it('makes the value that was dumped, of each type and size, in the place of any other', () => {
    for (const [length, format] of FORMATS.flatMap(
      (each) =>
        [
          [3, each],
          [1_500, each],
        ] as const,
    )) {
      const client = filled(length, format);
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

  it(
    'accepts the RDB payload of a set that just fits the memory budget in the older format',
    THOROUGH_ONLY,
    () => {
      const client = filled(0, 'paxoskv');
      const parts = Math.floor(client.store.units.memoryBudgetBytes / 2 / 108 / 1000);
      for (let part = 0; part < parts; part += 1)
        client.words(
          'SADD',
          'k',
          ...Array.from({ length: 1000 }, (_, index) => `${part}:${index}`.padEnd(100)),
        );
      for (const format of ['paxoskv', 'redis']) {
        client.store.state.definitions.set('setting', 'dump-format', format);
        assert.equal(client.words('RESTORE', 'to', '0', client.call('DUMP k') as string, 'REPLACE'), OK);
        assert.equal(client.call('SCARD to'), 1000 * parts);
      }
    },
  );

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

  it('refuses a malformed payload whose checksum is right, or makes a sound value of it', async () => {
    const source = filled(3, 'paxoskv');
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
    await fc.assert(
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
