/** The shards of one test. By default, seeds and replicators run in the test's process. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { nextSplit, withRanges } from '../../node/lib/sharding/layout.ts';
import { containsSlot, type ShardStart } from '../../node/lib/sharding/ownership.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { RealCluster } from './real-cluster.ts';
import { Site } from './standby.ts';
import { adminUrls, keyWithin, type SplitChoices, SteppedSplit, withHandoverDelay } from './stepped-split.ts';

export interface ShardChoices extends SplitChoices {
  /** The default is 2. With 0, sharding is not enabled. */
  readonly shards?: number;
  /** The number of replicas in each shard. The default is 1. */
  readonly replicas?: number;
}

export class ShardedCluster {
  /** By their numbers. The target of a split is added when it takes its range. */
  readonly shards: Site[];
  readonly #starts: ShardStart[] = [{ shard: 0, firstSlot: 0 }];
  readonly #t: TestContext;
  readonly #choices: SplitChoices;

  static async start(t: TestContext, choices: ShardChoices = {}): Promise<ShardedCluster> {
    const { shards = 2, replicas = 1 } = choices;
    const first = await RealCluster.start(t, replicas, withHandoverDelay(choices));
    const cluster = new ShardedCluster(t, first, choices);
    if (shards > 0) await cluster.growTo(shards);
    return cluster;
  }

  /** `first` is a cluster that has not been split. */
  constructor(t: TestContext, first: RealCluster, choices: SplitChoices = {}) {
    this.#t = t;
    this.#choices = choices;
    this.shards = [new Site(t, first, choices.access)];
  }

  shard(shard: number): Site {
    const site = this.shards[shard];
    assert(site !== undefined, `there is no shard ${shard}`);
    return site;
  }

  address(shard: number, replica = 0): Addresses {
    return this.shard(shard).cluster.address(replica);
  }

  /** Returns the number of the shard that owns a hash slot. */
  shardOf(slot: number): number {
    const owner = withRanges(this.#starts).find(({ slots }) => containsSlot(slots, slot));
    assert(owner !== undefined, `there is no hash slot ${slot}`);
    return owner.shard;
  }

  /** Returns a key that the shard owns now. It also serves as a hash tag. */
  keyIn(shard: number, prefix = 'key'): string {
    const owner = withRanges(this.#starts).find((each) => each.shard === shard);
    assert(owner !== undefined, `there is no shard ${shard}`);
    return keyWithin(owner.slots, prefix);
  }

  /** Does nothing if sharding is enabled. */
  async enable(): Promise<void> {
    const site = this.shard(0);
    const { ownership } = await site.replication();
    if (ownership !== null) return;
    const endpoints = adminUrls(site.cluster.addresses, this.#choices);
    assert.equal((await site.step({ step: 'enable', endpoints })).refusal, null);
  }

  /** Also waits until each shard knows all others. */
  async growTo(count: number): Promise<void> {
    await this.enable();
    while (this.shards.length < count) await (await this.beginSplit(count)).finish();
    for (const site of this.shards)
      await site.until(
        'it knows all shards',
        ({ ownership }) => ownership?.shards.length === this.shards.length,
      );
  }

  /** Opens the next split towards `count` shards, and starts its target, which then follows. */
  async beginSplit(count = 2 ** Math.ceil(Math.log2(this.shards.length + 1))): Promise<SteppedSplit> {
    const split = await this.seedSplit(count);
    split.follow();
    return split;
  }

  /** Like `beginSplit`, but the target does not follow yet. */
  async seedSplit(count: number): Promise<SteppedSplit> {
    await this.enable();
    const planned = nextSplit(this.#starts, count);
    assert(planned !== undefined, `the cluster already has ${count} shards`);
    return await SteppedSplit.open(this.#t, this.shard(planned.source), planned, this.#choices, (target) => {
      this.shards[planned.shard] = target;
      this.#starts[planned.shard] = planned;
    });
  }
}
