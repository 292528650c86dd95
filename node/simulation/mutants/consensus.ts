/** Mutants of the core: promises, votes, recovery of values, marks, reads. */
import type { Mutant } from './mutant.ts';

const ACCEPTOR = 'src/paxos/acceptor.ts';
const CAMPAIGN = 'src/paxos/candidate.ts';
const CANDIDATE = 'src/paxos/candidate.ts';
const CONFIGURATION = 'src/paxos/configuration.ts';
const LEADER = 'src/paxos/leader.ts';
const PAXOS = 'src/paxos/paxos.ts';
const READ_ROUNDS = 'src/paxos/read-rounds.ts';

export const CONSENSUS_MUTANTS: readonly Mutant[] = [
  {
    name: 'prepare before durable',
    file: CAMPAIGN,
    replace: 'asked.add(id);\n      out.sendAfterSync(id, message);',
    by: 'asked.add(id);\n      out.send(id, message);',
    why: 'a candidate that loses power forgets the ballot that it has prepared, and may use it again',
  },
  {
    name: 'promise not synced',
    file: PAXOS,
    replace: 'out.sendAfterSync(from, part);',
    by: 'out.send(from, part);',
    why: 'an acceptor that loses power forgets its promise, and accepts in a lower ballot',
  },
  {
    name: 'accepted sent before durable',
    file: PAXOS,
    replace: 'out.sendAfterSync(from, accepted);',
    by: 'out.send(from, accepted);',
    why: 'a value counts as chosen although a power loss can still undo the vote',
  },
  {
    name: 'heartbeat reply tells an unsynced mark',
    file: PAXOS,
    replace: 'mark: this.#acceptor.votedThrough(message.chosen),',
    by: 'mark: this.#acceptor.acceptedThrough,',
    why: 'the mark in a heartbeat response is a vote, so it must be durable first',
  },
  {
    // A value is lost only with seven voters, and after a series of elections and crashes.
    name: 'heartbeat reply votes for a fetched slot in memory',
    file: ACCEPTOR,
    replace: 'Math.min(this.#chosen, leaderChosen)',
    by: 'this.#chosen',
    why: 'a replaced leader learns a slot in a ballot that no quorum remembers, and serves it with that ballot',
    seenBy: {
      file: 'simulation/scenario.test.ts',
      name: 'the scenario vote for a fetched slot has its recorded outcome',
    },
  },
  {
    name: 'heartbeat answered before the promise is durable',
    file: PAXOS,
    replace:
      'if (this.#acceptor.isPromiseDurable) out.send(from, reply);\n    else out.sendAfterSync(from, reply);',
    by: 'out.send(from, reply);',
    why: 'a response in a ballot implies that the ballot is promised',
  },
  {
    name: 'own vote before sync',
    file: LEADER,
    replace: 'id === this.#self ? this.#acceptor.durableThrough :',
    by: 'id === this.#self ? this.#acceptor.acceptedThrough :',
    why: 'a leader that loses power loses its own vote, so the value is no longer chosen',
  },
  {
    name: 'ballot reused after a restart',
    file: PAXOS,
    replace: 'this.#roundSeen = this.#acceptor.promised.round;',
    by: `this.#roundSeen = this.#acceptor.promised.round;
    if (restored.promised.replica === options.self && restored.configurations.length > 0) {
      this.#role = new Leader(options, restored.promised, [], this.#acceptor, 0);
    }`,
    why: 'a replica proposes different values in one ballot, before and after a restart',
  },
  {
    name: 'promise forgotten at a restart',
    file: 'src/replica/start.ts',
    replace: 'restored: { promised, chosen,',
    by: 'restored: { promised: { round: 0, replica: 0 }, chosen,',
    why: 'an acceptor that has forgotten its promise accepts in a lower ballot',
  },
  {
    // The leader of a lower ballot would have to reach a replica that has just restarted, at exactly the slot
    // that it received by catch-up. No replica that has learned of the chosen value helps that leader.
    name: 'ballot of an entry above the promise forgotten',
    file: ACCEPTOR,
    replace: 'this.#promised = highestBallot(restored);',
    by: 'this.#promised = restored.promised;',
    why: 'an entry from catch-up may carry a ballot that this replica has never promised',
    seenBy: {
      file: 'src/paxos/acceptor.test.ts',
      name: 'after a restart the ballot of an entry from catch-up counts as promised',
    },
  },
  {
    name: 'mark carried across ballots',
    file: ACCEPTOR,
    replace:
      'this.#acceptedThrough = this.#chosen;\n    this.#durableThrough = Math.min(this.#durableThrough, this.#chosen);\n    out.writes',
    by: 'out.writes',
    why: 'a value accepted in an older ballot, which may have lost, counts as a vote in the new one',
  },
  {
    name: 'old entries beyond the mark taken for accepted',
    file: ACCEPTOR,
    replace: "if (entry.slot <= this.#acceptedThrough) return 'known';",
    by: "if (entry.slot <= this.#acceptedThrough || this.window.get(entry.slot) !== undefined) {\n      this.#acceptedThrough = Math.max(this.#acceptedThrough, entry.slot);\n      return 'known';\n    }",
    why: 'a slot keeps the value of an older ballot, but counts as a vote for the new value',
  },
  {
    name: "chosen mark applied to another ballot's entry",
    file: ACCEPTOR,
    replace: 'this.#advanceChosen(Math.min(through, this.#acceptedThrough), out);',
    by: 'this.#advanceChosen(Math.min(through, this.window.last), out);',
    why: 'a follower applies the value of an older ballot that has lost',
  },
  {
    name: 'follower applies beyond its mark',
    file: ACCEPTOR,
    replace: 'this.#advanceChosen(Math.min(through, this.#acceptedThrough), out);',
    by: 'this.#advanceChosen(through, out);',
    why: 'a follower applies a value that it has not accepted',
  },
  {
    // A quorum must report two values for one slot, and the newer one must be chosen without its knowledge.
    name: 'lower ballot adopted',
    file: CANDIDATE,
    replace: 'compareBallots(entry.ballot, known.ballot) > 0',
    by: 'compareBallots(entry.ballot, known.ballot) < 0',
    why: 'of two values for a slot, only the one with the highest ballot can have been chosen',
    seenBy: {
      file: 'simulation/scenario.test.ts',
      name: 'the scenario highest ballot has its recorded outcome',
    },
  },
  {
    // No run produces a hole. In every ballot, an acceptor accepts slots in order from its chosen mark on, so
    // its entries above that mark have no gaps. A candidate catches up to every promised mark first.
    name: 'hole unfilled',
    file: CANDIDATE,
    replace:
      'for (let slot = chosen + 1; slot <= last; slot += 1) values.push(best.get(slot)?.value ?? NOOP);',
    by: `for (let slot = chosen + 1; slot <= last; slot += 1) {
    const known = best.get(slot);
    if (known !== undefined) values.push(known.value);
  }`,
    why: 'the value of a later slot moves into the hole, though its own slot may be chosen',
    seenBy: { file: 'simulation/scenario.test.ts', name: 'the scenario hole has its recorded outcome' },
  },
  {
    name: 'recovered values not proposed again',
    file: CANDIDATE,
    replace: 'for (let slot = chosen + 1; slot <= last; slot += 1) values',
    by: 'for (let slot = chosen + 1; slot < last; slot += 1) values',
    why: 'a new leader reuses the last slot that a promise reports, although it may be chosen',
  },
  {
    name: 'promise without the entries above its mark',
    file: ACCEPTOR,
    replace: 'this.window.from(Math.max(first, this.#chosen + 1))',
    by: 'this.window.from(this.window.last + 1)',
    why: 'a new leader does not learn of values that may be chosen',
  },
  {
    name: 'promise without its chosen mark',
    file: ACCEPTOR,
    replace: "kind: 'promise',\n      ballot: this.#promised,\n      chosen: this.#chosen,",
    by: "kind: 'promise',\n      ballot: this.#promised,\n      chosen: 0,",
    why: 'a lagging candidate treats chosen slots as free, and overwrites them',
  },
  {
    name: 'candidate leads without fetching what is chosen',
    file: CAMPAIGN,
    replace: 'if (chosen > this.#acceptor.chosen) {',
    by: 'if (chosen > this.#acceptor.chosen + 1e9) {',
    why: 'a lagging candidate treats chosen slots as free, and overwrites them',
  },
  {
    name: 'promises counted by message',
    file: CAMPAIGN,
    replace: 'if (!configurations.isQuorumFrom(this.#acceptor.chosen + 1, preparing.complete)) {',
    by: `const counted = preparing as unknown as { answers?: number };
    counted.answers = (counted.answers ?? 0) + 1;
    if (counted.answers * 2 <= configurations.membersFrom(preparing.first).length) {`,
    why: 'a duplicated promise is counted twice and produces a false quorum',
  },
  {
    name: 'choice by one less than a quorum',
    file: CONFIGURATION,
    replace: 'return marks[Math.floor(marks.length / 2)] ?? 0;',
    by: 'return marks[Math.max(0, Math.floor(marks.length / 2) - 1)] ?? 0;',
    why: 'a value is chosen although a later quorum may not know it',
  },
  {
    name: 'phase 1 with one less than a quorum',
    file: CONFIGURATION,
    replace: 'return votes > voters / 2;',
    by: 'return votes + 1 > voters / 2;',
    why: 'a new leader does not learn of values that another quorum has chosen',
  },
  {
    // Another leader must be elected and acknowledge a write while a single round is in flight.
    name: 'read without a round begun after it',
    file: READ_ROUNDS,
    replace: 'this.#waiting.push({ id, follower });',
    by: '(this.#round === undefined ? this.#waiting : this.#inFlight).push({ id, follower });',
    why: 'the round may predate a write that was acknowledged before the read arrived',
    seenBy: { file: 'simulation/scenario.test.ts', name: 'the scenario read round has its recorded outcome' },
  },
  {
    name: 'read without a round',
    file: LEADER,
    replace: 'if (!this.#isQuorumWith(answered)) return;',
    by: '',
    why: 'a leader that does not know that it was replaced returns stale data',
  },
  {
    name: "follower's read confirmed without a quorum",
    file: LEADER,
    replace: '!this.barrierChosen || !sameBallot(promised, this.ballot) || !this.#isQuorumWith([from])',
    by: 'false',
    why: 'a new or replaced leader reports an outdated chosen mark to a follower',
  },
  {
    name: 'barrier not waited for',
    file: LEADER,
    replace: 'return this.#barrier > 0 && this.#acceptor.chosen >= this.#barrier;',
    by: 'return this.#barrier >= 0;',
    why: 'a new leader does not yet know which writes its predecessor has acknowledged',
  },
  {
    name: 'promise lowered by a leader of a lower ballot',
    file: PAXOS,
    replace:
      'if (order < 0) {\n      this.#refuse(from, ballot, out);\n      return false;\n    }\n    if (!this.#acceptor.configurations.known) return false;',
    by: 'if (!this.#acceptor.configurations.known) return false;',
    why: 'a replaced leader is accepted as if no higher ballot had been promised',
  },
];
