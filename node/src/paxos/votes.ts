/**
 * Learns that slots are chosen by counting votes. A slot is chosen when a quorum of its configuration has
 * voted for it in one ballot, and any replica that knows of these votes may conclude that (invariant
 * ChosenByQuorum). A leader knows the votes of all members. A follower knows its own, and the leader's if
 * the leader announces it, which is a quorum of three voters.
 */
import type { Acceptor } from './acceptor.ts';
import { BALLOT_NONE, type Ballot, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import { quorumMark } from './configuration.ts';
import type { Accepted } from './message.ts';
import type { StepBuilder } from './step.ts';

/** Advances the chosen mark. `markOf` returns the known mark of a replica in the promised ballot, or 0. */
export function learnByVotes(acceptor: Acceptor, markOf: (id: ReplicaId) => Slot, out: StepBuilder): void {
  const { configurations } = acceptor;
  while (acceptor.chosen < acceptor.acceptedThrough) {
    const next = acceptor.chosen + 1;
    const reached = quorumMark(configurations.at(next), markOf);
    const through = Math.min(reached, configurations.lastSlotWith(next));
    if (through < next) return;
    acceptor.learnChosenMark(through, out);
  }
}

/** The votes that a follower knows. */
export class KnownVotes {
  readonly #self: ReplicaId;
  readonly #acceptor: Acceptor;
  #leaderBallot: Ballot = BALLOT_NONE;
  #leaderMark: Slot = 0;

  constructor(self: ReplicaId, acceptor: Acceptor) {
    this.#self = self;
    this.#acceptor = acceptor;
  }

  /** The mark that the leader of the promised ballot has announced, or 0 (invariant MarkPerBallot). */
  get leaderMark(): Slot {
    return sameBallot(this.#leaderBallot, this.#acceptor.promised) ? this.#leaderMark : 0;
  }

  /** Called with each vote that arrives, including this replica's own. */
  count(from: ReplicaId, { ballot, mark }: Accepted, out: StepBuilder): void {
    if (!sameBallot(ballot, this.#acceptor.promised)) return;
    if (from === ballot.replica && from !== this.#self) {
      this.#leaderMark = Math.max(this.leaderMark, mark);
      this.#leaderBallot = ballot;
    }
    if (this.leaderMark > this.#acceptor.chosen) learnByVotes(this.#acceptor, this.#markOf, out);
  }

  readonly #markOf = (id: ReplicaId): Slot => {
    // Reads wait only for the announced mark, so even a sole voter must not learn beyond it (ReadAfterRound).
    if (id === this.#self) return Math.min(this.#acceptor.durableThrough, this.#leaderMark);
    return id === this.#leaderBallot.replica ? this.#leaderMark : 0;
  };
}

/**
 * Builds a replica's own vote. The replica sends it to itself once everything written so far is on disk, and
 * it comes back as an event. Its own vote, like any other, thus counts only when it is durable.
 */
export function ownVote(ballot: Ballot, mark: Slot): Accepted {
  // Only a leader uses the clocks in votes, and it reads its own clock directly.
  return { kind: 'accepted', ballot, mark, gap: false, clockMs: 0 };
}
