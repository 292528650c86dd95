/**
 * Decides which cluster the gateway uses. An address can pass to a replica of another cluster, whose data the
 * applications must not see. But a restored cluster has a new id too, and must not need new gateways.
 */

export class ClusterIdentity {
  readonly #isFixed: boolean;
  readonly #timeoutMs: number;
  /** The clusters that have run at the same time as this one, and therefore do not replace it. */
  readonly #foreign = new Set<string>();
  #id: string | undefined;
  #unavailableMs = 0;

  constructor(fixedId: string | undefined, timeoutMs: number) {
    this.#id = fixedId;
    this.#isFixed = fixedId !== undefined;
    this.#timeoutMs = timeoutMs;
  }

  get id(): string | undefined {
    return this.#id;
  }

  tick(elapsedMs: number, isAvailable: boolean): void {
    this.#unavailableMs = isAvailable ? 0 : this.#unavailableMs + elapsedMs;
  }

  /** Called for a serving replica of another cluster. Returns true if the gateway now uses that cluster. */
  adopts(cluster: string, isEndpoint: boolean): boolean {
    if (this.#isFixed) return false;
    if (this.#id !== undefined) {
      if (this.#unavailableMs === 0) this.#foreign.add(cluster);
      if (!isEndpoint || this.#foreign.has(cluster) || this.#unavailableMs < this.#timeoutMs) return false;
    }
    this.#id = cluster;
    this.#unavailableMs = 0;
    return true;
  }
}
