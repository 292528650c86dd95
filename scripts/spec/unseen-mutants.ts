/**
 * The mutants of consensus that trace validation does not catch, by reason. `npm run mutants` catches them.
 */
export const UNSEEN_MUTANTS: Readonly<Record<string, readonly string[]>> = {
  'Traces have no clocks. The module Lease has a broken variant for this rule': [
    'lease without a margin',
    'lease counted from its answer',
    'lease granted and not kept',
    'lease forgotten by preVote and prepare',
    'restarted acceptor forgets its lease',
    'lease judged by the time of the last tick',
    'lease ignored for the target of any leader',
  ],
  'It changes which processes may connect, which no step of the core shows': [
    'older copy of a disk not detected',
    'rival displaces a linked process',
    'rival overlooks its running original',
    'rival is recorded when it probes',
  ],
  'The specification has no list of learners, and no replica exits in it': [
    'removed replica may be added again',
    'old members leave as soon as the new ones vote',
  ],
  'Traces have no connections, clocks or named peers': [
    'copy elects without the named peers',
    'copy elects without the connected peers',
    'copy elects before peers have connected',
  ],
  'The specification forbids it, but the recorded runs do not reach the situation': [
    'announced vote: a lease read waits only for the chosen mark',
    'ballot of an entry above the promise forgotten',
    'two changes at a time',
    'copy ignores a removed voter without skipping rounds',
  ],
  'No behaviour leaves a hole in a log': ['hole unfilled'],
};
