/**
 * `paxosctl import --from` with a real Redis. PAXOSKV_TEST_REDIS selects another Redis release, and
 * PAXOSKV_TEST_SEED another load.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { pipeline } from 'node:stream';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import type { ClientEndpoint } from '../../node/ctl/client/client-endpoint.ts';
import { CONNECTION_OPTIONS, Connections } from '../../node/ctl/client/connections.ts';
import { type CommandFailure, Interrupted } from '../../node/lib/cli/failure.ts';
import { type Checkpoint, Copy } from '../../node/ctl/migration/copy.ts';
import { RedisSession } from '../../node/ctl/redis/redis-session.ts';
import { RetryingClient } from '../../node/ctl/client/retrying-client.ts';
import { CommandLine } from '../../node/lib/cli/command-line.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { SEED } from '../../node/lib/testing/seed.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { paxosctlAt, type Said, succeeded } from '../testing/paxosctl.ts';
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
import type { RespConnection } from '../testing/resp-connection.ts';

const NEEDS_REDIS = { skip: !existsSync(REDIS), timeout: 300_000 };

interface Following {
  readonly ended: Promise<Said>;
  signal(signal: NodeJS.Signals): void;
  says(pattern: RegExp): Promise<void>;
}

/** A proxy in front of Redis that can hold back connections. */
interface Gate {
  readonly port: number;
  /** Breaks all connections. Resolves when a new one waits. */
  shut(): Promise<unknown>;
  open(): void;
}

async function gateTo(t: TestContext, port: number): Promise<Gate> {
  const sockets: Socket[] = [];
  let opened = Promise.withResolvers<void>();
  opened.resolve();
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    void opened.promise.then(() => pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined));
  });
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    cut();
  });
  return {
    port: (server.address() as AddressInfo).port,
    shut() {
      opened = Promise.withResolvers();
      cut();
      return once(server, 'connection');
    },
    open: () => opened.resolve(),
  };
}

