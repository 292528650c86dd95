/** The behavior of a run's links, which is drawn once from its seed, and their statistics. */
import type { Random } from '../random.ts';

export interface NetworkOptions {
  /** The one-way delay is this minimum plus an exponentially distributed delay with the following mean. */
  readonly delayMinMs: number;
  readonly delayMeanMs: number;
  /**
   * The fraction of frames that are lost while the link stays up. Real connections never do this, but
   * consensus must tolerate it.
   */
  readonly lossProbability: number;
  /** The fraction of frames that arrive twice. The duplicate has its own delay. */
  readonly duplicateProbability: number;
  /** If frames are reordered, the mean additional delay of a duplicate. */
  readonly duplicateLateMeanMs: number;
  /** Whether frames can overtake each other. If false, each direction keeps its order, like a WebSocket. */
  readonly reorders: boolean;
  /**
   * Whether a cut path drops frames. If false, it holds them until it is restored or the link breaks, like
   * TCP.
   */
  readonly cutLoses: boolean;
  /**
   * The number of frames in flight on a path at which `send` refuses more. It imitates the queue limit of a
   * real link.
   */
  readonly capacityFrames: number;
  /** The bandwidth that bulk frames share. */
  readonly bulkBytesPerMs: number;
  /** Mean time until a broken link between two reachable replicas is up again. */
  readonly reconnectMeanMs: number;
}

/** Half of the runs behave like real connections. The other half also lose, duplicate or reorder frames. */
export function drawNetworkOptions(random: Random): NetworkOptions {
  const connection = random.chance(0.5);
  return {
    delayMinMs: random.between(0, 3),
    delayMeanMs: random.pick([0.5, 2, 10, 30]),
    lossProbability: connection ? 0 : random.pick([0, 0.01, 0.1, 0.3]),
    duplicateProbability: connection ? 0 : random.pick([0, 0.01, 0.05, 0.2]),
    duplicateLateMeanMs: random.pick([0, 300, 3_000]),
    reorders: connection ? false : random.chance(0.75),
    cutLoses: connection ? random.chance(0.25) : true,
    capacityFrames: random.pick([32, 256, 1024, 4096]),
    bulkBytesPerMs: random.pick([1_000, 10_000, 100_000]),
    reconnectMeanMs: random.pick([5, 50, 300]),
  };
}

/** Frame counts by outcome. A duplicate that arrives also counts as delivered. */
export interface NetworkCounts {
  sent: number;
  delivered: number;
  refused: number;
  lost: number;
  duplicated: number;
  /** Frames that arrived after a frame that was sent later. */
  overtaken: number;
  /** Held up by a clog or a cut, once per frame and clog. */
  held: number;
  linksUp: number;
  linksDown: number;
}

export function noCounts(): NetworkCounts {
  return {
    sent: 0,
    delivered: 0,
    refused: 0,
    lost: 0,
    duplicated: 0,
    overtaken: 0,
    held: 0,
    linksUp: 0,
    linksDown: 0,
  };
}
