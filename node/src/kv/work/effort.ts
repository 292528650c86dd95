/**
 * Counts the work and the memory of an operation on documents. Neither is known in advance, because a short
 * path can match a value any number of times. Both depend only on the input, so all replicas agree on them.
 */
import type { Keyspace } from '../keyspace/keyspace.ts';
import { STEP_COST } from '../limits.ts';
import { RefusedCommand } from '../refused-command.ts';
import { overWorkBudget, refuseMemory } from './budgets.ts';
import { COST_OF_WORK, fitsBudget, type Steps } from './long-work.ts';

/** Each method throws to end the operation. */
export interface Allowance {
  /** Receives the cost since its last call, in the units of `COST`. */
  charge(cost: number): void;
  checkMemory(heldBytes: number): void;
}

export class Effort {
  readonly #allowance: Allowance;
  #unchargedCost = 0;
  #isPauseDue = false;
  #heldBytes = 0;

  constructor(allowance: Allowance) {
    this.#allowance = allowance;
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  spend(cost: number): void {
    this.#unchargedCost += cost;
    if (this.#unchargedCost < STEP_COST) return;
    this.#isPauseDue = true;
    this.settle();
  }

  /** Charges what has been spent. It must be called when the operation ends. */
  settle(): void {
    const cost = this.#unchargedCost;
    this.#unchargedCost = 0;
    if (cost > 0) this.#allowance.charge(cost);
  }

  /** Spends a cost, and returns true once for each step's worth of work. The caller must then yield. */
  endsStep(cost = 0): boolean {
    this.spend(cost);
    const isDue = this.#isPauseDue;
    this.#isPauseDue = false;
    return isDue;
  }

  /** Must be called before the memory is allocated. */
  hold(bytes: number): void {
    this.#heldBytes += bytes;
    this.#allowance.checkMemory(this.#heldBytes);
  }

  /** Ends the operation unless it may also build something of this size. */
  requireMemory(bytes: number): void {
    this.#allowance.checkMemory(this.#heldBytes + bytes);
  }

  release(bytes: number): void {
    this.#heldBytes -= bytes;
  }
}

/** The work budget and the memory budget of the current command. */
export class CommandAllowance implements Allowance {
  readonly #keyspace: Keyspace;
  #cost = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  charge(cost: number): void {
    this.#cost += cost;
    this.#keyspace.chargeWork(cost / COST_OF_WORK);
    if (!fitsBudget(this.#keyspace, this.#cost)) throw new RefusedCommand(overWorkBudget(this.#keyspace));
  }

  checkMemory(heldBytes: number): void {
    const refusal = refuseMemory(this.#keyspace, heldBytes);
    if (refusal !== undefined) throw new RefusedCommand(refusal);
  }
}

/** For linear work on a text that the caller has already paid for. */
export const PREPAID: Allowance = { charge: () => undefined, checkMemory: () => undefined };

export function withoutPauses<Result>(steps: Steps<Result>): Result {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}
