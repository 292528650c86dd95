/**
 * The set of initial members that this replica has agreed to. It names only one set at a time, and keeps to
 * that set for as long as another replica may still rely on it. This ensures that no two clusters are
 * bootstrapped with a common member.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';

/** An answer is valid for this long after its round began. This is longer than a handshake may take. */
export const ROUND_MS_MAX = 2_500;
/** How long an answer binds this replica. This exceeds the answer's validity even if clocks drift. */
const BINDING_MS = 4_000;

export class Pledge {
  /** Sorted; empty until all of them are known. */
  #named: readonly ReplicaId[] = [];
  #givenAtMs = Number.NEGATIVE_INFINITY;

  /** Returns the answer to a probe, which binds this replica for `BINDING_MS`. */
  answer(nowMs: number): readonly ReplicaId[] {
    if (this.#named.length > 0) this.#givenAtMs = nowMs;
    return this.#named;
  }

  /**
   * Tries to agree to `members`, the replicas found at the listed addresses. Returns false while an earlier
   * answer still binds this replica.
   */
  settleOn(members: readonly ReplicaId[], nowMs: number): boolean {
    if (sameMembers(members, this.#named)) return true;
    const isFree = nowMs - this.#givenAtMs >= BINDING_MS;
    this.#named = isFree ? members : [];
    return isFree;
  }

  /**
   * Lets a replica without `--peers` agree to the members that the first probe names, for as long as further
   * probes name the same members.
   */
  follow(members: readonly ReplicaId[], nowMs: number): void {
    const isSame = sameMembers(members, this.#named);
    if (!isSame && nowMs - this.#givenAtMs < BINDING_MS) return;
    this.#named = members;
    this.#givenAtMs = nowMs;
  }

  get named(): readonly ReplicaId[] {
    return this.#named;
  }
}

/** Both lists are sorted. */
export function sameMembers(one: readonly ReplicaId[], other: readonly ReplicaId[]): boolean {
  return one.length === other.length && one.every((id, index) => id === other[index]);
}
