/**
 * Decides whether this replica should get clients. That depends on this replica alone: during an election all
 * replicas stay ready, and requests wait for the new leader.
 */
import type { Slot } from '../../paxos/ballot.ts';
import type { QuarantineStatus } from '../../paxos/quarantine.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { quarantineReason } from './quarantine-monitor.ts';
import { BEHIND_MS, BEHIND_SLOTS_MAX, CAUGHT_UP_LAG_MS_MAX } from '../limits.ts';

/** A longer turn counts only this much, so that one long command does not make a replica unready. */
const COUNTED_TURN_MS_MAX = 200;

export class Readiness {
  /** True once the replica has caught up with a leader since it started. It is never reset. */
  #wasCaughtUp = false;
  #notedAtMs = 0;
  #behindMs = 0;
  /** The last slot that the cluster was known to have reached at `atMs`. */
  #target: { readonly slot: Slot; readonly atMs: number } | undefined;

  /**
   * Records the current lag. Returns true when the replica has caught up with a leader for the first time.
   * `lastHeard` is 0 until a leader, which may be this replica, has reported its progress.
   */
  note(nowMs: number, applied: Slot, lastHeard: Slot): boolean {
    const passedMs = Math.min(nowMs - this.#notedAtMs, COUNTED_TURN_MS_MAX);
    this.#notedAtMs = nowMs;
    this.#behindMs = lastHeard - applied > BEHIND_SLOTS_MAX ? this.#behindMs + passedMs : 0;
    if (this.#wasCaughtUp || lastHeard === 0) return false;
    this.#wasCaughtUp = applied >= lastHeard || this.#isCloseBehind(nowMs, applied, lastHeard);
    return this.#wasCaughtUp;
  }

  /** Under sustained load, the leader may always be a few slots ahead. */
  #isCloseBehind(nowMs: number, applied: Slot, lastHeard: Slot): boolean {
    const target = this.#target;
    if (target !== undefined && applied < target.slot) return false;
    this.#target = { slot: lastHeard, atMs: nowMs };
    return target !== undefined && nowMs - target.atMs <= CAUGHT_UP_LAG_MS_MAX;
  }

  /** True if the replica has caught up with a leader since it started. */
  get wasCaughtUp(): boolean {
    return this.#wasCaughtUp;
  }

  reasons(
    { membership, waitsFor }: Pick<PeerRegistry, 'membership' | 'waitsFor'>,
    quarantine?: QuarantineStatus,
  ): string[] {
    if (membership === 'unjoined')
      return [`it has not joined a cluster: ${waitsFor() ?? 'waiting to be added to one'}`];
    if (membership === 'catchingUp')
      return ['it is catching up, and has not yet reached the log entry that added it to the cluster'];
    const reasons: string[] = quarantine === undefined ? [] : [quarantineReason(quarantine)];
    if (!this.#wasCaughtUp) reasons.push('it has not caught up with a leader since it started');
    if (this.#behindMs > BEHIND_MS) reasons.push(`it is more than ${BEHIND_SLOTS_MAX} slots behind`);
    return reasons;
  }
}
