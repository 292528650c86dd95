/**
 * Decides when a leader finishes an upgrade (invariant NoSilentRise). Pure.
 *
 * Every member has its own countdown, and the one that ends last applies. A new leader therefore continues
 * where its predecessor was, and still learns of an obstacle that only the predecessor has seen. Likewise, each
 * shard counts only its own obstacles, and all wait for the last.
 */
import type { LogReaderStatus } from '../admin-api/log-readers.ts';
import type { ShardUpgrade, UpgradeProgress } from '../admin-api/upgrade-progress.ts';
import { type Countdown, SILENCE_MS_MAX } from './countdown.ts';
import { FOLLOWS_PRIMARY, leaderObstacles, upgradeObstacles, type UpgradingReplica } from './obstacles.ts';

export interface MemberAnswer {
  readonly remainingMs: number;
  readonly logReaders: readonly LogReaderStatus[];
}

/** What the leader has just found out. An error says why there is no answer. */
export interface Round {
  readonly leader: UpgradingReplica;
  /** The other connected members, by their IDs. */
  readonly members: ReadonlyMap<string, MemberAnswer | Error>;
  /** The other shards, by their numbers. */
  readonly shards: ReadonlyMap<number, ShardUpgrade | Error>;
}

/** `endsAtMs` means nothing while there are obstacles. */
interface Outlook {
  readonly endsAtMs: number;
  readonly obstacles: readonly string[];
}

const UNCHECKED = blockedBy(['the leader has not checked all replicas yet']);

/** One instance serves one leadership. */
export class FinishReview {
  readonly #version: number;
  readonly #countdown: Countdown;
  #own: Outlook | undefined;
  #overall: Outlook | undefined;
  /** The last answer of each shard. */
  readonly #shards = new Map<number, Outlook & { readonly atMs: number }>();

  constructor(version: number, countdown: Countdown) {
    this.#version = version;
    this.#countdown = countdown;
  }

  /** The progress without the other shards. It is undefined until a round has shown it. */
  ownProgress(nowMs: number): UpgradeProgress | undefined {
    return this.#own && progressOf(this.#own, nowMs);
  }

  progress(nowMs: number): UpgradeProgress {
    return progressOf(this.#overall ?? UNCHECKED, nowMs);
  }

  /** Returns why the version must be raised now, or undefined if it must not. */
  review(round: Round, nowMs: number): 'countdown' | 'other-shard' | undefined {
    const { leader, members, shards } = round;
    if (leader.replication?.role === 'standby') {
      this.#overall = this.#own = this.#stop([FOLLOWS_PRIMARY], nowMs);
      return undefined;
    }
    const binding = leaderObstacles(this.#version, leader);
    this.#own = binding.length > 0 ? this.#stop(binding, nowMs) : this.#reviewMembers(round, nowMs);
    // The previous release cannot take over any more, so there is nothing left to wait for.
    if (shards.values().some((each) => !(each instanceof Error) && each.version >= this.#version)) {
      this.#overall = { endsAtMs: nowMs, obstacles: binding };
      return binding.length === 0 ? 'other-shard' : undefined;
    }
    const outlooks = [
      this.#own ?? UNCHECKED,
      ...shards.entries().map(([shard, answer]) => this.#reviewShard(shard, answer, nowMs)),
    ];
    this.#overall = {
      endsAtMs: Math.max(...outlooks.map(({ endsAtMs }) => endsAtMs)),
      obstacles: outlooks.flatMap(({ obstacles }) => obstacles),
    };
    const isComplete = ![...members.values(), ...shards.values()].some((each) => each instanceof Error);
    return isComplete && this.progress(nowMs).finishesInMs === 0 ? 'countdown' : undefined;
  }

  #reviewMembers({ leader, members }: Round, nowMs: number): Outlook | undefined {
    const answers: (MemberAnswer & UpgradingReplica)[] = [];
    const silent: string[] = [];
    for (const [id, answer] of members) {
      if (!(answer instanceof Error)) answers.push({ ...answer, id, members: [] });
      else silent.push(`it is unknown who reads the log of replica ${id}: ${answer.message}`);
    }
    // A busy replica misses a round now and then. It remembers its readers for minutes, so none is overlooked.
    if (silent.length > 0) return this.#countdown.isRunning(nowMs) ? this.#own : blockedBy(silent);
    const obstacles = upgradeObstacles(this.#version, leader, [leader, ...answers]).map(({ text }) => text);
    if (obstacles.length > 0) return this.#stop(obstacles, nowMs);
    const ownMs = this.#countdown.note(true, nowMs);
    return { endsAtMs: nowMs + Math.max(ownMs, ...answers.map(({ remainingMs }) => remainingMs)), obstacles };
  }

  #stop(obstacles: readonly string[], nowMs: number): Outlook {
    this.#countdown.note(false, nowMs);
    return blockedBy(obstacles);
  }

  #reviewShard(shard: number, answer: ShardUpgrade | Error, nowMs: number): Outlook {
    if (answer instanceof Error) {
      const last = this.#shards.get(shard);
      if (last !== undefined && nowMs - last.atMs <= SILENCE_MS_MAX) return last;
      return blockedBy([
        `shard ${shard}: no leader of this release responds (${answer.message}): upgrade and start its replicas`,
      ]);
    }
    const obstacles = answer.obstacles.map((text) => `shard ${shard}: ${text}`);
    const outlook = { endsAtMs: nowMs + (answer.finishesInMs ?? Infinity), obstacles, atMs: nowMs };
    this.#shards.set(shard, outlook);
    return outlook;
  }
}

function blockedBy(obstacles: readonly string[]): Outlook {
  return { endsAtMs: Infinity, obstacles };
}

function progressOf({ endsAtMs, obstacles }: Outlook, nowMs: number): UpgradeProgress {
  return { finishesInMs: obstacles.length > 0 ? null : Math.max(0, Math.ceil(endsAtMs - nowMs)), obstacles };
}
