/**
 * The relation of this replica to its peers: its cluster, the members to link to, what it reports of itself in
 * a hello, and what it objects to in theirs.
 */
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { Configuration, Member } from '../../paxos/configuration.ts';
import type { Message } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { RollbackDetector, type DiskState } from '../../paxos/rollback-detector.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';

/** Why a replica ends for good. */
export interface PermanentExit {
  /**
   * `removed`: from the cluster. `forgot`: its disk went back in time. `superseded`: a newer process has its id.
   * `outdated`: the cluster has agreed on a version that this program does not know.
   */
  readonly kind: 'removed' | 'forgot' | 'superseded' | 'outdated';
  /** A sentence for people. */
  readonly reason: string;
}

/** A reason that a peer has found, and reports to the replica. */
export interface Verdict extends PermanentExit {
  readonly kind: Exclude<PermanentExit['kind'], 'outdated'>;
}

export interface Neighbours {
  /** Members of every configuration that applies now or is chosen: they need links to each other. */
  readonly members: readonly Member[];
  /** Ids whose removal is complete: links to them are refused. */
  readonly removed: readonly ReplicaId[];
}

/** `catchingUp`: it has not yet reached its own addition in the log. */
export type MembershipState = 'unjoined' | 'catchingUp' | 'member';

export interface PeerRegistryOptions {
  readonly self: ReplicaId;
  /** How often this replica was started, this time included. */
  readonly start: number;
  /** 48 bits, drawn when this process started. */
  readonly incarnation: number;
}

export class PeerRegistry {
  readonly #options: PeerRegistryOptions;
  readonly #core: Paxos;
  readonly #identity: ClusterIdentity;
  readonly #rollbackDetector = new RollbackDetector();
  /** Why an unjoined replica does not bootstrap a cluster. Set by the bootstrap. */
  waitsFor: () => string | undefined = () => undefined;
  #onNeighbours: (neighbours: Neighbours) => void = () => {};
  /** What the listener got last, and the newest configuration at that time. */
  #neighbours: Neighbours = { members: [], removed: [] };
  #latest: Configuration | undefined;

  constructor(core: Paxos, identity: ClusterIdentity, options: PeerRegistryOptions) {
    this.#core = core;
    this.#identity = identity;
    this.#options = options;
  }

  /** The cluster, once it is on disk: only then may others learn it. */
  get cluster(): string | undefined {
    return this.#identity.cluster;
  }

  /**
   * A member of `cluster` has linked to this unjoined replica by its id: from now on it belongs to that
   * cluster.
   */
  join(cluster: string): void {
    this.#identity.join(cluster, () => this.#tell());
  }

  /** True while this replica belongs to no cluster: only then may it bootstrap one. */
  get isEmpty(): boolean {
    return this.#identity.isFree && this.#core.role === 'unjoined';
  }

  get membership(): MembershipState {
    const { configurations } = this.#core;
    if (!configurations.known) return 'unjoined';
    const members = configurations.membersFrom(this.#core.settled + 1);
    return members.some(({ id }) => id === this.#options.self) ? 'member' : 'catchingUp';
  }

  /**
   * Calls `listener` now, if the replica belongs to a cluster, and whenever the members or removed ids change.
   */
  onNeighbours(listener: (neighbours: Neighbours) => void): void {
    this.#onNeighbours = listener;
    this.#tell();
  }

  /** To be called after something was chosen: the members may have changed. */
  review(): void {
    const { configurations } = this.#core;
    const { latest } = configurations;
    const removed = configurations.removedAt(this.#core.settled + 1);
    if (latest === this.#latest && removed === this.#neighbours.removed) return;
    this.#tell();
  }

  #tell(): void {
    const { configurations } = this.#core;
    if (!configurations.known || this.cluster === undefined) return;
    this.#latest = configurations.latest;
    const { settled } = this.#core;
    const removed = configurations.removedAt(settled + 1);
    this.#neighbours = { members: configurations.membersFrom(settled + 1), removed };
    this.#rollbackDetector.forget(removed);
    this.#onNeighbours(this.#neighbours);
  }

  /** What this process reports of its disk in each hello. */
  get diskState(): DiskState {
    const { start, incarnation } = this.#options;
    return { process: incarnationText(incarnation), start, ...this.#core.diskAtStart };
  }

  /** Checks a peer's hello. Returns why the peer must end, if it must. */
  judge(peer: ReplicaId, diskState: DiskState): Verdict | undefined {
    if (this.#neighbours.removed.includes(peer)) {
      const reason = `${replicaText(peer)} was removed from the cluster, and ids are never used again`;
      return { kind: 'removed', reason };
    }
    return this.#rollbackDetector.judge(peer, diskState);
  }

  /** A message of a peer whose hello was accepted: what it reports of its disk is remembered. */
  hear(peer: ReplicaId, message: Message): void {
    this.#rollbackDetector.hear(peer, message);
  }

  /** True when a disk in this state holds less than it has reported to this replica; for the simulator. */
  remembersMore(peer: ReplicaId, diskState: Pick<DiskState, 'promised' | 'held'>): boolean {
    return this.#rollbackDetector.contradicts(peer, diskState);
  }
}

/** As hellos carry it: 16 hexadecimal digits. */
export function incarnationText(incarnation: number): string {
  return incarnation.toString(16).padStart(16, '0');
}

/**
 * The cluster of this replica: none until a member links to it by its id, or an operator bootstraps it; then the same for ever. Others
 * hear of it only when it is on disk: otherwise a replica that loses power during a bootstrap would leave peers in a cluster that
 * does not exist.
 */
export class ClusterIdentity {
  readonly #log: WriteAheadLog;
  /** The cluster, once it is on disk: only then may others learn it. */
  #cluster: string | undefined;
  #joined: string | undefined;

  constructor(log: WriteAheadLog, cluster: string | undefined) {
    this.#log = log;
    this.#cluster = cluster;
    this.#joined = cluster;
  }

  get cluster(): string | undefined {
    return this.#cluster;
  }

  /** The same, before it is on disk. */
  get joined(): string | undefined {
    return this.#joined;
  }

  get isFree(): boolean {
    return this.#joined === undefined;
  }

  /** `done` when it is on disk; nothing happens to one that belongs to a cluster. */
  join(cluster: string, done: () => void): void {
    if (!this.isFree) return;
    this.#joined = cluster;
    this.#log.append({ kind: 'joined', cluster });
    this.#log.whenDurable(() => {
      this.#cluster = cluster;
      done();
    });
  }
}
