/**
 * Decides whether the gateway uses a nearer replica of one shard instead of the leader. It leaves that
 * replica quickly after a fault, keeps it through an election, and makes any other move slowly.
 */
import { backoffMs } from '../../../lib/retry/backoff.ts';
import { isFaster, isNearer } from './follower-gain.ts';
import {
  ABSENCE_MS_MAX,
  type ChoicePace,
  DEPARTURE_MEMORY_MS,
  LAG_MS_MAX,
  MARGINS_TO_MOVE,
  MARGINS_TO_STAY,
  RETURN_MS_MAX,
  TROUBLE_MS_MAX,
} from './limits.ts';
import { isSameReplica, isTalking, type MeasuredLink } from './measured-link.ts';

/** The links to the replicas of the primary. */
export interface Survey<Link> {
  readonly serving: readonly Link[];
  /** The serving replicas that have a quorum. */
  readonly usable: readonly Link[];
  readonly leader: Link | undefined;
}

export interface ChoiceListener<Link> {
  /** If the replica `hasLed` until now, it already has the connections. */
  chosen(link: Link, leader: Link, hasLed: boolean): void;
  left(link: Link, reason: string): void;
}

export class NearestReplica<Link extends MeasuredLink> {
  readonly #pace: ChoicePace;
  readonly #listener: ChoiceListener<Link>;
  #link: Link | undefined;
  #lastLeader: Link | undefined;
  /** The replica that the measurements favor, or undefined for the leader, and for how long they have. */
  #favorite: Link | undefined;
  #favoredMs = 0;
  #troubleMs = 0;
  #absentMs = 0;
  #departures = 0;
  #sinceDepartureMs = 0;

  constructor(pace: ChoicePace, listener: ChoiceListener<Link>) {
    this.#pace = pace;
    this.#listener = listener;
  }

  /** Undefined while the gateway follows the leader. The replica may lack a quorum, or have become leader. */
  get link(): Link | undefined {
    return this.#link;
  }

  /** Whether a move is imminent, so that further measurements are valuable. */
  get isDeciding(): boolean {
    return this.#favorite !== this.#link && this.#favoredMs >= this.#waitMs() - this.#pace.confirmMs;
  }

  /** Whether the connections at this link stay although it has no quorum, because an election may be on. */
  holds(link: Link, leader: Link | undefined): boolean {
    return link === this.#link && !isSound(leader);
  }

  /** Call this after a link or its status has changed. */
  review({ serving, leader }: Survey<Link>): void {
    if (this.#link !== undefined && !serving.includes(this.#link)) this.#leave('it has stopped serving');
    const former = this.#lastLeader;
    if (leader === undefined || leader === former) return;
    this.#lastLeader = leader;
    this.#troubleMs = 0;
    for (const { lag } of serving) lag.reset();
    if (this.#link !== undefined || former === undefined || !serving.includes(former)) return;
    if (isSound(former) && isFaster(former, leader, MARGINS_TO_MOVE) === true)
      this.#choose(former, leader, true);
  }

  tick(elapsedMs: number, survey: Survey<Link>): void {
    const { usable, leader } = survey;
    this.#sinceDepartureMs += elapsedMs;
    if (this.#sinceDepartureMs >= DEPARTURE_MEMORY_MS) this.#departures = 0;
    if (leader?.lastCondition !== undefined && isTalking(leader)) {
      for (const { lag, lastCondition } of usable)
        if (lastCondition !== undefined)
          lag.tick(elapsedMs, lastCondition.applied, leader.lastCondition.applied);
    }
    if (this.#link !== undefined) this.#watch(elapsedMs, this.#link, survey);
    const favorite = leader === undefined ? this.#link : this.#findFavorite(usable, leader);
    this.#favoredMs = favorite === this.#favorite ? this.#favoredMs + elapsedMs : 0;
    this.#favorite = favorite;
    if (leader === undefined || favorite === this.#link || this.#favoredMs < this.#waitMs()) return;
    if (favorite === undefined) this.#leave('it is no longer faster than the leader');
    else this.#choose(favorite, leader, false);
  }

  /** A problem counts only while the leader is sound, since a move would not help otherwise. */
  #watch(elapsedMs: number, link: Link, { usable, leader }: Survey<Link>): void {
    const problem = isTalking(link) && isSound(leader) ? problemOf(link) : undefined;
    this.#troubleMs = problem === undefined ? 0 : this.#troubleMs + elapsedMs;
    const isAbsent = usable.includes(link) ? !isTalking(link) && isSound(leader) : usable.length > 0;
    this.#absentMs = isAbsent ? this.#absentMs + elapsedMs : 0;
    if (problem !== undefined && this.#troubleMs >= TROUBLE_MS_MAX) this.#leave(problem);
    else if (this.#absentMs >= ABSENCE_MS_MAX) this.#leave('it is busy, or has no quorum');
  }

  #findFavorite(usable: readonly Link[], leader: Link): Link | undefined {
    const current = this.#link;
    const mayStay =
      current !== undefined &&
      (isSameReplica(current, leader) || isFaster(current, leader, MARGINS_TO_STAY) !== false);
    const better = usable.filter(
      (link) =>
        isTalking(link) &&
        problemOf(link) === undefined &&
        isFaster(link, leader, MARGINS_TO_MOVE) === true &&
        (!mayStay || isNearer(link, current, MARGINS_TO_MOVE)),
    );
    // Two followers in the gateway's zone must not take turns.
    if (this.#favorite !== undefined && better.includes(this.#favorite)) return this.#favorite;
    const [nearest] = better.toSorted(
      (one, other) => (one.distance.roundTripMs ?? 0) - (other.distance.roundTripMs ?? 0),
    );
    return nearest ?? (mayStay ? current : undefined);
  }

  /** How long the measurements must favor another replica before the gateway moves there. */
  #waitMs(): number {
    const { confirmMs, dwellMs } = this.#pace;
    if (this.#link !== undefined) return dwellMs;
    if (this.#departures === 0) return confirmMs;
    return backoffMs(this.#departures - 1, { initialMs: dwellMs, maxMs: RETURN_MS_MAX, jitter: 'none' });
  }

  #choose(link: Link, leader: Link, hasLed: boolean): void {
    this.#settleAt(link);
    this.#listener.chosen(link, leader, hasLed);
  }

  #leave(reason: string): void {
    const link = this.#link as Link;
    this.#settleAt(undefined);
    this.#departures += 1;
    this.#sinceDepartureMs = 0;
    this.#listener.left(link, reason);
  }

  #settleAt(link: Link | undefined): void {
    this.#link = this.#favorite = link;
    this.#favoredMs = this.#troubleMs = this.#absentMs = 0;
  }
}

function isSound(link: MeasuredLink | undefined): boolean {
  return link !== undefined && isTalking(link) && link.lastCondition?.isFit === true;
}

function problemOf({ lastStatus, lastCondition, lag }: MeasuredLink): string | undefined {
  if (lastStatus?.hasQuorum !== true) return 'it has no quorum';
  if (lag.lagMs > LAG_MS_MAX) return 'it lags behind the leader';
  if (lastCondition?.isFit === true) return undefined;
  return 'it is not ready, does not hear the leader, has a sick disk or lacks memory';
}
