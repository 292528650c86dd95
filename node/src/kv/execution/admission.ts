/** Decides whether a write may be executed at its position in the log. */
import type { ErrorReply } from '../../redis/reply.ts';
import { refuseLogged } from '../acl/logged-requests.ts';
import { usersOf } from '../acl/users.ts';
import type { AtomicUnits } from '../database/rollback/atomic-units.ts';
import type { AdmissionChecks, GrowthRefusals } from '../scope/store-scope.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { databaseCountOf } from '../state/settings.ts';
import { grownDatabases } from './grown-databases.ts';
import { growsData, knownCommand } from './registry.ts';
import { STEPS_PER_WORK } from '../limits.ts';
import type { WorkMeter } from '../work/work-meter.ts';
import { chargeWrapper } from '../work/wrapper-work.ts';

export class Admission implements AdmissionChecks {
  readonly #state: ClusterState;
  readonly #units: AtomicUnits;
  readonly #spend: (steps: number) => void;

  constructor(state: ClusterState, work: WorkMeter, units: AtomicUnits) {
    const meter = { state, work };
    this.#spend = (steps) => chargeWrapper(meter, steps / STEPS_PER_WORK);
    this.#state = state;
    this.#units = units;
  }

  refuseAccess(code: number, args: readonly string[]): ErrorReply | undefined {
    const state = this.#state;
    return state.definitions.hasUsers
      ? refuseLogged(usersOf(state), knownCommand, code, args, this.#spend, state.agreedVersion)
      : undefined;
  }

  refuseGrowth(code: number, args: readonly string[]): ErrorReply | undefined {
    const refusals = this.#units.growthRefusals;
    if (refusals === undefined) return undefined;
    const refusal = this.#units.growthRefusal;
    if (refusal === undefined) return this.#refuseInDatabases(refusals, code, args);
    return growsData(knownCommand(code), args, this.#state.agreedVersion) ? refusal : undefined;
  }

  #refuseInDatabases(
    refusals: GrowthRefusals,
    code: number,
    args: readonly string[],
  ): ErrorReply | undefined {
    for (const database of grownDatabases({ code, args }, databaseCountOf(this.#state.definitions))) {
      const refusal = refusals(database);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }
}
