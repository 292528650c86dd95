/** A `GatewayBench` whose replicas answer probes from chosen distances, and apply a slot in every tick. */
import type { ReplicaCondition } from '../../../lib/gateway-protocol/frames.ts';
import type { GatewayEvent, GatewayOptions } from '../gateway-io.ts';
import { TICK_MS } from '../limits.ts';
import { GatewayBench, type PlayedReplica } from './gateway-bench.ts';

export interface Place {
  /** The round-trip time from the gateway. */
  roundTripMs: number;
  busyPercent: number;
  lagMs: number;
  condition: Partial<ReplicaCondition>;
}

function placeAt(roundTripMs: number): Place {
  return { roundTripMs, busyPercent: 0, lagMs: 0, condition: {} };
}

export class ZonedBench {
  readonly bench: GatewayBench;
  readonly places: readonly [Place, Place, Place];
  readonly events: GatewayEvent[] = [];
  /** The round-trip time between two replicas, by their ids. */
  betweenMs: (one: number, other: number) => number = () => 2;
  isGatewayBusy = false;
  #nowMs = 0;
  #idleMs = 0;

  /** The first replica leads. */
  constructor(roundTripsMs: readonly [number, number, number], options: Partial<GatewayOptions> = {}) {
    this.places = [placeAt(roundTripsMs[0]), placeAt(roundTripsMs[1]), placeAt(roundTripsMs[2])];
    this.bench = new GatewayBench({
      stopwatch: { nowMs: () => this.#nowMs, idleMs: () => this.#idleMs },
      observe: (event) => void this.events.push(event),
      ...options,
    });
    this.#answer();
  }

  /** The id of the preferred replica. */
  get preferred(): number | undefined {
    return this.bench.gateway.shards.first.replicas.preferred?.lastStatus?.id;
  }

  get moves(): string[] {
    return this.events.flatMap((event) => (event.kind === 'moved' ? event.reason : []));
  }

  /** Returns the id of the replica that is preferred afterwards. */
  pass(timeMs: number): number | undefined {
    for (let passedMs = 0; passedMs < timeMs; passedMs += TICK_MS) {
      this.#nowMs += TICK_MS;
      if (!this.isGatewayBusy) this.#idleMs += TICK_MS;
      this.bench.pass(TICK_MS);
      this.#answer();
    }
    return this.preferred;
  }

  #answer(): void {
    for (const [index, place] of this.places.entries()) {
      const { link, isSilent } = this.bench.replicas[index] as PlayedReplica;
      if (isSilent) continue;
      const sentAtMs = this.#nowMs;
      this.#nowMs += place.roundTripMs;
      if (link.distance.awaitsEcho) link.echo(place.busyPercent);
      this.#nowMs = sentAtMs;
      link.condition({
        isFit: true,
        isQuorumWithLeader: true,
        usesLease: false,
        applied: Math.max(0, sentAtMs - place.lagMs) / TICK_MS,
        voters: [1, 2, 3]
          .filter((id) => id !== index + 1)
          .map((id) => ({ id, roundTripMicroseconds: 1_000 * this.betweenMs(index + 1, id) })),
        ...place.condition,
      });
    }
  }
}
