/** The CPU time of idle clusters, and its report. */
import type { Origin } from '../origin.ts';
import { medianOf, ratio } from '../ratios.ts';
import { format, textOf } from '../report.ts';
import type { SystemName } from '../system.ts';

export const ROLES = ['leader', 'follower'] as const;
export type Role = (typeof ROLES)[number];

/** The millicores of one server. The figure for a follower is the mean of the followers. */
export type IdleCost = Readonly<Record<Role, number>>;

export interface IdleFigures extends Origin {
  /** One value for each round. */
  readonly millicores: Readonly<Partial<Record<SystemName, readonly IdleCost[]>>>;
}

/** `usedNs` has the CPU time that each server used during `elapsedMs`. */
export function idleCostOf(usedNs: readonly number[], leader: number, elapsedMs: number): IdleCost {
  const millicores = usedNs.map((each) => each / elapsedMs / 1_000);
  const followers = millicores.filter((_, index) => index !== leader);
  return {
    leader: millicores[leader] ?? 0,
    follower: followers.reduce((sum, each) => sum + each, 0) / followers.length,
  };
}

export function describeIdle({ millicores }: IdleFigures): string {
  const rows = Object.entries(millicores).flatMap(([system, rounds]) =>
    ROLES.map((role) => {
      const values = rounds.map((round) => round[role]);
      const ours = millicores.paxoskv?.map((round) => round[role]);
      return [
        `${system}, ${role}`,
        format(medianOf(values)),
        `${format(Math.min(...values))}..${format(Math.max(...values))}`,
        format(system === 'paxoskv' ? undefined : ratio(ours, values)?.median),
      ];
    }),
  );
  return textOf([['idle', 'millicores', 'all rounds', 'paxoskv / other'], ...rows]);
}
