/**
 * Records which cluster versions the members support, and raises a cluster that has older data to the oldest
 * version that is served. Later versions need a request to `ClusterAdmin`. See `paxos/cluster-version.ts`.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';

export interface MemberVersions {
  readonly supports: number;
  /** A replica that holds the version can still follow a later one. */
  readonly versionMax: number | undefined;
}

export class ClusterVersionUpgrade {
  readonly #core: Paxos;
  readonly #versions = new Map<ReplicaId, MemberVersions>();

  constructor(self: ReplicaId, core: Paxos, versionMax?: number) {
    this.#core = core;
    this.note(self, VERSION, versionMax);
  }

  /** Returns the highest version that the peer supports, or 0 while that is unknown. */
  readonly supports = (peer: ReplicaId): number => this.#versions.get(peer)?.supports ?? 0;

  /** Returns what the replica's last hello said. It may have been stopped or replaced since then. */
  versionsOf(id: ReplicaId): MemberVersions | undefined {
    return this.#versions.get(id);
  }

  /** Records the highest versions that a peer supports and allows, from its hello. */
  note(peer: ReplicaId, supports: number, versionMax?: number): void {
    this.#versions.set(peer, { supports, versionMax });
  }

  /**
   * Proposes the next version until the cluster can serve. Called in every turn. A quorum is enough, so that a
   * lost member keeps no data closed. Links admit only peers that support these versions.
   */
  review(step: (event: Event) => void): void {
    const { configurations, leadership } = this.#core;
    const { latest } = configurations;
    if (configurations.isServed || latest === undefined || leadership?.mayConfigure !== true) return;
    step({ kind: 'configure', configuration: { ...latest, version: latest.version + 1 } });
  }
}
