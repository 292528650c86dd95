/** `paxoskv/client` offers over HTTP what Redis clients lack. It runs in both Node.js and browsers. */
import { checkDatabase } from './database.ts';
import { type ClientOptions, Endpoints, type ReplicaStatus } from './endpoints.ts';
import { type Bytes, copyBytes, type Entry, makeEntry } from './entry.ts';
import { hasCode, PaxosKVError } from './error.ts';
import { KeyApi } from './key-api.ts';
import { collectPages, type Listing } from './listing.ts';
import {
  type Holder,
  waitForHolderChange,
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
export type { KeyEvent, Position } from './watch.ts';
export type {
  Bytes,
  Change,
  ClientOptions,
  Entry,
  Holder,
  Listing,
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
  readonly #database: number;
  readonly #sessions: Sessions;
  readonly #keys: KeyApi;
  /** Locks have their own sessions, so that a renewal does not wait behind a burst of writes. */
  readonly #lockSessions: Sessions;
  readonly #closed = new AbortController();
  readonly #locks = new Set<Lock>();
  /** This keeps working while the client closes, so that locks can be released. */
  readonly #store: LockStore = {
    transaction: (transaction, attemptTimeoutMs) =>
      transact(this.#lockSessions, this.#database, transaction, attemptTimeoutMs),
    watch: (options) => watch(this.#endpoints, this.#database, options),
  };

  /** The client does not connect until the first request. */
  constructor(options: ClientOptions) {
    this.#endpoints = new Endpoints(options);
    this.#database = checkDatabase(options.db ?? 0);
    this.#sessions = new Sessions(this.#endpoints);
    this.#keys = new KeyApi(this.#sessions, this.#database);
    this.#lockSessions = new Sessions(this.#endpoints);
  }

  /** Reads a key that holds a string. Returns undefined if the key does not exist. */
  async get(key: Bytes): Promise<Entry | undefined> {
    this.#requireOpen();
    const stored = await unlessAbsent(this.#keys.get(key));
    return stored && makeEntry(copyBytes(key), stored.value, stored);
  }

  /** Returns the revision of the change. */
  async put(key: Bytes, value: Bytes, { ttlMs }: { readonly ttlMs?: number } = {}): Promise<number> {
    this.#requireOpen();
    return (await this.#keys.put(key, value, { ttlMs })).revision;
  }

  /** Returns whether the key existed. */
  async delete(key: Bytes): Promise<boolean> {
    this.#requireOpen();
    return (await unlessAbsent(this.#keys.delete(key))) !== undefined;
  }

  /** Returns all keys with a prefix, in byte order. */
  async list(prefix: Bytes): Promise<Listing> {
    this.#requireOpen();
    return await collectPages(this.#keys.pages(prefix, { values: true }));
  }

  async transaction(transaction: Transaction): Promise<TransactionResult> {
    this.#requireOpen();
    return await this.#keys.transaction(transaction);
  }

  /**
   * Resolves when the watch has started. The iterator yields each change once and in order, and throws
   * `compacted` if no replica has the next one.
   */
  async watch(options: WatchOptions): Promise<AsyncIterableIterator<Change>> {
    return await this.#store.watch(this.#untilClosed(options));
  }

  /** Waits for the lock, and renews it until it is released. */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    const own = this.#untilClosed(options);
    for (;;) {
      const taken = await this.#take(name, own);
      if (typeof taken !== 'number') return taken;
      await waitForHolderChange(this.#store, name, taken, own.signal);
    }
  }

  /** Returns undefined if the lock is already held. */
  async tryLock(name: string, options: LockOptions = {}): Promise<Lock | undefined> {
    const taken = await this.#take(name, this.#untilClosed(options));
    return typeof taken === 'number' ? undefined : taken;
  }

  /** Resolves when this candidate becomes the leader. It remains the leader while it holds the lock. */
  async campaign(election: string, value: string, options: Omit<LockOptions, 'value'> = {}): Promise<Lock> {
    return await this.lock(election, { ...options, value });
  }

  /** Returns the leader of an election or the holder of a lock, or undefined if there is none. */
  async leader(election: string): Promise<Holder | undefined> {
    return (await readHolder(this, election)).holder;
  }

  /** Yields the current leader, and then each new one. A very short leadership may be skipped. */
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
      await waitForHolderChange(this.#store, election, revision, signal);
    }
  }

  /** Returns the status that each endpoint reports. This needs no quorum. */
  async status(): Promise<EndpointStatus[]> {
    this.#requireOpen();
    const statuses = this.#endpoints.urls.map(async (endpoint): Promise<EndpointStatus> => {
      const status = await this.#endpoints.status(endpoint);
      return status instanceof PaxosKVError
        ? { endpoint, ready: false, error: status }
        : { endpoint, ...status };
    });
    return await Promise.all(statuses);
  }

  /**
   * Ends watches, waits for writes, releases locks and ends the sessions. A lock that cannot be released
   * expires.
   */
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

  /** If the signal aborts first, `takeLock` releases the lock that it acquires afterwards. */
  async #take(name: string, options: LockOptions & { readonly signal: AbortSignal }): Promise<Lock | number> {
    const lock = await unlessAborted(takeLock(this.#store, name, options), options.signal);
    if (lock === undefined) throw options.signal.reason;
    if (typeof lock === 'number') return lock;
    this.#locks.add(lock);
    lock.signal.addEventListener('abort', () => this.#locks.delete(lock));
    return lock;
  }
}

async function unlessAbsent<Result>(request: Promise<Result>): Promise<Result | undefined> {
  try {
    return await request;
  } catch (error) {
    // The other ports of a replica also respond with 404, because they have no such route.
    if (hasCode(error, 'not-found') && error.message.endsWith('no such key')) return undefined;
    throw error;
  }
}

/** Resolves with undefined as soon as the signal aborts. The work itself continues. */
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
