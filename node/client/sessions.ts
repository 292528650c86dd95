/** Executes each write exactly once. A session has one request under way, so there is one for each concurrent write. */
import { type Answer, type Endpoints, jsonOf, type Question } from './endpoints.ts';
import { hasCode, PaxosKVError } from './error.ts';

/** Further writes wait: a burst must not evict the sessions of other clients. */
const SESSIONS_MAX = 64;

interface Session {
  /** Undefined until it is opened. */
  id: string | undefined;
  sequence: number;
}

export class Sessions {
  readonly #endpoints: Endpoints;
  /** A stack, so that few are ever opened. */
  readonly #idle: Session[] = Array.from({ length: SESSIONS_MAX }, () => ({ id: undefined, sequence: 0 }));
  readonly #waiting: ((session: Session) => void)[] = [];

  constructor(endpoints: Endpoints) {
    this.#endpoints = endpoints;
  }

  /** Can be repeated without a session. */
  async read(question: Question): Promise<Answer> {
    return await this.#endpoints.ask(question);
  }

  async write(question: Question): Promise<Answer> {
    const deadlineMs = performance.now() + this.#endpoints.timeoutMs;
    const session = await this.#take();
    try {
      while (performance.now() < deadlineMs) {
        const answer = await this.#writeIn(session, question, deadlineMs);
        if (answer !== undefined) return answer;
      }
      throw new PaxosKVError('unavailable', `no session was free within ${this.#endpoints.timeoutMs} ms`);
    } finally {
      this.#giveBack(session);
    }
  }

  /** Waits for all writes. Each session gets one attempt to end it, since the cluster evicts unused ones anyway. */
  async close(): Promise<void> {
    const sessions = await Promise.all(Array.from({ length: SESSIONS_MAX }, () => this.#take()));
    const ending = sessions.map(async ({ id }) => {
      if (id !== undefined)
        await this.#endpoints.attempt(this.#endpoints.current, {
          method: 'DELETE',
          path: `/v1/sessions/${id}`,
        });
      this.#giveBack({ id: undefined, sequence: 0 });
    });
    await Promise.all(ending);
  }

  /** Undefined when the session was gone before any attempt could have been executed. */
  async #writeIn(session: Session, question: Question, deadlineMs: number): Promise<Answer | undefined> {
    session.id ??= (
      jsonOf(
        await this.#endpoints.ask(
          { method: 'POST', path: '/v1/sessions', attemptMs: question.attemptMs },
          deadlineMs,
        ),
      ) as {
        id: string;
      }
    ).id;
    session.sequence += 1;
    const headers = { ...question.headers, 'Idempotency-Key': `${session.id}/${session.sequence}` };
    try {
      return await this.#endpoints.ask({ ...question, headers }, deadlineMs);
    } catch (error) {
      if (!hasCode(error, 'session-gone') || error.outcome !== 'not-done') throw error;
      session.id = undefined;
      return undefined;
    }
  }

  async #take(): Promise<Session> {
    return this.#idle.pop() ?? (await new Promise((resolve) => this.#waiting.push(resolve)));
  }

  #giveBack(session: Session): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#idle.push(session);
    else next(session);
  }
}
