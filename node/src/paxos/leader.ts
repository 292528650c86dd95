/**
 * Phase 2: one leadership, from the promises of a quorum until it ends. Proposals are pipelined: up
 * to alpha slots are in flight, streamed to each member in slot order.
 */
import assert from 'node:assert/strict';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import { type Configuration, isQuorum } from './configuration.ts';
import { type Entry, NOOP, type Value } from './entry.ts';
import { LeaseTerm } from './lease.ts';
import type { Accepted, HeartbeatReply, ReadIndexRequest } from './message.ts';
import { OwnDiskTimer } from './own-disk-timer.ts';
import { newProgress, type Progress } from './progress.ts';
import { aliveSince, hasBusyMember, quorumClockMs, quorumHeardAtMs } from './quorum-times.ts';
import { ReadRounds } from './read-rounds.ts';
import type { StepBuilder } from './step.ts';
import { ReplicationStream } from './replication-stream.ts';
import type { Timing } from './timing.ts';
import { learnByVotes, ownVote } from './votes.ts';

/** The first slot that the first configuration applies to: its entry is slot 1. */
export const FIRST_CONFIGURED: Slot = 2;

/** Clients wait during a transfer, and a voter that needs longer than this to catch up is a poor target. */
export const TRANSFER_MS_MAX = 1_000;

/** A client that has read under the lease within this time is expected to read again. */
const LEASE_READERS_MS = 1_000;

interface Transfer {
  readonly to: ReplicaId;
  untilMs: number;
  /** True once `campaignNow` has been sent to the target. */
  isNotified: boolean;
}

export interface LeaderOptions {
  readonly self: ReplicaId;
  readonly timing: Timing;
  /** Whether the leader requests a lease, and answers reads without a quorum round while the lease holds. */
  readonly lease: boolean;
}

export class Leader {
  readonly kind = 'leading';
  readonly ballot: Ballot;
  readonly reads = new ReadRounds();
  readonly #self: ReplicaId;
  readonly #acceptor: Acceptor;
  readonly #timing: Timing;
  readonly #stream: ReplicationStream;
  readonly #own: Progress;
  /** Values recovered in phase 1 that are waiting for room in the window, in slot order. */
  #recovered: Value[];
  /** The last slot proposed. */
  #last: Slot;
  /**
   * The slot of the first new value of this leadership. Reads wait until it is chosen, because only then is
   * every write of earlier leaders known to be chosen.
   */
  #barrier: Slot = 0;
  #round = 0;
  #announced: Slot = 0;
  /** The last slot for which a client waits at a follower. */
  #announceAt: Slot = 0;
  /** The highest mark of its own that this leader has sent to followers. */
  #announcedDurable: Slot = 0;
  /** When a client of this replica last read under the lease. */
  #leaseReadAtMs = Number.NEGATIVE_INFINITY;
  #heartbeatAtMs = 0;
  /** The newest round that went to every member. */
  #roundToAll = 0;
  /** The members whose replies completed the last read round. */
  #lastReadQuorum: readonly ReplicaId[] = [];
  /**
   * Slots up to here get no-ops unless other values need them. The first alpha of them bring the newest
   * configuration into force. The next alpha prove to a quorum of its members that all earlier slots are
   * chosen, so that the old members are no longer needed (QuorumTakesOver).
   */
  #fillThrough: Slot;
  #transfer: Transfer | undefined;
  /** True once this replica has lost its vote and has tried to transfer leadership. */
  #hasOfferedLeadership = false;
  /** True if that transfer has failed, which ends this leadership. */
  #isOver = false;
  readonly #lease: LeaseTerm;
  readonly #ownDisk: OwnDiskTimer;
  #superseded = false;

  constructor(
    { self, timing, lease }: LeaderOptions,
    ballot: Ballot,
    recovered: readonly Value[],
    acceptor: Acceptor,
    nowMs: number,
  ) {
    this.#self = self;
    this.ballot = ballot;
    this.#acceptor = acceptor;
    this.#timing = timing;
    this.#recovered = [...recovered];
    this.#last = acceptor.chosen;
    this.#ownDisk = new OwnDiskTimer(timing, nowMs);
    this.#lease = new LeaseTerm(lease ? timing.leaseMs : 0);
    const { latestFrom, alpha } = acceptor.configurations.withValues(acceptor.chosen, recovered);
    // No configuration applies before the first one. Until the others have received it, only the bootstrapped
    // replica responds.
    this.#fillThrough = latestFrom === FIRST_CONFIGURED ? 0 : latestFrom + alpha - 1;
    this.#own = newProgress(self, nowMs, timing.repeatMs);
    this.#own.mark = acceptor.chosen;
    this.#own.durable = acceptor.durableThrough;
    this.#stream = new ReplicationStream(self, ballot, acceptor, timing, nowMs);
  }

