import { createHash } from 'node:crypto';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreReplica } from '../../../node/src/replica/testing/store-replica.ts';
import { runServer } from '../../../node/src/servers/resp/testing/running-server.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { compareWith, needs, type Request, requestsIn, startReference } from './testing/comparison.ts';

const LATER = '4000000000000';
/** The digest of `old`. */
const OLD_DIGEST = '0f3ca07a8cc8bf40';

/** Sends each request to an absent key, to two strings and to a list, and looks at the result. */
function onEachKey(text: string): string[] {
  return requestsIn(text).flatMap((request) =>
    ['DEL k', `SET k old PXAT ${LATER}`, 'SET k odd', 'RPUSH k old'].flatMap((preparation) => [
      'DEL k',
      preparation,
      request,
      'GET k',
      'PEXPIRETIME k',
    ]),
  );
}

/** Returns the same bytes in every run. */
function bytes(length: number, seed: number): string {
  const pattern = createHash('shake256', { outputLength: 257 }).update(String(seed)).digest();
  return Buffer.alloc(length, pattern).toString('latin1');
}

for (const reference of ['Redis 8', 'Valkey'] as const) {
  compareWith(
    reference,
    'SET with IFEQ',
    onEachKey(`SET k new IFEQ old; SET k new ifeq ol GET; SET k new GET IFEQ old KEEPTTL
      SET k new IFEQ old PXAT 5000000000000; SET k new IFEQ old EX 0; SET k new IFEQ; SET k new NX IFEQ old
      SET k new XX IFEQ old; SET k new IFEQ NX`),
  );
  compareWith(
    reference,
    'MSETEX',
    onEachKey(`MSETEX 1 k new; MSETEX 2 k 1 k 2 KEEPTTL; MSETEX 1 k new nx PXAT ${LATER}; MSETEX 2 k 1 no 2 XX
      MSETEX 1 k new EXAT 5000000000 XX XX; MSETEX 1 k new PXAT 1; MSETEX 1 k; MSETEX 1 k new NX XX
      MSETEX 1 k new EX 0 NX; MSETEX 1 k new EX x; MSETEX 1 k new EX 1 KEEPTTL; MSETEX 1 k new GET`),
  );
}

compareWith(
  'Redis 8',
  'SET with IFNE, and DELEX',
  onEachKey(`SET k new IFNE old; SET k new IFNE old GET; SET k new IFEQ a IFEQ old; SET k new IFEQ a IFNE b
    SET k new IFEQ old PXAT 1; DELEX k; DELEX k IFEQ old; DELEX k ifne old; DELEX k IFEQ; DELEX k IF old
    DELEX k IFEQ old old`),
);

compareWith(
  'Redis 8',
  'the keys of MSETEX',
  requestsIn(`MSETEX 0 a 1; MSETEX x a 1; MSETEX 2 a 1 b; MSETEX 2147483647 a 1; MSETEX 2147483648 a 1
    COMMAND GETKEYSANDFLAGS MSETEX 2 a 1 b 2 NX; COMMAND GETKEYSANDFLAGS DELEX a`),
);

const WRITE_ONLY_USER = 'ACL SETUSER writer on nopass +@all %W~*; AUTH writer any';

compareWith(
  'Redis 8',
  'conditions need no read permission',
  requestsIn(`${WRITE_ONLY_USER}; SET a 1 IFNE 1; SET a 2 IFEQ 1; SET a 3 IFEQ 2 GET; SET a old IFDNE ${OLD_DIGEST}
    DIGEST a; DELEX a IFEQ 1; DELEX a IFDEQ ${OLD_DIGEST}; COMMAND GETKEYSANDFLAGS SET a 1 IFEQ 2
    COMMAND GETKEYSANDFLAGS DELEX a IFEQ 1`),
);

compareWith(
  'Valkey',
  'conditions need no read permission',
  requestsIn(`${WRITE_ONLY_USER}; SET a 1; SET a 2 IFEQ 1; DELIFEQ a 2; COMMAND GETKEYSANDFLAGS DELIFEQ a 1`),
);

