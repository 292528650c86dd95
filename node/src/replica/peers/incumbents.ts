/**
 * Protects the process of a peer that this replica is linked to, the incumbent, from other processes with the
 * same replica id (invariant HeardIsNotDisplaced).
 *
 * An open link does not prove that the incumbent runs, because a machine that loses power closes no
 * connections. A rival therefore waits until the link ends, or until the incumbent answers a ping that was
 * sent after the rival appeared. In the second case both run at once, so one of them uses a copied directory.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import { type PeerAddress, samePeer } from '../../../lib/net/peer-address.ts';

/** A copy that keeps restarting is a new rival each time. A rival that is forgotten only waits longer. */
const RIVALS_MAX = 16;

/** A process that claims a replica id. */
export interface Claimant {
  readonly process: string;
  readonly addresses: PeerAddress;
}

/** The process at the other end of an open link. */
export interface Incumbent extends Claimant {
  /** When this replica sent the last ping that the process has answered. */
  readonly aliveAtMs: number;
}

export interface Claim {
  readonly claimant: Claimant;
  /** Undefined if there is no link to the replica. */
  readonly incumbent: Incumbent | undefined;
  readonly nowMs: number;
}

export class Incumbents {
  /** The time at which each rival first appeared, oldest first. */
  readonly #rivals = new Map<string, number>();

  /** Returns undefined if the claimant displaces no process. `home` is the address in the configuration. */
  judge(
    peer: ReplicaId,
    { claimant, incumbent, nowMs }: Claim,
    home: PeerAddress | undefined,
  ): 'contested' | 'superseded' | undefined {
    if (incumbent === undefined || incumbent.process === claimant.process) return undefined;
    const isAtHome = ({ addresses }: Claimant): boolean => home !== undefined && samePeer(addresses, home);
    // The incumbent may be the copy, and other peers may still hear the claimant.
    if (isAtHome(claimant) && !isAtHome(incumbent)) return 'contested';
    const appearedAtMs = this.#appearedAtMs(`${peer} ${claimant.process}`, nowMs);
    return incumbent.aliveAtMs > appearedAtMs ? 'superseded' : 'contested';
  }

  #appearedAtMs(rival: string, nowMs: number): number {
    const atMs = this.#rivals.get(rival) ?? nowMs;
    this.#rivals.set(rival, atMs);
    const [oldest = rival] = this.#rivals.keys();
    if (this.#rivals.size > RIVALS_MAX) this.#rivals.delete(oldest);
    return atMs;
  }
}
