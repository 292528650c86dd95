/**
 * The state between two places of the simulated network: a link has two directions, and each direction has
 * one lane for ordinary frames and one for bulk frames. Only `network.ts` modifies this state.
 */
import type { Scheduled } from '../runtime/time.ts';

/** A pair of places. A generation is one connection; frames belong to the one on which they were sent. */
export interface Link {
  generation: number;
  connected: boolean;
  connecting: Scheduled;
}

export interface Frame {
  readonly path: Path;
  readonly lane: Lane;
  readonly generation: number;
  /** The sequence number within its lane, which is used to detect reordering. */
  readonly number: number;
  readonly bytes: Uint8Array;
}

export interface Lane {
  readonly bulk: boolean;
  /** The frames of the current generation that the receiver has not read yet. */
  inFlight: number;
  sentNumber: number;
  takenNumber: number;
  /** If order is preserved, no frame arrives before this time. */
  lastArrivalMs: number;
  /** For the bulk lane, the time at which the bandwidth is available again. */
  freeMs: number;
  held: Frame[];
  /** True while the held frames are about to be released, so that new arrivals queue behind them. */
  releasing: boolean;
}

export interface Path {
  readonly from: number;
  readonly to: number;
  readonly link: Link;
  cuts: number;
  clogs: number;
  readonly lanes: readonly [ordinary: Lane, bulk: Lane];
}

export function newLane(bulk: boolean): Lane {
  return {
    bulk,
    inFlight: 0,
    sentNumber: 0,
    takenNumber: 0,
    lastArrivalMs: 0,
    freeMs: 0,
    held: [],
    releasing: false,
  };
}

/** A new connection starts with empty queues. Returns the number of frames that are discarded. */
export function resetLane(lane: Lane): number {
  const lost = lane.held.length;
  lane.inFlight = 0;
  lane.lastArrivalMs = 0;
  lane.freeMs = 0;
  lane.held = [];
  return lost;
}
