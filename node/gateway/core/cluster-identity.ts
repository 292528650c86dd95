/**
 * Decides which cluster the gateway uses: the primary with the highest term in one lineage. An address can
 * pass to a replica of an unrelated cluster, whose data the applications must not see. But a restored cluster
 * is unrelated too, and must not need new gateways.
 */
import { compareTerms, type Term } from '../../lib/admin-api/replication.ts';
import type { LinkStatus } from '../../src/gateway-protocol/frames.ts';

export class ClusterIdentity {
  readonly #fixedId: string | undefined;
  readonly #timeoutMs: number;
  /** The clusters that have run at the same time as this one, and therefore do not replace it. */
  readonly #foreign = new Set<string>();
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

  /** Lets another shard determine the lineage, so that a gateway can start while shard 0 is down. */
  learnLineage({ lineage, role, term }: LinkStatus): void {
    if (this.#lineage !== undefined || role !== 'primary' || lineage !== (this.#fixedId ?? lineage)) return;
    this.#lineage = lineage;
    this.#term = term;
  }

  /** Called for the other shards when shard 0 has been replaced by a cluster of another lineage. */
  forget(): void {
    this.#lineage = this.#primary = undefined;
    this.#foreign.clear();
  }

  tick(elapsedMs: number, isAvailable: boolean): void {
    this.#unavailableMs = isAvailable ? 0 : this.#unavailableMs + elapsedMs;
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
  adopts(status: LinkStatus, isEndpoint: boolean): boolean {
    if (this.#lineage !== undefined && this.#unavailableMs === 0) this.#foreign.add(status.cluster);
    if (!this.#mayAdopt(status, isEndpoint)) return false;
    this.#lineage = status.lineage;
    this.#term = status.term;
    this.#primary = status.role === 'primary' ? status.cluster : undefined;
    this.#unavailableMs = 0;
    return true;
  }

  #mayAdopt({ cluster, lineage, role }: LinkStatus, isEndpoint: boolean): boolean {
    const isFirst = this.#lineage === undefined;
    if (this.#fixedId !== undefined) return isFirst && [cluster, lineage].includes(this.#fixedId);
    // A standby may be left over from a primary that has since been restored.
    if (role !== 'primary') return false;
    return isFirst || (isEndpoint && !this.#foreign.has(cluster) && this.#unavailableMs >= this.#timeoutMs);
  }

  #claimsTerm({ role, term }: LinkStatus): boolean {
    return role === 'primary' && compareTerms(term, this.#term) === 0;
  }
}
