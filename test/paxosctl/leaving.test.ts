/** Real servers load what `DUMP`, `SYNC` and `paxosctl export --format rdb` produce. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { freePort } from '../../node/lib/net/free-port.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { SEED } from '../../node/lib/testing/seed.ts';
import { THOROUGH_ONLY } from '../../node/lib/testing/thorough.ts';
import {
  needs,
  programOf,
  type Reference,
  startReference,
} from '../redis/newer-commands/testing/comparison.ts';
import type { Words } from '../testing/families/family.ts';
import { paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import {
  allEncodings,
  assertSameContents,
  call,
  connectTo,
  LATER_MS,
  randomLoad,
  snapshotExtras,
} from '../testing/redis-contents.ts';
import type { ReplyValue, RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { RunningArchiver } from './archive/testing/running-archiver.ts';

const TARGETS = [
  ['Redis 8', 'redis'],
  ['Valkey', 'valkey'],
  ['Redis 8.6', 'redis-8.6'],
  ['Valkey 9.0', 'valkey-9.0'],
] as const;
const DATABASES = ['3', '15', '0'];
const LONG = ''.padEnd(1_100_000, 'abcdefg');

const EDGE_CASES: readonly Words[] = [
  ['SET', 'long', LONG],
  ['SETBIT', 'bitmap', '20000000', '1'],
  ['PFADD', 'sparse', 'a', 'b'],
  ['PFADD', 'dense', ...Array.from({ length: 5000 }, (_, index) => String(index))],
  ['GEOADD', 'geo', '13.361389', '38.115556', 'Palermo'],
  ['ZADD', 'scores', '5e-324', 'least', '-1.7976931348623157e308', 'lowest', '1e21', LONG],
  ['SADD', 'long set', LONG],
  ['HSETEX', 'long hash', 'PXAT', String(2 ** 46 - 1), 'FIELDS', '1', LONG, LONG],
  ['HSETEX', 'long hash', 'PXAT', String(LATER_MS), 'FIELDS', '1', 'f', 'v'],
  ...[0, 63, 64, 125, 126, 4095, 4096, 16_377, 16_378, 16_379, LONG.length].map((length) => [
    'XADD',
    'sizes',
    '*',
    LONG.slice(0, length),
    LONG.slice(0, length),
  ]),
  ['XADD', 'wide', '*', ...Array.from({ length: 70_000 }, (_, index) => String(index))],
  ...['1-70000', '200-69999', '70000-0', '9999999999-9999999999', '18446744073709551615-1'].map((id) => [
    'XADD',
    'ids',
    id,
    'f',
    '1',
  ]),
  ['XADD', 'trimmed', 'MAXLEN', '0', '5-5', 'a', 'b'],
];

async function fill(ours: RespConnection): Promise<void> {
  await ours.pipeline([['SELECT', '3'], ...(await randomLoad(SEED, 0)), ['SELECT', '15']]);
  for (const words of EDGE_CASES) assert.match((await ours.pipeline([words]))[0] ?? '', /^[^-]/);
  await ours.pipeline([['SELECT', '0'], ...allEncodings(), ...snapshotExtras()]);
}

async function download(reference: Reference, port: number, file: string, option = '--rdb'): Promise<void> {
  await promisify(execFile)(programOf(reference).replace(/server$/, 'cli'), [
    '-p',
    String(port),
    option,
    file,
  ]);
}

async function load(t: TestContext, reference: Reference, file: string): Promise<RespConnection> {
  const options = ['--dir', path.dirname(file), '--dbfilename', path.basename(file)];
  const checks = ['--sanitize-dump-payload', 'yes', '--enable-debug-command', 'yes'];
  const theirs = await connectTo(t, await startReference(t, reference, [...options, ...checks]));
  await eventually('the file is loaded', async () => typeof (await call(theirs, 'DBSIZE')) === 'number');
  return theirs;
}

/** The counters and times of a stream, which `assertSameContents` leaves out. */
function countersIn(reply: ReplyValue): unknown[] {
  if (!Array.isArray(reply)) return [];
  return (reply as ReplyValue[]).flatMap((item, index, all) =>
    typeof item === 'string' &&
    /^(?:entries-(?:added|read)|max-deleted-entry-id|recorded-first-entry-id|\w+-time)$/.test(item)
      ? [item, all[index + 1]]
      : countersIn(item),
  );
}

