/** Decides which seed runs next, and keeps what a later run needs to resume. Pure. */
import type { Subject } from '../subjects.ts';

/** The shares of the time. Only the runs of replicas have all faults, and they are the longest. */
const SHARES: Readonly<Record<Subject, number>> = {
  replicas: 8,
  gateways: 4,
  standby: 2,
  shards: 3,
  'sharded-gateways': 3,
  links: 1,
};
const SUBJECT_NAMES = Object.keys(SHARES) as Subject[];

export interface Trial {
  readonly subject: Subject;
  readonly seed: number;
}

export interface FailedTrial extends Trial {
  readonly text: string;
  /** The sources with which it first failed. Any later change may alter the course of the run. */
  readonly revision: string;
}

export interface ExplorationRecord {
  readonly next: Readonly<Partial<Record<Subject, number>>>;
  /** The seeds that have begun, but have no result. */
  readonly unfinished: readonly Trial[];
  /** The seeds that failed when they last ran. */
  readonly failures: readonly FailedTrial[];
  /** The seeds that have failed and pass now, whether or not their bug was fixed. */
  readonly formerFailures: readonly FailedTrial[];
}

export const EMPTY_RECORD: ExplorationRecord = { next: {}, unfinished: [], failures: [], formerFailures: [] };

export class Exploration {
  /** The runs of this process, by simulation. */
  readonly totals = new Map(SUBJECT_NAMES.map((subject) => [subject, { runs: 0, durationMs: 0 }]));
  readonly #firstSeed: number;
  readonly #next: Partial<Record<Subject, number>>;
  #unfinished: readonly Trial[];
  #failures: readonly FailedTrial[];
  #formerFailures: readonly FailedTrial[];
  readonly #revision: string;
  /** These run again before any new seed. */
  readonly #repeated: Trial[];

  /** A simulation of which the record knows nothing begins at `firstSeed`. */
  constructor(record: ExplorationRecord, firstSeed: number, revision: string) {
    this.#revision = revision;
    this.#formerFailures = record.formerFailures;
    this.#firstSeed = firstSeed;
    this.#next = { ...record.next };
    this.#unfinished = record.unfinished;
    this.#failures = record.failures;
    this.#repeated = [...record.unfinished, ...record.failures];
  }

  get record(): ExplorationRecord {
    return {
      next: { ...this.#next },
      unfinished: this.#unfinished,
      failures: this.#failures,
      formerFailures: this.#formerFailures,
    };
  }

  /** Returns the simulation that is furthest behind its share of the time. */
  get dueSubject(): Subject {
    const used = (subject: Subject): number => (this.totals.get(subject)?.durationMs ?? 0) / SHARES[subject];
    return (
      this.#repeated[0]?.subject ?? SUBJECT_NAMES.reduce((due, each) => (used(each) < used(due) ? each : due))
    );
  }

  begin(subject: Subject): Trial {
    const index = this.#repeated.findIndex((trial) => trial.subject === subject);
    if (index >= 0) return this.#repeated.splice(index, 1)[0] as Trial;
    const trial = { subject, seed: this.#next[subject] ?? this.#firstSeed };
    this.#next[subject] = trial.seed + 1;
    this.#unfinished = [...this.#unfinished, trial];
    return trial;
  }

  end({ subject, seed }: Trial, durationMs: number, failure: string | undefined): void {
    const isOther = (trial: Trial): boolean => trial.subject !== subject || trial.seed !== seed;
    this.#unfinished = this.#unfinished.filter(isOther);
    const earlier = this.#failures.find((trial) => !isOther(trial));
    this.#failures = this.#failures.filter(isOther);
    if (failure !== undefined)
      this.#failures = [
        ...this.#failures,
        earlier ?? { subject, seed, text: failure, revision: this.#revision },
      ];
    else if (earlier !== undefined) this.#formerFailures = [...this.#formerFailures, earlier];
    const { runs = 0, durationMs: earlierMs = 0 } = this.totals.get(subject) ?? {};
    this.totals.set(subject, { runs: runs + 1, durationMs: earlierMs + durationMs });
  }
}
