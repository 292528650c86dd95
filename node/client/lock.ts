/**
 * A lock consists of two keys. `NAME` holds the holder's value and expires unless it is renewed. `NAME:token`
 * is written only when the lock is acquired, so its revision identifies the holder across all renewals. That
 * revision is the fencing token.
 */
import { checkDuration, hasCode, PaxosKVError } from './error.ts';
import type { Condition, Operation, Transaction, TransactionResult } from './transaction.ts';
import type { Change, WatchOptions } from './watch.ts';

export interface LockOptions {
  /** How long the lock outlives a holder that has died. The minimum is 1 s, and the default is 10 s. */
  readonly ttlMs?: number;
  /** Information about the holder that other clients can read, such as its address. */
  readonly value?: string;
  /** Aborts the wait for the lock. */
  readonly signal?: AbortSignal | undefined;
}

export interface Holder {
  readonly value: string;
  /** The fencing token, which is higher than that of every earlier holder. */
  readonly token: number;
}

/** The operations of a client that locks need. */
export interface LockStore {
  transaction(transaction: Transaction, attemptTimeoutMs?: number): Promise<TransactionResult>;
  watch(options: WatchOptions): Promise<AsyncIterableIterator<Change>>;
}

type Lease = Required<Extract<Operation, { put: unknown }>> & { readonly put: string };

const TTL_MS = 10_000;
/** A lock with a shorter TTL would not survive a leader election. */
const TTL_MS_MIN = 1_000;
/** The holder gives up after this fraction of the TTL, because its clock may be slower than the cluster's. */
const VALID_FRACTION = 0.9;

export class Lock {
  readonly token: number;
  /** A transaction with these conditions as `compare` succeeds only while this lock is held. */
  readonly conditions: readonly Condition[];
  readonly #store: LockStore;
  readonly #lease: Lease;
  readonly #ended = new AbortController();
  #timers: ReturnType<typeof setTimeout>[] = [];

  constructor(store: LockStore, lease: Lease, token: number, sentAtMs: number) {
    this.#store = store;
    this.#lease = lease;
    this.token = token;
    this.conditions = [
      { key: tokenKey(lease.put), revision: token },
      { key: lease.put, exists: true },
    ];
    this.#holdFrom(sentAtMs);
  }

  /** Aborts when the lock is released, is lost, or may have expired. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Returns whether the lock was still held. */
  async release(): Promise<boolean> {
    this.#end('it was released');
    const name = this.#lease.put;
    const success = [{ delete: name }, { delete: tokenKey(name) }];
    return (await this.#store.transaction({ compare: this.conditions, success })).succeeded;
  }

  /** Times the lease from when the request was sent, because the cluster cannot have started it earlier. */
  #holdFrom(sentAtMs: number): void {
    const untilMs = (fraction: number): number =>
      Math.max(0, sentAtMs + fraction * this.#lease.ttlMs - performance.now());
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers = [
      setTimeout(() => void this.#renew(), untilMs(1 / 3)),
      setTimeout(() => this.#end('it could not be renewed in time'), untilMs(VALID_FRACTION)),
    ];
  }

  async #renew(): Promise<void> {
    const sentAtMs = performance.now();
    // This leaves time to try another replica if the first one does not respond.
    const attemptTimeoutMs = Math.max(TTL_MS_MIN, Math.round(this.#lease.ttlMs / 4));
    try {
      const { succeeded } = await this.#store.transaction(
        {
          compare: this.conditions,
          success: [this.#lease],
        },
        attemptTimeoutMs,
      );
      if (!succeeded) this.#end('it has expired or was deleted');
      else if (!this.signal.aborted) this.#holdFrom(sentAtMs);
    } catch (error) {
      if (hasCode(error, 'unavailable') && !this.signal.aborted) void this.#renew();
      else this.#end(String(error));
    }
  }

  #end(reason: string): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#ended.abort(
      new PaxosKVError('lock-lost', `the lock ${this.#lease.put} is no longer held: ${reason}`),
    );
  }
}

/** Returns the lock, or the revision at which another client held it. */
export async function takeLock(
  store: LockStore,
  name: string,
  { ttlMs = TTL_MS, value = '', signal }: LockOptions,
): Promise<Lock | number> {
  const lease = { put: name, value, ttlMs: checkDuration('ttlMs', ttlMs, TTL_MS_MIN) };
  for (;;) {
    signal?.throwIfAborted();
    const sentAtMs = performance.now();
    const { succeeded, revision } = await store.transaction({
      compare: [{ key: name, exists: false }],
      success: [lease, { put: tokenKey(name), value: '' }],
    });
    if (!succeeded) return revision;
    const lock = new Lock(store, lease, revision, sentAtMs);
    // After an outage, the response to a retry may describe a lock that has already expired.
    if (performance.now() - sentAtMs < VALID_FRACTION * ttlMs && signal?.aborted !== true) return lock;
    await lock.release();
  }
}

export async function readHolder(
  store: LockStore,
  name: string,
): Promise<{ holder: Holder | undefined; revision: number }> {
  const { entries, revision } = await store.transaction({
    success: [{ get: name }, { get: tokenKey(name) }],
  });
  const [lease, token] = entries;
  const isHeld = lease?.value !== undefined && token !== undefined;
  return { holder: isHeld ? { value: lease.value, token: token.revision } : undefined, revision };
}

/** Resolves when the holder may have changed since that revision, or when the signal aborts. */
export async function waitForHolderChange(
  store: LockStore,
  name: string,
  revision: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  try {
    for await (const { events } of await store.watch({ key: name, from: revision + 1, signal })) {
      if (events.some((event) => event.kind !== 'put' || event.created)) return;
    }
  } catch (error) {
    if (!hasCode(error, 'compacted')) throw error;
  }
}

function tokenKey(name: string): string {
  return `${name}:token`;
}
