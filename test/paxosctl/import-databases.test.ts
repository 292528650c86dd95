/** `paxosctl import` and `export` with numbered databases, against a real Redis. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, type RunOptions, type Said, succeeded } from '../testing/paxosctl.ts';
import { withoutMarks } from '../testing/exported-lines.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { assertSameContents, call, connectTo, LATER_MS } from '../testing/redis-contents.ts';
import type { RespConnection } from '../testing/resp-connection.ts';

const STATE_KEY = 'paxosctl-import:state';

/** The same names have different values and types in different databases. */
const CONTENTS = `SET same zero; RPUSH list a b; SET dated 0 PXAT ${LATER_MS};
  SELECT 1; SET same one; SADD list a; HSET hash f 1; PEXPIREAT hash ${LATER_MS};
  SELECT 15; ZADD same 1 m; RPUSH list c; XADD stream 1-1 f v; XGROUP CREATE stream g 0; SELECT 0`;

function commandsOf(text: string): string[][] {
  return text.split(';').map((command) => command.trim().split(' '));
}

interface Following {
  readonly ended: Promise<Said>;
  kill(): void;
}

class Servers {
  readonly ours: RespConnection;
  readonly redis: RespConnection;
  readonly port: number;
  readonly directory: string;
  readonly #t: TestContext;
  readonly #cluster: RealCluster;

  static async start(t: TestContext, cluster: RealCluster): Promise<Servers> {
    const directory = temporaryDirectory(t, 'databases');
    const port = await startRedis(
      t,
      '--repl-diskless-sync-delay',
      '0',
      '--databases',
      '32',
      '--dir',
      directory,
    );
    const ours = await connectTo(t, cluster.address(0).redisPort);
    await ours.pipeline(commandsOf('FLUSHALL; CONFIG SET databases 16'));
    const redis = await connectTo(t, port);
    await redis.pipeline(commandsOf(CONTENTS));
    return new Servers(t, cluster, { ours, redis, port, directory });
  }

  private constructor(
    t: TestContext,
    cluster: RealCluster,
    parts: Pick<Servers, 'ours' | 'redis' | 'port' | 'directory'>,
  ) {
    this.#t = t;
    this.#cluster = cluster;
    this.ours = parts.ours;
    this.redis = parts.redis;
    this.port = parts.port;
    this.directory = parts.directory;
  }

  get url(): string {
    return `redis://127.0.0.1:${this.port}`;
  }

