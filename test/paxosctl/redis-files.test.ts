/** Exchanges command files and RDB files between PaxosKV and a real Redis. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, PROGRAM, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import {
  allEncodings,
  assertSameContents,
  call,
  connectTo,
  LATER_MS,
  randomLoad,
  snapshotExtras,
} from '../testing/redis-contents.ts';

/** More work than one transaction may do under a lowered budget, if `long` has 8 MB. */
const COSTLY = 'COPY long twin REPLACE\nINCR copies\n'.repeat(120);

/** These keys differ only in their last byte. Five of them are longer than a page of a listing. */
const longKey = (last: number): string => String(last).padStart(2 ** 20, '" ');

test('files for and from Redis', { skip: !existsSync(REDIS) }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const directory = temporaryDirectory(t, 'redis-files');
  const port = await startRedis(t, '--dir', directory, '--maxmemory-policy', 'allkeys-lfu');
  const [ours, redis] = [await connectTo(t, cluster.address(0).redisPort), await connectTo(t, port)];
  const run = (args: string[], input = ''): Promise<Said> => paxosctlAt(cluster, [0], args, { input });
  const dump = path.join(directory, 'dump.rdb');
  t.beforeEach(async () => {
    for (const server of [ours, redis]) await server.pipeline([['FLUSHALL'], ['FUNCTION', 'FLUSH']]);
  });

  const lowerWorkBudget = async (context: TestContext): Promise<void> => {
    assert.equal(await ours.ask('CONFIG', 'SET', 'work-budget', '20000000'), '+OK\r\n');
    context.after(() => ours.ask('CONFIG', 'SET', 'work-budget', '4000000000'));
  };

  await t.test('keys of 1 MiB are exported and imported in each format', async () => {
    const commands = [
      ...[0, 1, 2, 3, 4, 5].map((last) => ['SET', longKey(last), `v${last}`, 'PXAT', String(LATER_MS)]),
      ['RPUSH', longKey(6), ...Array.from({ length: 1500 }, (_, index) => String(index))],
      ['HSET', longKey(7), 'f', 'v'],
    ];
    for (const server of [ours, redis]) await server.pipeline(commands);
    for (const format of ['json', 'resp', 'rdb']) {
      const file = path.join(directory, `long-keys.${format}`);
      succeeded(await run(['export', '--format', format, file]));
      await ours.ask('FLUSHALL');
      succeeded(await run(['import', file]));
      succeeded(await run(['import', file, '--existing', 'replace']));
      await assertSameContents(redis, ours);
    }
  });

  await t.test('redis-cli --pipe loads an export, which replaces the keys that exist', async () => {
    await ours.pipeline(allEncodings());
    await redis.ask('RPUSH', 'list', 'old');
    const input = Buffer.from(succeeded(await run(['export', '--format', 'resp'])).out, 'latin1');
    assert.match(
      spawnSync('redis-cli', ['-p', String(port), '--pipe'], { input }).stdout.toString(),
      /errors: 0,/,
    );
    await assertSameContents(redis, ours);
    assert.deepEqual(
      await call(redis, 'XINFO', 'GROUPS', 'stream'),
      await call(ours, 'XINFO', 'GROUPS', 'stream'),
    );
  });

  await t.test('import restores an export of commands, with the expiry times of fields', async () => {
    await ours.pipeline([...allEncodings(), ['HPEXPIREAT', 'hash16', String(LATER_MS), 'FIELDS', '1', 'x']]);
    const before = succeeded(await run(['export'])).out;
    const file = path.join(directory, 'commands');
    succeeded(await run(['export', file, '--format', 'resp']));
    await ours.ask('FLUSHALL');
    succeeded(await run(['import', file]));
    assert.ok(succeeded(await run(['export'])).out === before);
  });

  await t.test(
    'commands that are too much work for one transaction are each executed once',
    async (context) => {
      await lowerWorkBudget(context);
      const lines = `SETRANGE long 8000000 x\n${COSTLY}`;
      assert.equal(succeeded(await run(['import'], lines)).out, '241 commands executed\n');
      assert.equal(await call(ours, 'GET', 'copies'), '120');
    },
  );

  await t.test(
    'the same commands in a MULTI are rolled back, and the lines before them stay',
    async (context) => {
      await lowerWorkBudget(context);
      const { code, error } = await run(
        ['import'],
        `SETRANGE long 8000000 x\nMULTI\n${COSTLY}EXEC\nSET after 1\n`,
      );
      assert.equal(code, 1);
      assert.match(error, /lines 3 to 242 was refused, and none of it was executed: EXECABORT /);
      assert.deepEqual(await call(ours, 'KEYS', '*'), ['long']);
    },
  );

  await t.test(
    'a command over a limit fails like any other: the batch is completed, and the exit code is 1',
    async () => {
      const first = await run(['import'], 'BITFIELD h SET u8 4294967295 1\nSET b 1\n');
      assert.equal(first.code, 1);
      assert.match(first.error, /line 1 failed: ERR bit offset.*1 commands executed, up to line 2/);
      const mixed = await run(['import'], 'LPUSH b x\nSET c 1\nBITFIELD h SET u8 4294967295 1\nSET d 1\n');
      assert.equal(mixed.code, 1);
      assert.match(
        mixed.error,
        /line 1 failed: WRONGTYPE.*so did lines 3 .*2 commands executed, up to line 4/,
      );
      assert.deepEqual(await call(ours, 'MGET', 'h', 'b', 'c', 'd'), [null, '1', '1', '1']);
    },
  );

  await t.test(
    'a MULTI is rolled back for a limit but not for WRONGTYPE, and the exit code is 1',
    async () => {
      const multi = 'MULTI\nSET a 1\nBITFIELD h SET u8 4294967295 1\nEXEC\n';
      assert.equal((await run(['import'], multi)).code, 1);
      const { code, error } = await run(['import'], `MULTI\nSET b 1\nLPUSH b x\nSET c 1\nEXEC\n${multi}`);
      assert.equal(code, 1);
      assert.match(error, /line 3 failed: WRONGTYPE.*then the transaction in lines 7 to 8 was refused/);
      assert.deepEqual(await call(ours, 'MGET', 'a', 'b', 'c'), [null, '1', '1']);
    },
  );

  await t.test(
    'warnings name their lines once, from a file and from a pipe, and their number is bounded',
    async () => {
      const lines = 'RPUSH l a #my comment\n'.repeat(25);
      const file = path.join(directory, 'comments');
      writeFileSync(file, lines);
      for (const { error } of [
        succeeded(await run(['import', file])),
        succeeded(await run(['import'], lines)),
      ]) {
        assert.match(error, /^warning: line 1: "#my" /);
        assert.equal(error.match(/^warning: line \d+:/gm)?.length, 20);
        assert.match(error, /only the first 20 of 25 warnings/);
      }
      assert.equal(await call(ours, 'LLEN', 'l'), 150);
    },
  );

  await t.test('a transaction that is too large changes nothing, unless it may be split', async (context) => {
    const small = await RealCluster.start(context, 1, SMALL_REPLICAS);
    const redisOfSmall = await connectTo(context, small.address(0).redisPort);
    const lines = `SET before 1\nMULTI\n${'INCR count\n'.repeat(270_000)}EXEC\nSET after 1\n`;
    const { code, error } = await paxosctlAt(small, [0], ['import'], { input: lines });
    assert.equal(code, 1);
    assert.match(
      error,
      /lines 3 to 270002 was refused, and none of it .*up to line 1\)\n.*--split-transactions/,
    );
    assert.deepEqual(await call(redisOfSmall, 'MGET', 'before', 'count', 'after'), ['1', null, null]);
    succeeded(await paxosctlAt(small, [0], ['import', '--split-transactions'], { input: lines }));
    assert.deepEqual(await call(redisOfSmall, 'MGET', 'count', 'after'), ['270000', '1']);
  });

  await t.test(
    'each file of an append-only directory is imported only with permission to lack the rest',
    async (context) => {
      const own = temporaryDirectory(context, 'append-only');
      const source = await connectTo(context, await startRedis(context, '--dir', own));
      await source.pipeline([
        ['SET', 'early', '1'],
        ['CONFIG', 'SET', 'appendfsync', 'always', 'appendonly', 'yes'],
      ]);
      await eventually('the base file is written', async () =>
        /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/.test((await call(source, 'INFO')) as string),
      );
      await source.ask('SET', 'late', '1');
      const files = path.join(own, 'appendonlydir');
      const file = (ending: string): string =>
        path.join(files, readdirSync(files).find((name) => name.endsWith(ending)) ?? '');
      for (const ending of ['.base.rdb', '.incr.aof'])
        assert.match(
          (await run(['import', file(ending)])).error,
          /would be incomplete.*\n.*--allow-incomplete/,
        );
      assert.equal(await call(ours, 'DBSIZE'), 0);
      assert.match(
        succeeded(await run(['import', file('.base.rdb'), '--allow-incomplete'])).error,
        /warning: .*lacks all later writes/,
      );
      assert.deepEqual(await call(ours, 'KEYS', '*'), ['early']);
      assert.match(
        succeeded(await run(['import', file('.incr.aof'), '--allow-incomplete'])).error,
        /warning: .*lacks all earlier data/,
      );
      assert.match((await run(['import', file('.manifest')])).error, /manifest of an append-only directory/);
    },
  );

  await t.test('an RDB file of version 2 gives the same keys as in Redis', async (context) => {
    const own = temporaryDirectory(context, 'old-rdb');
    const file = path.join(own, 'dump.rdb');
    // A string that expires at second 2^31 - 1, and a zipmap with unused bytes and a long value.
    const zipmap = `\x02\x01a\x01\x02bxx\x01c\xfe\x2c\x01\0\0\0${'d'.repeat(300)}\xff`;
    const hash = `\x09\x01h${String.fromCharCode(0x40 + (zipmap.length >> 8), zipmap.length & 0xff)}${zipmap}`;
    writeFileSync(file, `REDIS0002\xfe\0\xfd\xff\xff\xff\x7f\0\x01k\x01v${hash}\xff`, 'latin1');
    const loaded = await connectTo(context, await startRedis(context, '--dir', own));
    await eventually('Redis has loaded the file', async () => (await call(loaded, 'DBSIZE')) === 2);
    assert.equal(succeeded(await run(['import', file])).error, '');
    await assertSameContents(ours, loaded);
  });

  await t.test('a command that fails is named by its line, with how far the import came', async () => {
    const { code, error } = await run(['import'], 'SET a b\nLPOP a\nSET c d\n');
    assert.equal(code, 1);
    assert.match(error, /line 2 failed: WRONGTYPE .*2 commands executed, up to line 3/);
  });

  await t.test('Ctrl-C ends an import that waits for input', async (context) => {
    const child = spawn(process.execPath, [
      PROGRAM,
      'import',
      '--endpoints',
      `127.0.0.1:${cluster.address(0).adminPort}`,
    ]);
    context.after(() => void child.kill('SIGKILL'));
    child.stdin.write('{"key":"typed","value":"1"}\n');
    await eventually('the line is imported', async () => (await call(ours, 'GET', 'typed')) === '1');
    child.kill('SIGINT');
    await eventually('paxosctl ends', () => child.exitCode !== null);
    assert.equal(child.exitCode, EXIT.unknown);
  });

  await t.test('an RDB file is imported with all encodings, expiry times, groups and functions', async () => {
    await redis.pipeline([...allEncodings(), ...snapshotExtras(), ...(await randomLoad(1, 1)), ['SAVE']]);
    const { out } = succeeded(await run(['import', dump]));
    const keys = await assertSameContents(ours, redis);
    assert.equal(out, `${keys} keys created, 0 replaced, 0 skipped, 0 expired\n`);
    await ours.ask('MSET', 'far', 'mine', 'list', 'mine');
    assert.match(
      succeeded(await run(['import', dump, '--existing', 'skip'])).out,
      new RegExp(` ${keys} skipped`),
    );
    assert.deepEqual(await call(ours, 'MGET', 'far', 'list'), ['mine', 'mine']);
  });

  await t.test(
    'nothing is taken from an RDB file with damage, a key over the limit, or several databases for one target',
    async () => {
      await redis.pipeline([
        ['SELECT', '3'],
        ['SET', 'a', 'three'],
        ['SETRANGE', 'large', '9000000', 'x'],
        ['SELECT', '4'],
        ['SET', 'k'.repeat(1_100_000), 'x'],
        ['SELECT', '0'],
        ['SADD', 'b', 'zero'],
        ['SAVE'],
      ]);
      assert.match(
        (await run(['import', dump, '--to-database', '1'])).error,
        /keys in database 3.*\n.*--database/,
      );
      assert.match((await run(['import', dump, '--database', '4'])).error, /key "k+" .* 1100000 bytes/);
      writeFileSync(`${dump}.bad`, readFileSync(dump, 'latin1').replace('three', 'threw'), 'latin1');
      assert.match((await run(['import', `${dump}.bad`, '--database', '3'])).error, /checksum is wrong/);
      assert.equal(await call(ours, 'DBSIZE'), 0);
      succeeded(await run(['import', dump, '--database', '3']));
      assert.deepEqual(await call(ours, 'KEYS', '*'), ['a', 'large']);
      assert.equal(await call(ours, 'STRLEN', 'large'), 9_000_001);
    },
  );
});
