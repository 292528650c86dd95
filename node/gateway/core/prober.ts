/** Sends the probes that measure the distances to the replicas, and times their echoes. */
import { BusyMeter } from '../../lib/gateway-protocol/busy-meter.ts';
import { type ChoicePace, PROBE_INTERVAL_MS } from './choice/limits.ts';
import type { Stopwatch } from './gateway-io.ts';
import type { Link } from './link.ts';
import type { Replicas } from './replicas.ts';

export class Prober {
  readonly #stopwatch: Stopwatch;
  readonly #pace: ChoicePace;
  readonly #busy = new BusyMeter();

  constructor(stopwatch: Stopwatch, pace: ChoicePace) {
    this.#stopwatch = stopwatch;
    this.#pace = pace;
  }

  /** Each shard gets one probe at most, because probes that leave together delay each other unequally. */
  tick(elapsedMs: number, shards: readonly { readonly replicas: Replicas }[]): void {
    this.#busy.read(this.#stopwatch.nowMs(), this.#stopwatch.idleMs());
    for (const { replicas } of shards) {
      const { isDeciding } = replicas;
      let next: Link | undefined;
      for (const link of replicas.links) {
        const { distance, lastStatus } = link;
        distance.sinceProbeMs += elapsedMs;
        if (lastStatus === undefined || distance.awaitsEcho) continue;
        const isDue = isDeciding || distance.isNew || distance.sinceProbeMs >= PROBE_INTERVAL_MS;
        if (isDue && distance.sinceProbeMs > (next?.distance.sinceProbeMs ?? -1)) next = link;
      }
      next?.socket.frames.probe();
      next?.distance.probed(this.#stopwatch.nowMs());
    }
  }

  /** The two processes may be busy in turns, so their shares add up. */
  echoed(link: Link, busyPercent: number): void {
    const idleChance = Math.max(0, 1 - busyPercent / 100 - this.#busy.share);
    link.distance.echoed(this.#stopwatch.nowMs(), idleChance, this.#pace.idleProbes);
  }
}
