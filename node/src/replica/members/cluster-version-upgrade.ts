/**
 * Raises the cluster version. The leader does this through the log, one version at a time, as soon as the
 * hellos of all members show that they support the next one, and that none of them holds the version with
 * `--max-cluster-version`. Beyond `VERSION_AUTOMATIC_MAX`, it waits for a request to `ClusterAdmin`. See
 * `paxos/cluster-version.ts`.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import { FIRST_CONFIGURED } from '../../paxos/leader.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { VERSION, VERSION_AUTOMATIC_MAX, VERSION_OLDEST } from '../../paxos/cluster-version.ts';

export interface MemberVersions {
  readonly supports: number;
  /** A replica that holds the version can still follow a later one. */
  readonly versionMax: number | undefined;
}

export class ClusterVersionUpgrade {
  readonly #core: Paxos;
  readonly #versions = new Map<ReplicaId, MemberVersions>();
  #isNewCluster = false;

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
    return members.some(({ id }) => (this.#versions.get(id)?.supports ?? VERSION) < version);
  }

  /** Returns the highest version to which the replica lets this program raise the cluster. */
  allowedBy(id: ReplicaId): number {
    return Math.min(this.#versions.get(id)?.versionMax ?? VERSION, VERSION);
  }

  /** Whether the cluster does not rise to this version by itself, although its members may support it. */
  isHeldBelow(version: number): boolean {
    const { latest } = this.#core.configurations;
    if (latest === undefined || latest.version >= version) return false;
    return version > VERSION_AUTOMATIC_MAX || latest.members.some(({ id }) => this.allowedBy(id) < version);
  }

  /** Records the highest versions that a peer supports and allows, from its hello. */
  note(peer: ReplicaId, supports: number, versionMax?: number): void {
    this.#versions.set(peer, { supports, versionMax });
  }

  /** Proposes the next version if all members support it. Called in every turn. */
  review(step: (event: Event) => void): void {
    const configuration = this.#core.configurations.latest;
    if (configuration === undefined) return;
    const version = configuration.version + 1;
    if (this.isHeldBelow(version) || this.#core.leadership?.mayConfigure !== true) return;
    if (!configuration.members.every(({ id }) => this.supports(id) >= version)) return;
    const isAsBootstrapped = this.#core.configurations.all.at(-1)?.from === FIRST_CONFIGURED;
    if (isAsBootstrapped && configuration.version === VERSION_OLDEST)
      this.#isNewCluster = !this.hasMemberBelow(VERSION);
    step({ kind: 'configure', configuration: { ...configuration, version } });
  }
}