async function assertSame(theirs: RespConnection, ours: RespConnection): Promise<void> {
  const both = (...words: Words): Promise<ReplyValue[]> =>
    Promise.all([theirs, ours].map((each) => call(each, ...words)));
  for (const database of DATABASES) {
    await both('SELECT', database);
    assert.ok((await assertSameContents(theirs, ours)) > 5);
    for (const key of ['stream', 'empty stream', 'ids', 'trimmed']) {
      const [actual, expected] = (await both('XINFO', 'STREAM', key, 'FULL')).map(countersIn);
      assert.deepEqual(actual, expected, key);
    }
    for (const line of [
      'PFCOUNT sparse dense',
      'GEOHASH geo Palermo',
      'XREVRANGE sizes + -',
      'XREVRANGE stream + -',
    ]) {
      const [actual, expected] = await both(...line.split(' '));
      assert.deepEqual(actual, expected, line);
    }
  }
  assert.equal(await call(theirs, 'FCALL', 'answer', '0'), 42);
}

async function copyByDump(ours: RespConnection, theirs: RespConnection): Promise<void> {
  for (const database of DATABASES) {
    for (const each of [ours, theirs]) await each.ask('SELECT', database);
    for (const key of (await call(ours, 'KEYS', '*')) as string[]) {
      const expiry = String(Math.max(0, Number(await call(ours, 'PEXPIRETIME', key))));
      const payload = (await call(ours, 'DUMP', key)) as string;
      assert.equal(await call(theirs, 'RESTORE', key, expiry, payload, 'ABSTTL'), 'OK', key);
    }
  }
  assert.equal(
    await call(theirs, 'FUNCTION', 'RESTORE', (await call(ours, 'FUNCTION', 'DUMP')) as string),
    'OK',
  );
}

for (const [reference, target] of TARGETS) {
  test(`${reference} gets every type with equal contents`, needs(reference), async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const { redisPort } = cluster.address(0);
    const ours = await connectTo(t, redisPort);
    const [directory, archive] = [temporaryDirectory(t, 'leaving'), scratchDirectory()];
    const at = (name: string): string => path.join(directory, name);
    const exported = async (name: string, ...options: string[]): Promise<string> => {
      succeeded(
        await paxosctlAt(cluster, [0], ['export', at(name), '--format=rdb', '--target', target, ...options]),
      );
      return at(name);
    };
    const archiver = await RunningArchiver.start(t, cluster, ['--to', archive]);
    await archiver.caughtUp();
    await fill(ours);

    await t.test('from the running cluster', async (inner) => {
      await assertSame(await load(inner, reference, await exported('live')), ours);
    });

    await t.test('from a backup, unless it is damaged', async (inner) => {
      succeeded(await paxosctlAt(cluster, [0], ['backup', at('backup')]));
      await assertSame(await load(inner, reference, await exported('saved', '--from', at('backup'))), ours);
      truncateSync(at('backup'), 100_000);
      const said = await paxosctl(['export', at('none'), '--format=rdb', '--from', at('backup')]);
      assert.match(said.error, /is damaged or is not a backup/);
      assert.deepEqual([said.code, existsSync(at('none')), existsSync(at('none.part'))], [1, false, false]);
    });

    await t.test('from a moment of an archive', async () => {
      const timeMs = Date.now();
      await eventually('the log time has advanced', async () => {
        const [seconds] = (await call(ours, 'TIME')) as string[];
        return 1000 * Number(seconds) > timeMs;
      });
      await ours.ask('SET', 'later', '1');
      await archiver.caughtUp();
      const file = await exported('past', '--from', archive, '--time', new Date(timeMs).toISOString());
      await ours.ask('DEL', 'later');
      assert.ok(readFileSync(file).equals(readFileSync(at('live'))));
    });

    assert.equal(await call(ours, 'CONFIG', 'SET', 'dump-format', target), 'OK');

    await t.test('through its command-line client, and through DUMP', async (inner) => {
      await download(reference, redisPort, at('synced'));
      assert.ok(readFileSync(at('synced')).equals(readFileSync(at('live'))));
      await download(reference, redisPort, at('functions'), '--functions-rdb');
      const theirs = await load(inner, reference, at('functions'));
      assert.deepEqual([await call(theirs, 'DBSIZE'), await call(theirs, 'FCALL', 'answer', '0')], [0, 42]);
      await theirs.ask('FUNCTION', 'FLUSH');
      await copyByDump(ours, theirs);
      await assertSame(theirs, ours);
    });

    await t.test('but not as a replica, whose log says why', async (inner) => {
      const options = ['--logfile', at('log'), '--replicaof', '127.0.0.1', String(redisPort)];
      const theirs = await connectTo(inner, await startReference(inner, reference, options));
      await eventually('the replica is refused', () =>
        /SYNC requires .* cannot follow it/.test(readFileSync(at('log'), 'utf8')),
      );
      assert.match((await call(theirs, 'INFO', 'replication')) as string, /master_link_status:down/);
      assert.equal(await call(theirs, 'DBSIZE'), 0);
    });
  });
}

