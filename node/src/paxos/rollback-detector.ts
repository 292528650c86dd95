/**
 * Detects a disk that has lost promises or votes (a restored volume, a copied directory), and two processes
 * with one id. Such a replica must never vote again.
 *
 * A replica remembers what each peer has reported about its disk: its promises, and the slot up to which it
 * holds everything. The reports are kept only in memory, because storing them would cost a sync for each
 * reply. A rollback therefore goes undetected if all replicas that heard the peer have restarted since, if
 * the only replica that heard it was a leader that is gone, or if the disk was copied after its last report.
 */
import { type Ballot, ballotText, compareBallots, type ReplicaId, replicaText, type Slot } from './ballot.ts';
import type { Message } from './message.ts';

/** What a replica's disk held when its process started. Every hello of the process contains it. */
export interface DiskState {
  /** A random id, generated when the process started. */
  readonly process: string;
  /** The number of times that this replica has started, as stored on its disk. */
  readonly start: number;
  readonly promised: Ballot;
  /** Every slot up to here was on the disk, in some ballot, or known to be chosen. */
  readonly held: Slot;
}

/** A slot, and the ballot of the newest leadership that is applied at that slot. */
export interface EpochPosition {
  readonly applied: Slot;
  readonly epoch: Ballot;
}

/** How far a replica is in the history of its cluster. Each hello contains the sender's current position. */
export interface HistoryPosition extends EpochPosition {
  /** The earlier positions at which copies began to lead, and the history may therefore have forked. */
  readonly forkPoints: readonly EpochPosition[];
  /** The first slot that the newest known configuration applies to. */
  readonly configuredFrom: Slot;
  /** True if that configuration contains the replica. */
  readonly isMember: boolean;
}

/** The reason why the process that sent a hello must exit. `reason` is a human-readable sentence. */
export interface Objection {
  readonly kind: 'forgot' | 'superseded';
  readonly reason: string;
}

interface PeerState {
  process: string;
  start: number;
  promised: Ballot;
  held: Slot;
}

export class RollbackDetector {
  readonly #peers = new Map<ReplicaId, PeerState>();

  /** Checks a hello, and records it if it is accepted. */
  checkHello(peer: ReplicaId, diskState: DiskState): Objection | undefined {
    const objection = this.objectionTo(peer, diskState);
    if (objection === undefined && this.#peers.get(peer)?.process !== diskState.process)
      this.#peers.set(peer, { ...diskState });
    return objection;
  }

  /** Checks a hello without recording it. */
  objectionTo(peer: ReplicaId, diskState: DiskState): Objection | undefined {
    const known = this.#peers.get(peer);
    if (known === undefined || known.process === diskState.process) return undefined;
    const name = replicaText(peer);
    if (!isNewer(diskState, known)) {
      const reason = `${name} reports start number ${diskState.start}, but start number ${known.start} was already seen: another process uses its id, or its disk is an older copy`;
      return { kind: 'superseded', reason };
    }
    const lost = describeLoss(diskState, known);
    if (lost !== undefined) {
      return { kind: 'forgot', reason: `the disk of ${name} is an older copy: ${lost}` };
    }
    return undefined;
  }

  /** Records what a message from the peer's current process reveals about its disk. */
  noteMessage(peer: ReplicaId, message: Message): void {
    const known = this.#peers.get(peer);
    if (known === undefined) return;
    switch (message.kind) {
      case 'promise':
        noteHeld(known, message.entries.at(-1)?.slot ?? message.chosen);
        return notePromise(known, message.ballot);
      case 'accepted':
        // The mark in a heartbeat reply may include chosen slots that the peer's disk does not hold yet.
        noteHeld(known, message.mark);
        return notePromise(known, message.ballot);
      case 'prepare':
      case 'accept':
      case 'heartbeat':
      case 'heartbeatReply':
        return notePromise(known, message.ballot);
      case 'refuse':
        return notePromise(known, message.promised);
      default:
    }
  }

  /** True if a disk in this state holds less than the peer has previously reported. */
  contradicts(peer: ReplicaId, diskState: Pick<DiskState, 'promised' | 'held'>): boolean {
    const known = this.#peers.get(peer);
    return known !== undefined && describeLoss(diskState, known) !== undefined;
  }

  /** Removed ids are never used again, so they need not be remembered. */
  forget(peers: readonly ReplicaId[]): void {
    for (const peer of peers) this.#peers.delete(peer);
  }
}

/**
 * Two starts with the same number come from two copies of one disk. The random process id breaks the tie, so
 * that all replicas decide alike.
 */
function isNewer(diskState: DiskState, known: PeerState): boolean {
  return diskState.start === known.start ? diskState.process > known.process : diskState.start > known.start;
}

function describeLoss(diskState: Pick<DiskState, 'promised' | 'held'>, known: PeerState): string | undefined {
  if (compareBallots(diskState.promised, known.promised) < 0) {
    return `it had promised ballot ${ballotText(known.promised)}, and now has ${ballotText(diskState.promised)}`;
  }
  return diskState.held < known.held
    ? `it had all slots up to ${known.held}, and now has them up to ${diskState.held}`
    : undefined;
}

function notePromise(known: PeerState, ballot: Ballot): void {
  if (compareBallots(ballot, known.promised) > 0) known.promised = ballot;
}

function noteHeld(known: PeerState, slot: Slot): void {
  if (slot > known.held) known.held = slot;
}
