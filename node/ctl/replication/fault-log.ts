/** Logs the failures of a replicator's tasks, which it retries several times a second. */
import { FaultTracker } from '../../lib/logging/fault-tracker.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import { failureText } from './cannot-follow.ts';

const TASKS = {
  primary: 'reading the log of the primary',
  archive: 'reading the archive',
  replay: 'replaying the log',
  report: 'reporting a problem',
  own: 'reaching its own cluster',
  peer: 'reaching the other cluster',
  fallback: 'falling back to the archive',
  promotions: 'looking for a promoted cluster',
  marker: 'telling the primary through its archive whether this standby was promoted',
  discovery: 'finding the replicas',
  audit: 'comparing content checks',
  target: 'reaching the new shard',
  pace: 'slowing the source down',
} as const;

export type Task = keyof typeof TASKS;

export class FaultLog {
  readonly #logger: Logger;
  readonly #tracker = new FaultTracker({ nowMs: () => performance.now(), clockMs: () => Date.now() });

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Any outcome other than an error is a success. */
  note(task: Task, outcome: unknown): void {
    if (outcome instanceof Error) {
      const reason = failureText(outcome);
      this.#tracker.failed(task, reason, (since) =>
        this.#logger.log('warn', 'replicator-failed', `${TASKS[task]} has failed since ${since}: ${reason}`, {
          task,
        }),
      );
    } else {
      this.#tracker.recovered(task, (seconds) =>
        this.#logger.log('info', 'replicator-recovered', `${TASKS[task]} works again after ${seconds} s`, {
          task,
        }),
      );
    }
  }
}
