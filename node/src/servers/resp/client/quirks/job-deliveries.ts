/**
 * Delays the delivery of Celery's jobs while a replica or a gateway closes its connections.
 *
 * A Celery worker pops a job on one connection and records it on a second one, which may lead to another
 * replica or gateway. It reconnects if it finds the second connection closed, but drops the job if that
 * connection closes during the request. A replica cannot know when a request is on its way, so it asks its
 * peers to withhold the replies that cause one. Other programs are not delayed, because their reads may time
 * out.
 */
import { type EventLoop, REAL_LOOP } from '../../../../flow/event-loop.ts';
import { JOB_DELAY_MS, JOB_DELAY_MS_MAX } from '../../limits.ts';
import type { ClientReply } from '../../wire/client-reply.ts';
import { isCeleryJob } from './celery.ts';

export class JobDeliveries {
  readonly #loop: EventLoop;
  readonly #held: (() => void)[] = [];
  /** Undefined unless jobs are delayed. */
  #cancelTimer: (() => void) | undefined;
  #latestEndMs = 0;

  constructor(loop = REAL_LOOP) {
    this.#loop = loop;
  }

  get areDelayed(): boolean {
    return this.#cancelTimer !== undefined;
  }

  delay(): void {
    const nowMs = this.#loop.nowMs();
    if (!this.areDelayed) this.#latestEndMs = nowMs + JOB_DELAY_MS_MAX;
    this.#cancelTimer?.();
    this.#cancelTimer = this.#loop.after(
      Math.max(0, Math.min(JOB_DELAY_MS, this.#latestEndMs - nowMs)),
      () => {
        this.#cancelTimer = undefined;
        for (const resume of this.#held.splice(0)) resume();
      },
    );
  }

  /** Returns true if the reply must not be sent yet. In that case, `resume` is called when the delay ends. */
  withholds(command: string, reply: ClientReply, resume: () => void): boolean {
    if (!this.areDelayed || !isCeleryJob(command, reply)) return false;
    this.#held.push(resume);
    return true;
  }
}
