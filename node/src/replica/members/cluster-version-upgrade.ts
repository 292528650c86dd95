/**
 * Raises the cluster version. The leader does this through the log, one version at a time, as soon as the
 * hellos of all members show that they support the next one, and that none of them holds the version with
 * `--max-cluster-version`. See `paxos/cluster-version.ts`.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import { FIRST_CONFIGURED } from '../../paxos/leader.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { VERSION, VERSION_OLDEST } from '../../paxos/cluster-version.ts';

export class ClusterVersionUpgrade {
  readonly #core: Paxos;
  readonly #supported = new Map<ReplicaId, number>();
  /** Apart from `#supported`, because a replica that holds the version can still follow a later one. */
  readonly #heldAt = new Map<ReplicaId, number | undefined>();
  #isNewCluster = false;

  constructor(self: ReplicaId, core: Paxos, versionMax?: number) {
    this.#core = core;
    this.note(self, VERSION, versionMax);
  }

  /** Returns the highest version that the peer supports, or 0 while that is unknown. */
  readonly supports = (peer: ReplicaId): number => this.#supported.get(peer) ?? 0;

  /**
   * True if this replica has raised the cluster from the oldest version, with which it was bootstrapped,
   * while all members ran this release. Every release raises the version as soon as all members have
   * connected, so a cluster that has run under an earlier release is no longer at the oldest version.
   */
  get isNewCluster(): boolean {
    return this.#isNewCluster;
  }

  /** Whether a member has reported that it does not support this version. */
  hasMemberBelow(version: number): boolean {
    const members = this.#core.configurations.latest?.members ?? [];
    return members.some(({ id }) => (this.#supported.get(id) ?? VERSION) < version);
  }

  /** Returns the highest version to which the replica lets this program raise the cluster. */
  allowedBy(id: ReplicaId): number {
    return Math.min(this.#heldAt.get(id) ?? VERSION, VERSION);
  }

  /** Whether a member keeps the cluster from rising to this version, although it may support it. */
  isHeldBelow(version: number): boolean {
    const { latest } = this.#core.configurations;
    if (latest === undefined || latest.version >= version) return false;
    return latest.members.some(({ id }) => this.allowedBy(id) < version);
  }

  /** Records the highest versions that a peer supports and allows, from its hello. */
  note(peer: ReplicaId, supports: number, versionMax?: number): void {
    this.#heldAt.set(peer, versionMax);
    this.#supported.set(peer, supports);
  }

  /** Proposes the next version if all members support it. Called in every turn. */
  review(step: (event: Event) => void): void {
    const configuration = this.#core.configurations.latest;
    if (configuration === undefined || configuration.version >= VERSION) return;
    if (this.#core.leadership?.mayConfigure !== true) return;
    const version = configuration.version + 1;
    if (this.isHeldBelow(version)) return;
    if (!configuration.members.every(({ id }) => this.supports(id) >= version)) return;
    const isAsBootstrapped = this.#core.configurations.all.at(-1)?.from === FIRST_CONFIGURED;
    if (isAsBootstrapped && configuration.version === VERSION_OLDEST)
      this.#isNewCluster = !this.hasMemberBelow(VERSION);
    step({ kind: 'configure', configuration: { ...configuration, version } });
  }
}
