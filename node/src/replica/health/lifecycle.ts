/** Records whether the replica has stopped, and why. The loop changes it; other parts only read it. */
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
  readonly #applier: Pick<Applier, 'failure'>;

  constructor(applier: Pick<Applier, 'failure'>) {
    this.#applier = applier;
  }

  /** The reason given to a client whose request is refused because the replica is closed. */
  get refusalReason(): string {
    const { failure } = this.#applier;
    if (failure !== undefined) return `this replica has halted: ${haltText(failure.halt)}`;
    return this.exit?.reason ?? SHUTTING_DOWN;
  }
}