/** A proxy that answers the search commands in place of a module, with each of these replies in turn. */
async function withSearchReplies(t: TestContext, port: number, replies: string[]): Promise<number> {
  const server = createServer((socket) => {
    async function* otherRequests(requests: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      for await (const request of requests) {
        if (request.includes('\r\nFT.')) socket.write(`${replies.shift()?.replaceAll(' ', '\r\n')}\r\n`);
        else yield request;
      }
    }
    pipeline(socket, otherRequests, connect(port, '127.0.0.1'), socket, () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function dialectReply(dialect: number): string {
  return `*1 *2 +DEFAULT_DIALECT +${dialect}`;
}

class Migration {
  readonly cluster: RealCluster;
  readonly redis: RespConnection;
  readonly port: number;
  readonly #t: TestContext;

  static async start(t: TestContext, cluster: RealCluster, ...options: string[]): Promise<Migration> {
    const port = await startRedis(
      t,
      '--repl-diskless-sync-delay',
      '0',
      '--repl-backlog-size',
      '128mb',
      ...options,
    );
    return new Migration(t, cluster, await connectTo(t, port), port);
  }

  private constructor(t: TestContext, cluster: RealCluster, redis: RespConnection, port: number) {
    this.#t = t;
    this.cluster = cluster;
    this.redis = redis;
    this.port = port;
  }

  begin(...args: string[]): Following {
    return this.beginAt(this.port, ...args);
  }

  beginAt(port: number, ...args: string[]): Following {
    let child: ChildProcess | undefined;
    let said = '';
    const ended = paxosctlAt(
      this.cluster,
      this.cluster.indexes,
      ['import', '--from', `redis://127.0.0.1:${port}`, ...args],
      {
        onStart(started) {
          child = started;
          for (const stream of [started.stdout, started.stderr])
            stream.on('data', (text: string) => (said += text));
        },
      },
    );
    this.#t.after(() => void child?.kill('SIGKILL'));
    const says = async (pattern: RegExp): Promise<void> => {
      await eventually(
        () => `paxosctl says ${pattern}: ${said}`,
        () => pattern.test(said) || child?.exitCode !== null,
      );
      assert.match(said, pattern);
    };
    return { ended, says, signal: (signal) => void child?.kill(signal) };
  }

  async follow(...args: string[]): Promise<Following> {
    const following = this.begin(...args);
    await following.says(/following: lag/);
    return following;
  }

  /** paxosctl acknowledges what the cluster has stored. */
  async caughtUp({ ended }: Following): Promise<void> {
    assert.equal(await Promise.race([call(this.redis, 'WAIT', '1', '0'), ended]), 1);
  }

  /** Afterwards, Redis cannot resume replication from any earlier position. */
  async switchBehindBacklog(): Promise<void> {
    const replication = async (field: string): Promise<number> =>
      Number(new RegExp(`^${field}:(\\d+)`, 'm').exec((await call(this.redis, 'INFO')) as string)?.[1]);
    const offset = await replication('master_repl_offset');
    succeeded(await this.begin('--switch').ended);
    await this.redis.ask('CONFIG', 'SET', 'repl-backlog-size', '16384');
    await eventually('the backlog is trimmed', async () => {
      await this.redis.ask('PUBLISH', 'filler', 'x'.repeat(20_000));
      return (await replication('repl_backlog_first_byte_offset')) > offset + 1;
    });
  }
}

test(
  'a Redis under load is copied exactly, while the leader, the link and paxosctl are killed',
  NEEDS_REDIS,
  async (t) => {
    const cluster = await RealCluster.start(t, 3);
    const migration = await Migration.start(t, cluster);
    const { redis } = migration;
    let round = 0;
    const load = async (): Promise<void> => {
      round += 1;
      const counted = Array.from({ length: 500 }, (_, index) => [
        ['RPUSH', 'log', `${round}.${index}`],
        ['LMOVE', 'jobs', 'jobs', 'LEFT', 'RIGHT'],
      ]);
      await redis.pipeline([...(await randomLoad(1_000 * SEED + round, round % 3)), ...counted.flat()]);
    };
    await redis.pipeline([
      ...allEncodings(),
      ...snapshotExtras(),
      ['RPUSH', 'jobs', ...'abcdefg'.split('').map((job) => job.repeat(1_000))],
    ]);
    await load();
    const first = migration.begin();
    await first.says(/copying/);
    await load();
    await first.says(/following/);
    const leader = await cluster.leader();
    await load();
    await cluster.kill(leader);
    await load();
    await redis.ask('CLIENT', 'KILL', 'TYPE', 'replica');
    await load();
    await migration.caughtUp(first);
    await load();
    first.signal('SIGKILL');
    await redis.ask(
      'RESTORE',
      'restored',
      String(LATER_MS),
      (await call(redis, 'DUMP', 'stream')) as string,
      'ABSTTL',
    );

    const second = await migration.follow();
    await migration.caughtUp(second);
    await load();
    const writer = spawn(
      'redis-cli',
      ['-p', String(migration.port), '-r', '6000', '-i', '0.01', 'INCR', 'late'],
      { stdio: 'ignore' },
    );
    t.after(() => void writer.kill());
    const last = migration.begin('--switch');
    assert.match((await Promise.race([second.ended, last.ended])).error, /another paxosctl has taken over/);
    const late = async (): Promise<number> => Number(await call(redis, 'GET', 'late'));
    const enough = (await late()) + 150;
    await eventually('writes go on for longer than a switch takes', async () => (await late()) > enough);
    writer.kill();
    const { out } = succeeded(await last.ended);
    const keys = await assertSameContents(
      await connectTo(t, cluster.address(await cluster.leader()).redisPort),
      redis,
    );
    assert.match(out, new RegExp(`switched: the cluster has ${keys} keys`));
    assert.match((await call(redis, 'INFO', 'stats')) as string, /sync_full:1\r/);
  },
);

function checkpointAt(offset: number): Checkpoint {
  return {
    position: { replicationId: 'id', offset },
    translator: { selected: 0, held: { keys: false, fields: false } },
    database: 0,
  };
}

type Story = (t: TestContext, cluster: RealCluster, ours: RespConnection) => Promise<void>;

const STORIES: Readonly<Record<string, Story>> = {
  async 'an expiry time that passes while the copy lags removes only the keys that expired in Redis'(
    t,
    cluster,
    ours,
  ) {
    const migration = await Migration.start(t, cluster, '--repl-diskless-sync', 'no');
    const { redis } = migration;
    const following = await migration.follow();
    following.signal('SIGINT');
    assert.match(succeeded(await following.ended).out, /stopped: the cluster is not ready for clients/);
    const counters = ['extended', 'kept', 'ended'].flatMap((key) => [
      ['SET', key, '1', 'PX', '200'],
      ['INCR', key],
    ]);
    await redis.pipeline([
      ['MULTI'],
      ...counters,
      ['PEXPIREAT', 'extended', String(LATER_MS)],
      ['PERSIST', 'kept'],
      ['EXEC'],
    ]);
    await eventually('the expiry time has passed', async () => (await call(redis, 'GET', 'ended')) === null);
    succeeded(await migration.begin('--switch').ended);
    assert.deepEqual(await call(ours, 'MGET', 'extended', 'kept', 'ended'), ['2', '2', null]);
    await assertSameContents(ours, redis);
  },

  async 'a paxosctl takes over only between two writes of Redis, however large they are'(t) {
    const cluster = await RealCluster.start(t, 1, SMALL_REPLICAS);
    const ours = await connectTo(t, cluster.address(0).redisPort);
    const migration = await Migration.start(t, cluster);
    // More bytes than one transaction may have.
    const inParts =
      "for _ = 1, 17 do redis.call('INCR', 'count') redis.call('SET', 'filler', string.rep('x', 1e6)) end";
    const options = ['--timeout', '30s', '--split-transactions'];
    let following = await migration.follow(...options);
    for (let round = 0; round < 2; round += 1) {
      const next = migration.begin(...options);
      const ended = Promise.race([following.ended, next.ended]);
      // Each write waits for its acknowledgement, so that a slow cluster cannot fall behind the backlog.
      do await migration.redis.ask('EVAL', inParts, '0');
      while (typeof (await Promise.race([ended, call(migration.redis, 'WAIT', '1', '0')])) === 'number');
      assert.match((await ended).error, /another paxosctl has taken over/);
      following = next;
    }
    succeeded(await migration.begin('--switch', ...options).ended);
    await assertSameContents(ours, migration.redis);
  },

  async 'a script of the source with more commands than a batch becomes one transaction'(t, cluster, ours) {
    const migration = await Migration.start(t, cluster);
    const following = await migration.follow();
    const script =
      "redis.call('SET', 'first', 1) for i = 1, 5000 do redis.call('RPUSH', 'jobs', i) end redis.call('SET', 'last', 1)";
    await migration.redis.ask('EVAL', script, '0');
    await migration.caughtUp(following);
    assert.equal(await call(ours, 'LLEN', 'jobs'), 5_000);
    const listing = await fetch(`http://127.0.0.1:${cluster.address(0).httpPort}/v1/kv`);
    const { items } = (await listing.json()) as { items: { key: string; revision: number }[] };
    const [first, last] = ['first', 'last'].map((name) => items.find(({ key }) => key === name)?.revision);
    assert.ok(first !== undefined && first === last, `revisions ${first} and ${last}`);
  },

  async 'a transaction that is too large stops the copy before it, and --split-transactions continues'(t) {
    const cluster = await RealCluster.start(t, 1, SMALL_REPLICAS);
    const ours = await connectTo(t, cluster.address(0).redisPort);
    const migration = await Migration.start(t, cluster);
    const following = await migration.follow();
    await migration.redis.pipeline([
      ['SET', 'before', '1'],
      ['EVAL', "for _ = 1, 270000 do redis.call('INCR', 'count') end", '0'],
      ['SET', 'after', '1'],
    ]);
    const { code, error } = await following.ended;
    assert.equal(code, 1);
    assert.match(
      error,
      /270000 commands, beginning with INCR "count", .*none of it was applied.*\n.*--split-transactions/,
    );
    assert.deepEqual(await call(ours, 'MGET', 'before', 'count', 'after'), ['1', null, null]);
    const continued = succeeded(await migration.begin('--switch', '--split-transactions').ended);
    assert.match(continued.error, /warning: a transaction of 270000 commands is applied in several parts/);
    await assertSameContents(ours, migration.redis);
  },

  async 'a write that PaxosKV accepts from a client is followed, even if no transaction could hold it'(
    t,
    cluster,
    ours,
  ) {
    const migration = await Migration.start(t, cluster);
    const { redis } = migration;
    await redis.ask('EVAL', "for i = 1, 110000 do redis.call('ZADD', 'all', i, i) end", '0');
    await redis.ask('ZRANGESTORE', 'some', 'all', '0', '39999');
    const following = await migration.follow('--timeout', '1m');
    await redis.pipeline([
      ['INCR', 'count'],
      ['ZUNIONSTORE', 'union', '1', 'some'],
      ['ZUNIONSTORE', 'largest', '1', 'all'],
      ['ZPOPMIN', 'union', '20000'],
      ['INCR', 'count'],
    ]);
    await migration.caughtUp(following);
    assert.deepEqual(
      [
        await call(ours, 'ZCARD', 'union'),
        await call(ours, 'ZCARD', 'largest'),
        await call(ours, 'GET', 'count'),
      ],
      [20_000, 110_000, '2'],
    );
  },

  async 'a copy goes on when the reply to a large transaction is lost, and was too long to be kept'(
    t,
    cluster,
    ours,
  ) {
    class LosingFirstReplies extends RetryingClient {
      override async repeat<Result>(
        attempt: (place: ClientEndpoint) => Promise<Result | CommandFailure>,
      ): Promise<Result> {
        await super.repeat(attempt);
        return await super.repeat(attempt);
      }
    }
    const endpoints = `--endpoints=127.0.0.1:${cluster.address(0).adminPort}`;
    const connections = new Connections(new CommandLine(CONNECTION_OPTIONS, [endpoints]), {});
    const session = new RedisSession(connections, new LosingFirstReplies(connections, t.signal));
    const copy = new Copy(session, connections.timeoutMs, { splitsUnits: false, warn: assert.fail });
    t.after(() => copy.close());
    const longReply = [
      ['SETRANGE', 'text', '100000', 'x'],
      ['GET', 'text'],
    ];
    await copy.begin('all');
    await copy.add([...longReply, ['INCR', 'count']], checkpointAt(1));
    await copy.flush();
    assert.deepEqual([copy.stored, await call(ours, 'GET', 'count')], [checkpointAt(1), '1']);
    await copy.add([...longReply, ['INCR', 'text']], checkpointAt(2));
    await assert.rejects(copy.flush(), /INCR "text" cannot be copied/);
    assert.deepEqual(await copy.read(), checkpointAt(1));
  },

  async 'FAILOVER promotes a real replica and never paxosctl, and the copy continues'(t, cluster, ours) {
    const migration = await Migration.start(t, cluster, '--repl-ping-replica-period', '999');
    const { redis } = migration;
    const info = async (): Promise<string> => (await call(redis, 'INFO', 'replication')) as string;
    const following = await migration.follow();
    // First at offset 0, then after a write that paxosctl has acknowledged.
    for (const value of ['1', '2']) {
      assert.equal(await call(redis, 'FAILOVER', 'TIMEOUT', '300'), 'OK');
      await eventually('the failover has ended', async () => !(await info()).includes('waiting-for-sync'));
      assert.match(await info(), /role:master.*no-failover/s);
      await redis.ask('SET', 'a', value);
      await migration.caughtUp(following);
    }

    const port = await startRedis(t, '--replicaof', '127.0.0.1', String(migration.port));
    const replica = await connectTo(t, port);
    await eventually('the replica has the data', async () => (await call(replica, 'GET', 'a')) === '2');
    const pid = Number(/process_id:(\d+)/.exec((await call(replica, 'INFO')) as string)?.[1]);
    // So paxosctl catches up first.
    process.kill(pid, 'SIGSTOP');
    const switching = migration.begin('--switch');
    const hasBegun = switching.says(/waiting/).then(() => true);
    do await redis.ask('INCR', 'writes');
    while (!(await Promise.race([hasBegun, pause(10, false)])));
    await redis.pipeline([['INCR', 'writes'], ['FAILOVER']]);
    // Paused writes are not the silence that a switch waits for.
    await switching.says(/failover: .*FAILOVER ABORT/);
    process.kill(pid, 'SIGCONT');
    assert.match((await switching.ended).error, /is a replica, which may lack writes/);
    await eventually(
      'the replica is the master',
      async () => (await call(replica, 'SET', 'a', '3')) === 'OK',
    );
    succeeded(await migration.beginAt(port, '--switch').ended);
    assert.equal(await call(ours, 'GET', 'a'), '3');
  },

  async 'an idle paxosctl learns of a takeover after the switch, too'(t, cluster) {
    const migration = await Migration.start(t, cluster, '--repl-ping-replica-period', '999');
    const idle = await migration.follow();
    succeeded(await migration.begin('--switch').ended);
    await migration.redis.ask('CONFIG', 'SET', 'repl-ping-replica-period', '1');
    assert.match((await idle.ended).error, /another paxosctl has taken over/);
  },

  async 'a switch that is taken over ends well, though the paxosctl before completes it first'(
    t,
    cluster,
    ours,
  ) {
    const migration = await Migration.start(t, cluster);
    await migration.redis.ask('SET', 'a', '1', 'PXAT', String(LATER_MS));
    await migration.follow();
    const endpoints = `--endpoints=127.0.0.1:${cluster.address(0).adminPort}`;
    const connections = new Connections(new CommandLine(CONNECTION_OPTIONS, [endpoints]), {});
    const session = new RedisSession(connections, new RetryingClient(connections, t.signal));
    const copy = new Copy(session, connections.timeoutMs, { splitsUnits: false, warn: assert.fail });
    t.after(() => copy.close());
    await assert.rejects(copy.finish(await copy.takeOver(), [0], AbortSignal.abort()), Interrupted);

    const begun = await copy.read();
    assert.equal(begun?.isSwitching, true);
    // Simulate the last step of the other paxosctl.
    assert.equal(await call(ours, 'DEL', 'paxosctl-import:state'), 1);
    await copy.finish(begun, [0], t.signal);
    await assertSameContents(ours, migration.redis);
  },

  async 'a paxosctl that starts while another one switches does not advise FLUSHALL'(t, cluster) {
    const migration = await Migration.start(t, cluster);
    await migration.follow();
    const gate = await gateTo(t, migration.port);
    const arrived = gate.shut();
    const late = migration.beginAt(gate.port, '--timeout', '5m');
    // By then, paxosctl has read the position of the copy.
    await Promise.race([arrived, late.ended]);
    await migration.switchBehindBacklog();
    gate.open();
    assert.equal((await late.ended).error, 'paxosctl: the cluster holds no unfinished copy of a Redis\n');
  },

  async 'a paxosctl that reaches its Redis again after the switch does not advise FLUSHALL'(t, cluster) {
    const migration = await Migration.start(t, cluster);
    const gate = await gateTo(t, migration.port);
    const cutOff = migration.beginAt(gate.port);
    await cutOff.says(/following: lag/);
    await Promise.race([gate.shut(), cutOff.ended]);
    await migration.switchBehindBacklog();
    gate.open();
    const { error } = await cutOff.ended;
    assert.doesNotMatch(error, /FLUSHALL/);
    assert.match(error, /another paxosctl has taken over/);
  },

  async 'a copy that its Redis can not continue is left alone, and --keep ends it'(t, cluster, ours) {
    const migration = await Migration.start(t, cluster);
    await migration.redis.ask('SET', 'a', '1', 'PXAT', String(LATER_MS));
    const following = await migration.follow();
    const overflow = Array.from({ length: 5 }, () => ['SET', 'b', 'x'.repeat(100_000)]);
    await migration.redis.ask('CONFIG', 'SET', 'repl-backlog-size', '16384');
    await migration.redis.pipeline([['MULTI'], ['CLIENT', 'KILL', 'TYPE', 'replica'], ...overflow, ['EXEC']]);
    assert.match((await following.ended).error, /does not have the writes that the copy lacks.*\n.*--keep/);
    assert.match(succeeded(await paxosctlAt(cluster, [0], ['import', '--keep'])).out, /has 1 key\b/);
    assert.equal(await call(ours, 'PEXPIRETIME', 'a'), LATER_MS);
  },

  async 'one of several databases is followed, and a write over a limit ends the copy for good'(
    t,
    cluster,
    ours,
  ) {
    const migration = await Migration.start(t, cluster);
    const { redis } = migration;
    await redis.pipeline([
      ['SET', 'zero', '0'],
      ['SELECT', '2'],
      ['SET', 'flushed', '2'],
    ]);
    assert.match((await migration.begin('--to-database', '0').ended).error, /keys in database 2/);
    const following = await migration.follow('--database', '2');
    await redis.pipeline([
      ['FLUSHDB'],
      ['MSET', 'two', '2', 'moved', '2'],
      ['MOVE', 'moved', '0'],
      ['SELECT', '0'],
      ['FLUSHDB'],
      ['INCR', 'two'],
    ]);
    await migration.caughtUp(following);
    assert.deepEqual(await call(ours, 'MGET', 'zero', 'flushed', 'moved', 'two'), [null, null, null, '2']);
    await redis.pipeline([
      ['SELECT', '2'],
      ['BITFIELD', 'huge', 'SET', 'u8', '4294967295', '1'],
    ]);
    assert.match((await following.ended).error, /BITFIELD "huge" cannot be copied: ERR bit offset/);
    assert.match((await migration.begin('--database', '2', '--switch').ended).error, /BITFIELD "huge"/);
  },

  async 'a transaction in which a write fails is rolled back, and the copy can continue before it'(
    t,
    cluster,
    ours,
  ) {
    const migration = await Migration.start(t, cluster);
    const following = await migration.follow();
    // The cluster admits a transaction that names the state of the copy.
    const asImporter = (...words: string[]) =>
      ours.pipeline([['MULTI'], ['EXISTS', 'paxosctl-import:state'], words, ['EXEC']]);
    await asImporter('SET', 'list', 'in the way');
    await migration.redis.pipeline([
      ['INCR', 'earlier'],
      ['MULTI'],
      ['INCR', 'first'],
      ['RPUSH', 'list', 'a'],
      ['INCR', 'last'],
      ['EXEC'],
      ['INCR', 'later'],
    ]);
    const stopsBeforeIt = async ({ ended }: Following): Promise<void> => {
      const { code, error } = await ended;
      assert.equal(code, 1);
      assert.match(error, /RPUSH "list" cannot be copied: WRONGTYPE.*\n.*stopped before/);
      assert.deepEqual(await call(ours, 'MGET', 'earlier', 'first', 'last', 'later'), [
        '1',
        null,
        null,
        null,
      ]);
    };
    await stopsBeforeIt(following);
    // Only the size of a transaction is a reason to split it.
    await stopsBeforeIt(migration.begin('--switch', '--split-transactions'));
    await asImporter('DEL', 'list');
    succeeded(await migration.begin('--switch').ended);
    await assertSameContents(ours, migration.redis);
  },

  async 'a cluster that is emptied during a copy stays empty, and a value over the limit is named'(t) {
    const cluster = await RealCluster.start(t, 1, SMALL_REPLICAS);
    const ours = await connectTo(t, cluster.address(0).redisPort);
    const migration = await Migration.start(t, cluster);
    const first = await migration.follow();
    await ours.ask('FLUSHALL');
    await migration.redis.ask('SET', 'a', '1');
    assert.match((await first.ended).error, /has deleted paxosctl-import:state/);
    assert.equal(await call(ours, 'DBSIZE'), 0);
    const second = await migration.follow();
    await migration.redis.ask('SET', 'huge', 'x'.repeat(17_000_000));
    assert.match((await second.ended).error, /SET "huge" cannot be copied/);
    assert.match(succeeded(await paxosctlAt(cluster, [0], ['import', '--keep'])).out, /has 1 key\b/);
  },

  async 'the silence of a master that has become a replica does not end the copy'(t, cluster) {
    const migration = await Migration.start(t, cluster, '--repl-diskless-sync-delay', '999');
    const { redis } = migration;
    const switching = migration.begin('--switch');
    await eventually('paxosctl waits for its snapshot', async () =>
      ((await call(redis, 'INFO', 'replication')) as string).includes('wait_bgsave'),
    );
    // Redis receives no writes from its new master.
    await redis.ask(
      'REPLICAOF',
      '127.0.0.1',
      String(await startRedis(t, '--rename-command', 'PSYNC', '', '--rename-command', 'SYNC', '')),
    );
    await redis.ask('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
    assert.match((await switching.ended).error, /is a replica, which may lack writes/);
  },

  async 'a source without PSYNC and a cluster with keys are refused, and work with --once'(t, cluster, ours) {
    const migration = await Migration.start(t, cluster, '--rename-command', 'PSYNC', '');
    await migration.redis.pipeline([...allEncodings(), ...snapshotExtras(), ...(await randomLoad(SEED, 0))]);
    assert.match((await migration.begin().ended).error, /does not accept replicas.*\n.*--once/);
    await ours.ask('SET', 'list', 'old');
    assert.match((await migration.begin().ended).error, /has 1 key, and must be empty.*\n.*--once/);
    assert.match(
      succeeded(await migration.begin('--once', '--existing=replace').ended).error,
      /concurrent writes may be missed/,
    );
    await assertSameContents(ours, migration.redis);
  },

  async 'a node of a Redis Cluster is copied only with --once'(t, cluster, ours) {
    const migration = await Migration.start(
      t,
      cluster,
      '--cluster-enabled',
      'yes',
      '--cluster-port',
      String(await freePort()),
    );
    await migration.redis.ask('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    assert.match((await migration.begin().ended).error, /node of a Redis Cluster.*\n.*--once/);
    await eventually('the node serves', async () => (await call(migration.redis, 'SET', 'a', '1')) === 'OK');
    assert.match(succeeded(await migration.begin('--once').ended).error, /copy the other masters/);
    assert.equal(await call(ours, 'GET', 'a'), '1');
  },

  async 'TLS, a user and a password work, and no message shows the password'(t, cluster, ours) {
    if (withoutOpenssl !== false) return t.skip(withoutOpenssl);
    const authority = new Authority(t);
    const { certificate, key } = authority.issue();
    const port = String(await freePort());
    const { redis } = await Migration.start(
      t,
      cluster,
      '--tls-port',
      port,
      '--tls-cert-file',
      certificate,
      '--tls-key-file',
      key,
      '--tls-ca-cert-file',
      authority.file,
    );
    await redis.pipeline([
      ['SELECT', '1'],
      ['SET', 'a', '1'],
      ['ACL', 'SETUSER', 'mover', 'on', '>hush@/', '+psync', '+replconf', '+info'],
    ]);
    const files = ['--from-ca-file', authority.file, '--from-cert-file', certificate, '--from-key-file', key];
    const run = async (login: string, ...args: string[]): Promise<Said> => {
      const said = await paxosctlAt(
        cluster,
        [0],
        ['import', '--from', `rediss://${login}@127.0.0.1:${port}/1`, ...args],
      );
      assert.doesNotMatch(said.out + said.error, /hush/);
      return said;
    };
    assert.match((await run('mover:hush')).error, /certificate.*\n.*--from-ca-file/);
    assert.match((await run('mover:hush', ...files)).error, /refused the login: WRONGPASS/);
    assert.match((await run('mover:hush@/', ...files)).error, /percent-encoded/);
    assert.match((await run('mover', '--from', `redis://:hush@127.0.0.1:${port}`)).error, /only once/);
    succeeded(await run('mover:hush%40%2F', ...files, '--switch'));
    assert.equal(await call(ours, 'GET', 'a'), '1');
    const passwordFile = path.join(authority.directory, 'password');
    writeFileSync(passwordFile, 'hush@/\r\n');
    assert.match(
      succeeded(
        await run('mover', ...files, '--from-password-file', passwordFile, '--once', '--existing=replace'),
      ).out,
      /1 replaced/,
    );
  },

  async 'indexes that could not be read at first are copied before the switch'(t, cluster, ours) {
    const migration = await Migration.start(t, cluster);
    const info = '*2 +attributes *1 *6 +identifier +name +attribute +name +type +TAG';
    const port = await withSearchReplies(t, migration.port, ['-NOPERM', '*1 +users', info, dialectReply(1)]);
    const { error } = succeeded(await migration.beginAt(port, '--switch').ended);
    assert.match(error, /search indexes are not copied: NOPERM/);
    assert.equal(await ours.ask('FT.DROPINDEX', 'users'), '+OK\r\n');
  },

  async 'the switch sets the latest dialect, and leaves out an index only if that is allowed'(
    t,
    cluster,
    ours,
  ) {
    const migration = await Migration.start(t, cluster);
    const info = '*2 +attributes *1 *6 +identifier +größe +attribute +größe +type +UNKNOWN';
    const run = async (...args: string[]): Promise<Said> => {
      const replies = [2, 3].flatMap((dialect) => ['*1 +maße', info, dialectReply(dialect)]);
      return await migration.beginAt(await withSearchReplies(t, migration.port, replies), ...args).ended;
    };
    const stopped = await run('--switch');
    assert.match(stopped.error, /the switch has not begun.*"maße" is not copied: .*'größe'/);
    assert.doesNotMatch(stopped.out, /switched/);
    assert.match((await paxosctlAt(cluster, [0], ['import', '--keep'])).error, /lacks a search index/);
    const { out } = succeeded(await run('--switch', '--allow-incomplete-search'));
    assert.match(out, /switched: the cluster has 0 keys, but lacks a search index/);
    assert.match((await ours.ask('FT.CONFIG', 'GET', '*')) ?? '', /\r\n3\r\n$/);
    assert.match((await run('--once')).error, /search is incomplete/);
    assert.match((await ours.ask('FT.CONFIG', 'GET', '*')) ?? '', /\r\n2\r\n$/);
    await ours.ask('FT.CONFIG', 'SET', 'DEFAULT_DIALECT', '1');
  },
};

// The time limit applies to each story, however many there are.
test('copies of a Redis', { ...NEEDS_REDIS, timeout: Infinity }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const ours = await connectTo(t, cluster.address(0).redisPort);
  for (const [name, story] of Object.entries(STORIES)) {
    await ours.pipeline([['FLUSHALL'], ['FUNCTION', 'FLUSH']]);
    await t.test(name, NEEDS_REDIS, (context) => story(context, cluster, ours));
  }
});
