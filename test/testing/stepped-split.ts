/** A split between real clusters whose steps are logged only when the test asks for them. */
import assert from 'node:assert/strict';
import { setMaxListeners } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { CONNECTION_OPTIONS } from '../../node/ctl/client/connections.ts';
import { SEED } from '../../node/ctl/commands/seed.ts';
import { attempt } from '../../node/ctl/replication/attempt.ts';
import { ClusterLink } from '../../node/ctl/replication/cluster-link.ts';
import { FaultLog } from '../../node/ctl/replication/fault-log.ts';
import { Following } from '../../node/ctl/replication/following.ts';
import { ReplicationClient } from '../../node/ctl/replication/replication-client.ts';
import { seedStandby } from '../../node/ctl/seeding/seed-standby.ts';
import { SplitReplicator, type SplitReplicatorOptions } from '../../node/ctl/replication/split-replicator.ts';
import { isInProgress, type ReplicationStatus } from '../../node/lib/admin-api/replication.ts';
import { CommandLine } from '../../node/lib/cli/command-line.ts';
import { Output } from '../../node/lib/cli/output.ts';
import { scheduleInBackground } from '../../node/lib/logging/log-throttle.ts';
import { Logger } from '../../node/lib/logging/logger.ts';
import { containsSlot, type ShardStart, type SlotRange } from '../../node/lib/sharding/ownership.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { directoryArguments } from '../../node/local/paxosctl-arguments.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import {
  nextSplitStep,
  splittingStep,
  STALL_MS_MAX,
} from '../../node/src/replication/plan/next-split-step.ts';
import { paxosctl, succeeded } from './paxosctl.ts';
import { poll } from './poll.ts';
import { type ClusterChoices, RealCluster } from './real-cluster.ts';
import { Site } from './standby.ts';

/** A replicator gives up earlier, and says why. A target may need minutes to catch up with a busy source. */
const SPLIT_MS_MAX = 2 * STALL_MS_MAX;

export interface SplitChoices extends ClusterChoices {
  /** Runs `paxosctl seed` as a process, for a test whose load keeps its own process busy. */
  readonly spawnsSeed?: boolean;
  /** By default, the replicas leave a handover to the test for an hour. */
  readonly handoverDelayMs?: number;
}

export function withHandoverDelay(choices: SplitChoices): ClusterChoices {
  const { handoverDelayMs = 3_600_000, environment } = choices;
  return { ...choices, environment: { PAXOSKV_HANDOVER_DELAY: `${handoverDelayMs}ms`, ...environment } };
}

export class SteppedSplit {
  readonly source: Site;
  readonly target: Site;
  readonly number: number;
  /** The hash slots that move. */
  readonly slots: SlotRange;
  readonly #seeded: ReplicationStatus;
  readonly #onTaken: (target: Site) => void;
  readonly #ended = new AbortController();
  readonly #parts: SplitReplicatorOptions;
  readonly #split: SplitReplicator;
  #tasks: Promise<unknown> | undefined;

  /** Opens the split, seeds its target, and starts as many replicas as the source has. */
  static async open(
    t: TestContext,
    source: Site,
    start: ShardStart,
    choices: SplitChoices,
    onTaken: (target: Site) => void,
  ): Promise<SteppedSplit> {
    const { indexes } = source.cluster;
    const portBase = await freePortBase(indexes.length);
    const endpoints = adminUrls(
      indexes.map((index) => addressesOf(portBase, index)),
      choices,
    );
    const { refusal, status } = await source.step(splittingStep(await untilSwept(source), start, endpoints));
    assert.deepEqual(status.handover?.split?.endpoints, endpoints, String(refusal));
    const directory = mkdtempSync(path.join(choices.parent ?? tmpdir(), 'paxoskv-shard-'));
    try {
      const args = [
        ...source.argumentsAs('primary'),
        '--timeout=30s',
        `--shard=${start.shard}`,
        ...directoryArguments(directory, portBase, indexes.length),
      ];
      if (choices.spawnsSeed === true) succeeded(await paxosctl(['seed', ...args]));
      else await seed(t, args);
    } catch (error) {
      rmSync(directory, { recursive: true, force: true });
      throw error;
    }
    const cluster = await RealCluster.start(t, indexes.length, {
      ...withHandoverDelay(choices),
      directory,
      portBase,
    });
    const target = new Site(t, cluster, choices.access);
    target.peerArguments = source.argumentsAs('primary');
    const split = new SteppedSplit(source, target, await target.replication(), onTaken);
    t.after(() => split.#stop());
    return split;
  }

  private constructor(
    source: Site,
    target: Site,
    seeded: ReplicationStatus,
    onTaken: (target: Site) => void,
  ) {
    assert(seeded.target !== null, 'the seed is not the target of a split');
    this.source = source;
    this.target = target;
    this.number = seeded.target.number;
    this.slots = seeded.target.slots;
    this.#seeded = seeded;
    this.#onTaken = onTaken;
    const { signal } = this.#ended;
    setMaxListeners(0, signal);
    const logger = new Logger({
      format: 'text',
      level: 'info',
      write: (line) => void target.replicatorLines.push(line),
      clockMs: Date.now,
      schedule: scheduleInBackground,
    });
    const client = (site: Site): ReplicationClient =>
      new ReplicationClient(new ClusterLink(site.connections), signal);
    this.#parts = {
      source: client(source),
      target: client(target),
      logger,
      faults: new FaultLog(logger),
      signal,
    };
    this.#split = new SplitReplicator(this.#parts);
  }

