/** Turns the reports in the directory into the console's rows, and measures what no single report shows. */
import { adminAddressText, memberName } from '../../../../lib/admin-api/member-name.ts';
import { isInProgress } from '../../../../lib/admin-api/replication.ts';
import { servingMember, type ShardView } from '../../../../lib/admin-api/shards.ts';
import { changesPerSecond, type RevisionSample } from '../../../../lib/shard-status/hot-shard.ts';
import { rangeText } from '../../../../lib/sharding/ownership.ts';

/** A report may be 5 s old, so a rate needs a much longer window to be steady. */
const WINDOW_MS = 30_000;
const WINDOW_MS_MIN = 5_000;

export type ShardHealth =
  | 'serving'
  | 'degraded'
  | 'over quota'
  | 'taking over'
  | 'not joined'
  | 'no leader'
  | 'unreachable'
  | 'unknown';

export interface ShownSplit {
  readonly target: number;
  readonly slots: string;
  readonly ageMs: number;
  /** How long the console has seen the hash slots as given, or null while the source serves them. */
  readonly givenMs: number | null;
}

/** The figures are null unless the shard is reachable. */
export interface ShownShard {
  readonly shard: number;
  readonly slots: string;
  readonly health: ShardHealth;
  readonly leader: string | null;
  /** The admin address of one of its replicas. */
  readonly address: string;
  readonly figures: Readonly<
    Record<'voters' | 'healthyVoters' | 'keys' | 'dataBytes' | 'quotaBytes', number>
  > | null;
  readonly changesPerSecond: number | null;
  /** The split of which it is the source. */
  readonly split: ShownSplit | null;
}

export class ShardMeter {
  readonly #samples = new Map<number, RevisionSample[]>();
  readonly #given = new Map<number, { readonly number: number; readonly sinceMs: number }>();

  /** `isPolling` is false while this replica's shard has not joined, and so contacts no other shard. */
  note(views: readonly ShardView[], isPolling: boolean, nowMs: number): ShownShard[] {
    return views
      .toSorted((one, other) => one.shard - other.shard)
      .map((view) => ({
        ...factsOf(view),
        health: isPolling || view.isReachable ? healthOf(view) : 'unknown',
        changesPerSecond: this.#rate(view, nowMs),
        split: this.#split(view, nowMs),
      }));
  }

  #rate({ shard, report, isReachable }: ShardView, atMs: number): number | null {
    if (report === null || !isReachable) return null;
    const sample = { atMs, revision: report.revision, replication: report.replication };
    const earlier = (this.#samples.get(shard) ?? []).filter(
      (each) => atMs - each.atMs <= WINDOW_MS && changesPerSecond(each, sample) !== null,
    );
    this.#samples.set(shard, [...earlier, sample]);
    const [first = sample] = earlier;
    return atMs - first.atMs < WINDOW_MS_MIN ? null : changesPerSecond(first, sample);
  }

  #split({ shard, report }: ShardView, nowMs: number): ShownSplit | null {
    if (report === null) return null;
    const { handover, timeMs } = report.replication;
    // A target shows the handover of its source.
    if (!isInProgress(handover) || handover.split === null || handover.split.shard === shard) return null;
    const { number, phase, split, openedAtMs } = handover;
    if (phase === 'given' && this.#given.get(shard)?.number !== number)
      this.#given.set(shard, { number, sinceMs: nowMs });
    return {
      target: split.shard,
      slots: rangeText(split.slots),
      ageMs: Math.max(0, timeMs - openedAtMs),
      givenMs: phase === 'given' ? nowMs - (this.#given.get(shard)?.sinceMs ?? nowMs) : null,
    };
  }
}

function factsOf({ shard, slots, endpoints, report, isReachable }: ShardView) {
  const member = report === null ? undefined : servingMember(report);
  const address = member === undefined ? (endpoints[0] ?? '') : adminAddressText(member);
  const place = { shard, slots: rangeText(slots), address };
  if (report === null || !isReachable) return { ...place, leader: null, figures: null };
  const { keys, dataBytes, quotaBytes } = report;
  const voters = report.members.filter(({ isVoter }) => isVoter);
  const healthyVoters = voters.filter(({ isHealthy }) => isHealthy).length;
  return {
    ...place,
    leader: member !== undefined && member.id === report.leader ? memberName(member) : null,
    figures: { voters: voters.length, healthyVoters, keys, dataBytes, quotaBytes },
  };
}

function healthOf({ report, isReachable }: ShardView): ShardHealth {
  if (report === null || !isReachable) return 'unreachable';
  if (!report.hasQuorum || report.leader === null) return 'no leader';
  if (report.replication.ownership?.needsJoin === true) return 'not joined';
  if (report.replication.target !== null) return 'taking over';
  if (report.quotaBytes > 0 && report.dataBytes > report.quotaBytes) return 'over quota';
  return report.members.some(({ isVoter, isHealthy }) => isVoter && !isHealthy) ? 'degraded' : 'serving';
}
