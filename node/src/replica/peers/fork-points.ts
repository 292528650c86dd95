/**
 * The positions at which copies began to lead. Without them, a replica that has gone on for long enough could
 * take an original of the other history for a peer that only lags. Copies record them, and peers adopt them.
 */
import { compareBallots, sameBallot } from '../../paxos/ballot.ts';
import type { EpochPosition } from '../../paxos/rollback-detector.ts';
import type { ClusterIdentity } from './peer-registry.ts';

/** Each takes about 60 bytes of a hello. */
const FORK_POINTS_MAX = 16;
/** Ordinary elections raise the round by a few. See `restoreRound`. */
const ROUND_LEAP_MIN = 100;

/** Keeps the fork points across restarts. */
export interface ForkPointStore {
  load(cluster: string): readonly EpochPosition[];
  save(cluster: string, points: readonly EpochPosition[]): void;
}

export class ForkPoints {
  readonly #store: ForkPointStore | undefined;
  readonly #identity: Pick<ClusterIdentity, 'joined'>;
  #points: readonly EpochPosition[];

  constructor(identity: Pick<ClusterIdentity, 'joined'>, store: ForkPointStore | undefined) {
    this.#identity = identity;
    this.#store = store;
    this.#points = identity.joined === undefined ? [] : (store?.load(identity.joined) ?? []);
  }

  /**
   * Returns those that lie on the way to `position`. Any other is still ahead, or is left over from a history
   * that a restored directory has replaced.
   */
  passedBy({ applied, epoch }: EpochPosition): EpochPosition[] {
    return this.#points.filter(
      (point) => point.applied <= applied && compareBallots(point.epoch, epoch) <= 0,
    );
  }

  /** Called when a replica that started as a copy has applied a new leadership. */
  noteLeadership(previous: EpochPosition['epoch'], position: EpochPosition): void {
    if (position.epoch.round - previous.round >= ROUND_LEAP_MIN) this.adopt([position]);
  }

  /** Keeps the earliest slot of each leadership, and the newest leaderships. */
  adopt(offered: readonly EpochPosition[]): void {
    const points = [...this.#points, ...offered]
      .toSorted((one, other) => compareBallots(one.epoch, other.epoch) || one.applied - other.applied)
      .filter(({ epoch }, index, all) => all.findIndex((each) => sameBallot(each.epoch, epoch)) === index)
      .slice(-FORK_POINTS_MAX);
    if (points.every((point) => this.#points.includes(point))) return;
    this.#points = points;
    const { joined } = this.#identity;
    if (joined !== undefined) this.#store?.save(joined, points);
  }
}
