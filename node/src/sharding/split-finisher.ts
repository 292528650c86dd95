/** While this replica leads the source or the target of a split that is given, it ends that split. */
import { setTimeout as delay } from 'node:timers/promises';
import { DIGEST_HEADER, RETAIN_HEADER, STANDBY_HEADER } from '../../lib/admin-api/log-headers.ts';
import type {
  FollowingStatus,
  ReplicationStatus,
  ReplicationStep,
  StepOutcome,
} from '../../lib/admin-api/replication.ts';
import { LogThrottle } from '../../lib/logging/log-throttle.ts';
import { decodeEntries } from '../codec/entry-records.ts';
import type { Observer } from '../events/replica-events.ts';
import { Failure, type ReplicationApi } from '../replica/replica-api.ts';
import { type Finishing, finishingOf, splitPartner } from '../replication/plan/finishing.ts';
import { type Excerpt, runsOf } from '../replication/excerpts.ts';
import type { PollingDirectory } from './polling-directory.ts';
import { RefusedByShard } from './shard-client.ts';

/**
 * A replicator normally ends the handover within this time, and two copies of its runs would only slow it.
 */
export const HANDOVER_DELAY_MS = 1_000;
/** The pauses between rounds bound the rate of steps and runs that have no effect. */
const PAUSE_MS = { advanced: 20, waiting: 200 } as const;
/** A response holds up to a few megabytes of the log. */
const TIMEOUT_MS = 10_000;
const NO_LONGER_IN_LOG = 410;

export interface SplitFinisherOptions {
  readonly directory: PollingDirectory;
  readonly replication: Pick<ReplicationApi, 'submit' | 'follow'>;
  /** How long the split is left to its replicator. It decides who sends the steps, but never which ones. */
  readonly delayMs: number;
  readonly observe: Observer;
}

interface Task extends Finishing {
  readonly own: ReplicationStatus;
  readonly partner: number;
}

export function finishSplits(options: SplitFinisherOptions): void {
  const finisher = new SplitFinisher(options);
  options.directory.onReview(() => finisher.review());
}

class SplitFinisher {
  readonly #options: SplitFinisherOptions;
  readonly #notices = new LogThrottle();
  #isRunning = false;

  constructor(options: SplitFinisherOptions) {
    this.#options = options;
  }

  review(): void {
    if (!this.#isRunning && this.#task() !== undefined) void this.#run();
  }

  #task(): Task | undefined {
    const { directory } = this.#options;
    const own = directory.own?.replication;
    const partner = own && splitPartner(own);
    if (own === undefined || partner === undefined || !directory.isLeading) return undefined;
    const view = directory.shards.find(({ shard }) => shard === partner);
    if (view?.isReachable !== true || view.report?.hasQuorum !== true) return undefined;
    const finishing = finishingOf(own, view.report.replication);
    return finishing && { ...finishing, own, partner };
  }

  async #run(): Promise<void> {
    const { directory, delayMs } = this.#options;
    this.#isRunning = true;
    for (let pauseMs = delayMs; ;) {
      await delay(pauseMs, undefined, { ref: false });
      directory.review();
      const task = this.#task();
      if (task === undefined) break;
      pauseMs = PAUSE_MS[(await this.#advance(task)) ? 'advanced' : 'waiting'];
    }
    this.#isRunning = false;
  }

  /** Returns whether the split has come closer to its end. */
  async #advance({ own, partner, step, replays }: Task): Promise<boolean> {
    if (step !== undefined && (await this.#log(own, step))) return true;
    const { following, term } = own;
    if (!replays || following === null) return false;
    const excerpt = await this.#read(partner, own.cluster, following).catch(
      (error: unknown) => error as Error,
    );
    if (!(excerpt instanceof Error))
      return (await this.#replay(own, excerpt, following.slot)) && step === undefined;
    if (excerpt instanceof RefusedByShard && excerpt.status === NO_LONGER_IN_LOG) {
      const detail = `the source has removed slot ${following.slot + 1} from its log before the new shard read it`;
      return await this.#log(own, { step: 'report', term, problem: { cause: 'gap', detail } });
    }
    const text = `cannot read the log of shard ${partner} to finish the split (${excerpt.message}). Check its replicas with paxosctl shards status`;
    if (this.#notices.admits(String(partner)))
      this.#options.observe({ kind: 'notice', name: 'shard-unreachable', text });
    return false;
  }

  async #log({ cluster }: ReplicationStatus, step: ReplicationStep): Promise<boolean> {
    const { replication, observe } = this.#options;
    if (!(await takesEffect((done) => replication.submit(cluster, step, done)))) return false;
    const text = `logged the step ${step.step}, because no replicator has finished the split`;
    observe({ kind: 'notice', name: 'shard-split', text });
    return true;
  }

  /** A source with another history is detected by the digest, without which `take` is refused. */
  async #read(source: number, target: string, { primary, slot }: FollowingStatus): Promise<Excerpt> {
    const link = this.#options.directory.linkTo(source);
    if (link === undefined) throw new Error('its address is not known');
    const { headers, body } = await link.sendUnchecked({
      path: `/v1/log/entries?from=${slot + 1}`,
      headers: { [RETAIN_HEADER]: String(slot), [STANDBY_HEADER]: target },
      timeoutMs: TIMEOUT_MS,
    });
    if (headers['paxoskv-cluster'] !== primary) throw new Error(`the replica has left cluster ${primary}`);
    const entries = decodeEntries(body, slot + 1);
    const through = slot + entries.length;
    const digest = headers[DIGEST_HEADER]?.toString();
    return { primary, entries, through, digest, completeThroughMs: 0, primarySlot: through };
  }

  async #replay({ cluster }: ReplicationStatus, excerpt: Excerpt, replayed: number): Promise<boolean> {
    const { replication } = this.#options;
    for (const run of runsOf(excerpt, replayed, true))
      if (!(await takesEffect((done) => replication.follow(cluster, run, done)))) return false;
    return excerpt.entries.length > 0;
  }
}

/** The next round plans again after a failure or a refusal, and the status shows any lasting problem. */
async function takesEffect(send: (done: (outcome: StepOutcome | Failure) => void) => void): Promise<boolean> {
  const outcome = await new Promise<StepOutcome | Failure>(send);
  return !(outcome instanceof Failure) && outcome.refusal === null;
}
