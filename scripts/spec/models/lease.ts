/** The models of `spec/Lease.tla`. */
import type { Model, Variant } from '../model.ts';

const LEASE = { module: 'LeaseModel', specification: 'Spec', invariants: ['LeaseIsKept'] } as const;

function broken(name: string, replacements: Variant['replacements']): Variant {
  return { name, replacements, violates: 'LeaseIsKept' };
}

export const LEASE_MODELS: readonly Model[] = [
  {
    ...LEASE,
    name: 'lease clocks',
    view: 'View',
    bounds: '3 replicas, 2 ballots, a lease of 500 ms, and ticks of 200 or 250 ms on each clock',
    constants: { Replicas: '{1, 2, 3}', Ballots: '{101, 202}', LeaseMs: '500', AdvancesMs: '{200, 250}' },
    variants: [broken('lease without a margin', { UsableMs: 'WholeLeaseMs' })],
  },
  {
    ...LEASE,
    name: 'lease elections',
    view: 'View',
    bounds: '3 replicas, 2 ballots, equal clocks, and a lease that lasts for two ticks',
    constants: { Replicas: '{1, 2, 3}', Ballots: '{101, 202}', LeaseMs: '500', AdvancesMs: '{250}' },
    variants: [
      broken('lease counted from its answer', { CountedMs: 'CountedFromReplyMs' }),
      broken('lease judged by the time of the last tick', { GrantedMs: 'GrantedAtLastTickMs' }),
      broken('lease granted and not kept', { Forbids: 'ForbidsNothing' }),
      broken('lease forgotten by preVote and prepare', { GrantedMs: 'NothingGrantedMs' }),
      broken('restarted acceptor forgets its lease', { WaitAfterStartMs: 'NoWaitMs' }),
      broken('acceptor campaigns during its lease', { MayPreVote: 'MayAlwaysPreVote' }),
      broken('pre-vote outlives a heartbeat', { RoleAfterLeaderMessage: 'KeepsPreVoting' }),
      broken('leader counts itself after a promise', { RoleAfterPromise: 'KeepsLeading' }),
      broken('lease resumes after a transfer', { Ended: 'EndedForNow' }),
    ],
  },
  {
    ...LEASE,
    name: 'lease transfers',
    view: 'View',
    bounds: '3 replicas, 3 ballots, equal clocks, and a lease that lasts for one tick',
    constants: { Replicas: '{1, 2, 3}', Ballots: '{101, 202, 303}', LeaseMs: '500', AdvancesMs: '{500}' },
    variants: [
      broken('lease ignored for the target of any leader', { Forbids: 'ForbidsNoTarget' }),
      broken('target obeys an earlier leader', { IsOfItsLeader: 'IsOfAnyLeader' }),
    ],
  },
  {
    ...LEASE,
    name: 'lease at random',
    specification: 'RandomSpec',
    bounds: '5 replicas, 8 ballots, a lease of 500 ms, and ticks of 100 or 125 ms on each clock',
    constants: {
      Replicas: '{1, 2, 3, 4, 5}',
      Ballots: '{101, 102, 203, 301, 304, 402, 505, 601}',
      LeaseMs: '500',
      AdvancesMs: '{100, 125}',
    },
    random: { behaviours: 1_000, steps: 150 },
  },
];
