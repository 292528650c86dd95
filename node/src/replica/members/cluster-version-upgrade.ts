/**
 * Raises the version of the cluster: the leader does it through the log, one version at a time, as soon as the
 * hellos of all members say that they support the next one. See `paxos/cluster-version.ts`.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { VERSION } from '../../paxos/cluster-version.ts';

export class ClusterVersionUpgrade {
  readonly #core: Paxos;
  readonly #known = new Map<ReplicaId, number>();

  constructor(self: ReplicaId, core: Paxos) {
    this.#core = core;
    this.#known.set(self, VERSION);
  }

  /** The newest version that the peer's program supports; 0 while it is unknown. */
  readonly supports = (peer: ReplicaId): number => this.#known.get(peer) ?? 0;

  /** Whether a member has reported that it does not support this version. */
  hasMemberBelow(version: number): boolean {
    const members = this.#core.configurations.latest?.members ?? [];
    return members.some(({ id }) => (this.#known.get(id) ?? VERSION) < version);
  }

  /** A peer's hello says what its program knows. */
  note(peer: ReplicaId, supports: number): void {
    this.#known.set(peer, supports);
  }

  /** To be called in every turn. */
  review(step: (event: Event) => void): void {
    const configuration = this.#core.configurations.latest;
    if (configuration === undefined || configuration.version >= VERSION) return;
    if (this.#core.leadership?.mayConfigure !== true) return;
    const version = configuration.version + 1;
    if (!configuration.members.every(({ id }) => this.supports(id) >= version)) return;
    step({ kind: 'configure', configuration: { ...configuration, version } });
  }
}