  /** Returns a key that moves. It also serves as a hash tag. */
  keyInside(prefix = 'key'): string {
    return keyWithin(this.slots, prefix);
  }

  /** Lets the target replay the log of its source, until the split ends. */
  follow(): void {
    const { source, target } = this.#parts;
    const options = { ...this.#parts, own: target, peer: source.link, destination: undefined };
    const following = new Following(options, this.#seeded, this.#seeded.handover?.from ?? '');
    this.#tasks ??= Promise.all([
      this.#repeat(async () => {
        if (target.latest === undefined) await target.status();
        return await following.follow();
      }),
      this.#repeat(() => this.#split.pace()),
    ]);
  }

  /** Logs the steps up to and including `last`, as a replicator would. */
  async runThrough(last: 'give' | 'take' | 'drop'): Promise<void> {
    const { source, target } = this.#parts;
    const hasTaken = (): boolean => target.latest?.taken?.number === this.number;
    const isDone = (): boolean => {
      const { phase, reason } = source.latest?.handover ?? {};
      assert(phase !== 'aborted' && phase !== 'reclaimed', `the split has failed, because ${reason}`);
      return (
        phase === 'completed' || (last === 'give' && phase === 'given') || (last === 'take' && hasTaken())
      );
    };
    let outcome: unknown;
    await poll(
      () => `${last} is logged: ${outcome instanceof Error ? outcome.message : JSON.stringify(outcome)}`,
      async () => {
        const move = await this.#split.plan();
        if (move !== undefined && !isDone())
          outcome = await attempt(this.#parts[move.at].submit(move.cluster, move.step));
        return isDone();
      },
    );
    if (last !== 'give') this.#onTaken(this.target);
    if (last === 'drop') await this.#stop();
  }

  /** Completes the split, and waits until both shards have deleted the keys of the other. */
  async finish(): Promise<void> {
    if (!this.#ended.signal.aborted) await this.runThrough('drop');
    const handover = await poll(
      'the split ends',
      async () => {
        const status = await this.source.replication();
        return !isInProgress(status.handover) && status.handover;
      },
      SPLIT_MS_MAX,
    );
    assert.equal(handover?.phase, 'completed', String(handover?.reason));
    this.#onTaken(this.target);
    for (const site of [this.source, this.target]) await untilSwept(site);
  }

  /** Stops the replicator in this process, and starts `paxosctl follow` instead. `finish` then only waits. */
  async startReplicator(...args: readonly string[]): Promise<void> {
    await this.#stop();
    this.target.startReplicator([...this.target.peerArguments, ...args]);
  }

  /** Logs `abort`, or `decline` and `reclaim`, and discards the target. */
  async cancel(): Promise<void> {
    const phase = await poll('the split is cancelled', async () => {
      const source = await this.source.replication();
      if (!isInProgress(source.handover)) return source.handover?.phase;
      const status = source.handover.phase === 'given' ? await this.target.replication() : this.#seeded;
      const target = { status, hasAllVoters: false, uncertaintyMs: 0 };
      const move = nextSplitStep({ source, target, isCancelled: true });
      if (move !== undefined) await this[move.at].step(move.step);
      return undefined;
    });
    assert.notEqual(phase, 'completed', 'the target had already taken its range');
    await this.#stop();
    await this.target.cluster.end();
  }

  async #repeat(work: () => Promise<number>): Promise<void> {
    const { signal } = this.#ended;
    while (!signal.aborted) {
      const delayMs = await attempt(work());
      if (delayMs instanceof Error && !signal.aborted) this.target.replicatorLines.push(delayMs.message);
      await attempt(pause(delayMs instanceof Error ? 100 : delayMs, undefined, { signal }));
    }
  }

  async #stop(): Promise<void> {
    this.#ended.abort();
    await this.#tasks;
  }
}

export function adminUrls(replicas: readonly Addresses[], { access }: ClusterChoices): string[] {
  const scheme = access?.tls === undefined ? 'http' : 'https';
  return replicas.map(({ host, adminPort }) => `${scheme}://${host}:${adminPort}`);
}

export function keyWithin(slots: SlotRange, prefix: string): string {
  assert(!/\{.+\}/.test(prefix), 'the prefix must not have a hash tag');
  for (let index = 0; ; index += 1)
    if (containsSlot(slots, keySlot(`${prefix}${index}`))) return `${prefix}${index}`;
}

export async function untilSwept(site: Site): Promise<ReplicationStatus> {
  const swept = async (): Promise<ReplicationStatus | false> => {
    const status = await site.replication();
    return status.ownership?.isSweeping === false && status;
  };
  return await poll('the keys of other shards are deleted', swept, SPLIT_MS_MAX);
}

async function seed(t: TestContext, args: readonly string[]): Promise<void> {
  const line = new CommandLine([...SEED.options, ...CONNECTION_OPTIONS], args);
  const print = (text: string | Uint8Array): void => t.diagnostic(String(text));
  const output = new Output(true, { out: print, error: print, outIsTerminal: false, errorIsTerminal: false });
  await seedStandby({ line, output, signal: t.signal });
}
