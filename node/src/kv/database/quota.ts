/** Measures the data, and decides whether it may grow under the bounds that the cluster has agreed on. */
import { SINCE } from '../../paxos/cluster-version.ts';
import type { ErrorReply } from '../../redis/reply.ts';
import { DISK_FULL, OLDER_DISK_FULL, OUT_OF_MEMORY } from '../error-replies.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { effectiveQuotaBytes } from '../state/safe-quota.ts';
import type { Databases } from './databases.ts';

interface QuotaOwner {
  readonly state: ClusterState;
  readonly databases: Databases;
}

export class Quota {
  readonly #state: ClusterState;
  readonly #owner: QuotaOwner;

  constructor(owner: QuotaOwner) {
    this.#state = owner.state;
    this.#owner = owner;
  }

  /** An estimate of the memory that the data takes. It is the same on every replica. */
  get usedBytes(): number {
    return this.#owner.databases.usedBytes + this.#state.definitions.bytes;
  }

  /** How much the data may grow before it reaches the quota, or undefined if there is no quota. */
  get roomBytes(): number | undefined {
    const quotaBytes = effectiveQuotaBytes(this.#state);
    return quotaBytes === 0 ? undefined : Math.max(0, quotaBytes - this.usedBytes);
  }

  /** The error for commands that may enlarge the data, or undefined while there is space. */
  get refusal(): ErrorReply | undefined {
    const { agreedVersion, growth } = this.#state;
    if (growth.diskFull) return agreedVersion < SINCE.errorsAboutThisRequest ? OLDER_DISK_FULL : DISK_FULL;
    const quotaBytes = effectiveQuotaBytes(this.#state);
    return quotaBytes !== 0 && this.usedBytes > quotaBytes ? OUT_OF_MEMORY : undefined;
  }
}
