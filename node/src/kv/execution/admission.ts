/** Decides whether a write may be executed at its position in the log. */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { refuseLogged } from '../acl/logged-requests.ts';
import { usersOf } from '../acl/users.ts';
import type { Databases } from '../database/databases.ts';
import type { AtomicUnits } from '../database/rollback/atomic-units.ts';
import { OUT_OF_MEMORY } from '../error-replies.ts';
import type { AdmissionChecks } from '../scope/store-scope.ts';
import { refuseAtShard } from './request-slot.ts';
import { pauseOf } from '../state/client-pause.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { databaseCountOf } from '../state/settings.ts';
import { grownDatabases } from './grown-databases.ts';
import { IMPORT_UNFINISHED, LiveImports } from './live-imports.ts';
import { isPausedWrite, WRITES_PAUSED } from './paused-writes.ts';
import { growsData, knownCommand } from './registry.ts';
import { STEPS_PER_WORK } from '../limits.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import { chargeWrapper } from '../metering/wrapper-work.ts';

export class Admission implements AdmissionChecks {
  readonly #state: ClusterState;
  readonly #units: AtomicUnits;
  readonly #spend: (steps: number) => void;
  readonly #databases: Databases;
  /** A new import is noticed only by the next batch, so that ordinary writes need no lookup. */
  #imports: LiveImports | undefined;
  #isFromImporter = false;

  constructor(state: ClusterState, work: WorkMeter, units: AtomicUnits, databases: Databases) {
    this.#databases = databases;
    const meter = { state, work };
    this.#spend = (steps) => chargeWrapper(meter, steps / STEPS_PER_WORK);
    this.#state = state;
    this.#units = units;
  }

  beginBatch(guardsImports: boolean): void {
    this.#imports = guardsImports ? LiveImports.of(this.#databases) : undefined;
  }

  refuseAccess(code: number, args: readonly string[]): ErrorReply | undefined {
    const state = this.#state;
    const denial = state.definitions.hasUsers
      ? refuseLogged(usersOf(state), knownCommand, code, args, this.#spend, state.rules)
      : undefined;
    // The previous write may have ended the import, as `FLUSHALL` does.
    this.#imports &&= LiveImports.of(this.#databases);
    if (denial !== undefined || this.#imports === undefined) return denial;
    this.#isFromImporter = this.#imports.isFromImporter({ code, args });
    return !this.#isFromImporter && this.#imports.isDisturbedBy({ code, args })
      ? IMPORT_UNFINISHED
      : undefined;
  }

  refusePaused(code: number, args: readonly string[]): ErrorReply | undefined {
    const isEnforced = (pauseOf(this.#state.definitions)?.enforcedUntilMs ?? 0) > 0;
    return isEnforced && isPausedWrite({ code, args }) ? WRITES_PAUSED : undefined;
  }

  refuseCall(code: number, args: readonly string[]): ErrorReply | undefined {
    if (this.#imports === undefined || this.#isFromImporter || !this.#units.isInScript) return undefined;
    const { index } = this.#databases.selected.storage;
    return this.#imports.isDisturbedBy({ code, args }, index) ? IMPORT_UNFINISHED : undefined;
  }

  refuseHashSlots(code: number, args: readonly string[]): ErrorReply | undefined {
    const { shard } = this.#state;
    return shard && refuseAtShard(shard, code, args);
  }

  refuseGrowth(code: number, args: readonly string[]): ErrorReply | undefined {
    const refusal = this.#refuseSpace(code, args);
    // A full shard must still redirect the requests for other shards, which it does when it executes them.
    return refusal === undefined || this.refuseHashSlots(code, args) !== undefined ? undefined : refusal;
  }

  #refuseSpace(code: number, args: readonly string[]): ErrorReply | undefined {
    const { rules } = this.#state;
    const { growthRefusal, fullDatabases } = this.#units;
    if (growthRefusal !== undefined && growsData(knownCommand(code), args, rules, this.#units.refusesMoves))
      return growthRefusal;
    return fullDatabases === undefined ? undefined : this.#refuseGrowthOf(fullDatabases, code, args);
  }

  #refuseGrowthOf(full: ReadonlySet<number>, code: number, args: readonly string[]): ErrorReply | undefined {
    const grown = grownDatabases({ code, args }, databaseCountOf(this.#state.definitions));
    return grown.some((database) => full.has(database)) ? OUT_OF_MEMORY : undefined;
  }
}
