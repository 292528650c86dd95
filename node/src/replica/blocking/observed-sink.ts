/** Passes everything that the log asks about a write on to its sink, and shows the outcome to an observer. */
import type { SessionTag } from '../../kv/wrappers/session-tag.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';
import type { Outcome, Requester } from '../replica-api.ts';

export interface OutcomeObserver {
  /** Called just before the sink is settled. `mark` is the number that the write was observed with. */
  observe(mark: number, outcome: Outcome, sink: WriteSink, token: number): void;
}

export class ObservedSink implements WriteSink {
  readonly #sink: WriteSink;
  readonly #observer: OutcomeObserver;
  readonly #mark: number;

  constructor(sink: WriteSink, observer: OutcomeObserver, mark: number) {
    this.#sink = sink;
    this.#observer = observer;
    this.#mark = mark;
  }

  settle(token: number, outcome: Outcome): void {
    this.#observer.observe(this.#mark, outcome, this.#sink, token);
    this.#sink.settle(token, outcome);
  }

  sinceMs(token: number): number {
    return this.#sink.sinceMs?.(token) ?? Number.POSITIVE_INFINITY;
  }

  awaitsOutcome(token: number): boolean {
    return this.#sink.awaitsOutcome?.(token) === true;
  }

  lacksRoom(token: number): boolean {
    return this.#sink.lacksRoom?.(token) === true;
  }

  requester(token: number): Requester | undefined {
    return this.#sink.requester?.(token);
  }

  sessionTag(token: number): SessionTag | undefined {
    return this.#sink.sessionTag?.(token);
  }
}