test('paxosctl import copies another PaxosKV cluster, directly or from its RDB file', async (t) => {
  const [source, copy] = await Promise.all([RealCluster.start(t, 1), RealCluster.start(t, 1)]);
  const { redisPort } = source.address(0);
  const [ours, theirs] = [await connectTo(t, redisPort), await connectTo(t, copy.address(0).redisPort)];
  await ours.pipeline([...allEncodings(), ...snapshotExtras()]);
  const input = Buffer.from(
    succeeded(await paxosctlAt(source, [0], ['export', '--format=rdb'])).out,
    'latin1',
  );
  succeeded(await paxosctlAt(copy, [0], ['import'], { input }));
  await assertSameContents(theirs, ours);
  await theirs.pipeline([['FLUSHALL'], ['FUNCTION', 'FLUSH']]);
  succeeded(await paxosctlAt(copy, [0], ['import', '--from', `redis://127.0.0.1:${redisPort}`, '--once']));
  await assertSameContents(theirs, ours);
});

test('paxosctl export names an option that does not fit the format or the source', async () => {
  for (const [options, message] of [
    ['--target=valkey', /--target.*needs --format rdb/],
    ['--format=rdb --target=other', /--target.*must be one of redis, valkey, redis-8.6, valkey-9.0/],
    ['--format=rdb --prefix=a', /--prefix.*must not be given with --format rdb/],
    ['--format=rdb --time=2030-01-31T14:05:00Z', /--time.*needs an archive/],
    ['--format=rdb --from=-', /--from.*must be a backup file/],
  ] as const) {
    const said = await paxosctl([
      'export',
      '--endpoints',
      `127.0.0.1:${await freePort()}`,
      ...options.split(' '),
    ]);
    assert.match(said.error, message);
    assert.equal(said.code, 2);
  }
});

/** Writes 10,000 keys, of which half are collections. */
const FILL = `for i = ARGV[1] * 10000 + 1, (ARGV[1] + 1) * 10000 do
  local key, kind, text = 'key:' .. i, i % 10, tostring(i)
  if kind == 0 then redis.call('HSET', key, 'f', text, 'g', text)
  elseif kind == 1 then redis.call('RPUSH', key, text, 'b')
  elseif kind == 2 then redis.call('SADD', key, text, string.rep('b', 70))
  elseif kind == 3 then redis.call('ZADD', key, text, 'm')
  elseif kind == 4 then redis.call('XADD', key, text, 'f', text)
  else redis.call('SET', key, string.rep(text, 60), 'PXAT', '${LATER_MS}') end
end`;

async function fillMillion(connection: RespConnection): Promise<void> {
  for (let part = 0; part < 100; part += 1)
    assert.equal(await call(connection, 'EVAL', FILL, '0', String(part)), null);
}

/** Makes a program print its peak memory in KiB when it exits. */
const PRINTS_PEAK = {
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent("process.on('exit', () => console.error('peak', process.resourceUsage().maxRSS))")}`,
};

const LACKS_PROC = process.platform !== 'linux' && 'this system has no /proc';
const AT_SCALE = { skip: THOROUGH_ONLY.skip || LACKS_PROC || needs('Redis 8').skip || needs('Valkey').skip };

test('a million keys are exported with bounded memory, and both servers load them', AT_SCALE, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await fillMillion(await connectTo(t, cluster.address(0).redisPort));
  const directory = temporaryDirectory(t, 'leaving');
  const at = (name: string): string => path.join(directory, name);
  const peakOf = async (...args: string[]): Promise<number> => {
    const said = await paxosctlAt(cluster, [0], args, { environment: PRINTS_PEAK, onStart: () => undefined });
    return Number(/peak (\d+)/.exec(succeeded(said).error)?.[1]) >> 10;
  };
  const replicaPeak = (): number =>
    Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${cluster.pid(0)}/status`, 'utf8'))?.[1]) >> 10;
  await peakOf('backup', at('backup'));
  // This resets the peak to the present size.
  writeFileSync(`/proc/${cluster.pid(0)}/clear_refs`, '5');
  const before = replicaPeak();
  const live = await peakOf('export', at('live'), '--format=rdb');
  const growth = replicaPeak() - before;
  const offline = await peakOf('export', at('saved'), '--format=rdb', '--from', at('backup'));
  const peaks = `in MiB: file ${statSync(at('live')).size >> 20}, replica ${before} + ${growth}, paxosctl ${live} live and ${offline} from a backup`;
  t.diagnostic(peaks);
  assert.ok(growth < 64 && live < 200 && offline < 350, peaks);
  for (const reference of ['Redis 8', 'Valkey'] as const) {
    await t.test(reference, async (inner) => {
      const theirs = await load(inner, reference, at(reference === 'Valkey' ? 'saved' : 'live'));
      assert.equal(await call(theirs, 'DBSIZE'), 1_000_000);
      const digest = await call(theirs, 'DEBUG', 'DIGEST');
      await theirs.ask('FLUSHALL');
      await fillMillion(theirs);
      assert.equal(digest, await call(theirs, 'DEBUG', 'DIGEST'));
    });
  }
});
