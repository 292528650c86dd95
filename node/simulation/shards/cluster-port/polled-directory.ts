/**
 * What one replica knows about the other shards. It derives its map with the production code, from reports
 * that arrive late or not at all, and that may come from a lagging replica or from a useless target.
 */
import { shardOf, type ShardReport, type ShardView } from '../../../lib/admin-api/shards.ts';
import { containsSlot } from '../../../lib/sharding/ownership.ts';
import type { AssembledReplica } from '../../../src/replica/assemble.ts';
import type { ShardDirectory } from '../../../src/sharding/shard-directory.ts';
import { type Observation, shardsToPoll, shardViews } from '../../../src/sharding/shard-map.ts';
import { mergeReports, routingTag, shardReport } from '../../../src/sharding/shard-report.ts';
import type { Random } from '../../random.ts';
import type { Process } from '../../runtime/process.ts';
import type { Shards } from '../shards.ts';

/** With the longest of these, a whole split may pass between two reports. */
const POLL_GAP_MEANS_MS = [4, 15, 60];
const RESPONSE_MEAN_MS = 2;

export class PolledDirectory implements ShardDirectory {
  shards: readonly ShardView[] = [];
  readonly #replica: AssembledReplica;
  readonly #process: Process;
  readonly #random: Random;
  readonly #groups: Shards;
  readonly #pollGapMeanMs: number;
  /** It has an entry for each shard that is polled. */
  #observations = new Map<number, Observation>();
  readonly #listeners: (() => void)[] = [];
  #announced = '';

  constructor(replica: AssembledReplica, process: Process, random: Random, groups: Shards) {
    this.#replica = replica;
    this.#process = process;
    this.#random = random;
    this.#groups = groups;
    this.#pollGapMeanMs = random.pick(POLL_GAP_MEANS_MS);
    replica.replication.onOwnershipChange(() => this.#review());
    replica.clients.availability.onChange(() => this.#review());
    this.#review();
    this.#pollLater();
  }

  ownerOf(slot: number): ShardView | undefined {
    return this.shards.find(({ slots }) => containsSlot(slots, slot));
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  findScript(_sha1: string, done: (source: string | undefined) => void): void {
    done(undefined);
  }

  #review(): void {
    const own = reportOf(this.#replica);
    if (own === undefined) return;
    const known = this.#observations;
    this.#observations = new Map(
      shardsToPoll(own.replication, known).map(({ shard }) => [
        shard,
        known.get(shard) ?? { report: null, isReachable: false },
      ]),
    );
    this.shards = shardViews(own, this.#observations);
    const state = JSON.stringify(
      this.shards.map(({ slots, report }) => [slots, report && routingTag(report)]),
    );
    if (state === this.#announced) return;
    this.#announced = state;
    for (const listener of this.#listeners) listener();
  }

  #pollLater(): void {
    this.#process.after(this.#random.exponential(this.#pollGapMeanMs), () => {
      for (const shard of this.#observations.keys()) this.#poll(shard);
      this.#pollLater();
    });
  }

  #poll(shard: number): void {
    const machines = this.#groups.running
      .filter(({ status }) => shardOf(status) === shard)
      .flatMap((group) => group.machines);
    const machine = machines.length === 0 ? undefined : this.#random.pick(machines);
    const replica = machine?.process?.paused === false ? machine.replica : undefined;
    const report = replica && reportOf(replica);
    this.#process.after(this.#random.exponential(RESPONSE_MEAN_MS), () => this.#note(shard, report));
  }

  #note(shard: number, received: ShardReport | undefined): void {
    const known = this.#observations.get(shard);
    if (known === undefined) return;
    const isReachable = received !== undefined && shardOf(received.replication) === shard;
    const report = isReachable ? mergeReports(known.report, received) : known.report;
    this.#observations.set(shard, { report, isReachable });
    this.#review();
  }
}

function reportOf({ clients }: AssembledReplica): ShardReport | undefined {
  return shardReport(clients.status(), { hasQuorum: clients.availability.hasQuorum, loadBalancer: null });
}
