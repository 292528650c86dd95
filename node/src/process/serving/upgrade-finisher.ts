/**
 * Finishes an upgrade once it has had no obstacle for `--finish-upgrade-after`. The leader asks the members and
 * the other shards, and `lib/upgrade/finish-review.ts` decides. Nothing of this enters the log, which the
 * previous release must still read. At the newest version, there is no timer and no query.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { LOG_READER, type LogReaderStatus } from '../../../lib/admin-api/log-readers.ts';
import { listOf, number, object, parseResponse } from '../../../lib/admin-api/response-fields.ts';
import { shardOf } from '../../../lib/admin-api/shards.ts';
import {
  SHARD_UPGRADE,
  SHARD_UPGRADE_ROUTE,
  type ShardUpgrade,
  type UpgradeProgress,
} from '../../../lib/admin-api/upgrade-progress.ts';
import { Countdown, SILENCE_MS_MAX } from '../../../lib/upgrade/countdown.ts';
import { FinishReview, type MemberAnswer, type Round } from '../../../lib/upgrade/finish-review.ts';
import { minuteText } from '../../../lib/upgrade/unfinished.ts';
import type { NoticeName } from '../../events/replica-events.ts';
import { ballotText, type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import { VERSION, VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import type { AdminAnswer, ReplicaAdmin } from '../../replica/admin-api.ts';
import type { PeerQueryApi, ReplicaApi, ReplicaStatus } from '../../replica/replica-api.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import { RefusedByShard } from '../../sharding/shard-client.ts';

/** Its word says whether the leader's countdown runs. The answer is a `MEMBER_ANSWER` in JSON. */
const QUERY = 'upgrade';
const COUNTING = 'counting';
const MEMBER_ANSWER = object({ remainingMs: number, logReaders: listOf(LOG_READER) });

/** The pause between two rounds. No obstacle that matters is over sooner, and a restart is noticed anyway. */
const PAUSE_MS = 1_000;
/** A short wait gets shorter pauses, so that it is checked about this often. */
const ROUNDS_MIN = 10;
/** A shard responds from memory, but may be busy with a long command. */
const SHARD_TIMEOUT_MS = 2_000;

const CAUSES = {
  countdown: 'its countdown has ended',
  'other-shard': 'another shard has finished it',
} as const;

export interface UpgradeFinisherParts {
  readonly waitMs: number;
  readonly replica: Pick<ReplicaApi, 'status'>;
  readonly admin: Pick<ReplicaAdmin, 'raiseVersion'>;
  readonly queries: PeerQueryApi;
  readonly directory: Pick<PollingDirectory, 'shards' | 'linkTo'>;
  readonly logReaders: () => readonly LogReaderStatus[];
  readonly notice: (name: NoticeName, text: string) => void;
}

interface Leadership {
  readonly ballot: string;
  readonly review: FinishReview;
  /** The end of the countdown as it was last logged, or null for an obstacle. */
  loggedEndMs?: number | null;
}

export class UpgradeFinisher {
  readonly #parts: UpgradeFinisherParts;
  readonly #countdown: Countdown;
  #leadership: Leadership | undefined;

  constructor(parts: UpgradeFinisherParts) {
    this.#parts = parts;
    this.#countdown = new Countdown(parts.waitMs);
    parts.queries.handle(QUERY, ([word]) => {
      const remainingMs = this.#countdown.note(word === COUNTING, performance.now());
      const logReaders = parts.logReaders().map((each) => ({ ...each, standby: each.standby ?? null }));
      return [JSON.stringify({ remainingMs, logReaders })];
    });
    void this.#run();
  }

  /** Undefined unless this replica leads a cluster whose upgrade is unfinished. */
  progress(status: ReplicaStatus): UpgradeProgress | undefined {
    return this.#leadershipIn(status)?.review.progress(performance.now());
  }

  /** The answer to another shard, or undefined if this replica does not know it. */
  shardAnswer(): ShardUpgrade | undefined {
    const status = this.#parts.replica.status();
    const { version = 0 } = status;
    if (version >= VERSION) return { version, finishesInMs: 0, obstacles: [] };
    const progress = this.#leadershipIn(status)?.review.ownProgress(performance.now());
    return progress && { version, ...progress };
  }

  #leadershipIn({ role, version = 0, ballot }: ReplicaStatus): Leadership | undefined {
    if (role !== 'leader' || version < VERSION_SERVED_MIN || version >= VERSION) return undefined;
    if (this.#leadership?.ballot !== ballotText(ballot))
      this.#leadership = { ballot: ballotText(ballot), review: new FinishReview(VERSION, this.#countdown) };
    return this.#leadership;
  }

