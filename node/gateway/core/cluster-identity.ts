/**
 * Decides which cluster the gateway uses: the primary with the highest term in one lineage. An address can
 * pass to a replica of an unrelated cluster, whose data the applications must not see. But a restored cluster
 * is unrelated too, and must not need new gateways. The gateway never chooses between two candidates.
 */
import { compareTerms, type Term } from '../../lib/admin-api/replication.ts';
import type { LinkStatus } from '../../lib/gateway-protocol/frames.ts';

/** The circumstances in which the gateway meets a replica of a cluster that it does not use. */
export interface Encounter {
  readonly isEndpoint: boolean;
  /** Whether the gateway is starting, and other endpoints may yet answer. */
  readonly isEarly: boolean;
  /**
   * Whether the replica has another lineage, while a standby or a shard of the gateway's own has a quorum.
   */
  readonly isLineageAlive: boolean;
  /** Whether the gateway has a usable replica of the shard that this one claims to be. */
  readonly isShardAvailable: boolean;
}

export class ClusterIdentity {
  readonly #fixedId: string | undefined;
  readonly #timeoutMs: number;
  /** The clusters that have run at the same time as this one, and therefore do not replace it. */
  readonly #foreign = new Set<string>();
  /** The clusters that could be the first one, or could replace this one in its present outage. */
  readonly #candidates = new Map<string, LinkStatus>();
  #lineage: string | undefined;
  /** The highest term that any replica of the lineage has reported. */
  #term: Term = { promotions: 0, handover: 0 };
  /** The primary of that term, once it has been seen. */
  #primary: string | undefined;
  #unavailableMs = 0;

  /** `fixedId` names a cluster or a lineage. */
  constructor(fixedId: string | undefined, timeoutMs: number) {
    this.#fixedId = fixedId;
    this.#timeoutMs = timeoutMs;
  }

  /** Undefined while the gateway would accept any primary. */
  get id(): string | undefined {
    return this.#primary ?? this.#lineage ?? this.#fixedId;
  }

  get lineage(): string | undefined {
    return this.#lineage;
  }

  get unavailableMs(): number {
    return this.#unavailableMs;
  }

  /** Two candidates that do not share their data. Neither is used, even if the other goes down. */
  get rivals(): readonly [LinkStatus, LinkStatus] | undefined {
    for (const one of this.#candidates.values()) {
      const other = this.#candidates.values().find((each) => areRivals(one, each));
      if (other !== undefined) return [one, other];
    }
    return undefined;
  }

