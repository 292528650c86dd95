/** One run of the memory test: fills a cluster, and then does everything that takes memory at once. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { poll } from '../../testing/poll.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import type { LimitedCluster, LimitedReplica } from './limited-cluster.ts';
import { Load } from './load.ts';
import { FILLER_BYTES, fillRequests, type Sizes, writers } from './workloads.ts';

const MIB = 1024 * 1024;
/** Only a failing run reaches this timeout. */
const PHASE_MS_MAX = 600_000;
const REQUESTS_PER_PIPELINE = 40;
const SNAPSHOT_PAUSE_MS = 1000;
/** More than the log that a replica retains behind a snapshot, and the segment at its end. */
const MISSED_BYTES = 140 * MIB;

interface Status {
  readonly role: string;
  readonly ready: boolean;
  readonly digest: { readonly slot: number; readonly value: string };
}

export class Trial {
  readonly #cluster: LimitedCluster;
  readonly #report: (text: string) => void;
  readonly #load: Load;

  constructor(cluster: LimitedCluster, report: (text: string) => void) {
    this.#cluster = cluster;
    this.#report = report;
    this.#load = new Load(cluster.replicas.map(({ addresses }) => addresses));
  }

  get outcomes(): ReadonlyMap<string, number> {
    return this.#load.outcomes;
  }

  /**
   * `loadMs` is how long the full cluster is kept under load, before and after the transfer of a snapshot.
   */
  async run(loadMs: number): Promise<void> {
    const sizes = await this.#agreedSizes();
    this.#report(`quota ${sizes.quotaBytes / MIB} MiB, one command ${sizes.commandBytes / MIB} MiB`);
    await this.#fill(sizes);
    this.#report('full');
    try {
      this.#load.start(writers(sizes));
      await this.#takeSnapshotsFor(loadMs);
      this.#report('survived the load with snapshots');
      await this.#installSnapshot();
      this.#report('a full replica has installed a snapshot');
      await this.#takeSnapshotsFor(loadMs);
    } finally {
      await this.#load.stop();
    }
    await this.#checkRecovery();
    this.#report('reads, deletes and writes work, and the replicas agree');
  }

