/**
 * Limits the votes of a replica whose directory is a copy, and may therefore have forgotten promises and
 * accepted entries (invariant CopyIsQuarantined, docs/internals/consensus.md).
 *
 * - Forgotten promises: the replica votes on nothing until every other voter has reported its promised
 *   ballot. A candidate stores its ballot before it asks for promises, so no forgotten promise is higher than
 *   these. A quorum of reports is not enough, because it may not include the candidate. A removed voter may
 *   have exited. If it does not report, the replica skips all rounds that this voter could have used.
 * - Forgotten entries: the replica promises only to a candidate that waits for the promises of all voters.
 *   This ends when it has applied a slot that was proposed after its start, and so holds everything that it
 *   may have accepted before.
 * - Forgotten voters: the replica answers a leader only when it has caught up with it, and so knows whose
 *   reports it needs. The voters that it knows may all have forgotten the later ones, so it waits for peers
 *   to connect before it takes part in an election. The candidate needs their promises, which tell it what it
 *   has missed.
 *   Copies that are a quorum by themselves also wait for every named peer, without a time limit (invariant
 *   CopiesAwaitNamedPeers). They elect one of them, in a round that sets their history apart.
 * - Forgotten leases: the quarantine lasts at least as long as a lease.
 */
import type { Acceptor } from './acceptor.ts';
import { type Ballot, BALLOT_NONE, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import type { NamedPeer, Prepare } from './message.ts';
import type { StepBuilder } from './step.ts';
import type { Timing } from './timing.ts';

/**
 * An election raises the round by one. To get this far ahead of all remaining voters, a removed voter would
 * have had to hold elections for days, none of which reached any of them.
 */
export const ROUNDS_SKIPPED = 1_000_000;

export interface QuarantineStatus {
  /** The voters that have not reported their promised ballots yet. */
  readonly unheard: readonly ReplicaId[];
  /** True until a slot is applied that was proposed after the start. */
  readonly needsNewSlot: boolean;
  /** How long after its start the replica takes part in no election. */
  readonly peerWaitMs: number;
  readonly hasWaitedForPeers: boolean;
  /** True if the copies are a quorum by themselves, and may all have forgotten the later voters. */
  readonly areCopiesQuorum: boolean;
  /** The named peers without which the copies elect no leader. */
  readonly awaitedPeers: readonly NamedPeer[];
}

/**
 * Returns the lowest round in which copies that are a quorum elect a leader: the Unix time in seconds. Voters
 * that nobody has named may have continued without the copies, but not up to this round. The two histories
 * can therefore be told apart: see `replica/peers/fork-evidence.ts`.
 */
export function restoreRound(clockMs: number): number {
  return Math.max(ROUNDS_SKIPPED, Math.floor(clockMs / 1000));
}

/** True if the candidate leads only with the promises of all voters: see `Prepare.transferredFrom`. */
export function isUnanimous({
  ballot,
  transferredFrom,
}: Pick<Prepare, 'ballot' | 'transferredFrom'>): boolean {
  return sameBallot(ballot, transferredFrom);
}

/**
 * No replica grants this pre-vote, but each replies with its promised ballot. A candidate learns from it that
 * a peer is quarantined.
 */
export const QUARANTINE_PROBE = { kind: 'preVote', ballot: BALLOT_NONE } as const;

export function isQuarantineProbe({ ballot }: { readonly ballot: Ballot }): boolean {
  return sameBallot(ballot, BALLOT_NONE);
}

export class Quarantine {
  readonly #self: ReplicaId;
  readonly #acceptor: Acceptor;
  readonly #timing: Timing;
  readonly #heard = new Set<ReplicaId>();
  /** The peers that are quarantined too. */
  readonly #copies = new Set<ReplicaId>();
  readonly #linked: ReadonlySet<ReplicaId>;
  #named: readonly NamedPeer[] = [];
  #needsNewSlot = true;
  #isForced = false;
  /**
   * The first chosen mark that the current leader has reported. Under load, later marks could stay ahead
   * forever.
   */
  #leader: { readonly ballot: Ballot; readonly chosen: Slot } | undefined;
  #startedMs: number | undefined;
  #tickedAtMs = 0;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /** `linked` is the caller's set of connected peers. */
  constructor(self: ReplicaId, acceptor: Acceptor, timing: Timing, linked: ReadonlySet<ReplicaId>) {
    this.#linked = linked;
    this.#self = self;
    this.#acceptor = acceptor;
    this.#timing = timing;
  }

  get status(): QuarantineStatus {
    return {
      unheard: this.#unheard(),
      needsNewSlot: this.#needsNewSlot,
      peerWaitMs: this.#timing.peerWaitMs,
      hasWaitedForPeers: this.#hasWaitedForPeers(this.#tickedAtMs),
      areCopiesQuorum: this.areCopiesQuorum,
      awaitedPeers: this.areCopiesQuorum ? this.#missingPeers() : [],
    };
  }

  /** True when the promised ballot is at least as high as any that the directory has forgotten. */
  get knowsPromises(): boolean {
    return this.#acceptor.configurations.known && this.#unheard().length === 0;
  }

  /** True when the replica knows the voters that the leader knows, and has heard from all of them. */
  get mayAnswerLeader(): boolean {
    const { promised, chosen } = this.#acceptor;
    const leader = this.#leader;
    return (
      leader !== undefined &&
      sameBallot(leader.ballot, promised) &&
      chosen >= leader.chosen &&
      this.knowsPromises
    );
  }

  noteLeader(ballot: Ballot, chosen: Slot): void {
    if (this.#leader === undefined || !sameBallot(this.#leader.ballot, ballot))
      this.#leader = { ballot, chosen };
  }

  /** True if the replica may campaign and grant pre-votes. */
  mayElect(nowMs: number): boolean {
    return this.knowsPromises && this.#hasWaitedForPeers(nowMs);
  }

  /**
   * False while `candidate` could be elected without a named peer. A candidate that is a copy needs the
   * promises of all connected peers, and checks by itself that these include the named ones.
   */
  admits(candidate: ReplicaId): boolean {
    if (!this.areCopiesQuorum) return true;
    return (candidate === this.#self || this.#copies.has(candidate)) && this.#missingPeers().length === 0;
  }

  noteNamed(peers: readonly NamedPeer[]): void {
    this.#named = peers;
  }

  /** A new process of the peer must learn that this replica is a copy before it hears anything else. */
  onLinkUp(peer: ReplicaId, out: StepBuilder): void {
    if (!this.awaits(peer)) out.send(peer, QUARANTINE_PROBE);
  }

  /**
   * True if the only missing reports are those of voters that vote on no further slot. Such a voter exits
   * when its removal is complete, and without a leader this replica may never learn that it is.
   */
  awaitsOnlyRemoved(nowMs: number): boolean {
    const { configurations, chosen } = this.#acceptor;
    const unheard = this.#unheard();
    return (
      unheard.length > 0 &&
      unheard.every((id) => !configurations.isVoterFrom(chosen + 1, id)) &&
      this.#hasWaitedForPeers(nowMs)
    );
  }

  /** This replica has promised a ballot above any that the unheard voters could have used. */
  noteRoundsSkipped(): void {
    for (const id of this.#unheard()) this.#heard.add(id);
  }

  awaits(peer: ReplicaId): boolean {
    return !this.#heard.has(peer);
  }

  /** `peer` has reported its promised ballot since the start, and this replica has promised no less. */
  noteReport(peer: ReplicaId): void {
    this.#heard.add(peer);
  }

  noteCopy(peer: ReplicaId): void {
    this.#copies.add(peer);
  }

  get areCopiesQuorum(): boolean {
    const { configurations, chosen } = this.#acceptor;
    return configurations.isAnyQuorumFrom(chosen + 1, new Set([this.#self, ...this.#copies]));
  }

  /** True if no voter is left that could tell the others what they have forgotten. */
  get areAllCopies(): boolean {
    const { configurations, chosen } = this.#acceptor;
    return configurations.otherVotersFrom(chosen + 1, this.#self).every((id) => this.#copies.has(id));
  }

  noteNewSlot(): void {
    this.#needsNewSlot = false;
  }

  /** An operator accepts the risk. */
  force(): void {
    this.#isForced = true;
  }

  /** Returns true when the quarantine is over. */
  onTick(nowMs: number, out: StepBuilder): boolean {
    this.#startedMs ??= nowMs;
    this.#tickedAtMs = nowMs;
    if (nowMs - this.#askedAtMs >= this.#timing.heartbeatMs) {
      this.#askedAtMs = nowMs;
      for (const id of this.#unheard()) out.send(id, QUARANTINE_PROBE);
    }
    if (nowMs < this.#startedMs + this.#timing.leaseMs) return false;
    return this.#isForced || (this.knowsPromises && !this.#needsNewSlot);
  }

  #hasWaitedForPeers(nowMs: number): boolean {
    return nowMs - (this.#startedMs ?? nowMs) >= this.#timing.peerWaitMs;
  }

  #missingPeers(): NamedPeer[] {
    const removed = this.#acceptor.configurations.latest?.removed ?? [];
    return this.#named.filter(
      ({ replica }) => replica === undefined || !(this.#linked.has(replica) || removed.includes(replica)),
    );
  }

  /**
   * A voter that is being removed counts until its removal is complete, because it may still be elected. From
   * then on, a quorum refuses it: see `Acceptor.mayPromiseTo`.
   */
  #unheard(): ReplicaId[] {
    const { configurations, settled } = this.#acceptor;
    return configurations.otherVotersFrom(settled + 1, this.#self).filter((id) => this.awaits(id));
  }
}
