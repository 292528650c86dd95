/** The models of `spec/Handover.tla`. */
import type { Model, Variant } from '../model.ts';

const HANDOVER = { module: 'HandoverModel', specification: 'Spec' } as const;
const COMMON_INVARIANTS = ['GivenIsHeld', 'AcknowledgedIsKept', 'ExactlyOnce', 'RealTime'];
const SPLIT = { ...HANDOVER, invariants: ['OneOwner', ...COMMON_INVARIANTS] };
const SWITCHOVER = { ...HANDOVER, invariants: ['OnePrimary', ...COMMON_INVARIANTS] };
const SPLIT_BOUNDS = { Backups: 'BackupsAtOpen', MayFollow: 'FollowsUntilDecline' };

function broken(name: string, violates: string, replacements: Variant['replacements']): Variant {
  return { name, replacements, violates };
}

export const HANDOVER_MODELS: readonly Model[] = [
  {
    ...SPLIT,
    name: 'handover by split',
    bounds: 'a source, 2 targets, 2 splits and 1 write',
    constants: { IsSplit: 'TRUE', Groups: '{1, 2, 3}', Numbers: '{1, 2}', Requests: '{1}' },
    replacements: { ...SPLIT_BOUNDS, MayRecover: 'NoRecovery' },
    variants: [
      broken('abort after give', 'GivenIsHeld', { MayAbort: 'MayAbortGiven' }),
      broken('give after abort', 'GivenIsHeld', { MayGive: 'MayGiveAborted' }),
      broken('give to the target of an earlier split', 'GivenIsHeld', { PlansGive: 'GivesToAnyTarget' }),
      broken('take before the replay of give', 'AcknowledgedIsKept', { HasReplayedGive: 'SourceShowsGive' }),
      broken('take of a give to another target', 'OneOwner', { HasReplayedGive: 'HasReplayedAnyGive' }),
      broken('take after decline', 'OneOwner', { IsUndecided: 'IgnoresDecline' }),
      broken('take forgets the sessions', 'ExactlyOnce', { Taken: 'TakenWithoutSession' }),
      broken('decline after take', 'OneOwner', {
        MayDecline: 'MayAlwaysDecline',
        HasDeclined: 'HasEverDeclined',
      }),
      broken('reclaim after a timeout', 'OneOwner', { PlansReclaim: 'ReclaimsAfterTimeout' }),
      broken('reclaim after the decline of another target', 'OneOwner', { MayClose: 'MayCloseForAnyTarget' }),
      broken('drop without a receipt', 'GivenIsHeld', { Receipts: 'AnyReceipt' }),
      broken('target discarded when it declines', 'GivenIsHeld', { MayDiscard: 'DiscardsAfterDecline' }),
      broken('write ignores the range', 'AcknowledgedIsKept', { ExecutesWrites: 'IsPrimary' }),
      broken('read ignores the range', 'RealTime', { ExecutesReads: 'IsPrimary' }),
    ],
  },
  {
    ...SPLIT,
    name: 'handover with recovery',
    bounds: 'a source, 2 targets, 1 split, and a forced recovery of any group at any position',
    constants: { IsSplit: 'TRUE', Groups: '{1, 2, 3, 4}', Numbers: '{1}', Requests: '{}' },
    replacements: SPLIT_BOUNDS,
    variants: [
      broken('join before all targets have declined', 'OneOwner', { AllHaveDeclined: 'NoneWasSeenToTake' }),
      broken('recovered target joins before drop', 'OneOwner', { SourceHasDropped: 'IgnoresSource' }),
      broken('reclaim from a target that remembers its take', 'OneOwner', { IsTakeLost: 'IsLost' }),
    ],
  },
  {
    ...SWITCHOVER,
    name: 'handover by switchover',
    bounds: 'a primary, 1 standby, 2 switchovers in either direction, and 1 write',
    constants: { IsSplit: 'FALSE', Groups: '{1, 2}', Numbers: '{1, 2}', Requests: '{1}' },
    replacements: { Backups: 'FirstBackup' },
    variants: [broken('reclaim of an earlier switchover', 'OnePrimary', { MayClose: 'MayCloseAnyNumber' })],
  },
  {
    ...SPLIT,
    name: 'handover by split at random',
    specification: 'RandomSpec',
    bounds: '6 groups, 4 splits, 3 writes and a forced recovery',
    constants: {
      IsSplit: 'TRUE',
      Groups: '{1, 2, 3, 4, 5, 6}',
      Numbers: '{1, 2, 3, 4}',
      Requests: '{1, 2, 3}',
    },
    random: { behaviours: 100, steps: 60 },
  },
  {
    ...SWITCHOVER,
    name: 'handover by switchover at random',
    specification: 'RandomSpec',
    bounds: '3 groups, 6 switchovers and 3 writes',
    constants: {
      IsSplit: 'FALSE',
      Groups: '{1, 2, 3}',
      Numbers: '{1, 2, 3, 4, 5, 6}',
      Requests: '{1, 2, 3}',
    },
    random: { behaviours: 100, steps: 80 },
  },
];
