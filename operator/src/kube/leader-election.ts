/**
 * Leader election with a Lease: one of several processes is active.
 *
 * It does not depend on synchronized clocks. A follower takes the Lease after it has seen it unchanged for
 * the lease duration, by its own clock. The leader gives up earlier: `renewDeadlineMs` after it *sent* its
 * last successful renewal. Its process must then end. After a clean stop the Lease is released, and the next
 * process takes it at once.
 */
import assert from 'node:assert/strict';
import { jittered } from '../../../node/lib/retry/backoff.ts';
import { LEASE } from './builtin-kinds.ts';
import { AlreadyExists, Conflict, KubeError, NotFound } from './errors.ts';
import { pause } from './cancellation.ts';
import type { KubeApi } from './kube-api.ts';
import type { Live, ObjectName } from './kube-object.ts';
import {
  holderOf,
  type LeaseObject,
  newLease,
  durationMs,
  released,
  renewed,
  taken,
} from './lease-record.ts';
import type { RuntimeObserver } from './runtime-event.ts';

export interface LeaseTiming {
  /** Whole seconds, as in a Lease. */
  readonly leaseMs: number;
  readonly renewDeadlineMs: number;
  /** The time between two renewals. */
  readonly retryMs: number;
}

/** As in controller-runtime: a dead leader is replaced after about 15 s. */
export const LEASE_TIMING: LeaseTiming = { leaseMs: 15_000, renewDeadlineMs: 10_000, retryMs: 2_000 };

/**
 * A drain may evict the active operator together with the leader of a cluster, whose pod stays in its Service
 * for only five more seconds. A follower must notice the released Lease well within that time.
 */
const CHECKS_PER_RENEWAL = 4;

/** For the `KubeApi` of an election: leaves time for a second try before the deadline. */
export const LEASE_REQUEST_TIMEOUT_MS = 4_000;

export interface LeaderElectionOptions {
  /** Without `mayWrite`, and with a timeout well below the renew deadline. */
  readonly api: KubeApi;
  readonly lease: ObjectName;
  /** Unique for each process, also after a restart. */
  readonly identity: string;
  /** Called once if leadership is lost. The process must then exit. */
  readonly onLost: (reason: string) => void;
  readonly observer: RuntimeObserver;
  readonly timing?: LeaseTiming;
}

/** The Lease, and when this version was first seen. */
interface Observed {
  readonly lease: Live<LeaseObject>;
  readonly sinceMs: number;
}

export class LeaderElection {
  readonly #api: KubeApi;
  readonly #lease: ObjectName;
  readonly #identity: string;
  readonly #onLost: (reason: string) => void;
  readonly #observer: RuntimeObserver;
  readonly #timing: LeaseTiming;

  readonly #stop = new AbortController();
  readonly #acquired = Promise.withResolvers<void>();
  #running: Promise<void> | undefined;
  #observed: Observed | undefined;
  #followed: string | undefined;
  #state: 'following' | 'leading' | 'ended' = 'following';
  /** When the last successful renewal was sent. */
  #renewedMs = -Infinity;

  constructor(options: LeaderElectionOptions) {
    const { leaseMs, renewDeadlineMs, retryMs } = options.timing ?? LEASE_TIMING;
    assert(leaseMs % 1_000 === 0 && renewDeadlineMs < leaseMs && retryMs < renewDeadlineMs);
    this.#api = options.api;
    this.#lease = options.lease;
    this.#identity = options.identity;
    this.#onLost = options.onLost;
    this.#observer = options.observer;
    this.#timing = { leaseMs, renewDeadlineMs, retryMs };
  }

  /**
   * Whether this process is the leader now. False also right after a long pause of the process, before its
   * timers fire.
   */
  get leads(): boolean {
    return this.#state === 'leading' && this.#sinceRenewalMs() < this.#timing.renewDeadlineMs;
  }

  get name(): string {
    return this.#lease.name;
  }

  /** Resolves when this process becomes the leader. */
  async acquired(): Promise<void> {
    await this.#acquired.promise;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Releases the Lease. To be called after all work that needs leadership has ended. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    if (this.#state === 'leading') await this.#release();
    this.#state = 'ended';
  }

  async #run(): Promise<void> {
    await this.#follow();
    if (this.#stop.signal.aborted) return;
    this.#tell('leading', this.#identity);
    this.#acquired.resolve();
    await this.#lead();
  }

