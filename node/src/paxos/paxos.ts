/**
 * One replica's part in Multi-Paxos, as a deterministic state machine. `step` takes one event and returns
 * what must be done. It performs no I/O, reads no clock, and takes random numbers only from the given
 * generator. See Lamport, "The Part-Time Parliament" and "Paxos Made Simple". Running phase 1 once for all
 * open slots and using cumulative votes follow Chandra, Griesemer and Redstone, "Paxos Made Live".
 */
import { Acceptor, type Restored } from './acceptor.ts';
import { type Ballot, BALLOT_NONE, compareBallots, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import { addPromise, Campaign, type PreVoting, type Preparing } from './candidate.ts';
import { CatchUp } from './catch-up.ts';
import type { ConfigurationHistory } from './configuration-history.ts';
import { ElectionTimer } from './election-timer.ts';
import { ExcusedPauses } from './excused-pauses.ts';
import { Leader, type LeaderOptions } from './leader.ts';
import { LeaderStickiness } from './leader-stickiness.ts';
import type { Accept, Accepted, Event, Heartbeat, Message, Prepare, Step } from './message.ts';
import {
  isQuarantineProbe,
  isUnanimous,
  Quarantine,
  QUARANTINE_PROBE,
  type QuarantineStatus,
  restoreRound,
  ROUNDS_SKIPPED,
} from './quarantine.ts';
import { PausableClock } from './pausable-clock.ts';
import { ReadIndex } from './read-index.ts';
import { StepBuilder } from './step.ts';
import type { Timing } from './timing.ts';
import { KnownVotes, ownVote } from './votes.ts';
import type { ReadonlyWindow } from './window.ts';

export interface PaxosOptions extends LeaderOptions {
  /** A seeded generator of numbers in [0, 1). */
  readonly random: () => number;
  /** The size limit of the in-memory log. See `Window`. */
  readonly windowBytes?: number | undefined;
  /** The directory is a copy: see `Quarantine`. */
  readonly isCopy?: boolean;
  /**
   * A time at which the previous process of this replica had certainly ended, and after which it therefore
   * granted no lease. The default is the time of the first event.
   */
  readonly startedAtMs?: number;
}

/** The role of a replica that follows a leader, or waits for one until its election timeout. */
interface Following {
  readonly kind: 'following';
  readonly leader: ReplicaId | undefined;
}

type Role = Following | PreVoting | Preparing | Leader;

export class Paxos {
  readonly #acceptor: Acceptor;
  readonly #options: PaxosOptions;
  readonly #self: ReplicaId;
  readonly #timing: Timing;
  readonly #election: ElectionTimer;
  readonly #catchUp: CatchUp;
  readonly #campaign: Campaign;
  readonly #knownVotes: KnownVotes;
  readonly #remoteReads = new ReadIndex();
  readonly #leaderStickiness: LeaderStickiness;
  readonly #pausableClock: PausableClock;
  readonly #excusedPauses = new ExcusedPauses();
  #role: Role = { kind: 'following', leader: undefined };
  /**
   * An election in which a quarantined peer did not promise. If it fails, the next attempt waits for all
   * voters.
   */
  #blockedAttempt: Preparing | undefined;
  #quarantine: Quarantine | undefined;
  #wasTrusted = false;
  #nowMs = 0;
  #clockMs = 0;
  #started = false;
  /** True after a restart, until this replica has heard of a leader or has made a promise. */
  #seeksLeader: boolean;
  readonly #linked = new Set<ReplicaId>();
  /**
   * The highest round seen from any replica. The next ballot of this replica is above it, so that no ballot
   * is used twice.
   */
  #roundSeen: number;

  constructor(options: PaxosOptions, restored: Restored) {
    this.#self = options.self;
    this.#timing = options.timing;
    this.#options = options;
    this.#leaderStickiness = new LeaderStickiness(options.timing);
    this.#pausableClock = new PausableClock(options.timing.heartbeatMs);
    this.#election = new ElectionTimer(options.timing, options.random);
    this.#acceptor = new Acceptor(restored, options.windowBytes);
    this.#knownVotes = new KnownVotes(options.self, this.#acceptor);
    this.#catchUp = new CatchUp(options.timing);
    this.#campaign = new Campaign(options.self, this.#acceptor, this.#catchUp, options.timing, this.#linked);
    this.#roundSeen = this.#acceptor.promised.round;
    this.#seeksLeader = this.#acceptor.promised.round > 0 && options.isCopy !== true;
    if (options.isCopy === true)
      this.#quarantine = new Quarantine(options.self, this.#acceptor, options.timing, this.#linked);
  }

  /** Every slot up to here may be applied: its value is chosen and held. */
  get chosen(): Slot {
    return this.#acceptor.chosen;
  }

  /** The highest ballot that this replica has promised. */
  get promised(): Ballot {
    return this.#acceptor.promised;
  }

  /** Every slot up to here has been accepted here in the promised ballot, or is known to be chosen. */
  get acceptedThrough(): Slot {
    return this.#acceptor.acceptedThrough;
  }

  /** Like `acceptedThrough`, but counts only what is on disk. */
  get durableThrough(): Slot {
    return this.#acceptor.durableThrough;
  }

  /** True on a follower that lacks only its own vote to learn that a slot is chosen. */
  get awaitsOwnVote(): boolean {
    return this.#knownVotes.leaderMark > this.#acceptor.chosen;
  }

  /** See `Acceptor.settled`. */
  get settled(): Slot {
    return this.#acceptor.settled;
  }

  /** Who votes on which slot, as far as it is known here. */
  get configurations(): ConfigurationHistory {
    return this.#acceptor.configurations;
  }

  /** The entries in memory. */
  get window(): ReadonlyWindow {
    return this.#acceptor.window;
  }

  /** What the disk held when this replica started. */
  get diskAtStart(): Acceptor['diskAtStart'] {
    return this.#acceptor.diskAtStart;
  }

  /** True while this replica leads nothing but copies, and after an operator has trusted its copy. */
  get mayHaveLostWrites(): boolean {
    return this.#wasTrusted || (this.#quarantine?.areAllCopies === true && this.#role.kind === 'leading');
  }

  /** Undefined unless this replica is quarantined. */
  get quarantine(): QuarantineStatus | undefined {
    return this.#quarantine?.status;
  }

  get role(): 'unjoined' | 'follower' | 'candidate' | 'leader' {
    if (!this.#acceptor.configurations.known) return 'unjoined';
    if (this.#role.kind === 'leading') return 'leader';
    return this.#role.kind === 'following' ? 'follower' : 'candidate';
  }

  /** True if this replica was removed and is no longer the leader, so it has nothing left to do. */
  get isRemoved(): boolean {
    return this.#role.kind !== 'leading' && this.#acceptor.isRemovalComplete(this.#self);
  }

  /** The leader as far as this replica knows: itself, or the one that it has heard recently. */
  get leader(): ReplicaId | undefined {
    if (this.#role.kind === 'leading') return this.#self;
    return this.#role.kind === 'following' ? this.#role.leader : undefined;
  }

  /**
   * The replica whose leadership this one supports, as its pulses report: itself while it leads, and
   * otherwise the other replica whose ballot it has promised.
   */
  get supportedLeader(): ReplicaId | undefined {
    if (this.#role.kind === 'leading') return this.#self;
    const { round, replica } = this.#acceptor.promised;
    return round === 0 || replica === this.#self || !this.#mayAnswerLeader() ? undefined : replica;
  }

  /**
   * True while requests wait for a peer that has recently reported being busy and making progress. On a
   * follower that peer is the leader. On a leader it is a voter without which there is no quorum.
   */
  get waitsForBusyPeer(): boolean {
    if (this.#role.kind === 'leading') return this.#role.waitsForBusyQuorum(this.#nowMs);
    return this.leader !== undefined && this.#leaderStickiness.isLeaderBusy(this.#nowMs);
  }

  /** The peers that have recently reported being busy. */
  get busyPeers(): ReplicaId[] {
    return this.#pausableClock.pulsedWithin(this.#timing.electionMinMs);
  }

  /** The time of the `PausableClock` at the last event. */
  get pausableMs(): number {
    return this.#pausableClock.nowMs;
  }

  /** This replica's leadership, if it currently leads. */
  get leadership(): Leader | undefined {
    return this.#role.kind === 'leading' ? this.#role : undefined;
  }

  /** The last slot that the cluster is known to have reached. A replica that has applied it has caught up. */
  get lastHeard(): Slot {
    if (this.#role.kind !== 'leading') return this.#catchUp.leaderChosen;
    // A leader has caught up once its first batch is chosen. Later slots in flight do not count as lag.
    return this.#role.barrierChosen ? this.#acceptor.chosen : this.#role.last;
  }

  step(event: Event): Step {
    const out = new StepBuilder();
    if ('nowMs' in event) this.#passTime(event.nowMs, out);
    switch (event.kind) {
      case 'time':
        break;
      case 'tick':
        this.#onTick(event.clockMs, out);
        break;
      case 'message':
        this.#onMessage(event.from, event.message, out);
        break;
      case 'propose':
        this.leadership?.proposeOwn(event.value, event.urgent, this.#nowMs, out);
        break;
      case 'configure':
        this.leadership?.configure(event.configuration, this.#nowMs, out);
        break;
      case 'transfer':
        this.leadership?.startTransfer(event.to, this.#nowMs, out);
        break;
      case 'confirmDurable':
        this.leadership?.requestConfirmation(event.member, out);
        break;
      case 'read':
        this.#onRead(event.id, out);
        break;
      case 'announce':
        this.leadership?.announce(this.#nowMs, out);
        break;
      case 'pulse':
        this.#onPulse(event.from, event.leader, out);
        break;
      case 'linkUp':
        this.#onLinkUp(event.peer, out);
        break;
      case 'linkDown':
        this.#onLinkDown(event.peer);
        break;
      case 'newSlotApplied':
        this.#quarantine?.noteNewSlot();
        break;
      case 'namedPeers':
        this.#quarantine?.noteNamed(event.peers);
        break;
      case 'trust':
        this.#skipToRestoreRound();
        this.#quarantine?.force();
        this.#wasTrusted ||= this.#quarantine !== undefined;
        break;
      case 'installed':
        this.#acceptor.install(event.slot, event.configurations, out);
        this.#catchUp.onInstalled(this.#nowMs, this.#acceptor, out);
        if (this.#role.kind === 'preparing') this.#leadIfPromised(this.#role, out);
        break;
    }
    return out;
  }

  /**
   * Reports that everything up to `slot` is applied, so that the window may drop it. Members that lack slots
   * up to `withheldThrough` have to fetch them.
   */
  applied(slot: Slot, withheldThrough: Slot = 0): void {
    this.#acceptor.window.trim(slot, Math.max(withheldThrough, this.leadership?.streamedThrough ?? slot));
  }

  /**
   * Ticks are much more frequent than heartbeats, so a longer gap means that this replica was busy or paused.
   * It could not hear its peers during that time, which therefore does not count against them. A leader that
   * has been replaced in the meantime learns it from the first refusal, and its lease has expired.
   */
  #passTime(nowMs: number, out: StepBuilder): void {
    const pausedMs = nowMs - this.#nowMs - this.#timing.heartbeatMs;
    this.#nowMs = Math.max(nowMs, this.#nowMs);
    this.#pausableClock.advanceTo(this.#nowMs);
    if (!this.#started) return this.#start(out);
    if (pausedMs <= 0) return;
    this.#excusedPauses.notePause(pausedMs);
    this.#election.notePause(pausedMs);
    this.#leaderStickiness.notePause(pausedMs);
    this.leadership?.notePause(pausedMs);
  }

  #start(out: StepBuilder): void {
    this.#started = true;
    if (this.#acceptor.confirmPromise(out)) this.#awaitSync(out);
    if (this.#resumesAlone()) return this.#election.expire(this.#nowMs);
    this.#leaderStickiness.start(this.#options.startedAtMs ?? this.#nowMs, this.#acceptor.promised);
    this.#delayElection();
  }

  /**
   * True for a sole voter whose last promise was to itself. It has no leader to wait for, and any lease that
   * it granted to another replica ended with that promise.
   */
  #resumesAlone(): boolean {
    const { promised, configurations, chosen } = this.#acceptor;
    const isSoleVoter = configurations.isQuorumFrom(chosen + 1, new Set([this.#self]));
    return isSoleVoter && promised.replica === this.#self && this.#quarantine === undefined;
  }

  /** For elections, a pulse counts only between a leader and a replica that has promised its ballot. */
  #onPulse(from: ReplicaId, leader: ReplicaId | undefined, out: StepBuilder): void {
    if (!this.#linked.has(from)) return;
    this.#pausableClock.notePulse(from);
    if (leader === this.#self && this.#role.kind === 'leading') return this.#role.onPulse(from, this.#nowMs);
    // A new ballot would outdate the promise that a busy voter is about to make.
    if (this.#role.kind === 'preparing' && this.#acceptor.configurations.isVoterFrom(this.chosen + 1, from))
      return this.#delayElection();
    if (leader !== from || this.#acceptor.promised.replica !== from) return;
    // A new leader may become busy before its first heartbeat has left.
    if (this.leader !== from) this.#follow(from, out);
    this.#leaderStickiness.heardPulse(this.#nowMs);
    this.#delayElection();
  }

  #onTick(clockMs: number, out: StepBuilder): void {
    this.#clockMs = clockMs;
    if (this.#quarantine?.onTick(this.#nowMs, out) === true) this.#quarantine = undefined;
    if (this.#role.kind !== 'leading') this.#tickWithoutLead(out);
    else if (this.#role.isHealthy(this.#nowMs)) this.#role.onTick(this.#nowMs, out);
    else this.#follow(undefined, out);
    this.#remoteReads.expire(this.pausableMs - 2 * this.#timing.repeatMs, out);
  }

  #tickWithoutLead(out: StepBuilder): void {
    if (!this.#acceptor.configurations.known)
      return this.#catchUp.askAll(this.#linked, this.#nowMs, this.#acceptor, out);
    // The voters may have changed since the directory was copied, and a candidate may not reach the new ones.
    if (this.#quarantine !== undefined && this.leader === undefined)
      this.#catchUp.askAll(this.#linked, this.#nowMs, this.#acceptor, out);
    this.#catchUp.onTick(this.#nowMs, this.#acceptor, out);
    if (this.#role.kind === 'preparing' && this.#nowMs >= this.#role.repeatAtMs)
      this.#campaign.repeat(this.#role, this.#nowMs, out);
    if (this.leader !== undefined) this.#countSilence(this.#excusedPauses.onTick());
    if (!this.#election.isDue(this.#nowMs)) return;
    this.#election.endAttempt();
    // A campaign requires a promise to this replica itself, which the lease forbids like any other promise.
    if (this.#leaderStickiness.boundUntilMs > this.#nowMs)
      return this.#election.shorten(this.#leaderStickiness.boundUntilMs);
    this.#delayElection();
    if (this.#quarantine?.awaitsOnlyRemoved(this.#nowMs) === true) this.#skipRounds(this.#quarantine, out);
    // A copy that may not campaign still gives up a silent leader, and then fetches from all its peers.
    if (!this.#mayElect(this.#self)) return this.#follow(undefined, out);
    if (this.#acceptor.configurations.isVoterFrom(this.#acceptor.chosen + 1, this.#self)) this.#preVote(out);
  }

  /** Without this, a follower that runs long reads back to back would notice a silent leader very late. */
  #countSilence(silenceMs: number): void {
    this.#election.notePause(-silenceMs);
    this.#leaderStickiness.notePause(-silenceMs);
  }

  #onMessage(from: ReplicaId, message: Message, out: StepBuilder): void {
    switch (message.kind) {
      case 'preVote':
        if (isQuarantineProbe(message)) this.#quarantine?.noteCopy(from);
        if (this.#role.kind === 'preparing' && isQuarantineProbe(message)) this.#noteBlocked(this.#role);
        return this.#onPreVote(from, message.ballot, out);
      case 'preVoteReply':
        this.#roundSeen = Math.max(this.#roundSeen, message.promised.round);
        this.#notePromiseOf(from, message.promised, out);
        if (this.#role.kind !== 'preVoting' || !sameBallot(this.#role.ballot, message.ballot)) return;
        if (message.granted) this.#role.granted.add(from);
        return this.#prepareIfGranted(this.#role, out);
      case 'prepare':
        return this.#onPrepare(from, message, out);
      case 'promise':
        if (this.#role.kind !== 'preparing' || !sameBallot(this.#role.ballot, message.ballot)) return;
        addPromise(this.#role, from, message);
        return this.#leadIfPromised(this.#role, out);
      case 'refuse':
        return this.#onRefuse(message.refused, message.promised, out);
      case 'accept':
        return this.#onAccept(from, message, out);
      case 'accepted':
        return this.#onAccepted(from, message, out);
      case 'heartbeat':
        return this.#onHeartbeat(from, message, out);
      case 'heartbeatReply':
        if (this.#role.kind !== 'leading' || !sameBallot(this.#role.ballot, message.ballot)) return;
        return this.#role.onHeartbeatReply(from, message, this.#nowMs, out);
      case 'readIndexRequest':
        if (this.#role.kind !== 'leading')
          return out.send(from, { kind: 'readIndexReply', id: message.id, index: 0 });
        return this.#role.onReadIndexRequest(from, message, this.#nowMs, out);
      case 'readIndexReply':
        return this.#remoteReads.finish(message.id, message.index, out);
      case 'chosen':
        // This answers a fetch from before the election. A leader proposes what it lacks again, in its own
        // ballot.
        if (this.#role.kind === 'leading') return;
        this.#catchUp.onChosen(message.entries, this.#nowMs, this.#acceptor, out);
        if (this.durableThrough < this.chosen) this.#awaitSync(out);
        if (this.#role.kind === 'preparing') this.#leadIfPromised(this.#role, out);
        return;
      case 'campaignNow':
        return this.#onCampaignNow(from, message.ballot, out);
      case 'fetch':
        // The driver answers this from the log on disk.
        return;
    }
  }

  #onAccepted(from: ReplicaId, message: Accepted, out: StepBuilder): void {
    if (from === this.#self) this.#noteDurable(message.ballot, message.mark);
    if (this.#role.kind !== 'leading') {
      if (this.#mayAnswerLeader()) this.#knownVotes.count(from, message, out);
    } else if (sameBallot(this.#role.ballot, message.ballot)) {
      this.#role.onAccepted(from, message, this.#nowMs, out);
    }
  }

  #noteDurable(ballot: Ballot, mark: Slot): void {
    this.#acceptor.noteDurable(ballot, mark);
    if (this.#acceptor.isPromiseDurable) this.#election.notePromiseDurable(this.#nowMs);
  }

  #noteBlocked(preparing: Preparing): void {
    this.#blockedAttempt = preparing;
    if (!isUnanimous(preparing)) this.#election.endAttempt();
  }

  /** False while this replica may have forgotten a promise. It then follows a leader without answering. */
  #mayVote(): boolean {
    return this.#quarantine?.knowsPromises ?? true;
  }

  #mayElect(candidate: ReplicaId): boolean {
    return (this.#quarantine?.mayElect(this.#nowMs) ?? true) && this.#admits(candidate);
  }

  #admits(candidate: ReplicaId): boolean {
    return this.#quarantine?.admits(candidate) ?? true;
  }

  #mayAnswerLeader(): boolean {
    return this.#quarantine?.mayAnswerLeader ?? true;
  }

  /**
   * A quarantined replica may have promised the peer's ballot and forgotten it, so it promises that ballot
   * again.
   */
  #notePromiseOf(peer: ReplicaId, promised: Ballot, out: StepBuilder): void {
    if (this.#quarantine?.awaits(peer) !== true) return;
    if (compareBallots(promised, this.#acceptor.promised) > 0) {
      // The peer is asked again after the lease.
      if (this.#leaderStickiness.boundUntilMs > this.#nowMs) return;
      this.#follow(undefined, out);
      this.#promise(promised, out);
    }
    this.#quarantine.noteReport(peer);
  }

  /**
   * A removed voter that does not answer may only be cut off, and may still count on a forgotten promise. No
   * vote in a higher ballot can break that promise.
   */
  #skipRounds(quarantine: Quarantine, out: StepBuilder): void {
    this.#follow(undefined, out);
    this.#promise({ round: this.#nextBallot().round + ROUNDS_SKIPPED, replica: this.#self }, out);
    quarantine.noteRoundsSkipped();
  }

  #skipToRestoreRound(): void {
    if (this.#quarantine?.areCopiesQuorum === true)
      this.#roundSeen = Math.max(this.#roundSeen, restoreRound(this.#clockMs));
  }

  #preVote(out: StepBuilder): void {
    this.#skipToRestoreRound();
    const needsAll = this.#quarantine !== undefined || this.#role === this.#blockedAttempt;
    this.#follow(undefined, out);
    const preVoting = this.#campaign.preVote(this.#nextBallot(), needsAll, out);
    this.#role = preVoting;
    this.#prepareIfGranted(preVoting, out);
  }

  #nextBallot(): Ballot {
    return { round: Math.max(this.#roundSeen, this.#acceptor.promised.round) + 1, replica: this.#self };
  }

  /**
   * Grants a pre-vote only if this replica has lost the leader too, so that a replica with a broken link
   * cannot depose a working leader.
   */
  #onPreVote(from: ReplicaId, ballot: Ballot, out: StepBuilder): void {
    const granted =
      this.#role.kind !== 'leading' &&
      this.#mayElect(from) &&
      !this.#leaderStickiness.discourages(this.#nowMs) &&
      compareBallots(ballot, this.#acceptor.promised) > 0 &&
      this.#acceptor.mayPromiseTo(from);
    out.send(from, { kind: 'preVoteReply', ballot, granted, promised: this.#acceptor.promised });
  }

  #prepareIfGranted(preVoting: PreVoting, out: StepBuilder): void {
    if (!this.#campaign.isGranted(preVoting)) return;
    const { ballot, needsAll } = preVoting;
    if (compareBallots(ballot, this.#acceptor.promised) <= 0) return this.#follow(undefined, out);
    this.#prepare(ballot, needsAll ? ballot : BALLOT_NONE, out);
  }

  /**
   * The leader is transferring leadership to this replica, so no pre-vote is needed and the leader's lease is
   * ignored.
   */
  #onCampaignNow(from: ReplicaId, ballot: Ballot, out: StepBuilder): void {
    if (this.#quarantine !== undefined) return;
    const { promised, configurations, chosen } = this.#acceptor;
    const isItsLeader = this.#role.kind === 'following' && this.#role.leader === from;
    if (!isItsLeader || !sameBallot(ballot, promised) || !configurations.isVoterFrom(chosen + 1, this.#self))
      return;
    this.#follow(undefined, out);
    this.#prepare(this.#nextBallot(), ballot, out);
  }

  #prepare(ballot: Ballot, transferredFrom: Ballot, out: StepBuilder): void {
    this.#roundSeen = ballot.round;
    // The candidate's own promise makes the ballot durable before the first prepare is sent, so that the
    // ballot is not used again after a restart.
    this.#promise(ballot, out);
    this.#delayElection();
    this.#election.beginAttempt(this.#nowMs);
    this.#role = this.#campaign.prepare(ballot, transferredFrom, this.#nowMs, out);
  }

  #onPrepare(from: ReplicaId, message: Prepare, out: StepBuilder): void {
    if (!this.#acceptor.mayPromiseTo(from)) return;
    this.#roundSeen = Math.max(this.#roundSeen, message.ballot.round);
    if (!this.#mayVote()) return;
    // This replica may be unable to campaign itself, as when its promotion is not in force yet.
    if (this.#quarantine !== undefined && !isUnanimous(message)) return out.send(from, QUARANTINE_PROBE);
    if (!this.#admits(from)) return;
    const order = compareBallots(message.ballot, this.#acceptor.promised);
    if (order < 0) return this.#refuse(from, message.ballot, out);
    if (order > 0) {
      if (this.#leaderStickiness.forbids(this.#nowMs, this.#acceptor.promised, message.transferredFrom))
        return;
      this.#follow(undefined, out);
      this.#promise(message.ballot, out);
      this.#delayElection();
      this.#election.beginAttempt(this.#nowMs);
    }
    for (const part of this.#acceptor.promiseParts(message.first)) out.sendAfterSync(from, part);
  }

  #leadIfPromised(preparing: Preparing, out: StepBuilder): void {
    // A quarantined replica has learned of voters that it has not heard from, so it may have used this ballot
    // before. Or it has lost its link to a named peer, whose promise would then no longer be required.
    if (!this.#mayVote() || !this.#admits(this.#self)) return this.#follow(undefined, out);
    const recovered = this.#campaign.outcome(preparing, this.#nowMs, out);
    if (recovered === undefined) return;
    const leader = new Leader(this.#options, preparing.ballot, recovered, this.#acceptor, this.#nowMs);
    this.#role = leader;
    this.#election.noteLeader();
    this.#remoteReads.abandon(out);
    leader.proposeRecovered(this.#nowMs, out);
    leader.onTick(this.#nowMs, out);
  }

  #onRefuse(refused: Ballot, promised: Ballot, out: StepBuilder): void {
    this.#roundSeen = Math.max(this.#roundSeen, promised.round);
    const role = this.#role;
    if (role.kind === 'following' || role.kind === 'preVoting' || !sameBallot(role.ballot, refused)) return;
    this.#election.endAttempt();
    this.#follow(undefined, out);
  }

  #refuse(from: ReplicaId, refused: Ballot, out: StepBuilder): void {
    // The refusal reports the promise, so it must wait until the promise is on disk.
    out.sendAfterSync(from, { kind: 'refuse', refused, promised: this.#acceptor.promised });
  }

  #onAccept(from: ReplicaId, message: Accept, out: StepBuilder): void {
    if (!this.#admitLeader(from, message.ballot, out)) return;
    this.#quarantine?.noteLeader(message.ballot, message.chosen);
    if (!this.#mayAnswerLeader()) return this.#learnWithoutVoting(from, message, out);
    let gap = false;
    for (const entry of message.entries) {
      if (this.#acceptor.accept(entry, out) === 'gap') gap = true;
    }
    const { ballot } = message;
    const mark = this.#acceptor.acceptedThrough;
    const accepted = { kind: 'accepted', ballot, mark, gap, clockMs: this.#clockMs } as const;
    out.sendAfterSync(from, accepted);
    out.sendAfterSync(this.#self, accepted);
    this.#learnFromLeader(from, message, out);
  }

  #onHeartbeat(from: ReplicaId, message: Heartbeat, out: StepBuilder): void {
    if (!this.#admitLeader(from, message.ballot, out)) return;
    this.#quarantine?.noteLeader(message.ballot, message.chosen);
    if (!this.#mayAnswerLeader()) return this.#learnWithoutVoting(from, message, out);
    this.#learnFromLeader(from, message, out);
    const reply = {
      kind: 'heartbeatReply',
      ballot: message.ballot,
      round: message.round,
      mark: this.#acceptor.votedThrough(message.chosen),
      clockMs: this.#clockMs,
      leaseGranted: this.#leaderStickiness.grant(message.leaseMs, this.#nowMs),
    } as const;
    if (this.#acceptor.isPromiseDurable) out.send(from, reply);
    else out.sendAfterSync(from, reply);
  }

  /**
   * Accepts the sender as the leader unless its ballot is below the promise. A higher ballot raises the
   * promise, as its prepare would have done. Returns false if the message must be ignored.
   */
  #admitLeader(from: ReplicaId, ballot: Ballot, out: StepBuilder): boolean {
    const order = compareBallots(ballot, this.#acceptor.promised);
    if (order < 0) {
      this.#refuse(from, ballot, out);
      return false;
    }
    if (!this.#acceptor.configurations.known) return false;
    this.#roundSeen = Math.max(this.#roundSeen, ballot.round);
    if (order > 0) {
      this.#follow(undefined, out);
      this.#promise(ballot, out);
    }
    if (this.#role.kind !== 'following' || this.#role.leader !== from) this.#follow(from, out);
    this.#leaderStickiness.heard(this.#nowMs);
    this.#delayElection();
    return true;
  }

  #learnFromLeader(from: ReplicaId, message: Accept | Heartbeat, out: StepBuilder): void {
    this.#acceptor.learnChosenMark(message.chosen, out);
    this.#catchUp.onLeader(from, message.from, message.chosen, this.#nowMs, this.#acceptor, out);
  }

  /** The leader streams nothing to a member that does not answer, so every chosen slot has to be fetched. */
  #learnWithoutVoting(from: ReplicaId, message: Accept | Heartbeat, out: StepBuilder): void {
    this.#learnFromLeader(from, { ...message, from: message.chosen + 1 }, out);
  }

  #onLinkUp(peer: ReplicaId, out: StepBuilder): void {
    this.#linked.add(peer);
    this.#quarantine?.onLinkUp(peer, out);
    if (this.#role.kind === 'leading') this.#role.onLinkUp(peer, this.#nowMs, out);
    // A leader sends on a new link immediately. If there is no leader, as after a restart of all replicas,
    // waiting for a whole timeout gains nothing. If the leader's link is only late, the replicas that hear
    // the leader refuse the pre-vote.
    else if (this.#seeksLeader && this.#reachesQuorum()) this.#election.shorten(this.#nowMs);
  }

  #reachesQuorum(): boolean {
    return this.configurations.isQuorumFrom(this.chosen + 1, new Set([this.#self, ...this.#linked]));
  }

  #onLinkDown(peer: ReplicaId): void {
    this.#linked.delete(peer);
    if (peer === this.promised.replica) this.#election.endAttempt();
    if (this.#role.kind === 'leading') this.#role.onLinkDown(peer);
    if (this.#role.kind !== 'following' || this.#role.leader !== peer) return;
    this.#role = { kind: 'following', leader: undefined };
    this.#leaderStickiness.lost();
    this.#election.shorten(this.#nowMs);
  }

  /** Raises the promise, and sends itself a message that arrives once the promise is on disk. */
  #promise(ballot: Ballot, out: StepBuilder): void {
    this.#seeksLeader = false;
    this.#acceptor.promise(ballot, out);
    this.#leaderStickiness.end();
    this.#awaitSync(out);
  }

  #awaitSync(out: StepBuilder): void {
    out.sendAfterSync(this.#self, ownVote(this.#acceptor.promised, this.#acceptor.acceptedThrough));
  }

  /** Becomes a follower of `leader`, or waits for one. Waiting reads are returned to the driver. */
  #follow(leader: ReplicaId | undefined, out: StepBuilder): void {
    if (this.#role.kind === 'leading') {
      this.#role.reads.abandon(out);
      this.#delayElection();
    }
    if (this.leader !== leader) this.#remoteReads.abandon(out);
    if (leader !== undefined) {
      this.#seeksLeader = false;
      this.#election.noteLeader();
    }
    this.#role = { kind: 'following', leader };
  }

  #onRead(id: number, out: StepBuilder): void {
    if (this.#role.kind === 'leading') return this.#role.onRead(id, this.#nowMs, out);
    // The leader counts the ballot as this replica's answer to a heartbeat.
    const promised = this.#mayAnswerLeader() ? this.promised : BALLOT_NONE;
    this.#remoteReads.ask(id, this.leader, promised, this.pausableMs, out);
  }

  #delayElection(): void {
    this.#excusedPauses.reset();
    this.#election.delay(this.#nowMs, this.#acceptor.promised.round === 0);
  }
}
