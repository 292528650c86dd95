/** Clients that write keys in all hash slots, and use `SCAN`, `KEYS` and `FLUSHDB` at single shards. */
import { containsSlot } from '../../lib/sharding/ownership.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import type { Group } from '../groups/group.ts';
import { WaitingConnections } from '../groups/waiting-connections.ts';
import { isReply, resultOf } from '../groups/workload.ts';
import type { Random } from '../random.ts';
import { HASH_TAGS } from './hash-tags.ts';
import { KeyCensus } from './key-census.ts';
import { ShardConnection } from './shard-connection.ts';
import type { Shards } from './shards.ts';
import type { ShardWorld } from './world.ts';

const PAGE_GAP_MEAN_MS = 8;
const FLUSH_SHARE = 0.15;

export class ListingClients {
  branch = 0;
  readonly #census = new KeyCensus();
  readonly #connections = new WaitingConnections();
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  #keys = 0;
  #acknowledged = 0;
  /** The moment by which the first keys were written. Not even a forced recovery may lose those. */
  #prepared = 0;
  #isStopped = false;

  constructor(random: Random, world: ShardWorld, shards: Shards) {
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
  }

  /** Writes the first keys. Call it until it no longer returns a fault. */
  prepare(): string | undefined {
    this.#prepared = this.#census.moment();
    if (this.#keys === 0) for (const tag of [...HASH_TAGS, ...HASH_TAGS]) this.#write(tag);
    return this.#acknowledged === this.#keys ? undefined : 'Liveness: the first writes do not succeed';
  }

  stop(): void {
    this.#isStopped = true;
  }

  get fault(): string | undefined {
    return this.#connections.fault;
  }

  burst(group: Group): void {
    if (this.#isStopped) return;
    const random = this.#random;
    const flushes = this.#world.options.theme === 'flushes';
    this.#checkSize(group);
    for (const tag of HASH_TAGS) if (random.chance(flushes ? 0.5 : 0.05)) this.#write(tag);
    if (flushes && random.chance(FLUSH_SHARE)) this.#flush(group);
    if (random.chance(flushes ? 0.7 : 0.2)) this.#scan(group, '0', [], this.#census.moment());
  }

  beginBranch(): void {
    this.branch += 1;
    this.#census.forgetSince(this.#prepared);
  }

  /** Checks the keys of a shard whose replicas have caught up. Returns a fault while it holds hidden keys. */
  audit(group: Group): string | undefined {
    const connection = this.#connect(group);
    const [keys, size] = [call('KEYS', '*'), call('DBSIZE')].map(({ code, args }) =>
      connection?.replica.clients.readStale(code, args),
    );
    if (connection === undefined || !Array.isArray(keys)) return `Liveness: ${group.name} lists no keys`;
    checkOwned(connection, keys as string[]);
    this.#census.check(group.name, keys as string[], connection.slots, this.#census.moment());
    return size === keys.length ? undefined : `ForeignKeysAreHidden: ${group.name} has not swept all keys`;
  }

  #connect(group: Group): ShardConnection | undefined {
    const machine = this.#random.pick(group.machines);
    if (machine.replica === undefined) return undefined;
    const connection = new ShardConnection(group, machine, machine.replica, this);
    this.#connections.add(connection);
    return connection;
  }

  /** `DBSIZE` includes expired keys, so it is compared with the records instead of a listing. */
  #checkSize(group: Group): void {
    const connection = this.#connect(group);
    const { code, args } = call('DBSIZE');
    const size = connection?.replica.clients.readStale(code, args);
    if (connection === undefined || typeof size !== 'number') return;
    const { byKey, heap } = connection.replica.applier.store.databases.open(0).storage.records;
    const own = [...byKey.from('')].filter((id) => containsSlot(connection.slots, keySlot(heap.keyOf(id))));
    if (size !== own.length)
      throw new Violation(`ForeignKeysAreHidden: ${group.name} counts ${size} keys, but owns ${own.length}`);
  }

  #write(tag: string): void {
    const owner = this.#shards.ownerOf(keySlot(tag));
    if (owner === undefined) return;
    const key = `${tag}listed${(this.#keys += 1)}`;
    const acknowledge = this.#census.beginWrite(key);
    this.#connect(owner)?.send('write', call('SET', key, ''), (outcome) => {
      if (!isReply(outcome)) return;
      this.#acknowledged += 1;
      acknowledge();
    });
  }

  #flush(group: Group): void {
    const connection = this.#connect(group);
    if (connection === undefined) return;
    const end = this.#census.beginFlush();
    connection.send('write', call(this.#random.pick(['FLUSHDB', 'FLUSHALL'])), (outcome) => {
      this.#world.count(`flush ${resultOf(outcome)}`);
      if (isReply(outcome)) end(connection.slots);
      else if (outcome.kind === 'notDone') end(undefined);
    });
  }

  /** A scan must return the keys of the range that its shard has at the end. */
  #scan(group: Group, cursor: string, listed: readonly string[], begun: number): void {
    const { time, count } = this.#world;
    const connection = this.#isStopped ? undefined : this.#connect(group);
    const proceed = (next: string, keys: readonly string[]): void =>
      void time.schedule(this.#random.exponential(PAGE_GAP_MEAN_MS), () =>
        this.#scan(group, next, keys, begun),
      );
    connection?.send('read', call('SCAN', cursor, 'COUNT', '4'), (outcome) => {
      count(`scan ${resultOf(outcome)}`);
      if (!isReply(outcome)) return cursor === '0' ? undefined : proceed(cursor, listed);
      const [next, keys] = outcome as [string, string[]];
      checkOwned(connection, keys);
      if (next === '0') this.#census.check(group.name, [...listed, ...keys], connection.slots, begun);
      else proceed(next, [...listed, ...keys]);
    });
  }
}

function checkOwned({ group, slots }: ShardConnection, keys: readonly string[]): void {
  const foreign = keys.find((key) => !containsSlot(slots, keySlot(key)));
  if (foreign !== undefined) throw new Violation(`ForeignKeysAreHidden: ${group.name} lists ${foreign}`);
}
