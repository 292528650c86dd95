/**
 * The models of `spec/MultiPaxos.tla`. One model with every kind of event would be too large, so each allows
 * the few that some rules are about. Slot 1 holds the first configuration, and ballot 202 is round 2 of
 * replica 2. The models begin when replica 1 has been elected in ballot 101.
 */
import type { Model, Variant } from '../model.ts';

const BASE = {
  module: 'MultiPaxosVariants',
  specification: 'FromElected',
  view: 'Essentials',
  invariants: [
    'Agreement',
    'ChosenIsFinal',
    'ReadAfterRound',
    'ChosenIsHeld',
    'ToldIsKept',
    'MarkPerBallot',
    'ChosenWithinMark',
    'AcceptedGrows',
    'AlphaWindow',
    'OneChange',
    'QuorumTakesOver',
  ],
};

const CONSTANTS = {
  Replicas: '{1, 2, 3}',
  Founders: '{1, 2, 3}',
  Ballots: '{202}',
  SlotMax: '2',
  ModelAlpha: '2',
  LaterVoters: '{}',
  UnsyncedMax: '1',
  CrashesMax: '0',
  Copied: '{}',
  ReadIds: '{}',
  OpeningSteps: '0',
  Pace: '1',
  Snapshotting: '{}',
};

const COMPLETE = { Founding: 'ModelFounding', Changes: 'ModelChanges' };
const SLOW_DISKS = { ...COMPLETE, AnnouncedMark: 'OwnMark' };
const INSTANT_DISKS = { ...SLOW_DISKS, Begin: 'BeginAndComplete' };

/** ChosenIsFinal fails when a second value is proposed, which is a few steps before Agreement does. */
function broken(name: string, rule: string, by: string, violates = 'ChosenIsFinal'): Variant {
  return { name, replacements: { [rule]: by }, violates };
}

