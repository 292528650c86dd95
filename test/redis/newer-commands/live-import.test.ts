/** `paxosctl import --from` follows a Redis 8 or a Valkey whose clients use the newer commands. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { assertSameContents, call, connectTo, LATER_MS, LIBRARY } from '../../testing/redis-contents.ts';
import type { RespConnection } from '../../testing/resp-connection.ts';
import { needs, type Reference, startReference } from './testing/comparison.ts';

const DELETIONS = [
  'XDELEX @ % IDS 3 1 2 240',
  'XACKDEL @ g % IDS 3 1 2 150',
  'XTRIM @ MAXLEN 120 %',
  'XTRIM @ MINID 170 %',
  'XTRIM @ MAXLEN ~ 120 LIMIT 110 %',
  'XADD @ % MAXLEN 240 * f v',
  'XADD @ % MAXLEN ~ 120 * f v',
];

/** Group `g` has read 230 of the 250 entries, of which 2 and 150 are pending. */
const FILL = `
  redis.call('XGROUP', 'CREATE', KEYS[1], 'g', 0, 'MKSTREAM')
  for id = 1, 250 do redis.call('XADD', KEYS[1], id, 'f', 'v') end
  redis.call('XREADGROUP', 'GROUP', 'g', 'a', 'COUNT', 230, 'STREAMS', KEYS[1], '>')
  for id = 1, 230 do if id ~= 2 and id ~= 150 then redis.call('XACK', KEYS[1], 'g', id) end end`;

/** The digest of `old`. */
const DIGEST = '0f3ca07a8cc8bf40';

/** Each request gets keys of its own: `$S` is a string, `$H` a hash, and `$N` is absent. */
const IN_BOTH = `SET $S new IFEQ old; SET $S new IFEQ other; SET $S new IFEQ old GET PXAT ${LATER_MS + 1}
  SET $S ex IFEQ old KEEPTTL; SET $S new EX 900000 IFEQ old; MSETEX 2 $S 1 $N 2; MSETEX 2 $S 1 $N 2 EX 900000
  MSETEX 2 $S 1 $N 2 KEEPTTL; MSETEX 1 $N px NX PX 900000000; MSETEX 2 $S 1 $N 2 XX; MSETEX 1 $S 1 PXAT 1
  HSETEX $H FIELDS 2 a 3 c 4; HSETEX $H KEEPTTL FIELDS 2 a 3 c 4; HSETEX $H FNX EX 900000 FIELDS 1 c 1
  HSETEX $H FXX PXAT ${LATER_MS + 1} FIELDS 2 a 3 b 4; HSETEX $H FNX FIELDS 1 a 3; HSETEX $H PXAT 1 FIELDS 1 a 3
  HSETEX $N PX 900000000 FIELDS 1 fields 1; HGETEX $H EX 900000 FIELDS 2 b c; HGETEX $H PERSIST FIELDS 2 a b
  HGETEX $H PXAT 1 FIELDS 1 b; HGETDEL $H FIELDS 2 a c; HGETDEL $H FIELDS 2 a b`;

const WRITES: Readonly<Record<'Redis 8' | 'Valkey', string>> = {
  'Redis 8': `${IN_BOTH}; SET $S new IFNE other; SET $N new IFNE old; SET $S new IFDEQ ${DIGEST}
    SET $S new IFDNE ${DIGEST}; SET $N new IFDNE ${DIGEST} EX 900000; DELEX $S; DELEX $H; DELEX $S IFEQ old
    DELEX $S IFNE old; DELEX $S IFNE other; DELEX $S IFDEQ ${DIGEST}; DELEX $S IFDNE 0000000000000000
    BITOP DIFF $N $S mask; BITOP DIFF1 $N $S mask; BITOP ANDOR $N $S mask; BITOP ONE $S $S mask`,
  Valkey: `${IN_BOTH}; DELIFEQ $S old; DELIFEQ $S other; HSETEX $N NX FIELDS 1 a 1; HSETEX $H NX FIELDS 1 c 1
    HSETEX $H XX EX 900000 FIELDS 1 c 1`,
};

