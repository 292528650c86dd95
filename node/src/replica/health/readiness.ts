/**
 * Decides whether this replica should get clients. That depends on this replica alone: during an election all
 * replicas stay ready, and requests wait for the new leader.
 */
import type { Slot } from '../../paxos/ballot.ts';
import { notServedText, VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import type { QuarantineStatus } from '../../paxos/quarantine.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { quarantineReason } from './quarantine-monitor.ts';
import { BEHIND_MS, BEHIND_SLOTS_MAX, CAUGHT_UP_LAG_MS_MAX } from '../limits.ts';

/** A longer turn counts only this much, so that one long command does not make a replica unready. */
const COUNTED_TURN_MS_MAX = 200;
/** A leader of this release raises a version that is not served much sooner than this. */
const RISE_MS_MAX = 5_000;

export class Readiness {
  #wasCaughtUp = false;
  #notedAtMs = 0;
  #behindMs = 0;
  /** The version, and for how long this replica has kept up with a leader at it, while it is not served. */
  #unserved: { readonly version: number; waitedMs: number } | undefined;
  /** The last slot that the cluster was known to have reached at `atMs`. */
  #target: { readonly slot: Slot; readonly atMs: number } | undefined;

  /**
   * Records the current lag. Returns true when the replica has caught up with a leader for the first time.
   * `lastHeard` is 0 until a leader, which may be this replica, has reported its progress.
   */
  note(nowMs: number, applied: Slot, lastHeard: Slot, version: number): boolean {
    const passedMs = Math.min(nowMs - this.#notedAtMs, COUNTED_TURN_MS_MAX);
    this.#notedAtMs = nowMs;
    this.#behindMs = lastHeard - applied > BEHIND_SLOTS_MAX ? this.#behindMs + passedMs : 0;
    if (this.#wasCaughtUp || lastHeard === 0) return false;
    if (this.#unserved?.version !== version) this.#unserved = undefined;
    if (this.#unserved !== undefined) this.#unserved.waitedMs += passedMs;
    else if (applied < lastHeard && !this.#isCloseBehind(nowMs, applied, lastHeard)) return false;
    else if (version < VERSION_SERVED_MIN) this.#unserved = { version, waitedMs: 0 };
    else this.#wasCaughtUp = true;
    return this.#wasCaughtUp;
  }

  /** Says why requests are refused if the cluster stays at a version that is not served. */
  get versionRefusal(): string | undefined {
    const unserved = this.#unserved;
    return unserved !== undefined && unserved.waitedMs >= RISE_MS_MAX
      ? notServedText(unserved.version)
      : undefined;
  }

  /** Under sustained load, the leader may always be a few slots ahead. */
  #isCloseBehind(nowMs: number, applied: Slot, lastHeard: Slot): boolean {
    const target = this.#target;
    if (target !== undefined && applied < target.slot) return false;
    this.#target = { slot: lastHeard, atMs: nowMs };
    return target !== undefined && nowMs - target.atMs <= CAUGHT_UP_LAG_MS_MAX;
  }

  /** True once the replica has caught up with a leader, at a version that is served. It is never reset. */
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
    if (!this.#wasCaughtUp)
      reasons.push(this.versionRefusal ?? 'it has not caught up with a leader since it started');
    if (this.#behindMs > BEHIND_MS) reasons.push(`it is more than ${BEHIND_SLOTS_MAX} slots behind`);
    return reasons;
  }
}
