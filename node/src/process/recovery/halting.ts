/** What the process does when a log entry cannot be applied, during the replay or later. */
import { PROCESS_DIED } from '../../../lib/admin-api/halt.ts';
import type { ApplyFailure } from '../../replica/apply/apply-failure.ts';
import type { ApplyTrail } from '../apply-trail.ts';
import type { Setup } from '../setup/setup.ts';
import { haltedEvent } from './halt-log.ts';

type Needs = Pick<Setup, 'events' | 'hub'>;

export interface ServingReplica {
  readonly revision: () => number;
  /** Closes everything but the admin port. */
  readonly stopServing: () => void;
}

export class Halting {
  readonly #setup: Needs;
  /** Undefined after a halt, which decides for itself whether the trail stays. */
  #trail: ApplyTrail | undefined;
  #replica: ServingReplica | undefined;

  /** From now on, the trail is removed when the process exits without having halted. */
  constructor(setup: Needs, trail: ApplyTrail) {
    this.#setup = setup;
    this.#trail = trail;
    process.on('exit', () => this.#trail?.remove());
  }

  attach(replica: ServingReplica): void {
    this.#replica = replica;
  }

  readonly halt = (failure: ApplyFailure): void => {
    const { events, hub } = this.#setup;
    // The record of a command that ends the process stays for the next start.
    if (failure.halt.error !== PROCESS_DIED) this.#trail?.remove();
    this.#trail = undefined;
    events.observe(haltedEvent(failure));
    // Watches may have queued part of the failed command. A jump in the revision ends them all, and discards
    // their queues.
    hub.reset((this.#replica?.revision() ?? 0) + 1);
    this.#replica?.stopServing();
  };
}
