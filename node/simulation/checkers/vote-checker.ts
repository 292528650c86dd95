/**
 * Compares what replicas have reported to each other with what they remember after a restart and what they
 * conclude from it. It sees the frames as they leave, so it detects a promise that is given too early even if
 * this run loses no value by it:
 *
 * - PromiseIsKept: no replica votes in a ballot below one that it has promised;
 * - ToldIsKept: a replica that starts remembers every promise, ballot and vote that it has sent;
 * - LeadsByQuorum: the leader of a ballot has sent or received the promises of a quorum in it;
 * - ChosenByQuorum: when a slot is applied first, a quorum has reported that it is accepted in its ballot.
 */
import { decodeMessage } from '../../src/codec/message.ts';
import {
  type Ballot,
  BALLOT_NONE,
  ballotText,
  compareBallots,
  type ReplicaId,
  replicaText,
  type Slot,
} from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import type { ChosenLog } from './agreement-checker.ts';
import { isMajority, votersOf } from './configurations.ts';
import { Violation } from '../violation.ts';
import { sentKind } from '../runtime/crash-points.ts';

/** The parts of an acceptor's state that this checker needs. */
export interface Memory {
  readonly promised: Ballot;
  readonly chosen: Slot;
  readonly window: { get(slot: Slot): Entry | undefined };
}

interface Told {
  promised: Ballot;
  /** The highest chosen mark that the replica had while it sent a frame. */
  chosen: Slot;
  /** By ballot: the highest mark that was reported in it. */
  readonly marks: Map<string, Slot>;
  /** For each slot, the ballot in which the replica reported accepting it before it was chosen. */
  readonly accepted: Map<Slot, Ballot>;
}

export class VoteChecker {
  readonly #chosen: ChosenLog;
  readonly #told = new Map<ReplicaId, Told>();
  /** For each ballot, the replicas that have reported promising it. */
  readonly #promises = new Map<string, Set<ReplicaId>>();

  constructor(chosen: ChosenLog) {
    this.#chosen = chosen;
  }

  /** Records a frame that `from` sends while it knows that all slots up to `chosen` are chosen. */
  hear(from: ReplicaId, frame: Uint8Array, chosen: Slot = 0): void {
    const told = this.#toldBy(from);
    told.chosen = Math.max(told.chosen, chosen);
    const kind = sentKind(frame);
    if (kind !== 'prepare' && kind !== 'promise' && kind !== 'accepted' && kind !== 'heartbeatReply') return;
    const message = decodeMessage(frame);
    switch (message.kind) {
      case 'prepare':
      case 'promise':
        return this.#notePromise(from, message.ballot);
      case 'accepted':
      case 'heartbeatReply':
        this.#checkPromise(from, message.ballot);
        this.#noteBallot(from, message.ballot);
        // The mark of a heartbeat reply includes chosen slots that are not on the sender's disk yet.
        return this.#noteMark(from, message, message.kind === 'heartbeatReply' ? chosen : 0);
      default:
        return undefined;
    }
  }

  /** Checks the state that a replica has recovered at startup. */
  checkMemory(id: ReplicaId, memory: Memory): void {
    const { promised, accepted } = this.#toldBy(id);
    if (compareBallots(memory.promised, promised) < 0) {
      throw new Violation(
        `ToldIsKept: ${replicaText(id)} has promised ${ballotText(promised)}, but remembers ${ballotText(memory.promised)}`,
      );
    }
    for (const [slot, ballot] of accepted) {
      const entry = memory.window.get(slot);
      if (slot <= memory.chosen) accepted.delete(slot);
      else if (entry === undefined || compareBallots(entry.ballot, ballot) < 0) {
        throw new Violation(
          `ToldIsKept: ${replicaText(id)} has accepted slot ${slot} in ${ballotText(ballot)} and has forgotten it`,
        );
      }
    }
  }

  /** The replica's disk was replaced or rolled back, so its earlier reports no longer bind it. */
  forget(id: ReplicaId): void {
    this.#told.delete(id);
  }

  /**
   * Its directory is an old copy: its promises no longer bind it, but its votes still count. Returns its last
   * promise.
   */
  forgive(id: ReplicaId): Ballot {
    const told = this.#toldBy(id);
    const { promised } = told;
    told.promised = BALLOT_NONE;
    return promised;
  }