export const MULTI_PAXOS_MODELS: readonly Model[] = [
  {
    ...BASE,
    name: 'ballots',
    bounds: '3 voters, 3 ballots, 1 slot, 1 crash',
    constants: { ...CONSTANTS, Ballots: '{202, 303}', CrashesMax: '1' },
    replacements: INSTANT_DISKS,
    variants: [
      broken('a promise is lowered', 'WrongAction', 'LowerPromise'),
      broken('the lowest ballot wins', 'HighestBallotWins', 'LowestBallotWins'),
      broken('nothing is proposed again', 'RecoveredValues', 'NothingRecovered'),
      broken('a candidate does not fetch', 'HasFetched', 'Regardless'),
      broken('phase 1 needs no majority', 'IsQuorumFrom', 'IsHalfFrom'),
      broken('phase 2 needs no majority', 'HasQuorum', 'HasHalf'),
      broken('a mark is kept across ballots', 'Promised', 'PromisedKeepingMark'),
      broken('a follower trusts the leader beyond its mark', 'TrustedThrough', 'TrustedBeyondMark'),
      broken('a fetched entry has no ballot', 'LearnedEntries', 'LearnedWithoutBallots'),
      broken('a lost disk keeps its id', 'WrongAction', 'LoseDisk'),
      broken('a restart forgets the promise', 'Restored', 'RestoredWithoutPromise'),
      broken('a restart counts entries of older ballots', 'Restored', 'RestoredWithOldMark'),
      broken('a fetched ballot is no promise', 'Restored', 'RestoredIgnoringEntries', 'AcceptedGrows'),
    ],
  },
  {
    ...BASE,
    name: 'slots',
    bounds: '3 voters, 2 ballots, 2 slots in flight, 1 crash',
    constants: { ...CONSTANTS, SlotMax: '3', CrashesMax: '1' },
    replacements: INSTANT_DISKS,
    variants: [
      broken('catch-up drops later votes', 'LearnedEntries', 'LearnedDroppingVotes'),
      broken('a log proves one slot too many', 'ProvenChosen', 'ProvenTooFar'),
    ],
  },
  {
    ...BASE,
    name: 'learner',
    bounds: '3 voters and a learner, 2 ballots, 1 slot',
    constants: { ...CONSTANTS, Replicas: '{1, 2, 3, 4}' },
    replacements: INSTANT_DISKS,
    variants: [
      broken('a leader fetches entries', 'WrongAction', 'FetchWhileLeading'),
      broken('any two votes are a quorum', 'KnowsQuorum', 'BothHaveVoted'),
      broken('a learner counts as a voter', 'IsQuorum', 'IsQuorumWithLearners'),
    ],
  },
  {
    ...BASE,
    name: 'disks',
    bounds: '3 voters, 2 ballots, 1 slot, 1 crash, 2 unsynced steps at each replica',
    constants: { ...CONSTANTS, UnsyncedMax: '2', CrashesMax: '1' },
    replacements: SLOW_DISKS,
    variants: [
      broken('a prepare leaves before the sync', 'WrongAction', 'SendPrepareEarly', 'ToldIsKept'),
      broken('a promise leaves before the sync', 'WrongAction', 'SendPromiseEarly'),
      broken('a vote leaves before the sync', 'WrongAction', 'SendVoteEarly'),
      broken('a leader counts its vote before the sync', 'WrongAction', 'CountOwnVoteEarly'),
      broken('a leader announces its vote before the sync', 'AnnouncedMark', 'ProposedMark', 'ChosenIsHeld'),
      broken('a follower counts its vote before the sync', 'KnowsQuorum', 'LeaderHasVoted', 'ChosenIsHeld'),
      broken('a heartbeat reply votes for unsynced slots', 'VotedThrough', 'Regardless'),
    ],
  },
  {
    ...BASE,
    name: 'replaced leader',
    bounds: '7 voters, 3 ballots, 1 slot; after a fixed opening, 3 of them act, with 1 crash and snapshots',
    constants: {
      ...CONSTANTS,
      Replicas: '{1, 2, 3, 4, 5, 6, 7}',
      Founders: '{1, 2, 3, 4, 5, 6, 7}',
      Ballots: '{}',
      CrashesMax: '1',
      Snapshotting: '{4}',
      OpeningSteps: '16',
    },
    replacements: { ...SLOW_DISKS, Opening: 'ReplacedLeader', IsExplored: 'PursuesBallot' },
    variants: [broken('a fetched slot in memory is a vote', 'NeedsNoVote', 'OwnChosenMark')],
  },
  {
    ...BASE,
    name: 'replacement',
    bounds: 'a second voter replaces the only one, 3 ballots, 4 slots, alpha 1, 1 crash',
    constants: {
      ...CONSTANTS,
      Replicas: '{1, 2}',
      Founders: '{1}',
      LaterVoters: '{{1, 2}, {2}}',
      Ballots: '{202, 301}',
      SlotMax: '5',
      ModelAlpha: '1',
      CrashesMax: '1',
    },
    replacements: INSTANT_DISKS,
    variants: [
      broken('the old voters go on choosing', 'HasQuorum', 'HasFoundingQuorum'),
      broken('a leader proposes beyond the window', 'RoomInWindow', 'Always', 'AlphaWindow'),
      broken('a change begins during another', 'ChangeUnderWay', 'Never', 'OneChange'),
      broken('a change replaces all voters', 'MayConfigure', 'AnyChange', 'OneChange'),
      broken('a change is complete when it takes effect', 'Settled', 'SettledAtOnce', 'QuorumTakesOver'),
    ],
  },
  {
    // While a change affects only one voter, the old quorum reports everything that the new one has chosen.
    ...BASE,
    invariants: BASE.invariants.filter((name) => name !== 'OneChange'),
    name: 'jump',
    bounds:
      'one change replaces the only voter, which the code forbids; 3 ballots, 2 slots, alpha 1, 1 crash',
    constants: {
      ...CONSTANTS,
      Replicas: '{1, 2}',
      Founders: '{1}',
      LaterVoters: '{{2}}',
      Ballots: '{202, 301}',
      SlotMax: '3',
      ModelAlpha: '1',
      CrashesMax: '1',
    },
    replacements: { ...INSTANT_DISKS, MayConfigure: 'AnyChange' },
    properties: ['FollowsNext'],
    variants: [
      broken('phase 1 ignores the configurations that it finds', 'ExtendedToRecovered', 'KnownOnly'),
    ],
  },
  {
    ...BASE,
    name: 'removal',
    bounds: '3 voters, the leader or the candidate is removed in the first of 3 slots, alpha 2, 2 ballots',
    constants: { ...CONSTANTS, LaterVoters: '{{1, 3}, {2, 3}}', SlotMax: '4', OpeningSteps: '1' },
    replacements: { ...INSTANT_DISKS, Opening: 'ChangeProposed' },
    variants: [broken('the removed voter still counts', 'HasQuorum', 'HasFoundingQuorum', 'ChosenIsHeld')],
  },
  {
    ...BASE,
    name: 'copy of a follower',
    bounds: '3 voters, 2 ballots, 1 slot; a follower starts from any earlier disk',
    constants: { ...CONSTANTS, Copied: '{3}' },
    replacements: INSTANT_DISKS,
    variants: [
      broken('a copy is not quarantined', 'AsCopy', 'Unmarked'),
      broken('a copy does not ask for forgotten promises', 'KnowsPromises', 'Always'),
      broken('a copy promises to any candidate', 'MayElect', 'ElectsWithAnyQuorum'),
      broken('a quarantine ends without a new slot', 'HasNewSlot', 'Always'),
    ],
  },
  {
    ...BASE,
    name: 'copy of a leader',
    bounds: '3 voters, 2 ballots, 1 slot; the first leader starts from any earlier disk',
    constants: { ...CONSTANTS, Copied: '{1}' },
    replacements: INSTANT_DISKS,
    variants: [broken('its forgotten vote is needed', 'MayElect', 'ElectsWithAnyQuorum')],
  },
  {
    ...BASE,
    name: 'copy of a candidate',
    bounds: '3 voters, 2 ballots, 1 slot; the candidate starts from any earlier disk',
    constants: { ...CONSTANTS, Copied: '{2}' },
    replacements: INSTANT_DISKS,
    variants: [broken('it uses a ballot again', 'HasUnusedBallot', 'Always')],
  },
  {
    ...BASE,
    name: 'copy after removal',
    bounds: '4 voters, one removed while it campaigns, then 1 slot and 1 start from an old disk',
    constants: {
      ...CONSTANTS,
      Replicas: '{1, 2, 3, 4}',
      Founders: '{1, 2, 3, 4}',
      Ballots: '{204}',
      SlotMax: '4',
      ModelAlpha: '1',
      Copied: '{2}',
      OpeningSteps: '11',
    },
    replacements: { ...INSTANT_DISKS, Opening: 'RemovedCandidate' },
    variants: [broken('a removed voter gets promises', 'MayPromiseTo', 'PromisesToRemoved')],
  },
  {
    ...BASE,
    name: 'copy after promotion',
    bounds: '3 voters and a promoted one that campaigns, then 1 slot and 1 start from an old disk',
    constants: {
      ...CONSTANTS,
      Replicas: '{1, 2, 3, 4}',
      Ballots: '{204}',
      SlotMax: '3',
      Copied: '{2}',
      OpeningSteps: '9',
    },
    replacements: { ...INSTANT_DISKS, Opening: 'PromotedCandidate' },
    variants: [broken('a copy votes before it knows all voters', 'HasCaughtUp', 'Always')],
  },
  {
    ...BASE,
    name: 'reads',
    bounds: '3 voters, 2 ballots, 1 slot, 1 read',
    constants: { ...CONSTANTS, ReadIds: '{1}' },
    replacements: { ...COMPLETE, Begin: 'BeginAndComplete' },
    variants: [
      broken('a read needs no quorum', 'IsConfirmed', 'Regardless', 'ReadAfterRound'),
      broken('a read uses an earlier round', 'WrongAction', 'ConfirmedBeforeArrival', 'ReadAfterRound'),
      broken('a read counts another ballot', 'IsConfirmed', 'IsConfirmedInAnyBallot', 'ReadAfterRound'),
      broken('a read does not wait for the barrier', 'BarrierChosen', 'Always', 'ReadAfterRound'),
      broken('a read waits only for the chosen mark', 'ReadIndex', 'ChosenMark', 'ReadAfterRound'),
      broken('a lease is not kept', 'LeaseIsKept', 'Always', 'ReadAfterRound'),
    ],
  },
  {
    ...BASE,
    name: 'reads during a change',
    bounds:
      '3 voters; a follower learns first that the leader is removed, and campaigns; then 1 slot and 1 read',
    constants: {
      ...CONSTANTS,
      // Only the broken variant can propose the second set.
      LaterVoters: '{{2, 3}, {2}}',
      SlotMax: '3',
      ModelAlpha: '1',
      ReadIds: '{1}',
      OpeningSteps: '5',
    },
    replacements: { ...COMPLETE, Begin: 'BeginAndComplete', Opening: 'ChangeLearnedByVotes' },
    variants: [broken('a change removes two voters', 'MayConfigure', 'AnyChange', 'ReadAfterRound')],
  },
  {
    ...BASE,
    view: undefined,
    name: 'everything',
    bounds: '5 replicas, 3 to 5 voters, 8 rounds, 11 slots, alpha 2, 3 crashes, 1 copy, reads, slow disks',
    constants: {
      ...CONSTANTS,
      Replicas: '{1, 2, 3, 4, 5}',
      Founders: '{1, 2, 3, 4}',
      LaterVoters: '{{1, 2, 3}, {2, 3, 4}, {1, 2, 3, 4, 5}}',
      Ballots: '{202, 204, 301, 303, 402, 405, 501, 503, 602, 604, 701, 703, 802, 804}',
      Pace: '25',
      SlotMax: '12',
      UnsyncedMax: '2',
      CrashesMax: '3',
      Copied: '{3}',
      Snapshotting: '{2, 5}',
      ReadIds: '{1}',
    },
    replacements: COMPLETE,
    random: { behaviours: 60, steps: 400 },
  },
];