compareWith('Redis 8', 'conditions in transactions and scripts', [
  ...requestsIn(`MULTI; MSETEX 2 a 1 b 2; SET a 2 IFEQ 1; SET a 3 IFEQ 1; DELEX b IF 1; DELEX b IFNE 1
    BITOP DIFF c a; BITOP ONE c a b; EXEC; WATCH a; SET a 3 IFEQ 1; DELEX a IFEQ 1; MULTI; GET a; EXEC`),
  ...requestsIn('SET a 3 IFEQ 2; SET a 4 IFEQ 2; MSETEX 1 b 1 NX; DELEX b IFEQ 1; BITOP ANDOR c a a').map(
    (request) => ['EVAL', 'return redis.call(unpack(ARGV))', '0', ...request.split(' ')],
  ),
]);

compareWith('Redis 8', 'the operators of BITOP', [
  ...Object.entries({ a: 5, b: 14, c: 3, long: 70_001, longer: 140_002 }).map(([key, length]): Request => [
    'SET',
    key,
    bytes(length, length),
  ]),
  'RPUSH list 1',
  ...['DIFF', 'diff1', 'ANDOR', 'ONE'].flatMap((operation) =>
    requestsIn(`a; a b; b a; a b c; b c a; a a; a b a a; no a; a no; no no; a list; list; long longer b
      longer a long`).flatMap((keys) => [`BITOP ${operation} result ${keys}`, 'GET result']),
  ),
]);

compareWith(
  'Redis 8',
  'conditions on a digest',
  onEachKey(`DIGEST k; SET k new IFDEQ ${OLD_DIGEST}; SET k new IFDNE ${OLD_DIGEST} GET; SET k new IFDEQ short
    SET k new IFDNE zzzzzzzzzzzzzzzz; SET k new IFEQ old IFDEQ ${OLD_DIGEST}; DELEX k IFDEQ ${OLD_DIGEST.toUpperCase()}
    DELEX k IFDNE ${OLD_DIGEST}; DELEX k IFDNE short`),
);

/** XXH3 has a method for each of several ranges of lengths, and we read long values in parts of 64 KiB. */
const HASHED_LENGTHS = [
  ...Array.from({ length: 20 }, (_, length) => length),
  ...[32, 64, 96, 128, 144, 240, 256, 1024, 2048, 65_536, 65_600, 300_000].flatMap((at) => [
    at - 1,
    at,
    at + 1,
  ]),
];

compareWith('Redis 8', 'DIGEST', [
  ...HASHED_LENGTHS.flatMap((length) => [['SET', 'k', bytes(length, length)], 'DIGEST k']),
  ...requestsIn('SETRANGE k 9000000 end; DIGEST k; SET k 12345; DIGEST k'),
]);

const NOTIFYING = {
  'Redis 8': `SET a 1 IFNE ex; SET a ifeq IFEQ 2; SET a ifeq IFEQ 1; SET a 1 IFEQ ifeq EX 100; DELEX a IFEQ 2
    DELEX a IFEQ 1; MSETEX 2 a ex b 1; BITOP ONE c a b; BITOP DIFF c no no; RPUSH list 1; DELEX list`,
  // Redis sends the two events of each key in the opposite order, unlike for SET.
  Valkey: 'MSETEX 2 a 1 b 2 EX 100; MSETEX 2 a 1 c 2 NX; MSETEX 2 a 1 c 2 KEEPTTL; DELIFEQ a 1',
};

for (const reference of ['Redis 8', 'Valkey'] as const) {
  test(`as in ${reference}: the notifications of conditional writes`, needs(reference), async (t) => {
    const ports = [(await runServer(t, new StoreReplica())).port, await startReference(t, reference)];
    const [ours, theirs] = await Promise.all(
      ports.map(async (port) => {
        const [writer, listener] = await Promise.all([RespConnection.open(port), RespConnection.open(port)]);
        await writer.ask('CONFIG', 'SET', 'notify-keyspace-events', 'KA');
        await listener.ask('HELLO', '3');
        await listener.ask('PSUBSCRIBE', '*');
        const messages: string[] = [];
        listener.takesPush = (raw) => messages.push(raw) > 0;
        for (const request of requestsIn(`${NOTIFYING[reference]}; PUBLISH end end`))
          await writer.ask(...request.split(' '));
        await eventually('the last message arrives', () => messages.find((raw) => raw.endsWith('\nend\r\n')));
        writer.close();
        listener.close();
        return messages;
      }),
    );
    assert.deepEqual(ours, theirs);
  });
}