  /** It need not remember the entries that it has accepted so far. */
  forgetEntries(id: ReplicaId): void {
    this.#toldBy(id).accepted.clear();
  }

  /**
   * The last slot that `id` has reported accepting, in any ballot. A leader may report its own vote only by
   * announcing that the slot is chosen.
   */
  lastAccepted(id: ReplicaId): Slot {
    const { chosen, marks } = this.#toldBy(id);
    return Math.max(chosen, ...marks.values());
  }

  /**
   * `chosen` is the chosen mark of the new leader. The leader needs promises from a quorum of every chosen
   * configuration that applies above that mark, including those that it had to discover in phase 1. It
   * cannot know a configuration that was chosen in a higher ballot, and that ballot prevents it from getting
   * any other value chosen.
   */
  checkLeads(ballot: Ballot, chosen: Slot): void {
    // A leader does not send its own promise when there are no other voters.
    const promised = new Set(this.#promises.get(ballotText(ballot))).add(ballot.replica);
    for (const configuration of this.#chosen.configurations.from(chosen + 1)) {
      if (compareBallots(this.#chosen.ballotOf(configuration), ballot) > 0) return;
      if (isMajority(configuration, promised)) continue;
      const voters = [...votersOf(configuration)].map(replicaText).join(' ');
      const names = [...promised].map(replicaText).join(' ');
      throw new Violation(
        `LeadsByQuorum: ${ballotText(ballot)} leads with promises of ${names}; the voters are ${voters}`,
      );
    }
  }

  /** Called when `entry` is applied for the first time on any replica. */
  checkChosen(entry: Entry): void {
    const { slot } = entry;
    const owner = entry.ballot.replica;
    const ballot = ballotText(entry.ballot);
    const configuration = this.#chosen.configurations.at(slot);
    if (configuration === undefined)
      throw new Violation(`ChosenByQuorum: no configuration applies to slot ${slot}`);
    const votes = new Set<ReplicaId>();
    for (const [id, { marks }] of this.#told) {
      if (id !== owner && (marks.get(ballot) ?? 0) >= slot) votes.add(id);
    }
    if (isMajority(configuration, votes)) return;
    // The leader may not have sent its own vote, but the quorum needed it, so it binds like any other.
    this.#toldBy(owner).accepted.set(slot, entry.ballot);
    if (isMajority(configuration, votes.add(owner))) return;
    const voters = votersOf(configuration);
    throw new Violation(
      `ChosenByQuorum: slot ${slot} is applied with ${voters.intersection(votes).size} of ${voters.size} votes in ${ballot}`,
    );
  }

  /**
   * The replica has accepted everything up to `mark` in `ballot`. Slots that are already chosen are ignored,
   * because other replicas hold them. These include the slots up to `chosen`, which may not be applied yet.
   */
  #noteMark(id: ReplicaId, { ballot, mark }: { ballot: Ballot; mark: Slot }, chosen: Slot): void {
    const told = this.#toldBy(id);
    const key = ballotText(ballot);
    const known = told.marks.get(key) ?? 0;
    if (mark <= known) return;
    told.marks.set(key, mark);
    for (let slot = Math.max(known, chosen, this.#chosen.last) + 1; slot <= mark; slot += 1) {
      told.accepted.set(slot, ballot);
    }
  }

  #checkPromise(id: ReplicaId, ballot: Ballot): void {
    const { promised } = this.#toldBy(id);
    if (compareBallots(ballot, promised) >= 0) return;
    throw new Violation(
      `PromiseIsKept: ${replicaText(id)} votes in ${ballotText(ballot)}, but has promised ${ballotText(promised)}`,
    );
  }

  #noteBallot(id: ReplicaId, ballot: Ballot): void {
    const told = this.#toldBy(id);
    if (compareBallots(ballot, told.promised) > 0) told.promised = ballot;
  }

  #notePromise(id: ReplicaId, ballot: Ballot): void {
    this.#noteBallot(id, ballot);
    const key = ballotText(ballot);
    const promises = this.#promises.get(key) ?? new Set();
    promises.add(id);
    this.#promises.set(key, promises);
  }

  #toldBy(id: ReplicaId): Told {
    let told = this.#told.get(id);
    if (told === undefined) {
      told = { promised: BALLOT_NONE, chosen: 0, marks: new Map(), accepted: new Map() };
      this.#told.set(id, told);
    }
    return told;
  }
}
