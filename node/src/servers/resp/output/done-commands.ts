/**
 * Reports the commands whose replies are sent together. Consecutive commands that agree in their name, their
 * outcome and their arrival time share one event.
 */
import type { Observer } from '../../../events/replica-events.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { Failure } from '../../../replica/replica-api.ts';
import type { PendingRequest } from './reply-queue.ts';

type CommandOutcome = 'ok' | 'error' | Failure['kind'];

export class DoneCommands {
  readonly #observer: Observer;
  readonly #nowMs: number;
  #name = '';
  #outcome: CommandOutcome = 'ok';
  #arrivedMs = 0;
  #count = 0;

  constructor(observer: Observer, nowMs: number) {
    this.#observer = observer;
    this.#nowMs = nowMs;
  }

  add(reply: PendingRequest): void {
    const { name, arrivedMs } = reply;
    const outcome = outcomeOf(reply);
    if (name !== this.#name || outcome !== this.#outcome || arrivedMs !== this.#arrivedMs) {
      this.report();
      this.#name = name;
      this.#outcome = outcome;
      this.#arrivedMs = arrivedMs;
    }
    this.#count += 1;
  }

  /** Must be called after the last `add`. */
  report(): void {
    if (this.#count === 0) return;
    this.#observer({
      kind: 'commandDone',
      name: this.#name,
      outcome: this.#outcome,
      durationMs: this.#nowMs - this.#arrivedMs,
      count: this.#count,
    });
    this.#count = 0;
  }
}

function outcomeOf({ stream, value }: PendingRequest): CommandOutcome {
  if (stream?.isError === true) return 'error';
  if (typeof value !== 'object' || value === OK) return 'ok';
  if (value instanceof Failure) return value.kind;
  return value instanceof ErrorReply ? 'error' : 'ok';
}