  async run(args: readonly string[], options: RunOptions = {}): Promise<Said> {
    return await paxosctlAt(this.#cluster, [0], args, options);
  }

  async follow(...args: string[]): Promise<Following> {
    let child: ChildProcess | undefined;
    let said = '';
    const ended = this.run(['import', '--from', this.url, ...args], {
      onStart(started) {
        child = started;
        for (const stream of [started.stdout, started.stderr])
          stream.on('data', (text: string) => (said += text));
      },
    });
    const kill = (): void => void child?.kill('SIGKILL');
    this.#t.after(kill);
    await eventually('paxosctl follows', () => said.includes('following') || child?.exitCode !== null);
    assert.match(said, /following/);
    return { ended, kill };
  }

  /** Writes to Redis, and waits until the cluster has stored that. */
  async write({ ended }: Following, text: string): Promise<void> {
    await this.redis.pipeline(commandsOf(text));
    assert.equal(await Promise.race([call(this.redis, 'WAIT', '1', '0'), ended]), 1);
  }

  file(content: string): string {
    const file = path.join(this.directory, 'input');
    writeFileSync(file, content);
    return file;
  }

  /** Returns the keys of the cluster, each after the number of its database. */
  async keys(): Promise<string[]> {
    const keys: string[] = [];
    for (let database = 0; database < 16; database += 1) {
      await this.ours.ask('SELECT', String(database));
      for (const key of (await call(this.ours, 'KEYS', '*')) as string[]) keys.push(`${database} ${key}`);
    }
    await this.ours.ask('SELECT', '0');
    return keys.toSorted();
  }

  async assertSame(count = 16): Promise<void> {
    for (let database = count - 1; database >= 0; database -= 1) await this.assertCopied(database, database);
  }

  async assertCopied(source: number, target: number): Promise<void> {
    assert.equal(await call(this.redis, 'SELECT', String(source)), 'OK');
    assert.equal(await call(this.ours, 'SELECT', String(target)), 'OK');
    await assertSameContents(this.ours, this.redis);
  }
}

const STORIES: Readonly<Record<string, (servers: Servers) => Promise<void>>> = {
  async 'all databases are followed through moves, swaps and flushes, and a killed paxosctl continues'(
    servers,
  ) {
    const first = await servers.follow();
    await servers.write(first, 'FLUSHALL; ' + CONTENTS);
    await servers.write(
      first,
      `MOVE dated 2; COPY list copied DB 3; SWAPDB 0 1; INCR count; SELECT 20; FLUSHDB; SELECT 4; SET gone 1;
       MULTI; FLUSHDB; INCR count; SELECT 15; LPOP list; SWAPDB 6 0; SELECT 0; INCR count; FLUSHDB;
       SELECT 7; INCR count; EXEC`,
    );
    const states = (await servers.keys()).filter((key) => key.endsWith(STATE_KEY));
    assert.deepEqual(states, [`0 ${STATE_KEY}`]);
    // Redis sends no new SELECT for these writes.
    const increments = Array.from({ length: 2_500 }, () => ['INCR', 'count']);
    await servers.redis.pipeline(increments);
    first.kill();
    await servers.redis.pipeline(increments);
    const from = ['import', '--from', servers.url, '--switch'];
    assert.match((await servers.run([...from, '--database', '0'])).error, /holds a copy of all databases/);
    assert.match(succeeded(await servers.run(from)).out, /switched: the cluster has 12 keys/);
    await servers.assertSame();
  },

  async 'a database that the cluster lacks stops the copy until the cluster has it'(servers) {
    const { ours, redis, url } = servers;
    const lacking =
      /needs database 20, but the cluster has only databases 0 to 15.*\n.*CONFIG SET databases 21/;
    await redis.pipeline(commandsOf('SELECT 20; SET far 1; SAVE'));
    for (const args of [
      ['--from', url],
      ['--from', url, '--once'],
      [path.join(servers.directory, 'dump.rdb')],
      [servers.file('{"key":"a","value":"1"}\n{"db":20,"key":"a","value":"1"}\n')],
    ])
      assert.match((await servers.run(['import', ...args])).error, lacking);
    const commands = servers.file(`${'SET a 1\n'.repeat(1_500)}MOVE a 20\n`);
    assert.match((await servers.run(['import', commands])).error, lacking);
    assert.deepEqual(await servers.keys(), []);

    await redis.pipeline(commandsOf('FLUSHDB; SELECT 1'));
    const { ended } = await servers.follow();
    await redis.pipeline(commandsOf('INCR before; MULTI; INCR within; MOVE hash 20; EXEC'));
    assert.match((await ended).error, lacking);
    await ours.ask('SELECT', '1');
    assert.deepEqual(await call(ours, 'MGET', 'before', 'within'), ['1', null]);
    await ours.ask('CONFIG', 'SET', 'databases', '21');
    succeeded(await servers.run(['import', '--from', url, '--switch']));
    await servers.assertSame(21);
  },

  async 'one database is followed into another, beside keys that stay untouched'(servers) {
    await servers.ours.pipeline(commandsOf('SELECT 9; SET own 1; SELECT 0'));
    const from = ['import', '--from', servers.url];
    assert.match((await servers.run(from)).error, /database 9 has 1 key, and must be empty/);
    const following = await servers.follow('--database', '1', '--to-database', '5');
    await servers.write(following, `FLUSHALL; SET other 1; SELECT 1; SET new 1 PXAT ${LATER_MS}`);
    following.kill();
    assert.match((await servers.run(['import', '--keep'])).error, /no unfinished copy.*\n.*--to-database/);
    const { out } = succeeded(await servers.run(['import', '--keep', '--to-database', '5']));
    assert.match(out, /database 5 has 1 key\b/);
    assert.deepEqual(await servers.keys(), ['5 new', '9 own']);
    await servers.assertCopied(1, 5);
  },

  async 'a database that evicts is not followed, and an evicted part of a collection is noticed'(servers) {
    const { ours } = servers;
    await ours.ask('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'db0-maxmemory-policy', 'noeviction');
    try {
      const { error } = await servers.run(['import', '--from', servers.url]);
      assert.match(
        error,
        /database 15 of the cluster has the eviction policy allkeys-lru.*\n.*db15-maxmemory/,
      );
      assert.deepEqual(await servers.keys(), []);
      await ours.ask('CONFIG', 'SET', 'db1-maxmemory', '100kb');
      await servers.redis.pipeline([
        ['SELECT', '1'],
        ['RPUSH', 'long', ...Array.from({ length: 2_010 }, () => 'x'.repeat(200))],
      ]);
      const once = await servers.run([
        'import',
        '--from',
        `${servers.url}/1`,
        '--to-database',
        '1',
        '--once',
      ]);
      assert.match(once.error, /for database 1 cannot be imported: its temporary key was evicted/);
      assert.ok(!(await servers.keys()).includes('1 long'));
    } finally {
      await ours.pipeline(
        commandsOf('CONFIG SET maxmemory-policy noeviction db0-maxmemory-policy default db1-maxmemory 0'),
      );
    }
  },

  async 'a snapshot and a scan copy all databases once'(servers) {
    const once = ['import', '--from', servers.url, '--once'];
    assert.match(succeeded(await servers.run(once)).out, /^9 keys created, 0 replaced/);
    assert.match((await servers.run(once)).error, /--existing is required/);
    await servers.assertSame();
    await servers.ours.pipeline(commandsOf('SELECT 1; FLUSHDB'));
    await servers.redis.ask('ACL', 'SETUSER', 'default', '-psync');
    const scanned = succeeded(await servers.run([...once, '--existing=replace']));
    assert.match(scanned.error, /read one by one/);
    assert.match(scanned.out, /^3 keys created, 6 replaced/);
    await servers.assertSame();
  },

  async 'an export has all databases, and goes back into the cluster and into Redis'(servers) {
    const { ours, redis } = servers;
    await ours.pipeline(commandsOf(CONTENTS));
    const json = succeeded(await servers.run(['export']));
    assert.equal(json.error, 'exported 9 keys from databases 0, 1, 15\n');
    assert.match(json.out, /^\{"key":"same","value":"zero"\}$/m);
    const resp = succeeded(await servers.run(['export', '--format', 'resp'])).out;
    for (const input of [json.out, resp]) {
      await ours.ask('FLUSHALL');
      succeeded(await servers.run(['import'], { input }));
      await servers.assertSame();
    }
    await redis.ask('FLUSHALL');
    assert.equal(spawnSync('redis-cli', ['-p', String(servers.port), '--pipe'], { input: resp }).status, 0);
    await servers.assertSame();

    const one = succeeded(await servers.run(['export', '--db', '1', '--prefix', 's']));
    assert.equal(withoutMarks(one.out), '{"db":1,"key":"same","value":"one"}\n');
    assert.match((await servers.run(['export', '--db', '16'])).error, /has no database 16/);
    await ours.ask('FLUSHALL');
    succeeded(await servers.run(['import', '--database', '15', '--to-database', '2'], { input: json.out }));
    assert.deepEqual(await servers.keys(), ['2 list', '2 same', '2 stream']);
  },

  async 'SELECT in a file of commands lasts across batches, unless it is discarded'(servers) {
    const input = `SELECT 3\n${'INCR count\n'.repeat(1_500)}MULTI\nSELECT 4\nDISCARD\nMULTI\nINCR count\nSELECT 5\nEXEC\nSET a 1\nMOVE a 6`;
    succeeded(await servers.run(['import'], { input }));
    const into = ['import', '--to-database', '7'];
    succeeded(await servers.run(into, { input: 'SET b 1\nSELECT 0\nSET c 1' }));
    assert.match((await servers.run(into, { input: 'FLUSHALL' })).error, /line 1 .*affects other databases/);
    assert.deepEqual(await servers.keys(), ['3 count', '6 a', '7 b', '7 c']);
    await servers.ours.ask('SELECT', '3');
    assert.equal(await call(servers.ours, 'GET', 'count'), '1501');
  },
};

test('imports and exports of databases', { skip: !existsSync(REDIS), timeout: 300_000 }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  for (const [name, story] of Object.entries(STORIES))
    await t.test(name, async (context) => await story(await Servers.start(context, cluster)));
});
