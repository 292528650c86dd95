/** Mutants of the quarantine of a replica whose directory is a copy. */
import type { Mutant } from './mutant.ts';

const PAXOS = 'src/paxos/paxos.ts';
const QUARANTINE = 'src/paxos/quarantine.ts';
const TESTS = 'src/paxos/quarantine.test.ts';

export const QUARANTINE_MUTANTS: readonly Mutant[] = [
  {
    name: 'rival displaces a linked process',
    file: 'src/replica/peers/incumbents.ts',
    replace: "? 'superseded' : 'contested'",
    by: "? 'superseded' : undefined",
    why: 'a copy with a higher start number takes the place of a member that is running',
  },
  {
    name: 'rival overlooks its running original',
    file: 'src/process/original-search.ts',
    replace: 'process !== this.#options.process',
    by: 'false',
    why: 'a copy dials peers that do not object, and they then stop its original',
  },
  {
    name: 'rival is recorded when it probes',
    file: 'src/replica/peers/peer-registry.ts',
    replace: '.objectionTo(peer, diskState)',
    by: '.checkHello(peer, diskState)',
    why: 'an original that restarts during a restore drill is refused as superseded',
  },
  {
    name: 'copy is not quarantined',
    file: 'src/replica/layers/base.ts',
    replace: 'isCopy = options.copied !== undefined',
    by: 'isCopy = false',
    why: 'a replica that has forgotten its votes votes again',
  },
  {
    name: 'copy is trusted without a new slot',
    file: QUARANTINE,
    replace: '(this.knowsPromises && !this.#needsNewSlot)',
    by: 'this.knowsPromises',
    why: 'the copy promises before it has recovered the values that it had accepted',
  },
  {
    // This and the following ones need an election within a fraction of a second after the start of a copy.
    name: 'copy promises to any candidate',
    file: PAXOS,
    replace: 'this.#quarantine !== undefined && !isUnanimous(message)',
    by: 'false',
    why: 'a quorum elects a leader that does not learn of a chosen value',
    seenBy: { file: TESTS, name: 'a copy promises only to a candidate that waits for all voters' },
  },
  {
    name: 'copy leads with a quorum of promises',
    file: 'src/paxos/candidate.ts',
    replace: 'if (isUnanimous(preparing) && ',
    by: 'if (false && ',
    why: 'the copy becomes the leader without learning of a chosen value',
    seenBy: { file: TESTS, name: 'a copy becomes the leader only with the promises of all voters' },
  },
  {
    name: 'copy elects without the connected peers',
    file: 'src/paxos/candidate.ts',
    replace: '[...voters, ...this.#linked]',
    by: 'voters',
    why: 'copies from before the cluster grew elect a leader that lacks the later writes',
    seenBy: {
      file: TESTS,
      name: 'an election of all voters needs the promise of a connected peer that is not a known voter',
    },
  },
  {
    name: 'copy elects before peers have connected',
    file: QUARANTINE,
    replace: 'this.knowsPromises && this.#hasWaitedForPeers(nowMs)',
    by: 'this.knowsPromises',
    why: 'copies from before the cluster grew elect a leader before the later voters reach them',
    seenBy: {
      file: TESTS,
      name: 'a copy neither campaigns nor grants a pre-vote until it has waited for peers',
    },
  },
  {
    name: 'copy elects without the named peers',
    file: QUARANTINE,
    replace: ' && this.#missingPeers().length === 0',
    by: '',
    why: 'copies from before the cluster grew elect a leader while the later voters are down',
    seenBy: {
      file: TESTS,
      name: 'a copy that is a quorum by itself campaigns only when every named peer is connected',
    },
  },
  {
    name: 'copy hears only from a quorum',
    file: QUARANTINE,
    replace: 'this.#unheard().length === 0',
    by: 'this.#unheard().length <= 1',
    why: 'the copy votes below a ballot that it promised to a voter that it has not heard from',
    seenBy: { file: TESTS, name: 'a copy answers no leader until every voter has reported its promise' },
  },
  {
    name: 'copy ignores a removed voter without skipping rounds',
    file: PAXOS,
    replace: '.round + ROUNDS_SKIPPED',
    by: '.round',
    why: 'the copy votes below a ballot that it promised to a removed voter that is still a candidate',
    seenBy: {
      file: TESTS,
      name: 'a copy that does without the report of a removed voter refuses the ballots that it may have used',
    },
  },
  {
    name: 'removed candidate gets promises until its removal is complete',
    file: 'src/paxos/acceptor.ts',
    replace: 'removedAt(this.#chosen + 1)',
    by: 'removedAt(this.settled + 1)',
    why: 'a removed voter is elected with a promise that a copy has forgotten, and replaces a chosen value',
    seenBy: {
      file: 'src/paxos/elections.test.ts',
      name: 'a candidate gets no promise once its removal has taken effect, even before it is complete',
    },
  },
];
