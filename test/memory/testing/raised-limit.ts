/** Replicas whose limit is raised while they run. They keep the JavaScript heap with which they have started. */
import assert from 'node:assert/strict';
import { poll } from '../../testing/poll.ts';
import { askOnce } from '../../testing/resp-connection.ts';
import { RUNAWAYS } from './all-shares.ts';
import type { LimitedCluster, LimitedReplica } from './limited-cluster.ts';
import { agreesOn, raise } from './resizes.ts';

/** Only a failing run reaches this timeout. */
const WAIT_MS_MAX = 180_000;

const INDEX = 'FT.CREATE notes PREFIX 1 note: SCHEMA tag TAG text TEXT SORTABLE n NUMERIC'.split(' ');
/** The first line makes it fail at the quota. */
const SMALL_KEYS = `#!lua
local round = redis.call('INCR', 'rounds')
for i = 1, 3000 do redis.call('SET', 'key:' .. round .. ':' .. i, 1, 'EX', 86400) end
for i = 1, 50 do
  local id = round .. ':' .. i
  redis.call('HSET', 'note:' .. id, 'tag', id, 'text', 'word' .. i, 'n', i)
  redis.call('HSET', 'hash:' .. id, 'a', 1)
  redis.call('HEXPIRE', 'hash:' .. id, 86400, 'FIELDS', 1, 'a')
  redis.call('RPUSH', 'list:' .. id, 1)
  redis.call('SADD', 'set:' .. id, 1)
  redis.call('ZADD', 'sorted:' .. id, 1, 1)
  redis.call('JSON.SET', 'json:' .. id, '$', '{"a":[1]}')
  redis.call('BF.ADD', 'bloom:' .. id, 1)
  redis.call('XADD', 'stream:' .. id, '*', 'a', 1)
  redis.call('XGROUP', 'CREATE', 'stream:' .. id, 'group', 0)
  redis.call('XREADGROUP', 'GROUP', 'group', 'worker', 'STREAMS', 'stream:' .. id, '>')
end`;
const LONG_READS = [
  ['FT.SEARCH', 'notes', '*', 'SORTBY', 'text', 'LIMIT', '0', '10000', 'NOCONTENT'],
  ['FT.AGGREGATE', 'notes', '*', 'LOAD', '1', '@tag', 'GROUPBY', '1', '@tag', 'LIMIT', '0', '1'],
  ['EVAL_RO', "return #redis.call('KEYS', '*')", '0'],
];

export class RaisedLimit {
  readonly #cluster: LimitedCluster;

  constructor(cluster: LimitedCluster) {
    this.#cluster = cluster;
  }

  /** The cluster must have started with 256 MiB. */
  async raiseWhenFull(limit: 512 | 2048): Promise<void> {
    await agreesOn(this.#cluster, 256);
    assert.equal(await this.#ask(0, ...INDEX), '+OK\r\n');
    await this.fill();
    await raise(this.#cluster, limit);
    assert.equal(await this.#ask(0, 'SET', 'after', 'the resize'), '+OK\r\n');
  }

  /** Adds small keys of every type until the quota refuses them. */
  async fill(): Promise<void> {
    let reply: string;
    do reply = await this.#ask(0, 'EVAL', SMALL_KEYS, '0');
    while (!reply.startsWith('-'));
    assert.match(reply, /^-OOM /);
    assert.doesNotMatch(reply, /low on memory/, 'the memory has run out below the quota');
  }

  /** Runs requests that take all the memory that they may, during snapshots. */
  async exhaustRequests(): Promise<void> {
    for (const script of RUNAWAYS.slice(0, 3)) {
      for (const index of this.#cluster.replicas.keys()) await this.#ask(index, 'BGSAVE');
      assert.match(await this.#ask(0, 'EVAL', script, '0'), /^-ERR .*budget of \d+ bytes/, script);
    }
    for (const index of this.#cluster.replicas.keys())
      for (const request of LONG_READS)
        assert.match(await this.#ask(index, ...request), /^([*:]|-ERR .*budget)/, request[0]);
  }

  /** Restarts a replica, which then has the heap of its present limit, and makes it the leader. */
  async restartAsLeader(index: number): Promise<void> {
    const { replicas } = this.#cluster;
    const replica = replicas[index] as LimitedReplica;
    await replica.child.kill();
    this.#cluster.restart(index);
    const leads = async (): Promise<boolean> => {
      this.#cluster.assertAlive();
      const status = (await admin(replica, '/v1/status')) as { id?: string; role?: string } | undefined;
      if (status?.role !== 'follower') return status?.role === 'leader';
      for (const each of replicas) await admin(each, '/v1/transfer', { to: status.id });
      return false;
    };
    await poll('the restarted replica leads', leads, WAIT_MS_MAX);
  }

  /** Repeats the request after an election, which a long script can cause on a busy machine. */
  #ask(index: number, ...words: string[]): Promise<string> {
    const { addresses } = this.#cluster.replicas[index] as LimitedReplica;
    const answer = async (): Promise<string | false> => {
      this.#cluster.assertAlive();
      const reply = await askOnce(addresses.redisPort, ...words);
      assert.notEqual(reply, '', `the connection was closed during ${words[0]}`);
      return !/^-(CLUSTERDOWN|UNKNOWNOUTCOME|BUSY )/.test(reply) && reply;
    };
    return poll(`${words[0]} is answered`, answer, WAIT_MS_MAX);
  }
}

/** Returns undefined while the replica does not listen. */
function admin({ addresses }: LimitedReplica, url: string, body?: object): Promise<unknown> {
  const request = body && {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  };
  return fetch(`http://${addresses.host}:${addresses.adminPort}${url}`, request).then(
    (response) => response.json(),
    () => undefined,
  );
}