  /** Lets another shard determine the lineage, so that a gateway can start while shard 0 is down. */
  learnLineage(status: LinkStatus, isEarly: boolean): void {
    const { lineage, role, term } = status;
    if (this.#lineage !== undefined) return;
    if (this.#matches(status)) this.#candidates.set(status.cluster, status);
    if (role !== 'primary' || lineage !== (this.#fixedId ?? lineage) || isEarly || this.rivals !== undefined)
      return;
    this.#lineage = lineage;
    this.#term = term;
  }

  /** Called for the other shards when shard 0 has been replaced by a cluster of another lineage. */
  forget(): void {
    this.#lineage = this.#primary = undefined;
    this.#foreign.clear();
    this.#candidates.clear();
  }

  tick(elapsedMs: number, isAvailable: boolean): void {
    this.#unavailableMs = isAvailable ? 0 : this.#unavailableMs + elapsedMs;
    if (isAvailable) this.#candidates.clear();
  }

  /** A second primary of one term, as after a forced recovery, does not continue the history of the first. */
  includes(status: LinkStatus): boolean {
    if (status.lineage !== this.#lineage) return false;
    return !this.#claimsTerm(status) || status.cluster === (this.#primary ?? status.cluster);
  }

  isPrimary(status: LinkStatus): boolean {
    return status.cluster === this.#primary && status.lineage === this.#lineage && this.#claimsTerm(status);
  }

  /** Called for a serving replica that is included. Returns true if it reveals a forced promotion. */
  learn(status: LinkStatus): boolean {
    const isPromotion = status.term.promotions > this.#term.promotions;
    if (compareTerms(status.term, this.#term) > 0) {
      this.#term = status.term;
      this.#primary = undefined;
    }
    if (this.#claimsTerm(status)) this.#primary = status.cluster;
    return isPromotion;
  }

  /** Called for a serving replica that is not included. Returns true if the gateway now uses its lineage. */
  adopts(status: LinkStatus, encounter: Encounter): boolean {
    if (status.lineage === this.#lineage && status.shard !== undefined)
      return this.#adoptsSuccessor(status, encounter);
    const isFirst = this.#lineage === undefined;
    if (!isFirst && (this.#unavailableMs === 0 || encounter.isLineageAlive))
      this.#foreign.add(status.cluster);
    const mayReplace =
      this.#fixedId === undefined && encounter.isEndpoint && !this.#foreign.has(status.cluster);
    if (isFirst ? !this.#matches(status) : !mayReplace) return false;
    this.#candidates.set(status.cluster, status);
    if (!this.#mayAdopt(status, encounter)) return false;
    this.#use(status);
    return true;
  }

  /** Whether the gateway may yet use this cluster, although it has not chosen a lineage. */
  awaits(status: LinkStatus): boolean {
    return this.#lineage === undefined && this.#matches(status);
  }

  /**
   * A restored or recovered shard serves only after it has joined the others, which is a person's decision.
   * The gateway therefore has nothing to wait for, and never returns to the group that was replaced.
   */
  #adoptsSuccessor(status: LinkStatus, { isShardAvailable }: Encounter): boolean {
    if (isShardAvailable) this.#foreign.add(status.cluster);
    const isPinned = this.#fixedId !== undefined && this.#fixedId !== status.lineage;
    if (isPinned || !status.hasQuorum || this.#foreign.has(status.cluster)) return false;
    if (this.#primary !== undefined) this.#foreign.add(this.#primary);
    this.#use(status);
    return true;
  }

  #use({ cluster, lineage, role, term }: LinkStatus): void {
    this.#candidates.clear();
    this.#lineage = lineage;
    this.#term = term;
    this.#primary = role === 'primary' ? cluster : undefined;
    this.#unavailableMs = 0;
  }

  #matches({ cluster, lineage }: LinkStatus): boolean {
    return this.#fixedId === undefined || this.#fixedId === cluster || this.#fixedId === lineage;
  }

  #mayAdopt({ cluster, role }: LinkStatus, { isEarly }: Encounter): boolean {
    if (cluster === this.#fixedId) return true;
    // Unless its lineage is given, a standby may be left over from a primary that has since been restored.
    if ((role !== 'primary' && this.#fixedId === undefined) || this.rivals !== undefined) return false;
    return this.#lineage === undefined ? !isEarly : this.#unavailableMs >= this.#timeoutMs;
  }

  #claimsTerm({ role, term }: LinkStatus): boolean {
    return role === 'primary' && compareTerms(term, this.#term) === 0;
  }
}

/** Explains why neither of two rivals is used, and how to decide between them. */
export function describeRivals(rivals: readonly [LinkStatus, LinkStatus]): string {
  const [one, other] = rivals.map(
    ({ cluster, lineage, role }) => `the ${role} ${cluster} of the lineage ${lineage}`,
  );
  const ids = rivals.map(({ cluster, lineage }) =>
    rivals[0].lineage === rivals[1].lineage ? cluster : lineage,
  );
  return (
    `the endpoints lead to ${one} and to ${other}, which do not share their data, so the gateway uses neither. ` +
    `Find the one that has your data with paxosctl status. Then stop the other, or set --cluster-id to ${ids.join(' or ')}, and restart the gateway`
  );
}

/** A forced recovery creates a second primary of the same lineage and term. */
function areRivals(one: LinkStatus, other: LinkStatus): boolean {
  if (one.lineage !== other.lineage) return true;
  const areTwins = one.cluster !== other.cluster && (one.shard?.number ?? 0) === (other.shard?.number ?? 0);
  return (
    areTwins && one.role === 'primary' && other.role === 'primary' && compareTerms(one.term, other.term) === 0
  );
}
