/** Moves documents and indexes from and to a Redis with both modules: PAXOSKV_TEST_REDIS_MODULES. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { startRedisProgram } from '../../node/src/servers/resp/testing/redis-server.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import {
  assertDocuments,
  assertNotRebuilt,
  assertSearchable,
  markIndex,
  run,
  writeDocuments,
} from '../testing/indexed-documents.ts';
import { paxosctlAt, type RunOptions, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';

const PROGRAM = process.env['PAXOSKV_TEST_REDIS_MODULES'] ?? '';
const skip = PROGRAM === '' && 'PAXOSKV_TEST_REDIS_MODULES is not set';

const WRITES = [
  'JSON.MSET a $ {"n":1,"s":"x","l":[1,2],"b":true,"o":{"p":1},"d":1} b $ 1',
  'JSON.NUMINCRBY a $.n 0.1',
  'JSON.NUMMULTBY a .n 3',
  'JSON.STRAPPEND a $.s "y"',
  'JSON.ARRAPPEND a $.l 3 4 5',
  'JSON.ARRINSERT a $.l 0 0',
  'JSON.ARRPOP a $.l',
  'JSON.ARRTRIM a $.l 1 3',
  'JSON.DEL a $.l[-9]',
  'JSON.TOGGLE a $.b',
  'JSON.CLEAR a $.o',
  'JSON.DEL a $.d',
  'JSON.MERGE a $.o {"q":[]}',
  'JSON.FORGET b',
];

async function start(t: TestContext) {
  const cwd = temporaryDirectory(t, 'modules');
  const cluster = await RealCluster.start(t, 1);
  const port = await startRedisProgram(t, PROGRAM, ['--dir', cwd, '--repl-diskless-sync-delay', '0']);
  const [redis, ours] = [await connectTo(t, port), await connectTo(t, cluster.address(0).redisPort)];
  await writeDocuments(redis);
  await run(
    redis,
    'FT.CREATE places PREFIX 1 place: FILTER @a==1 SCHEMA a NUMERIC',
    'FT.CONFIG SET DEFAULT_DIALECT 2',
  );
  const ctl = async (line: string, options?: RunOptions) =>
    succeeded(await paxosctlAt(cluster, [0], line.split(' '), { cwd, ...options }));
  return { cwd, redis, ours, ctl, copy: `import --from redis://127.0.0.1:${port}` };
}

test('documents and indexes make a round trip through files and single copies', { skip }, async (t) => {
  const { cwd, redis, ours, ctl, copy } = await start(t);
  await run(redis, 'SAVE');
  await assert.rejects(ctl('import dump.rdb'), /nothing is imported: .*search indexes \(2\)/);
  assert.match((await ctl('import dump.rdb --allow-incomplete-search')).error, /search indexes \(2\)/);
  await assertDocuments(ours);

  for (const permission of ['+psync', '-psync']) {
    await run(redis, `ACL SETUSER default ${permission}`);
    await run(ours, 'FLUSHALL');
    assert.match(
      (await ctl(`${copy} --once --allow-incomplete-search`)).error,
      /index "places" is not copied: .*FILTER/,
    );
    assert.deepEqual(await run(ours, 'FT.CONFIG GET *'), [['DEFAULT_DIALECT', '2']]);
    await assertSearchable(ours);
  }

  await ctl('export ours.rdb --format rdb');
  const port = await startRedisProgram(t, PROGRAM, ['--dir', cwd, '--dbfilename', 'ours.rdb']);
  const loaded = await connectTo(t, port);
  await eventually('the file is loaded', async () => (await call(loaded, 'PING')) === 'PONG');
  const send = (file: string, ...options: string[]): Buffer =>
    execFileSync('redis-cli', ['-p', String(port), ...options], {
      input: readFileSync(path.join(cwd, file)),
    });
  send('ours.rdb.indexes');
  await assertSearchable(loaded);

  await ctl('export commands --format resp');
  await run(loaded, 'FLUSHALL');
  send('commands', '--pipe');
  await assertSearchable(loaded);
});

test(
  'a live migration follows documents and indexes, and the switch rebuilds nothing',
  { skip },
  async (t) => {
    const { redis, ours, ctl, copy } = await start(t);
    let child: ChildProcess | undefined;
    const following = ctl(copy, { onStart: (started) => (child = started) });
    t.after(() => void child?.kill('SIGKILL'));
    const answers = (line: string, pattern: RegExp) =>
      eventually(`${line} returns ${pattern}`, async () =>
        pattern.test((await ours.ask(...line.split(' '))) ?? ''),
      );
    await answers('FT.SEARCH notes w42', /note:42/);
    await markIndex(redis);

    await run(
      redis,
      ...WRITES,
      'FT.CREATE users PREFIX 1 user: SCHEMA name TAG',
      'HSET user:1 name ada age 36',
    );
    await call(redis, 'RESTORE', 'restored', '0', (await run(redis, 'DUMP a')) as string);
    await answers('FT.SEARCH users @name:{ada}', /user:1/);
    await run(redis, 'FT.ALTER users SCHEMA ADD age TAG');
    await answers('FT.SEARCH users @age:{36}', /user:1/);
    child?.kill('SIGINT');
    assert.equal((await following).error.match(/"places" is not copied/g)?.length, 1);

    await run(redis, 'FT.DROPINDEX users DD', 'FT.DROPINDEX places', 'FT.CREATE late SCHEMA name TEXT');
    await ctl(`${copy} --switch`);
    assert.deepEqual(await run(ours, 'FT._LIST'), ['late', 'notes']);
    for (const line of ['JSON.MGET a b restored $', 'EXISTS user:1', 'DBSIZE'])
      assert.deepEqual(await run(ours, line), await run(redis, line));
    await assertNotRebuilt(ours);
  },
);

test('a live migration skips and lists keys of unsupported types, across a restart', { skip }, async (t) => {
  const { cwd, redis, ours, ctl, copy } = await start(t);
  await run(redis, 'FT.DROPINDEX places', 'VADD first VALUES 2 1 1 a', 'MSET x 1 y 2');
  let child: ChildProcess | undefined;
  const following = ctl(`${copy} --skip-unsupported list`, { onStart: (started) => (child = started) });
  t.after(() => void child?.kill('SIGKILL'));
  await eventually(
    'the snapshot is copied',
    async () => (await run(ours, 'FT._LIST'))?.toString() === 'notes',
  );
  child?.kill('SIGINT');
  await following;

  await run(redis, 'VADD second VALUES 2 1 1 a', 'RENAME first x');
  await call(redis, 'RESTORE', 'y', '0', (await run(redis, 'DUMP x')) as string, 'REPLACE');
  await assert.rejects(ctl(`${copy} --switch`), /repeat --skip-unsupported/);
  assert.match((await ctl(`${copy} --switch --skip-unsupported list`)).out, /lacks the keys of unsupported/);
  assert.equal(await run(ours, 'EXISTS first second x y'), 0);
  const lines = readFileSync(path.join(cwd, 'list'), 'utf8').trim().split('\n');
  assert.deepEqual(
    lines.map((line) => JSON.parse(line) as unknown),
    ['first', 'second', 'x', 'y'].map((key) => ({ db: 0, key, unsupportedType: 'vectorset' })),
  );
});

test('an import keeps every type and option of a field', { skip }, async (t) => {
  const { redis, ours, ctl, copy } = await start(t);
  const fields =
    'p GEO INDEXMISSING s GEOSHAPE FLAT g TAG INDEXEMPTY INDEXMISSING t TEXT INDEXEMPTY n NUMERIC SORTABLE NOINDEX ' +
    'v VECTOR FLAT 6 TYPE FLOAT16 DIM 2 DISTANCE_METRIC L2 INDEXMISSING';
  await run(
    redis,
    'FT.DROPINDEX places',
    `FT.CREATE all PREFIX 1 all: SCHEMA ${fields}`,
    'HSET all:1 p 1,2 n 3',
  );
  await ctl(`${copy} --once`);
  const flagsOf = async (client: typeof redis): Promise<string[] | undefined> =>
    String(await run(client, 'FT.INFO all'))
      .match(/\b(?:GEO\w*|INDEX[EM]\w+|NOINDEX|FLOAT16)\b/g)
      ?.slice();
  assert.deepEqual(await flagsOf(ours), await flagsOf(redis));
  assert.deepEqual(await run(ours, 'FT.SEARCH all @p:[1,2,1,km]ismissing(@g) NOCONTENT'), [1, 'all:1']);
});
