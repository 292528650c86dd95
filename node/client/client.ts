/** `paxoskv/client`: what Redis clients lack, over HTTP. It uses only what both Node.js and browsers have. */
import { type Answer, type ClientOptions, Endpoints, jsonOf, type ReplicaStatus } from './endpoints.ts';
import { type Bytes, bytesOf, type Entry, type EntryJson, entryOf, inUrl, makeEntry } from './entry.ts';
import { hasCode, PaxosKVError } from './error.ts';
import {
  type Holder,
  holderChanged,
  type Lock,
  type LockOptions,
  type LockStore,
  readHolder,
  takeLock,
} from './lock.ts';
import { Sessions } from './sessions.ts';
import { transact, type Transaction, type TransactionResult } from './transaction.ts';
import { type Change, watch, type WatchOptions } from './watch.ts';

export { type Outcome, PaxosKVError } from './error.ts';
export type { Condition, Operation } from './transaction.ts';
export type { KeyEvent } from './watch.ts';
export type {
  Bytes,
  Change,
  ClientOptions,
  Entry,
  Holder,
  Lock,
  LockOptions,
  ReplicaStatus,
  Transaction,
  TransactionResult,
  WatchOptions,
};

export type EndpointStatus = { readonly endpoint: string } & (
  | ReplicaStatus
  | { readonly ready: false; readonly error: PaxosKVError }
);

