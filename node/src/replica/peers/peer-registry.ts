/**
 * Tracks this replica's relation to its peers: its cluster, the members that it must link to, what it reports
 * about itself in a hello, and whether a peer's hello is acceptable.
 */
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { Configuration, Member } from '../../paxos/configuration.ts';
import type { Message } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { RollbackDetector, type DiskState } from '../../paxos/rollback-detector.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import { type Claim, Incumbents } from './incumbents.ts';

/** The reason why a replica stops permanently. */
export interface PermanentExit {
  /**
   * `removed`: it was removed from the cluster. `forgot`: its disk was rolled back. `superseded`: another
   * process has its id. `outdated`: the cluster has agreed on a version that this program does not support.
   */
  readonly kind: 'removed' | 'forgot' | 'superseded' | 'outdated';
  /** A human-readable explanation. */
  readonly reason: string;
}

/** A reason to stop that a peer has detected and reports to the replica. */
export interface Verdict extends PermanentExit {
  readonly kind: Exclude<PermanentExit['kind'], 'outdated'>;
}

/** A temporary refusal, while another process with the same id has a link. See `Incumbents`. */
export interface Contest {
  readonly kind: 'contested';
  readonly reason: string;
}

export interface Neighbours {
  /** The members of every configuration that is in force or chosen. They all need links to each other. */
  readonly members: readonly Member[];
  /** The ids whose removal is complete. Links to them are refused. */
  readonly removed: readonly ReplicaId[];
}

/** `catchingUp` means that the replica has not yet reached the log entry that added it. */
export type MembershipState = 'unjoined' | 'catchingUp' | 'member';

export interface PeerRegistryOptions {
  readonly self: ReplicaId;
  /** The number of times that this replica has been started, including this one. */
  readonly start: number;
  /** A random 48-bit number that identifies this process. */
  readonly incarnation: number;
}

export class PeerRegistry {
  readonly #options: PeerRegistryOptions;
  readonly #core: Paxos;
  readonly #identity: ClusterIdentity;
  readonly #rollbackDetector = new RollbackDetector();
  readonly #incumbents = new Incumbents();
  /** Why an unjoined replica does not bootstrap a cluster. Set by the bootstrap. */
  waitsFor: () => string | undefined = () => undefined;
  #onNeighbours: (neighbours: Neighbours) => void = () => {};
  /** The value last passed to the listener, and the newest configuration at that time. */
  #neighbours: Neighbours = { members: [], removed: [] };
  #latest: Configuration | undefined;

  constructor(core: Paxos, identity: ClusterIdentity, options: PeerRegistryOptions) {
    this.#core = core;
    this.#identity = identity;
    this.#options = options;
  }

  /** The cluster id, once it is durable. Peers must not learn it earlier. */
  get cluster(): string | undefined {
    return this.#identity.cluster;
  }

  /**
   * Makes an unjoined replica part of `cluster`, at a bootstrap or when a member has linked to it by its id.
   */
  join(cluster: string): void {
    this.#identity.join(cluster, () => this.#notifyListener());
  }

  /** True while this replica belongs to no cluster: only then may it bootstrap one. */
  get isEmpty(): boolean {
    return this.#identity.isUnjoined && this.#core.role === 'unjoined';
  }

