/**
 * Stops this shard when another group turns out to serve its hash slots (invariant OneOwner). Each replica
 * suspends itself at once. If the conflict is certain, it also logs `fenceShard`, which outlasts a restart.
 */
import { isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { Observer } from '../events/replica-events.ts';
import { Failure, type ReplicationApi, type ServingGateApi } from '../replica/replica-api.ts';
import {
  isServing,
  type Rival,
  searchOwner,
  type ServingShard,
  type ShardReader,
  type Sighting,
  type Verdict,
  vouchesFor,
} from './owner-search.ts';

/** A search is repeated at this interval, or as soon as the lower shard reports something else. */
const SEARCH_INTERVAL_MS = 1_000;

/** A shard that begins at a lower hash slot than this one. For shard 0, every other shard counts. */
export interface LowerShard {
  readonly shard: number;
  readonly addresses: readonly string[];
  /** The last response from any of the addresses. */
  readonly sighting: Sighting | undefined;
  /** Whether all addresses have been tried in vain. */
  readonly isSilent: boolean;
}

export interface DisplacementGuardOptions {
  readonly reader: ShardReader;
  readonly replication: Pick<ReplicationApi, 'submit'>;
  readonly gate: ServingGateApi;
  readonly nowMs: () => number;
  /** Asks for another call of `review`. */
  readonly changed: () => void;
  readonly observe: Observer;
}

/** The searches that begin at one lower shard. */
interface Inquiry {
  isRunning: boolean;
  /** What prompted the last search that has ended, and when. */
  last?: { readonly prompt: string; readonly atMs: number; readonly isConfirmed: boolean };
  /** It stays until a search confirms this shard. Silence proves nothing. */
  rival?: Rival | undefined;
  hasReportedFailure?: boolean;
  hasReportedRefusal?: boolean;
}

export class DisplacementGuard {
  readonly #options: DisplacementGuardOptions;
  /** By the number of the lower shard. */
  readonly #inquiries = new Map<number, Inquiry>();
  /** The number of fences that the shard had logged when the inquiries began. */
  #fences = 0;
  #isChecked = false;

  constructor(options: DisplacementGuardOptions) {
    this.#options = options;
  }

  review(own: ReplicationStatus, lower: readonly LowerShard[]): void {
    const { gate } = this.#options;
    const fences = own.ownership?.fences ?? 0;
    if (fences !== this.#fences) this.#inquiries.clear();
    this.#fences = fences;
    if (!isServing(own)) {
      // The clients of a split must not wait for a check, and its source has just shown that it knows of it.
      this.#isChecked ||= lower.some(({ sighting }) => isSplittingTo(sighting, own));
      return gate.set('open');
    }
    const open = lower.filter((each) => !this.#examine(own, each));
    this.#isChecked ||= open.length === 0;
    if (this.#inquiries.values().some(({ rival }) => rival !== undefined)) gate.set('suspended');
    else gate.set(this.#isChecked ? 'open' : 'checking');
  }

  /**
   * Begins a search if one is due. Returns whether the lower shard has been checked. Clients wait for that
   * without a deadline, because each request of a search has a timeout, and a slow answer may name a rival.
   */
  #examine(own: ServingShard, { shard, addresses, sighting, isSilent }: LowerShard): boolean {
    const inquiry = this.#inquiries.get(shard) ?? { isRunning: false };
    // The first search does not wait for the poller, which tries one address at a time.
    if (sighting === undefined && (isSilent || inquiry.last !== undefined)) return true;
    if (inquiry.rival === undefined && sighting?.hasQuorum === true && vouchesFor(sighting.replication, own))
      return true;
    this.#inquiries.set(shard, inquiry);
    const { reader, nowMs, changed } = this.#options;
    const { cluster, lineage, ownership } = sighting?.replication ?? {};
    const prompt = JSON.stringify([cluster, lineage, ownership]);
    const { last, isRunning } = inquiry;
    if (!isRunning && (last?.prompt !== prompt || nowMs() - last.atMs >= SEARCH_INTERVAL_MS)) {
      inquiry.isRunning = true;
      searchOwner(own, addresses, reader, (verdict) => {
        inquiry.isRunning = false;
        inquiry.last = { prompt, atMs: nowMs(), isConfirmed: verdict.kind === 'confirmed' };
        if (this.#inquiries.get(shard) !== inquiry) return;
        // The poller reports a shard that does not respond at all.
        if (sighting !== undefined || verdict.kind !== 'unknown')
          this.#conclude(own, shard, inquiry, verdict);
        changed();
      });
    }
    // A search asks all addresses, so the poller's first response adds nothing to a confirmation.
    return last?.prompt === prompt || last?.isConfirmed === true;
  }

  #conclude(own: ServingShard, shard: number, inquiry: Inquiry, verdict: Verdict): void {
    const { observe } = this.#options;
    if (verdict.kind === 'unknown') {
      if (verdict.failure === undefined || inquiry.hasReportedFailure === true) return;
      inquiry.hasReportedFailure = true;
      const text = `cannot confirm that shard ${shard} still leaves the hash slots of this shard to it (${verdict.failure}). Check that no other shard serves them with paxosctl shards status`;
      return observe({ kind: 'notice', name: 'shard-unreachable', text });
    }
    const before = inquiry.rival;
    inquiry.hasReportedFailure = false;
    inquiry.rival = verdict.kind === 'rival' ? verdict : undefined;
    if (verdict.kind === 'confirmed') {
      const text = `shard ${shard} has confirmed that this shard owns its hash slots`;
      if (before !== undefined) observe({ kind: 'notice', name: 'shard-reached', text });
      return;
    }
    const text = `cluster ${verdict.cluster} at ${verdict.address} serves the hash slots of this shard, so this replica has stopped serving them. paxosctl shards status says what to do`;
    if (before?.cluster !== verdict.cluster) observe({ kind: 'notice', name: 'shard-displaced', text });
    if (verdict.isCertain) this.#fence(own, inquiry);
  }

  /** The next search repeats a step that has failed, for example because no leader was elected yet. */
  #fence(own: ServingShard, inquiry: Inquiry): void {
    const { replication, observe } = this.#options;
    const number = (own.ownership.fences ?? 0) + 1;
    replication.submit(own.cluster, { step: 'fenceShard', number }, (outcome) => {
      if (outcome instanceof Failure || inquiry.hasReportedRefusal === true) return;
      if ((outcome.status.ownership?.fences ?? 0) >= number) return;
      inquiry.hasReportedRefusal = true;
      const text = `this shard cannot log its fence, and would serve again after a restart in which it does not reach the other shards: ${outcome.refusal}`;
      observe({ kind: 'notice', name: 'shard-displaced', text });
    });
  }
}

function isSplittingTo(source: Sighting | undefined, { target, following }: ReplicationStatus): boolean {
  if (source === undefined || source.replication.cluster !== following?.primary) return false;
  const { handover } = source.replication;
  return isInProgress(handover) && handover.number === target?.number;
}
