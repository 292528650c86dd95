/** The parameters of a run with standby clusters. */
import { VERSION, VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { RunOptions, World } from '../groups/world.ts';
import type { Random } from '../random.ts';

export interface StandbyRunOptions extends RunOptions {
  readonly standbys: number;
  /** The cluster version with which the first primary starts. */
  readonly firstVersion: number;
  readonly forcesPromotion: boolean;
}

export type StandbyWorld = World<StandbyRunOptions>;

export function drawStandbyRunOptions(random: Random): StandbyRunOptions {
  return {
    standbys: random.chance(0.15) ? 2 : 1,
    largeGroupShare: random.chance(0.27) ? 0.6 : 0,
    firstVersion: random.chance(0.2) ? VERSION_SERVED_MIN : VERSION,
    replicatorsPerGroup: random.pick([1, 1, 2]),
    delayMeanMs: random.pick([0.3, 1, 2]),
    messageFaultShare: random.pick([0, 0.02, 0.08]),
    faultGapMeanMs: random.pick([100, 250, 1_000]),
    skewMs: random.pick([0, 0, 0, 30, 95, 95, 95, 3_000]),
    stepsClocks: random.chance(0.2),
    forcesPromotion: random.chance(0.25),
    strayStepShare: random.pick([0, 0.3, 0.7]),
    expireKeysMax: random.pick([1, 2_500]),
  };
}