  get membership(): MembershipState {
    const { configurations } = this.#core;
    if (!configurations.known) return 'unjoined';
    const members = configurations.membersFrom(this.#core.settled + 1);
    return members.some(({ id }) => id === this.#options.self) ? 'member' : 'catchingUp';
  }

  /**
   * Calls `listener` now, if the replica belongs to a cluster, and whenever the members or removed ids
   * change.
   */
  onNeighbours(listener: (neighbours: Neighbours) => void): void {
    this.#onNeighbours = listener;
    this.#notifyListener();
  }

  /** Notifies the listener if the members have changed. Call it after slots have been chosen. */
  review(): void {
    const { configurations } = this.#core;
    const { latest } = configurations;
    const removed = configurations.removedAt(this.#core.settled + 1);
    if (latest === this.#latest && removed === this.#neighbours.removed) return;
    this.#notifyListener();
  }

  #notifyListener(): void {
    const { configurations } = this.#core;
    if (!configurations.known || this.cluster === undefined) return;
    this.#latest = configurations.latest;
    const { settled } = this.#core;
    const removed = configurations.removedAt(settled + 1);
    this.#neighbours = { members: configurations.membersFrom(settled + 1), removed };
    this.#rollbackDetector.forget(removed);
    this.#onNeighbours(this.#neighbours);
  }

  /** The state of the disk that this process reports in each hello. */
  get diskState(): DiskState {
    const { start, incarnation } = this.#options;
    return { process: incarnationText(incarnation), start, ...this.#core.diskAtStart };
  }

  /** Returns why a process may not replace the one that has the peer's link. Call this before `judge`. */
  judgeClaim(peer: ReplicaId, claim: Claim): Verdict | Contest | undefined {
    const home = this.#latest?.members.find(({ id }) => id === peer)?.addresses;
    const kind = this.#incumbents.judge(peer, claim, home);
    if (kind === undefined) return undefined;
    const state = kind === 'contested' ? 'is still connected' : 'is already running';
    return { kind, reason: `another process with the id ${replicaText(peer)} ${state}` };
  }

  /** Checks a peer's hello. Returns the reason why the peer must stop, if there is one. */
  judge(peer: ReplicaId, diskState: DiskState): Verdict | undefined {
    return this.#removalOf(peer) ?? this.#rollbackDetector.checkHello(peer, diskState);
  }

  /** Returns what `judge` would, but does not record the process as the peer's current one. */
  preview(peer: ReplicaId, diskState: DiskState): Verdict | undefined {
    return this.#removalOf(peer) ?? this.#rollbackDetector.objectionTo(peer, diskState);
  }

  #removalOf(peer: ReplicaId): Verdict | undefined {
    if (!this.#neighbours.removed.includes(peer)) return undefined;
    const reason = `${replicaText(peer)} was removed from the cluster, and ids are never reused`;
    return { kind: 'removed', reason };
  }

  /**
   * Records what a message of an accepted peer reveals about its disk, in order to detect a later rollback.
   */
  noteMessage(peer: ReplicaId, message: Message): void {
    this.#rollbackDetector.noteMessage(peer, message);
  }

  /**
   * True if a disk in this state holds less than the peer has reported earlier. Only the simulator uses this.
   */
  remembersMore(peer: ReplicaId, diskState: Pick<DiskState, 'promised' | 'held'>): boolean {
    return this.#rollbackDetector.contradicts(peer, diskState);
  }
}

/** Formats an incarnation as in a hello: 16 hexadecimal digits. */
function incarnationText(incarnation: number): string {
  return incarnation.toString(16).padStart(16, '0');
}

/**
 * The cluster of this replica. It is unset until a member links to the replica by its id or an operator
 * bootstraps it, and never changes afterward. Peers learn it only once it is durable. Otherwise a replica
 * that loses power during a bootstrap would leave its peers in a cluster that does not exist.
 */
export class ClusterIdentity {
  readonly #log: WriteAheadLog;
  /** The cluster id, once it is durable. Peers must not learn it earlier. */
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

  /** The cluster id, even if it is not durable yet. */
  get joined(): string | undefined {
    return this.#joined;
  }

  get isUnjoined(): boolean {
    return this.#joined === undefined;
  }

  /** Calls `done` when the id is durable. Does nothing if the replica already belongs to a cluster. */
  join(cluster: string, done: () => void): void {
    if (!this.isUnjoined) return;
    this.#joined = cluster;
    this.#log.append({ kind: 'joined', cluster });
    this.#log.whenDurable(() => {
      this.#cluster = cluster;
      done();
    });
  }
}
