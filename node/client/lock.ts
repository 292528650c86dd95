/**
 * A lock is two keys. `NAME` has the holder's value and expires unless it is renewed. `NAME:token` is written only when the lock is taken, so its
 * revision names this holder through all renewals: it is the fencing token.
 */
import { checkDuration, hasCode, PaxosKVError } from './error.ts';
import type { Condition, Operation, Transaction, TransactionResult } from './transaction.ts';
import type { Change, WatchOptions } from './watch.ts';

export interface LockOptions {
  /** For how long the lock outlives a holder that died: at least 1 s, 10 s by default. */
  readonly ttlMs?: number;
  /** What others see of the holder, such as its address. */
  readonly value?: string;
  /** Gives up waiting. */
  readonly signal?: AbortSignal | undefined;
}

export interface Holder {
  readonly value: string;
  /** Higher than that of every earlier holder. */
  readonly token: number;
}

/** What locks need of a client. */
export interface LockStore {
  transaction(transaction: Transaction, attemptMs?: number): Promise<TransactionResult>;
  watch(options: WatchOptions): Promise<AsyncIterableIterator<Change>>;
}

type Lease = Required<Extract<Operation, { put: unknown }>> & { readonly put: string };

const TTL_MS = 10_000;
/** A shorter one would not outlast an election. */
const TTL_MS_MIN = 1_000;
/** The holder gives up after this share of the lifetime: its clock may be slower than the cluster's. */
const TRUSTED_SHARE = 0.9;

export class Lock {
  readonly token: number;
  /** As `compare` of a transaction, they let it succeed only while this lock is held. */
  readonly conditions: readonly Condition[];
  readonly #store: LockStore;
  readonly #lease: Lease;
  readonly #ended = new AbortController();
  #timers: ReturnType<typeof setTimeout>[] = [];

  constructor(store: LockStore, lease: Lease, token: number, askedAtMs: number) {
    this.#store = store;
    this.#lease = lease;
    this.token = token;
    this.conditions = [
      { key: tokenKey(lease.put), revision: token },
      { key: lease.put, exists: true },
    ];
    this.#holdFrom(askedAtMs);
  }

  /** Aborts when the lock is released, is lost, or may have expired. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Returns whether it was still held. */
  async release(): Promise<boolean> {
    this.#end('it was released');
    const name = this.#lease.put;
    const success = [{ delete: name }, { delete: tokenKey(name) }];
    return (await this.#store.transaction({ compare: this.conditions, success })).succeeded;
  }

  /** Counts from the request, since the cluster can't have begun to count earlier. */
  #holdFrom(askedAtMs: number): void {
    const untilMs = (share: number): number =>
      Math.max(0, askedAtMs + share * this.#lease.ttlMs - performance.now());
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers = [
      setTimeout(() => void this.#renew(), untilMs(1 / 3)),
      setTimeout(() => this.#end('it could not be renewed in time'), untilMs(TRUSTED_SHARE)),
    ];
  }

  async #renew(): Promise<void> {
    const askedAtMs = performance.now();
    // Leaves time for another replica if this one is silent.
    const attemptMs = Math.max(TTL_MS_MIN, Math.round(this.#lease.ttlMs / 4));
    try {
      const { succeeded } = await this.#store.transaction(
        {
          compare: this.conditions,
          success: [this.#lease],
        },
        attemptMs,
      );
      if (!succeeded) this.#end('it has expired or was deleted');
      else if (!this.signal.aborted) this.#holdFrom(askedAtMs);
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

/** The lock, or the revision at which another client held it. */
export async function takeLock(
  store: LockStore,
  name: string,
  { ttlMs = TTL_MS, value = '', signal }: LockOptions,
): Promise<Lock | number> {
  const lease = { put: name, value, ttlMs: checkDuration('ttlMs', ttlMs, TTL_MS_MIN) };
  for (;;) {
    signal?.throwIfAborted();
    const askedAtMs = performance.now();
    const { succeeded, revision } = await store.transaction({
      compare: [{ key: name, exists: false }],
      success: [lease, { put: tokenKey(name), value: '' }],
    });
    if (!succeeded) return revision;
    const lock = new Lock(store, lease, revision, askedAtMs);
    // An answer that was repeated after an outage may be older than the lock's lifetime.
    if (performance.now() - askedAtMs < TRUSTED_SHARE * ttlMs && signal?.aborted !== true) return lock;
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

/** Resolves when the holder may be another one than at that revision, or the signal aborts. */
export async function holderChanged(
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