  async #run(): Promise<void> {
    const { replica, waitMs } = this.#parts;
    for (let status = replica.status(); (status.version ?? 0) < VERSION; status = replica.status()) {
      const leadership = this.#leadershipIn(status);
      if (leadership !== undefined) await this.#lead(leadership, status);
      await delay(Math.min(PAUSE_MS, waitMs / ROUNDS_MIN), undefined, { ref: false });
    }
  }

  async #lead(leadership: Leadership, status: ReplicaStatus): Promise<void> {
    const { replica, admin, notice } = this.#parts;
    const round = await this.#ask(status);
    if (this.#leadershipIn(replica.status()) !== leadership) return;
    const cause = leadership.review.review(round, performance.now());
    if (cause === undefined) return this.#logChange(leadership);
    const answer = await new Promise<AdminAnswer>((resolve) => admin.raiseVersion(VERSION, resolve));
    // After a refusal, the next round finds the new obstacle or tries again.
    if (answer.kind !== 'done' || answer.already) return;
    notice(
      'upgrade-finished',
      `finished the upgrade, because ${CAUSES[cause]}: the cluster uses version ${VERSION}, and the previous release can no longer take over`,
    );
  }

  async #ask({ id: self, members, replication }: ReplicaStatus): Promise<Round> {
    const { directory, logReaders } = this.#parts;
    const peers = members.filter(({ id, connected }) => connected && id !== self);
    const others = directory.shards.filter(({ shard }) => shard !== shardOf(replication));
    const [peerAnswers, shardAnswers] = await Promise.all([
      Promise.all(peers.map(({ id }) => answerOf(replicaText(id), this.#askPeer(id)))),
      Promise.all(others.map(({ shard }) => answerOf(shard, this.#askShard(shard)))),
    ]);
    const leader = {
      id: replicaText(self),
      members: members.map((member) => ({ ...member, id: replicaText(member.id) })),
      replication,
      logReaders: logReaders(),
    };
    return { leader, members: new Map(peerAnswers), shards: new Map(shardAnswers) };
  }

  async #askPeer(peer: ReplicaId): Promise<MemberAnswer> {
    const words = [QUERY, this.#countdown.isRunning(performance.now()) ? COUNTING : 'stopped'];
    const answer = await new Promise<readonly string[] | undefined>((resolve) =>
      this.#parts.queries.ask(peer, words, resolve),
    );
    if (answer?.[0] === undefined) throw new Error('it does not answer the leader');
    return parseResponse(MEMBER_ANSWER, JSON.parse(answer[0]));
  }

  async #askShard(shard: number): Promise<ShardUpgrade> {
    const link = this.#parts.directory.linkTo(shard);
    if (link === undefined) throw new Error('its address is not known');
    const { body } = await link
      .send({ path: SHARD_UPGRADE_ROUTE, timeoutMs: SHARD_TIMEOUT_MS })
      .catch((error: unknown) => {
        // The body of a problem is too long for a status.
        throw error instanceof RefusedByShard ? new Error(`HTTP status ${error.status}`) : error;
      });
    return parseResponse(SHARD_UPGRADE, JSON.parse(body.toString('utf8')));
  }

  #logChange(leadership: Leadership): void {
    const { notice } = this.#parts;
    const { review, loggedEndMs } = leadership;
    const nowMs = performance.now();
    const { finishesInMs, obstacles } = review.progress(nowMs);
    if (finishesInMs === null) {
      if (loggedEndMs === null || review.ownProgress(nowMs) === undefined) return;
      leadership.loggedEndMs = null;
      const text = `the countdown of the upgrade starts again when these obstacles are gone: ${obstacles.join('; ')}`;
      return notice('upgrade-blocked', text);
    }
    // A restart between two rounds moves the end, although the leader has seen no obstacle.
    if (nowMs + finishesInMs <= (loggedEndMs ?? -Infinity) + SILENCE_MS_MAX) return;
    leadership.loggedEndMs = nowMs + finishesInMs;
    notice(
      'upgrade-countdown',
      `the upgrade finishes by itself at ${minuteText(Date.now() + finishesInMs)}, and cannot be rolled back afterwards. To prevent that, set --max-cluster-version`,
    );
  }
}

async function answerOf<Key, Answer>(key: Key, asking: Promise<Answer>): Promise<[Key, Answer | Error]> {
  return [key, await asking.catch((error: unknown) => error as Error)];
}
