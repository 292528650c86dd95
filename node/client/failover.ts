/** The loop that tries one endpoint after another. A policy decides which is next, and when to give up. */

export interface FailoverPolicy<Endpoint> {
  /** Returns the endpoint for the next attempt. If this throws, the attempt has failed. */
  select(): Endpoint | Promise<Endpoint>;
  /** Returns how many milliseconds to wait before the next attempt, or throws to give up. */
  onFailure(error: unknown): number;
  /** Cuts the wait short. The next attempt is expected to notice the signal and fail. */
  readonly signal?: AbortSignal | undefined;
}

/** Yields the items of all attempts, until one of them ends without an error. */
export async function* streamWithFailover<Endpoint, Item>(
  policy: FailoverPolicy<Endpoint>,
  attempt: (endpoint: Endpoint) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> {
  for (;;) {
    try {
      yield* attempt(await policy.select());
      return;
    } catch (error) {
      await sleep(policy.onFailure(error), policy.signal);
    }
  }
}

/** Returns the result of the first attempt that succeeds. */
export async function withFailover<Endpoint, Result>(
  policy: FailoverPolicy<Endpoint>,
  attempt: (endpoint: Endpoint) => Promise<Result>,
): Promise<Result> {
  const { value } = await streamWithFailover(policy, (endpoint) => streamOf(attempt(endpoint))).next();
  return value as Result;
}

async function* streamOf<Result>(result: Promise<Result>): AsyncGenerator<Result> {
  yield await result;
}

async function sleep(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  if (signal?.aborted === true) return;
  await new Promise<void>((resolve) => {
    const wake = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const timer = setTimeout(wake, delayMs);
    signal?.addEventListener('abort', wake);
  });
}
