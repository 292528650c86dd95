/** Mutants of followers that learn from votes, and of the reads that must allow for them. */
import type { Mutant } from './mutant.ts';

const LEADER = 'src/paxos/leader.ts';
const VOTES = 'src/paxos/votes.ts';

export const ANNOUNCED_VOTE_MUTANTS: readonly Mutant[] = [
  {
    name: 'announced vote: a round of reads waits only for the chosen mark',
    file: LEADER,
    replace: 'this.reads.begin(this.#round, this.readIndex);',
    by: 'this.reads.begin(this.#round, this.#acceptor.chosen);',
    why: 'a read misses a write that a follower has acknowledged',
  },
  {
    name: "announced vote: a follower's read waits only for the chosen mark",
    file: LEADER,
    replace: 'id, index: this.readIndex });',
    by: 'id, index: this.#acceptor.chosen });',
    why: 'a read misses a write that another follower has acknowledged',
  },
  {
    // The readers of a simulation with leases rarely pause for long enough that a vote is announced.
    name: 'announced vote: a lease read waits only for the chosen mark',
    file: LEADER,
    replace: 'this.reads.answerAll(this.readIndex, out);',
    by: 'this.reads.answerAll(this.#acceptor.chosen, out);',
    why: 'a read misses a write that a follower has acknowledged',
    seenBy: {
      file: 'src/paxos/votes.test.ts',
      name: 'a read under the lease waits for the vote that the leader has announced',
    },
  },
  {
    name: 'announced vote: sent before the sync',
    file: LEADER,
    replace: 'if (urgent) this.#announceAt = slot;',
    by: 'if (urgent) this.#announceAt = slot;\n    this.#acceptor.noteDurable(this.ballot, slot);\n    this.#announceDurable(nowMs, out);',
    why: 'a follower acknowledges a write that only its own disk holds',
  },
  {
    name: "announced vote: follower's own vote counted before the sync",
    file: VOTES,
    replace: 'this.#acceptor.durableThrough,',
    by: 'this.#acceptor.acceptedThrough,',
    why: "a follower acknowledges a write that only the leader's disk holds",
  },
  {
    // A leader must be removing itself from a cluster of two, and be read from before it gets the next vote.
    name: 'announced vote: a sole voter learns beyond it',
    file: VOTES,
    replace: 'Math.min(this.#acceptor.durableThrough, this.#leaderMark)',
    by: 'this.#acceptor.durableThrough',
    why: 'a read at the leader misses a write that the follower has acknowledged',
    seenBy: {
      file: 'simulation/scenario.test.ts',
      name: 'the scenario sole voter follows has its recorded outcome',
    },
  },
  {
    name: 'announced vote: counted for every voter',
    file: VOTES,
    replace: 'return id === this.#leaderBallot.replica ? this.#leaderMark : 0;',
    by: 'return this.#leaderMark;',
    why: 'a follower acknowledges a write that no quorum holds',
  },
  {
    // A new leader must propose another value for a slot that its predecessor has announced.
    name: 'announced vote: carried across ballots',
    file: VOTES,
    replace: 'return sameBallot(this.#leaderBallot, this.#acceptor.promised) ? this.#leaderMark : 0;',
    by: 'return this.#leaderMark;',
    why: 'the vote of an earlier leader counts for a value that it has never seen',
    seenBy: {
      file: 'simulation/scenario.test.ts',
      name: 'the scenario vote of another ballot has its recorded outcome',
    },
  },
];