type Words = readonly string[];

async function send(source: RespConnection, requests: readonly Words[]): Promise<void> {
  for (const request of requests) {
    const reply = await call(source, ...request);
    if (reply instanceof Error) assert.fail(`${request.join(' ')}: ${reply.message}`);
  }
}

/** Sends `before` ahead of the import, and `during` while it follows. Returns the number of keys. */
async function follow(
  t: TestContext,
  reference: Reference,
  before: readonly Words[],
  during: (source: RespConnection) => Promise<void>,
): Promise<number> {
  const cluster = await RealCluster.start(t, 1);
  const ours = await connectTo(t, cluster.address(0).redisPort);
  const port = await startReference(t, reference, ['--repl-diskless-sync-delay', '0']);
  const source = await connectTo(t, port);
  await send(source, before);
  const from = ['import', '--from', `redis://127.0.0.1:${port}`];
  let said = '';
  const ended = paxosctlAt(cluster, cluster.indexes, from, {
    onStart(child) {
      t.after(() => void child.kill('SIGKILL'));
      for (const output of [child.stdout, child.stderr]) output.on('data', (text: string) => (said += text));
    },
  });
  await eventually(
    () => `paxosctl follows: ${said}`,
    () => said.includes('following: lag'),
  );
  await during(source);
  assert.equal(await Promise.race([call(source, 'WAIT', '1', '0'), ended]), 1);
  succeeded(await paxosctlAt(cluster, cluster.indexes, [...from, '--switch']));
  return await assertSameContents(ours, source);
}

test('a live import repeats deletions from streams with each policy', needs('Redis 8'), async (t) => {
  const requests = DELETIONS.flatMap((text) =>
    ['KEEPREF', 'DELREF', 'ACKED'].map((policy) => text.replace('%', policy)),
  ).map((text) => text.split(' ').map((word) => (word === '@' ? text : word)));
  const fills = requests.map(([, key = '']) => ['EVAL', FILL, '1', key]);
  assert.equal(await follow(t, 'Redis 8', fills, (source) => send(source, requests)), requests.length);
});

for (const reference of ['Redis 8', 'Valkey'] as const) {
  test(`a live import repeats the newer writes of ${reference}`, needs(reference), async (t) => {
    const before: Words[] = [['SET', 'mask', 'mask']];
    const requests: Words[] = [];
    for (const line of WRITES[reference].split(/\s*[;\n]\s*/)) {
      for (const form of ['alone', 'script']) {
        const wordsOf = (text: string): Words =>
          text.split(' ').map((word) => (word.startsWith('$') ? `${word} of ${line} (${form})` : word));
        const fills = [
          `SET $S old PXAT ${LATER_MS}`,
          'HSET $H a 1 b 2',
          `HPEXPIREAT $H ${LATER_MS} FIELDS 1 a`,
        ];
        before.push(...fills.map(wordsOf));
        const script = `os.clock() return ${reference === 'Valkey' ? 'server' : 'redis'}.call(unpack(ARGV))`;
        requests.push(form === 'alone' ? wordsOf(line) : ['EVAL', script, '0', ...wordsOf(line)]);
      }
    }
    const keys = await follow(t, reference, before, async (source) => {
      await send(source, [
        ...requests,
        ['HSETEX', 'dumped', 'PXAT', String(LATER_MS), 'FIELDS', '1', 'a', '1'],
      ]);
      await send(source, [
        ['RESTORE', 'restored', '900000000', (await call(source, 'DUMP', 'dumped')) as string],
        ['FUNCTION', 'LOAD', LIBRARY],
      ]);
      const libraries = (await call(source, 'FUNCTION', 'DUMP')) as string;
      await send(source, [['FUNCTION', 'RESTORE', libraries, 'FLUSH']]);
    });
    assert.ok(keys > requests.length);
  });
}
