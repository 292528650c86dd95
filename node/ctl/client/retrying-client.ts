/** Repeats requests until they succeed, for commands with many of them. Only for requests that may be executed twice. */
import { setTimeout as pause } from 'node:timers/promises';
import { type ClientEndpoint, clientEndpoints } from './client-endpoint.ts';
import type { HttpRequest, HttpResponse } from '../../src/admin-api/http-client.ts';
import type { Connections } from './connections.ts';
import type { Endpoint } from './endpoint.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../src/cli/failure.ts';
import { failureOf, jsonObject, problemOf } from './problem.ts';

/** Longer than an election or the restart of a cluster. */
const RETRY_MS_MAX = 30_000;
const PAUSE_MS = 200;
/** The maximum of a page of keys or elements. */
export const PAGE_ITEMS = 1_000;

export interface ListedItem {
  readonly key: string;
  readonly keyEncoding?: string;
  readonly revision: number;
  /** Of a collection, which has no value here. */
  readonly type?: string;
  readonly value?: string;
  readonly valueEncoding?: string;
  readonly expiresAtMs?: number;
}

/** Returns a failure that is worth another attempt, and throws any other. */
type Attempt<Result> = (place: ClientEndpoint) => Promise<Result | CommandFailure>;

export class RetryingClient {
  readonly #connections: Connections;
  readonly #signal: AbortSignal;
  /** Determined again after each failure. */
  #endpoints: Promise<readonly ClientEndpoint[]> | undefined;
  #failures = 0;

  constructor(connections: Connections, signal: AbortSignal) {
    this.#connections = connections;
    this.#signal = signal;
  }

  /** Throws `CommandFailure` when no replica answers for a while, or after Ctrl-C. */
  async ask(question: HttpRequest): Promise<HttpResponse & { readonly endpoint: Endpoint }> {
    return await this.repeat(async ({ http }) => {
      const answer = await this.#connections.send('client', http, { ...question, signal: this.#signal });
      if (answer.status !== 503 && answer.status !== 504) return { ...answer, endpoint: http };
      return failureOf(http, problemOf(answer.status, answer.body));
    });
  }

  /** The same for a request to any port. */
  async repeat<Result>(attempt: Attempt<Result>): Promise<Result> {
    const deadline = performance.now() + RETRY_MS_MAX;
    for (;;) {
      const endpoints = (this.#endpoints ??= clientEndpoints(this.#connections));
      const answer = await this.#try(endpoints, attempt);
      if (!(answer instanceof CommandFailure)) return answer;
      throwIfInterrupted(this.#signal);
      if (performance.now() > deadline) throw answer;
      if (this.#endpoints === endpoints) {
        this.#endpoints = undefined;
        this.#failures += 1;
      }
      // An aborted pause is the normal end: the next attempt tells.
      await pause(PAUSE_MS, undefined, { signal: this.#signal }).catch(() => undefined);
    }
  }

  async #try<Result>(
    endpoints: Promise<readonly ClientEndpoint[]>,
    attempt: Attempt<Result>,
  ): Promise<Result | CommandFailure> {
    try {
      const found = await endpoints;
      return await attempt(found[this.#failures % found.length] as ClientEndpoint);
    } catch (error) {
      if (error instanceof CommandFailure && error.exitCode === EXIT.unreachable) return error;
      throw error;
    }
  }

  /** Keys that begin with `prefix`, encoded for a URL, page by page in byte order; `content`: further parameters, `&values=true`. */
  async *pages(prefix: string, content = ''): AsyncGenerator<readonly ListedItem[]> {
    let next: unknown = `/v1/kv?prefix=${prefix}&limit=${PAGE_ITEMS}${content}`;
    while (typeof next === 'string') {
      const answer = await this.ask({ path: next });
      if (answer.status !== 200) throw failureOf(answer.endpoint, problemOf(answer.status, answer.body));
      const page = jsonObject(answer.body) ?? {};
      yield page['items'] as readonly ListedItem[];
      next = page['next'];
    }
  }
}
