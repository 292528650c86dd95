/**
 * The transport of `Client`, which executes each write exactly once. A session allows one request in flight,
 * so each concurrent write takes its own session from a pool.
 */
import type { Endpoints } from './endpoints.ts';
import { hasCode, PaxosKVError } from './error.ts';
import { type ApiRequest, type ApiResponse, parseJson, type Transport } from './transport.ts';

/** Further writes wait, so that a burst does not evict the sessions of other clients. */
const SESSIONS_MAX = 64;

interface Session {
  /** Each shard has its own sessions. `slot` is a hash slot of that shard. */
  readonly opened: Map<number | undefined, { readonly id: string; readonly slot: number | undefined }>;
  sequence: number;
}

export class Sessions implements Transport {
  readonly #endpoints: Endpoints;
  /** This is a stack, so that only as many sessions are opened as are needed at the same time. */
  readonly #idle: Session[] = Array.from({ length: SESSIONS_MAX }, () => ({
    opened: new Map(),
    sequence: 0,
  }));
  readonly #waiting: ((session: Session) => void)[] = [];

  constructor(endpoints: Endpoints) {
    this.#endpoints = endpoints;
  }

  /** A read needs no session, because it is safe to retry. */
  async read(request: ApiRequest): Promise<ApiResponse> {
    return await this.#endpoints.send(request);
  }

  async write(request: ApiRequest): Promise<ApiResponse> {
    const deadlineMs = performance.now() + this.#endpoints.timeoutMs;
    const session = await this.#acquire();
    try {
      while (performance.now() < deadlineMs) {
        const response = await this.#writeIn(session, request, deadlineMs);
        if (response !== undefined) return response;
      }
      throw new PaxosKVError('unavailable', `no session was free within ${this.#endpoints.timeoutMs} ms`);
    } finally {
      this.#release(session);
    }
  }

  /** Waits for all writes, and then tries once to end each session. The cluster evicts unused ones anyway. */
  async close(): Promise<void> {
    const sessions = await Promise.all(Array.from({ length: SESSIONS_MAX }, () => this.#acquire()));
    const ending = sessions.map(async ({ opened }) => {
      const requests = Array.from(opened.values(), ({ id, slot }) =>
        this.#endpoints.attempt(this.#endpoints.routes.of(slot).current, {
          method: 'DELETE',
          path: `/v1/sessions/${id}`,
        }),
      );
      await Promise.all(requests);
      this.#release({ opened: new Map(), sequence: 0 });
    });
    await Promise.all(ending);
  }

  /** Returns undefined if the session was gone before any attempt could have been executed. */
  async #writeIn(
    session: Session,
    request: ApiRequest,
    deadlineMs: number,
  ): Promise<ApiResponse | undefined> {
    const { slot, attemptTimeoutMs } = request;
    const { routes } = this.#endpoints;
    let id = session.opened.get(routes.of(slot).shard)?.id;
    if (id === undefined) {
      const open = { method: 'POST', path: `/v1/sessions?slot=${slot ?? 0}`, slot, attemptTimeoutMs };
      ({ id } = parseJson(await this.#endpoints.send(open, deadlineMs)) as { id: string });
      session.opened.set(routes.of(slot).shard, { id, slot });
    }
    // A redirection keeps the key. If the request was executed before a split, the new shard has its reply.
    session.sequence += 1;
    const headers = { ...request.headers, 'Idempotency-Key': `${id}/${session.sequence}` };
    try {
      return await this.#endpoints.send({ ...request, headers }, deadlineMs);
    } catch (error) {
      if (!hasCode(error, 'session-gone') || error.outcome !== 'not-done') throw error;
      // After a redirection, the session may still be valid at the shard that opened it.
      const { shard } = routes.of(slot);
      if (session.opened.get(shard)?.id === id) session.opened.delete(shard);
      return undefined;
    }
  }

  async #acquire(): Promise<Session> {
    return this.#idle.pop() ?? (await new Promise((resolve) => this.#waiting.push(resolve)));
  }

  #release(session: Session): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#idle.push(session);
    else next(session);
  }
}