  get last(): Slot {
    return this.#last;
  }

  /** See `ReplicationStream.doneThrough`. */
  get streamedThrough(): Slot {
    return this.#stream.doneThrough;
  }

  get barrierChosen(): boolean {
    return this.#barrier > 0 && this.#acceptor.chosen >= this.#barrier;
  }

  /**
   * The last slot that any replica may have learned to be chosen from this leadership, and may therefore have
   * acknowledged. A linearizable read waits for it (ReadAfterRound).
   */
  get readIndex(): Slot {
    return Math.max(this.#acceptor.chosen, this.#announcedDurable);
  }

  /** True if a new value may be proposed now. */
  get roomToPropose(): boolean {
    return this.#recovered.length === 0 && this.#transfer === undefined && this.#roomInWindow();
  }

  /**
   * True while a configuration has been proposed, or found in phase 1, and its predecessor is still needed.
   */
  get changeUnderWay(): boolean {
    return this.#fillThrough > this.#acceptor.chosen;
  }

  /** The membership change is complete when this slot is chosen. */
  get settledBy(): Slot {
    return this.#fillThrough;
  }

  /**
   * True if a membership change may begin. No other change may be in progress, and this leader must have
   * chosen a slot in its own ballot, which rules out an unfinished change of an earlier leader.
   */
  get mayConfigure(): boolean {
    return this.roomToPropose && this.barrierChosen && !this.changeUnderWay;
  }

  get mayTransfer(): boolean {
    return this.barrierChosen && this.#transfer === undefined && !this.changeUnderWay;
  }

  /** The voter that leadership is being transferred to. */
  get transferTarget(): ReplicaId | undefined {
    return this.#transfer?.to;
  }

  progressOf(id: ReplicaId): Progress | undefined {
    return this.#stream.progress.get(id);
  }

  /** What a member, which may be this replica, has confirmed to be on its disk. */
  diskOf(id: ReplicaId): Readonly<Pick<Progress, 'durable' | 'confirmations'>> | undefined {
    return id === this.#self ? this.#own : this.progressOf(id);
  }

  /**
   * The number of slots that are not on the member's disk. A member that is not on the stream confirms
   * nothing, but it writes what it has fetched before it fetches more, so its last mark shows its progress.
   */
  lagOf(id: ReplicaId): number {
    const progress = this.progressOf(id);
    const held = progress?.streaming === false ? progress.reported : (this.diskOf(id)?.durable ?? 0);
    return Math.max(0, this.#last - held);
  }

  requestConfirmation(member: ReplicaId, out: StepBuilder): void {
    if (member === this.#self) out.sendAfterSync(member, ownVote(this.ballot, this.#last));
    else this.#stream.requestConfirmation(member, out);
  }

  /** Re-proposes what phase 1 found, as far as the window allows, in this ballot. */
  proposeRecovered(nowMs: number, out: StepBuilder): void {
    while (this.#recovered.length > 0 && this.#roomInWindow()) {
      const value = this.#recovered.shift();
      assert(value !== undefined);
      this.#propose(value, nowMs, out);
    }
  }

  proposeOwn(value: Value, urgent: boolean, nowMs: number, out: StepBuilder): Slot {
    assert(this.roomToPropose, 'AlphaWindow: nothing is proposed beyond the chosen mark + alpha');
    if (urgent) this.#stream.stopDeferring(this.#last, out);
    const slot = this.#propose(value, nowMs, out);
    if (this.#barrier === 0) this.#barrier = slot;
    if (urgent) this.#announceAt = slot;
    this.#fill(nowMs, out);
    return slot;
  }

  /** Proposes a new configuration, which applies from the returned slot + alpha on. */
  configure(configuration: Configuration, nowMs: number, out: StepBuilder): Slot {
    const { alpha } = this.#acceptor.configurations;
    assert(
      this.mayConfigure,
      'OneChange: a leader changes members one at a time, after it has chosen a slot in its own ballot',
    );
    assert(configuration.alpha === alpha, 'AlphaFixed: alpha never changes');
    const slot = this.#propose({ kind: 'configuration', configuration }, nowMs, out);
    this.#fillThrough = slot + 2 * alpha - 1;
    this.#fill(nowMs, out);
    return slot;
  }

  /** Stops proposing until `to` becomes the leader or the transfer times out. */
  startTransfer(to: ReplicaId, nowMs: number, out: StepBuilder): void {
    assert(
      this.mayTransfer && this.#stream.progress.has(to),
      'OneTransfer: a leader transfers leadership to one member at a time',
    );
    this.#transfer = { to, untilMs: nowMs + TRANSFER_MS_MAX, isNotified: false };
    this.#stream.stopDeferring(this.#last, out);
    this.#reviewTransfer(nowMs, out);
  }

  /** Counts the vote of a member, which may be this replica itself. */
  onAccepted(from: ReplicaId, message: Accepted, nowMs: number, out: StepBuilder): void {
    assert(sameBallot(message.ballot, this.ballot));
    const progress = this.#noteReply(from, message, nowMs);
    if (progress === undefined) return;
    this.#noteMark(progress, message.mark, nowMs);
    progress.durable = message.mark;
    progress.confirmations += 1;
    if (message.gap && nowMs - progress.advancedAtMs >= this.#timing.heartbeatMs)
      this.#stream.rewind(progress, nowMs);
    this.#advanceChosen(nowMs, out);
    if (progress === this.#own) this.#announceDurable(nowMs, out);
    this.#stream.send(progress, this.#last, out);
    this.#reviewTransfer(nowMs, out);
  }

  onHeartbeatReply(from: ReplicaId, message: HeartbeatReply, nowMs: number, out: StepBuilder): void {
    const progress = this.#noteReply(from, message, nowMs);
    if (progress === undefined) return;
    progress.round = Math.max(progress.round, message.round);
    if (message.leaseGranted) this.#lease.noteGranted(progress, message.round);
    this.#noteMark(progress, message.mark, nowMs);
    if (!progress.streaming || message.mark + 1 < this.#stream.from) this.#stream.rewind(progress, nowMs);
    this.#advanceChosen(nowMs, out);
    this.#stream.send(progress, this.#last, out);
    this.#finishReads(nowMs, out);
  }

  /** Registers reads of this replica's own clients. */
  onRead(id: number, nowMs: number, out: StepBuilder): void {
    if (this.#leaseIsValid(nowMs)) this.#leaseReadAtMs = nowMs;
    this.reads.add(id, undefined);
    this.startReadRound(nowMs, out);
  }

  /**
   * A request that names this ballot proves as much as a heartbeat reply would, and was sent after the
   * follower's reads arrived. If the two replicas form a quorum, the request therefore replaces the round
   * (ReadAfterRound).
   */
  onReadIndexRequest(
    from: ReplicaId,
    { id, promised }: ReadIndexRequest,
    nowMs: number,
    out: StepBuilder,
  ): void {
    this.#stream.stopDeferring(this.#last, out);
    if (!this.barrierChosen || !sameBallot(promised, this.ballot) || !this.#isQuorumWith([from])) {
      this.reads.add(id, from);
      return this.startReadRound(nowMs, out);
    }
    if (this.#hasUnannounced()) this.#sendHeartbeats(nowMs, out);
    out.send(from, { kind: 'readIndexReply', id, index: this.readIndex });
  }

  /**
   * Starts a quorum round for the waiting reads, unless one is in flight. A round that began before a read
   * arrived cannot confirm that read.
   */
  startReadRound(nowMs: number, out: StepBuilder): void {
    if (!this.barrierChosen || !this.reads.wantsRound) return;
    if (this.#leaseIsValid(nowMs)) {
      this.reads.answerAll(this.readIndex, out);
      return;
    }
    // Only as many members are asked as a quorum needs. If one of them is slow, the next tick asks all.
    if (this.#hasUnannounced() || !this.#isQuorumWith(this.#lastReadQuorum)) this.#sendHeartbeats(nowMs, out);
    else this.#sendRound(this.#lastReadQuorum, nowMs, out);
    this.reads.begin(this.#round, this.readIndex);
    this.#finishReads(nowMs, out);
  }

  onTick(nowMs: number, out: StepBuilder): void {
    this.#reviewTransfer(nowMs, out);
    this.#transferIfRemoved(nowMs, out);
    this.#stream.onTick(this.#last, nowMs, out);
    const readsWaitForFew = (this.reads.roundInFlight ?? 0) > this.#roundToAll;
    if (
      nowMs - this.#heartbeatAtMs >= this.#timing.heartbeatMs ||
      this.#hasUnannounced() ||
      readsWaitForFew
    ) {
      this.#sendHeartbeats(nowMs, out);
    }
  }

  announce(nowMs: number, out: StepBuilder): void {
    this.#stream.stopDeferring(this.#last, out);
    if (this.#announced >= this.#acceptor.chosen) return;
    this.#round += 1;
    this.#sendHeartbeats(nowMs, out);
  }

  onPulse(from: ReplicaId, nowMs: number): void {
    const progress = this.#stream.progress.get(from);
    if (progress !== undefined) progress.busyAtMs = nowMs;
  }

  /** True if the last sign of life from the member was a pulse. */
  isBusy(id: ReplicaId): boolean {
    const progress = this.#stream.progress.get(id);
    return progress !== undefined && progress.busyAtMs > progress.responsiveAtMs;
  }

  /** Extends every timeout by a time in which this replica did not run. The lease is never extended. */
  notePause(pausedMs: number): void {
    this.#ownDisk.notePause(pausedMs);
    if (this.#transfer !== undefined) this.#transfer.untilMs += pausedMs;
    for (const progress of this.#stream.progress.values()) {
      progress.responsiveAtMs += pausedMs;
      progress.busyAtMs += pausedMs;
      progress.repeatedAtMs = Math.max(progress.advancedAtMs, progress.repeatedAtMs) + pausedMs;
    }
  }

  onLinkUp(peer: ReplicaId, nowMs: number, out: StepBuilder): void {
    if (!this.#stream.onLinkUp(peer)) return;
    this.#sendHeartbeats(nowMs, out);
  }

  onLinkDown(peer: ReplicaId): void {
    this.#stream.onLinkDown(peer);
    // Abort the transfer, so that requests do not wait in vain. The target may still become the leader if it
    // has received `campaignNow`.
    if (this.#transfer?.to === peer) this.#transfer = undefined;
  }

  /**
   * Returns the time that the clocks of a quorum have reached, including this replica's `clockMs`. A single
   * clock that runs ahead does not affect it. Returns 0 until a quorum has replied.
   */
  clocksMs(nowMs: number, clockMs: number): number {
    const configuration = this.#acceptor.configurations.at(this.#last + 1);
    return quorumClockMs(configuration, { id: this.#self, clockMs }, this.#stream.progress, nowMs);
  }

  /** Returns when a quorum last replied. No other replica can have become the leader before that time. */
  quorumHeardAtMs(nowMs: number): number {
    const configuration = this.#acceptor.configurations.at(this.#acceptor.chosen + 1);
    return quorumHeardAtMs(configuration, this.#self, this.#stream.progress, nowMs);
  }

  /** True while a quorum is alive, no newer ballot is known, and the local disk keeps up. */
  isHealthy(nowMs: number): boolean {
    const timeoutMs = this.#timing.electionMaxMs;
    const heard = aliveSince(this.#self, this.#stream.progress, nowMs - timeoutMs);
    return (
      !this.#hasStalledDisk(heard, nowMs) &&
      !this.#superseded &&
      !this.#isOver &&
      this.#acceptor.configurations.isQuorumFrom(this.#acceptor.chosen + 1, heard)
    );
  }

  /** A sole voter never steps down, because no other replica can replace it. */
  #hasStalledDisk(alive: ReadonlySet<ReplicaId>, nowMs: number): boolean {
    if (this.#own.mark >= this.#last || this.#isQuorumWith([])) return false;
    const waiting = [...alive].filter((id) => {
      const progress = this.progressOf(id);
      return progress?.streaming === true && progress.mark <= this.#own.mark;
    });
    return this.#ownDisk.hasExpired(nowMs, this.#isQuorumWith(waiting));
  }

  /** True while a quorum is alive, but only with members that have recently been busy. */
  waitsForBusyQuorum(nowMs: number): boolean {
    const sinceMs = nowMs - this.#timing.electionMinMs;
    const { progress } = this.#stream;
    if (!hasBusyMember(progress, sinceMs)) return false;
    const alive = [...aliveSince(this.#self, progress, sinceMs)];
    const idle = alive.filter((id) => (progress.get(id)?.busyAtMs ?? Number.NEGATIVE_INFINITY) < sinceMs);
    return this.#isQuorumWith(alive) && !this.#isQuorumWith(idle);
  }

  #roomInWindow(): boolean {
    return this.#last < this.#acceptor.chosen + this.#acceptor.configurations.alpha;
  }

  /**
   * Proposes no-ops as far as the window allows, with one write and as few frames as possible for each
   * member.
   */
  #fill(nowMs: number, out: StepBuilder): void {
    const through = Math.min(this.#fillThrough, this.#acceptor.chosen + this.#acceptor.configurations.alpha);
    // The first batch of a leadership takes precedence, because all replicas wait for it.
    if (this.#last >= through || this.#barrier === 0 || this.#recovered.length > 0) return;
    while (this.#last < through) this.#accept(NOOP, nowMs, out);
    out.sendAfterSync(this.#self, ownVote(this.ballot, this.#last));
    this.#stream.pushAll(this.#last, nowMs, out);
  }

  /** Accepts `value` for the next slot in this replica's own log. */
  #accept(value: Value, nowMs: number, out: StepBuilder): Entry {
    if (this.#own.mark >= this.#last) this.#ownDisk.start(nowMs);
    const entry: Entry = { slot: this.#last + 1, ballot: this.ballot, value };
    this.#last = entry.slot;
    const answer = this.#acceptor.accept(entry, out);
    assert(answer === 'accepted', 'LeaderAccepts: a leader accepts its own proposals in order');
    return entry;
  }

  #propose(value: Value, nowMs: number, out: StepBuilder): Slot {
    const entry = this.#accept(value, nowMs, out);
    out.sendAfterSync(this.#self, ownVote(this.ballot, entry.slot));
    this.#stream.push(entry, nowMs, out);
    this.#announced = this.#acceptor.chosen;
    return entry.slot;
  }

  #noteReply(from: ReplicaId, message: Accepted | HeartbeatReply, nowMs: number): Progress | undefined {
    if (from === this.#self) {
      this.#acceptor.noteDurable(message.ballot, message.mark);
      if (this.#own.mark < this.#last) this.#ownDisk.noteSynced(nowMs);
      return this.#own;
    }
    const progress = this.#stream.progress.get(from);
    if (progress === undefined) return undefined;
    progress.heardAtMs = nowMs;
    progress.responsiveAtMs = nowMs;
    progress.clockMs = message.clockMs;
    progress.clockAtMs = nowMs;
    return progress;
  }

  #noteMark(progress: Progress, mark: Slot, nowMs: number): void {
    if (mark > this.#last + this.#recovered.length) {
      // The member knows chosen slots that this ballot has never proposed, so a newer leader exists.
      this.#superseded = true;
      return;
    }
    this.#stream.noteMark(progress, mark, nowMs);
  }

  /** The chosen mark is the highest slot that a quorum has acknowledged in this ballot. */
  #advanceChosen(nowMs: number, out: StepBuilder): void {
    const before = this.#acceptor.chosen;
    learnByVotes(this.#acceptor, this.#markOf, out);
    if (this.#acceptor.chosen === before) return;
    this.#stream.noteChosen();
    this.#stream.syncMembers(nowMs);
    this.proposeRecovered(nowMs, out);
    this.#fill(nowMs, out);
    if (before < this.#announceAt && this.#announceAt <= this.#acceptor.chosen)
      this.#announceChosen(nowMs, out);
    // Fewer replies may be needed now, and removed members send none.
    this.#finishReads(nowMs, out);
    this.startReadRound(nowMs, out);
  }

  readonly #markOf = (id: ReplicaId): Slot =>
    id === this.#self ? this.#acceptor.durableThrough : (this.#stream.progress.get(id)?.mark ?? 0);

  /**
   * Sends this leader's vote to the followers that form a quorum with it. They learn that the slots are
   * chosen when their own votes are on disk, one round trip sooner than from the chosen mark.
   */
  #announceDurable(nowMs: number, out: StepBuilder): void {
    // Reads under the lease need no round trip, and must not have to wait for one because of this.
    if (nowMs - this.#leaseReadAtMs < LEASE_READERS_MS) return;
    const mark = Math.min(this.#acceptor.durableThrough, this.#announceAt);
    if (mark <= this.readIndex) return;
    const vote = ownVote(this.ballot, mark);
    for (const progress of this.#stream.progress.values()) {
      if (!this.#learnsByVotes(progress, mark)) continue;
      this.#announcedDurable = mark;
      out.send(progress.id, vote);
    }
  }

  #learnsByVotes({ id, streaming }: Progress, slot: Slot): boolean {
    return streaming && isQuorum(this.#acceptor.configurations.at(slot), new Set([this.#self, id]));
  }

  /** Notifies the members that have not learned by themselves that the awaited slot is chosen. */
  #announceChosen(nowMs: number, out: StepBuilder): void {
    const slot = this.#announceAt;
    if (this.#announced >= slot) return;
    if (this.#announcedDurable < slot) return this.#sendHeartbeats(nowMs, out);
    const others = [...this.#stream.progress.values()]
      .filter((progress) => progress.durable < slot || !this.#learnsByVotes(progress, slot))
      .map(({ id }) => id);
    if (others.length > 0) this.#sendRound(others, nowMs, out);
  }

  #leaseIsValid(nowMs: number): boolean {
    const { configurations, chosen } = this.#acceptor;
    return this.#lease.isValid(nowMs, this.#self, this.#stream.progress.values(), configurations, chosen);
  }

  #reviewTransfer(nowMs: number, out: StepBuilder): void {
    const transfer = this.#transfer;
    if (transfer === undefined) return;
    if (nowMs >= transfer.untilMs) {
      this.#transfer = undefined;
      return;
    }
    const mark = this.#stream.progress.get(transfer.to)?.durable ?? 0;
    if (transfer.isNotified || mark < this.#last || this.#acceptor.chosen < this.#last) return;
    transfer.isNotified = true;
    this.#lease.end();
    // The heartbeat goes first. It reports that everything is chosen, which saves the target a fetch.
    this.#sendHeartbeats(nowMs, out);
    out.send(transfer.to, { kind: 'campaignNow', ballot: this.ballot });
  }

  /** A leader that is no longer a voter transfers its leadership. */
  #transferIfRemoved(nowMs: number, out: StepBuilder): void {
    const configuration = this.#acceptor.configurations.at(this.#acceptor.chosen + 1);
    if (this.#transfer !== undefined || !this.mayTransfer) return;
    if (configuration.members.some((member) => member.voter && member.id === this.#self)) return;
    const transferTarget = this.#hasOfferedLeadership ? undefined : this.#stream.mostCaughtUp(configuration);
    this.#hasOfferedLeadership = true;
    if (transferTarget === undefined) this.#isOver = true;
    else this.startTransfer(transferTarget, nowMs, out);
  }

  /** True if slots have been chosen that the members have not been notified of. */
  #hasUnannounced(): boolean {
    return this.#announced < this.#acceptor.chosen;
  }

  #isQuorumWith(others: readonly ReplicaId[]): boolean {
    return this.#acceptor.configurations.isQuorumFrom(
      this.#acceptor.chosen + 1,
      new Set(others).add(this.#self),
    );
  }

  #sendHeartbeats(nowMs: number, out: StepBuilder): void {
    this.#heartbeatAtMs = nowMs;
    this.#announced = this.#acceptor.chosen;
    this.#sendRound(this.#stream.progress.keys(), nowMs, out);
    this.#roundToAll = this.#round;
  }

  #sendRound(members: Iterable<ReplicaId>, nowMs: number, out: StepBuilder): void {
    // A member could not use a chosen mark without the entries below it.
    this.#stream.sendDeferred(this.#last, out);
    this.#round += 1;
    const message = {
      kind: 'heartbeat',
      ballot: this.ballot,
      from: this.#stream.from,
      chosen: this.#acceptor.chosen,
      round: this.#round,
      leaseMs: this.#lease.askedMs,
    } as const;
    this.#lease.noteSent(this.#round, nowMs);
    for (const id of members) out.send(id, message);
  }

  #finishReads(nowMs: number, out: StepBuilder): void {
    const round = this.reads.roundInFlight;
    if (round === undefined) return;
    const answered: ReplicaId[] = [];
    for (const progress of this.#stream.progress.values()) {
      if (progress.round >= round) answered.push(progress.id);
    }
    if (!this.#isQuorumWith(answered)) return;
    this.#lastReadQuorum = answered;
    this.reads.finish(out);
    this.startReadRound(nowMs, out);
  }
}