  /** Returns when this process has the Lease, or when stopped. */
  async #follow(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      const sentMs = performance.now();
      try {
        const lease = await this.#tryToTake();
        if (lease !== undefined) {
          this.#hold(lease, sentMs);
          return;
        }
      } catch (error) {
        this.#tolerate(error);
      }
      await pause(this.#nextCheckMs(), this.#stop.signal);
    }
  }

  /** The Lease, if this process has it now. */
  async #tryToTake(): Promise<Live<LeaseObject> | undefined> {
    const { leaseMs } = this.#timing;
    const lease = await this.#api.find<LeaseObject>(LEASE, this.#lease);
    if (lease === undefined) {
      return await this.#api.create(LEASE, newLease(this.#lease, this.#identity, leaseMs));
    }
    this.#observe(lease);
    const holder = holderOf(lease);
    if (holder !== undefined && holder !== this.#identity && this.#untilExpiryMs() > 0) {
      if (holder !== this.#followed) this.#tell('following', holder);
      this.#followed = holder;
      return undefined;
    }
    return await this.#api.replace(LEASE, taken(lease, this.#identity, leaseMs));
  }

  /** Renews until stopped or lost. */
  async #lead(): Promise<void> {
    const { renewDeadlineMs, retryMs } = this.#timing;
    while (!this.#stop.signal.aborted) {
      // The deadline also applies while a renewal hangs.
      const deadline = setTimeout(
        () => this.#lose(`the Lease was not renewed for ${renewDeadlineMs} ms`),
        Math.max(0, renewDeadlineMs - this.#sinceRenewalMs()),
      );
      // A conflict may follow a timeout, after which another pause would exceed the deadline.
      if ((await this.#renew()) === 'conflict' && this.#state === 'leading') await this.#renew();
      if (this.#state === 'leading') await pause(jittered(retryMs, 0.2), this.#stop.signal);
      clearTimeout(deadline);
      if (this.#state !== 'leading') return;
    }
  }

  async #renew(): Promise<'conflict' | undefined> {
    const sentMs = performance.now();
    try {
      const known = this.#observed?.lease;
      assert(known !== undefined, 'a leader has read its Lease');
      const lease = await this.#api.replace(LEASE, renewed(known));
      // After the deadline, another process may have taken the Lease.
      if (this.#sinceRenewalMs() >= this.#timing.renewDeadlineMs)
        this.#lose('the Lease was renewed too late');
      else if (this.#state === 'leading') this.#hold(lease, sentMs);
    } catch (error) {
      if (error instanceof Conflict || error instanceof NotFound) {
        await this.#checkHolder();
        return 'conflict';
      }
      this.#tolerate(error);
    }
    return undefined;
  }

  /** Another client changed the Lease, or the answer to the last renewal was lost. */
  async #checkHolder(): Promise<void> {
    try {
      const lease = await this.#api.get<LeaseObject>(LEASE, this.#lease);
      this.#observe(lease);
      const holder = holderOf(lease);
      if (holder !== this.#identity)
        this.#lose(holder === undefined ? 'the Lease was released' : `${holder} took the Lease`);
    } catch (error) {
      if (error instanceof NotFound) this.#lose('the Lease was deleted');
      else this.#tolerate(error);
    }
  }

  async #release(): Promise<void> {
    try {
      const lease = this.#observed?.lease;
      assert(lease !== undefined, 'a leader has read its Lease');
      await this.#api.replace(LEASE, released(lease));
      this.#tell('released', this.#identity);
    } catch (error) {
      // The Lease will expire on its own.
      this.#tolerate(error);
    }
  }

  #hold(lease: Live<LeaseObject>, sentMs: number): void {
    this.#observe(lease);
    this.#renewedMs = sentMs;
    this.#state = 'leading';
  }

  #lose(reason: string): void {
    if (this.#state !== 'leading') return;
    this.#state = 'ended';
    this.#stop.abort();
    this.#tell('lost', reason);
    this.#onLost(reason);
  }

  /** Any change counts as a renewal. */
  #observe(lease: Live<LeaseObject>): void {
    if (this.#observed?.lease.metadata.resourceVersion === lease.metadata.resourceVersion) return;
    this.#observed = { lease, sinceMs: performance.now() };
  }

  #untilExpiryMs(): number {
    if (this.#observed === undefined) return Infinity;
    const { lease, sinceMs } = this.#observed;
    return sinceMs + (durationMs(lease) ?? this.#timing.leaseMs) - performance.now();
  }

  /** The next check happens no later than when the Lease expires. */
  #nextCheckMs(): number {
    const usualMs = jittered(this.#timing.retryMs / CHECKS_PER_RENEWAL, 0.2);
    const untilExpiryMs = this.#untilExpiryMs();
    return untilExpiryMs > 0 ? Math.min(usualMs, untilExpiryMs + 1) : usualMs;
  }

  #sinceRenewalMs(): number {
    return performance.now() - this.#renewedMs;
  }

  #tolerate(error: unknown): void {
    if (!(error instanceof KubeError)) throw error;
    // Another candidate was faster.
    if (error instanceof AlreadyExists || error instanceof Conflict) return;
    this.#observer({ kind: 'leaseFailed', lease: this.name, error });
  }

  #tell(state: 'following' | 'leading' | 'released' | 'lost', detail: string): void {
    this.#observer({ kind: 'leadership', lease: this.name, state, detail });
  }
}
