/** Records whether the replica has stopped, and why. The loop changes it; other parts only read it. */
import { type Divergence, divergenceText } from '../../../lib/admin-api/divergence.ts';
import { haltText } from '../../../lib/admin-api/halt.ts';
import type { Applier } from '../apply/applier.ts';
import type { PermanentExit } from '../peers/peer-registry.ts';
import { SHUTTING_DOWN } from './drain.ts';

export type ReadonlyLifecycle = Readonly<Lifecycle>;

export class Lifecycle {
  /** A closed replica runs no more turns and refuses requests. */
  isClosed = false;
  /** Set if the replica has retired. */
  exit: PermanentExit | undefined;
  /** Set if the replica has stopped because a quorum has other data. */
  divergence: Divergence | undefined;
  readonly #applier: Pick<Applier, 'failure'>;

  constructor(applier: Pick<Applier, 'failure'>, divergence?: Divergence) {
    this.#applier = applier;
    this.divergence = divergence;
  }

  /** True if the replica cannot go on with its data, and keeps running only to say so. */
  get isHalted(): boolean {
    return this.#applier.failure !== undefined || this.divergence !== undefined;
  }

  /** The reason given to a client whose request is refused because the replica is closed. */
  get refusalReason(): string {
    const { failure } = this.#applier;
    if (failure !== undefined) return `this replica has halted: ${haltText(failure.halt)}`;
    if (this.divergence !== undefined) return `this replica ${divergenceText(this.divergence)}`;
    return this.exit?.reason ?? SHUTTING_DOWN;
  }
}