export class Client {
  readonly #endpoints: Endpoints;
  readonly #sessions: Sessions;
  /** Apart, so that a renewal does not wait behind a burst of writes. */
  readonly #lockSessions: Sessions;
  readonly #closed = new AbortController();
  readonly #locks = new Set<Lock>();
  /** Works while the client closes, so that locks can be released. */
  readonly #store: LockStore = {
    transaction: (transaction, attemptMs) => transact(this.#lockSessions, transaction, attemptMs),
    watch: (options) => watch(this.#endpoints, options),
  };

  /** Connects with the first request. */
  constructor(options: ClientOptions) {
    this.#endpoints = new Endpoints(options);
    this.#sessions = new Sessions(this.#endpoints);
    this.#lockSessions = new Sessions(this.#endpoints);
  }

  /** A string; undefined when the key does not exist. */
  async get(key: Bytes): Promise<Entry | undefined> {
    this.#requireOpen();
    const answer = await unlessAbsent(this.#endpoints.ask({ path: pathOf(key) }));
    if (answer === undefined) return undefined;
    const deadline = answer.headers.get('PaxosKV-Expires-At');
    const expiresAtMs = deadline === null ? undefined : Number(deadline);
    return makeEntry(bytesOf(key), answer.body, { revision: revisionOf(answer), expiresAtMs });
  }

  /** Returns the revision of the change. */
  async put(key: Bytes, value: Bytes, { ttlMs }: { readonly ttlMs?: number } = {}): Promise<number> {
    this.#requireOpen();
    const path = pathOf(key) + (ttlMs === undefined ? '' : `&ttl=${ttlMs}ms`);
    return revisionOf(await this.#sessions.write({ method: 'PUT', path, body: bytesOf(value) }));
  }

  /** Returns whether the key existed. */
  async delete(key: Bytes): Promise<boolean> {
    this.#requireOpen();
    return (await unlessAbsent(this.#sessions.write({ method: 'DELETE', path: pathOf(key) }))) !== undefined;
  }

  /** All keys with a prefix, in byte order. None is older than `revision`, so a watch from `revision + 1` misses no change. */
  async list(prefix: Bytes): Promise<{ readonly entries: Entry[]; readonly revision: number }> {
    this.#requireOpen();
    const entries: Entry[] = [];
    let revision: number | undefined;
    let path: string | undefined = `/v1/kv?prefix=${inUrl(prefix)}&limit=1000&values=true&deadlines=true`;
    do {
      const page = jsonOf(await this.#endpoints.ask({ path })) as {
        revision: number;
        items: EntryJson[];
        next?: string;
      };
      revision ??= page.revision;
      entries.push(...page.items.map(entryOf));
      path = page.next;
    } while (path !== undefined);
    return { entries, revision };
  }

  async transaction(transaction: Transaction): Promise<TransactionResult> {
    this.#requireOpen();
    return await transact(this.#sessions, transaction);
  }

  /** Resolves when the watch has begun. Each change comes once and in order; when no replica has the next one, it throws `compacted`. */
  async watch(options: WatchOptions): Promise<AsyncIterableIterator<Change>> {
    return await this.#store.watch(this.#untilClosed(options));
  }

  /** Waits for the lock, and renews it until it is released. */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    const own = this.#untilClosed(options);
    for (;;) {
      const taken = await this.#take(name, own);
      if (typeof taken !== 'number') return taken;
      await holderChanged(this.#store, name, taken, own.signal);
    }
  }

  /** Undefined when the lock is held. */
  async tryLock(name: string, options: LockOptions = {}): Promise<Lock | undefined> {
    const taken = await this.#take(name, this.#untilClosed(options));
    return typeof taken === 'number' ? undefined : taken;
  }

  /** Resolves when this candidate leads. It leads while it holds the lock. */
  async campaign(election: string, value: string, options: Omit<LockOptions, 'value'> = {}): Promise<Lock> {
    return await this.lock(election, { ...options, value });
  }

  /** The leader of an election, or the holder of a lock; undefined when there is none. */
  async leader(election: string): Promise<Holder | undefined> {
    return (await readHolder(this, election)).holder;
  }

  /** The same now, and whenever it has changed. A very short leadership may be skipped. */
  async *observe(
    election: string,
    options: Pick<LockOptions, 'signal'> = {},
  ): AsyncIterableIterator<Holder | undefined> {
    const { signal } = this.#untilClosed(options);
    let reported: number | undefined = -1;
    while (!signal.aborted) {
      const found = await unlessAborted(readHolder(this.#store, election), signal);
      if (found === undefined) return;
      const { holder, revision } = found;
      if (holder?.token !== reported) yield holder;
      reported = holder?.token;
      await holderChanged(this.#store, election, revision, signal);
    }
  }

  /** What each endpoint says about itself. Needs no quorum. */
  async status(): Promise<EndpointStatus[]> {
    this.#requireOpen();
    const asking = this.#endpoints.urls.map(async (endpoint): Promise<EndpointStatus> => {
      const status = await this.#endpoints.status(endpoint);
      return status instanceof PaxosKVError
        ? { endpoint, ready: false, error: status }
        : { endpoint, ...status };
    });
    return await Promise.all(asking);
  }

  /** Ends watches, waits for writes, releases locks, and ends the sessions. A lock that can't be released expires. */
  async close(): Promise<void> {
    this.#closed.abort(new PaxosKVError('closed', 'the client is closed'));
    await this.#sessions.close();
    await Promise.allSettled([...this.#locks].map((lock) => lock.release()));
    await this.#lockSessions.close();
  }

  #requireOpen(): void {
    this.#closed.signal.throwIfAborted();
  }

  #untilClosed<Options extends Pick<LockOptions, 'signal'>>(
    options: Options,
  ): Options & { readonly signal: AbortSignal } {
    this.#requireOpen();
    const signals = options.signal === undefined ? [] : [options.signal];
    return { ...options, signal: AbortSignal.any([this.#closed.signal, ...signals]) };
  }

  /** `takeLock` releases a lock that it gets after the signal. */
  async #take(name: string, options: LockOptions & { readonly signal: AbortSignal }): Promise<Lock | number> {
    const lock = await unlessAborted(takeLock(this.#store, name, options), options.signal);
    if (lock === undefined) throw options.signal.reason;
    if (typeof lock === 'number') return lock;
    this.#locks.add(lock);
    lock.signal.addEventListener('abort', () => this.#locks.delete(lock));
    return lock;
  }
}

/** As a parameter, since `fetch` takes `.` and `..` out of a path. */
function pathOf(key: Bytes): string {
  return `/v1/kv?key=${inUrl(key)}`;
}

function revisionOf({ headers }: Answer): number {
  return Number(headers.get('PaxosKV-Revision'));
}

async function unlessAbsent(asking: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await asking;
  } catch (error) {
    // Another port of a replica answers 404, too: it has no such route.
    if (hasCode(error, 'not-found') && error.message.endsWith('no such key')) return undefined;
    throw error;
  }
}

/** Undefined as soon as the signal aborts. The work goes on. */
async function unlessAborted<Result>(
  work: Promise<Result>,
  signal: AbortSignal,
): Promise<Result | undefined> {
  return await new Promise((resolve, reject) => {
    const abort = (): void => resolve(undefined);
    signal.addEventListener('abort', abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
