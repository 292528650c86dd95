/** Judges the replicas by what their links report: which of them are dead, and which one to use. */
import type { LinkStatus } from '../../lib/gateway-protocol/frames.ts';
import { BALLOT_NONE, compareBallots } from '../../src/paxos/ballot.ts';
import { isSameReplica, isTalking } from './choice/measured-link.ts';
import type { NearestReplica, Survey } from './choice/nearest-replica.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import { SILENCE_MS_MAX, SUSPICION_MS_MAX } from './limits.ts';
import type { Link } from './link.ts';

export class Replicas {
  readonly links = new Set<Link>();
  readonly #identity: Pick<ClusterIdentity, 'isPrimary'>;
  readonly #nearest: NearestReplica<Link> | undefined;
  #serving: readonly Link[] = [];
  #usable: readonly Link[] = [];
  #leader: Link | undefined;
  #preferred: Link | undefined;

  /** Without `nearest`, the leader is always preferred. */
  constructor(identity: Pick<ClusterIdentity, 'isPrimary'>, nearest: NearestReplica<Link> | undefined) {
    this.#identity = identity;
    this.#nearest = nearest;
  }

  /** The links to serving replicas of a standby that have a quorum. */
  get standingBy(): readonly Link[] {
    return [...this.links].filter(
      ({ lastStatus }) => isHealthy(lastStatus) && lastStatus?.role === 'standby',
    );
  }

  /** The links to serving replicas of the primary that have a quorum. */
  get usable(): readonly Link[] {
    return this.#usable;
  }

  /** The first of these that is usable: the nearest replica, the leader, and any other. */
  get preferred(): Link | undefined {
    return this.#preferred;
  }

  /** Why connections move to the preferred replica. */
  get preferenceReason(): 'leader' | 'nearest' {
    return this.#preferred === this.#leader ? 'leader' : 'nearest';
  }

  /** See `NearestReplica`. */
  get isDeciding(): boolean {
    return this.#nearest?.isDeciding === true;
  }

  /**
   * Returns the link for a new stream. It prefers the replicas that have room for clients, and among them,
   * any other than that of `avoided`. If all are nearly full, a connection tries them in turn.
   */
  choose(avoided: Link | undefined): Link | undefined {
    const preferred = this.#preferred;
    const isOther = (link: Link): boolean => avoided === undefined || !isSameReplica(link, avoided);
    if (preferred === undefined || (hasRoom(preferred) && isOther(preferred))) return preferred;
    const leader = this.#leader;
    if (leader !== undefined && hasRoom(leader) && isOther(leader)) return leader;
    const usable = this.#usable;
    const next = usable.indexOf(avoided as Link) + 1;
    const others = [...usable.slice(next), ...usable.slice(0, next)].filter(isOther);
    return others.find(hasRoom) ?? others[0] ?? preferred;
  }

  /** Whether a replica of this lineage has just reported a quorum, in any role. */
  hasQuorumIn(lineage: string | undefined): boolean {
    return this.links
      .values()
      .some((link) => isTalking(link) && isHealthy(link.lastStatus) && link.lastStatus?.lineage === lineage);
  }

  hasBetterThan(link: Link): boolean {
    const best = this.#nearest?.link ?? this.#leader;
    return best !== undefined && best === this.#preferred && hasRoom(best) && !isSameReplica(link, best);
  }

  /** Whether the streams of this link should go elsewhere, because only other replicas are usable. */
  strands(link: Link): boolean {
    if (this.#usable.length === 0 || this.#usable.includes(link)) return false;
    return this.#nearest?.holds(link, this.#leader) !== true;
  }

  /** Call this after a link or its status has changed. */
  review(): void {
    this.#serving = [...this.links].filter((link) => this.#isServing(link));
    this.#usable = this.#serving.filter((link) => this.#isUsable(link));
    this.#leader = undefined;
    let highest = BALLOT_NONE;
    for (const link of this.#usable) {
      const { id, leader, ballot } = link.lastStatus as LinkStatus;
      const order = compareBallots(ballot, highest);
      if (order > 0) {
        highest = ballot;
        this.#leader = undefined;
      }
      if (order >= 0 && id === leader) this.#leader ??= link;
    }
    this.#nearest?.review(this.#survey());
    const nearest = this.#usable.find((link) => link === this.#nearest?.link);
    this.#preferred = nearest ?? this.#leader ?? this.#usable.find(isTalking) ?? this.#usable[0];
  }

  tick(elapsedMs: number): void {
    for (const link of this.links) link.silentMs += elapsedMs;
    for (const link of this.links) {
      const verdict = this.#verdictOn(link);
      link.unexplainedMs += elapsedMs;
      if (verdict === 'busy') link.noteAlive();
      else if (verdict === 'suspected') link.suspicionMs += elapsedMs;
      if (link.suspicionMs >= SUSPICION_MS_MAX || link.unexplainedMs >= SILENCE_MS_MAX)
        link.close(
          `it has been silent for ${Math.round(link.silentMs)} ms, and no member reports it as busy`,
        );
    }
    this.#nearest?.tick(elapsedMs, this.#survey());
  }

  #survey(): Survey<Link> {
    return { serving: this.#serving, usable: this.#usable, leader: this.#leader };
  }

  #isServing({ lastStatus }: Link): boolean {
    return lastStatus?.isServing === true && this.#identity.isPrimary(lastStatus);
  }

  #isUsable(link: Link): boolean {
    if (!isHealthy(link.lastStatus)) return false;
    return link.unexplainedMs < SUSPICION_MS_MAX || this.#verdictOn(link) !== 'unknown';
  }

  /** What the other members suggest about a replica, should it be silent. */
  #verdictOn({ lastStatus }: Link): 'busy' | 'suspected' | 'unknown' {
    if (lastStatus === undefined) return 'unknown';
    let hasWitness = false;
    for (const witness of this.links) {
      const status = witness.lastStatus;
      if (status?.isServing !== true || status.cluster !== lastStatus.cluster || !isTalking(witness))
        continue;
      if (status.busyPeers.includes(lastStatus.id)) return 'busy';
      hasWitness ||= status.id !== lastStatus.id;
    }
    return hasWitness ? 'suspected' : 'unknown';
  }
}

export function isHealthy(status: LinkStatus | undefined): boolean {
  return status !== undefined && status.isServing && status.hasQuorum;
}

function hasRoom({ lastStatus }: Link): boolean {
  return lastStatus?.isNearlyFull !== true;
}