  async #agreedSizes(): Promise<Sizes> {
    return await this.#until('the cluster has agreed on a quota', async () => {
      const statuses = await this.#statuses();
      if (!statuses.every((status) => status?.ready)) return undefined;
      const info = (await this.#ask(await this.#leader(), 'INFO', 'memory')) ?? '';
      const field = (name: string): number => Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(info)?.[1]);
      const quotaBytes = field('maxmemory');
      return quotaBytes > 0 && { quotaBytes, commandBytes: field('script_memory_budget') };
    });
  }

  /** Writes the hash, and then a list until the quota refuses it. */
  async #fill(sizes: Sizes): Promise<void> {
    const connection = await RespConnection.open((await this.#leader()).addresses.redisPort);
    const requests = fillRequests(sizes);
    for (let isFull = false; !isFull;) {
      const replies = await Promise.all(
        Array.from({ length: REQUESTS_PER_PIPELINE }, () => connection.ask(...requests.next().value)),
      );
      this.#cluster.assertAlive();
      assert.ok(!connection.isClosed, 'a replica has closed the connection that fills it');
      const refusal = replies.find((reply) => reply?.startsWith('-OOM'));
      assert.doesNotMatch(refusal ?? '', /low on memory/, 'the memory has run out below the quota');
      isFull = refusal !== undefined;
    }
    // The other data types compete for the space that this frees.
    await connection.ask('LTRIM', 'filler', String(Math.ceil(sizes.quotaBytes / 8 / FILLER_BYTES)), '-1');
    connection.close();
  }

  async #takeSnapshotsFor(ms: number): Promise<void> {
    const endMs = performance.now() + ms;
    const { replicas } = this.#cluster;
    await Promise.all(
      replicas.map(async (replica) => {
        while (performance.now() < endMs) {
          await this.#admin(replica, 'POST', '/v1/snapshot');
          await pause(SNAPSHOT_PAUSE_MS);
          this.#cluster.assertAlive();
        }
      }),
    );
  }

  /** Freezes a follower with all its data, until the others no longer have the entries that it lacks. */
  async #installSnapshot(): Promise<void> {
    const leader = await this.#leader();
    const { replicas } = this.#cluster;
    const frozen = replicas.find((replica) => replica !== leader) as LimitedReplica;
    const others = replicas.filter((replica) => replica !== frozen);
    this.#load.targets = others.map(({ addresses }) => addresses);
    this.#load.reconnect();
    const installs = (): number =>
      frozen.child.lines.filter((line) => line.includes('snapshot-installed')).length;
    const before = installs();
    frozen.child.signal('SIGSTOP');
    // Deletes are never refused, so they make the log grow whatever the data size is.
    const absent = Array.from({ length: 16 }, (_, index) => String(index).padEnd(MIB / 16, 'k'));
    const connection = await RespConnection.open(leader.addresses.redisPort);
    for (let bytes = 0; bytes < MISSED_BYTES; this.#cluster.assertAlive()) {
      assert.ok(!connection.isClosed, 'a replica has closed the connection of a client that deletes');
      const replies = await Promise.all(Array.from({ length: 8 }, () => connection.ask('DEL', ...absent)));
      bytes += MIB * replies.filter((reply) => reply === ':0\r\n').length;
    }
    connection.close();
    await Promise.all(others.map((replica) => this.#admin(replica, 'POST', '/v1/snapshot')));
    frozen.child.signal('SIGCONT');
    this.#load.targets = replicas.map(({ addresses }) => addresses);
    await this.#until('the follower has installed a snapshot', () => Promise.resolve(installs() > before));
    this.#load.reconnect();
  }

  async #checkRecovery(): Promise<void> {
    for (const replica of this.#cluster.replicas) {
      const answers = (pattern: RegExp, ...words: string[]) =>
        this.#until(`${words[0]} works`, async () =>
          pattern.test((await this.#ask(replica, ...words)) ?? ''),
        );
      await answers(/^:[1-9]/, 'HLEN', 'hash');
      await answers(/^:\d/, 'DEL', 'filler', 'copy', 'large', 'list');
      await answers(/^\+OK/, 'SET', 'after', 'the load');
    }
    await this.#until('all replicas have the same digest', async () => {
      const digests = (await this.#statuses()).map((status) => JSON.stringify(status?.digest));
      return digests[0] !== undefined && new Set(digests).size === 1;
    });
  }

  async #leader(): Promise<LimitedReplica> {
    return await this.#until('there is a leader', async () => {
      const index = (await this.#statuses()).findIndex((status) => status?.role === 'leader');
      return this.#cluster.replicas[index];
    });
  }

  async #statuses(): Promise<(Status | undefined)[]> {
    const ask = (replica: LimitedReplica) => this.#admin(replica, 'GET', '/v1/status');
    return (await Promise.all(this.#cluster.replicas.map(ask))) as (Status | undefined)[];
  }

  /** Returns undefined if the replica does not answer. `assertAlive` tells whether that is a failure. */
  async #admin({ addresses }: LimitedReplica, method: string, url: string): Promise<unknown> {
    return await fetch(`http://${addresses.host}:${addresses.adminPort}${url}`, { method }).then(
      (response) => response.json(),
      () => undefined,
    );
  }

  async #ask({ addresses }: LimitedReplica, ...words: string[]): Promise<string | undefined> {
    const connection = await RespConnection.open(addresses.redisPort);
    return await connection.ask(...words).finally(() => connection.close());
  }

  #until<Answer>(what: string, ask: () => Promise<Answer>): Promise<Exclude<Answer, undefined | false>> {
    const askIfAlive = (): Promise<Answer> => {
      this.#cluster.assertAlive();
      return ask();
    };
    return poll(what, askIfAlive, PHASE_MS_MAX);
  }
}
