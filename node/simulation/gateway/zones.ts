/** Places replicas and gateways in three zones, so that gateways use followers, and checks their choice. */
import { CHOICE_PACE, type ChoicePace } from '../../gateway/core/choice/limits.ts';
import type { GatewayEvent } from '../../gateway/core/gateway-io.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import { Violation } from '../violation.ts';

const ZONE_COUNT = 3;
const ZONES_SHARE = 0.4;
/** It exceeds the least delay of any simulated network. */
const DISTANCE_MS = 5;
/** The faults of a run leave too little calm for the real pace to choose a follower more than once. */
const HASTY_PACE: ChoicePace = { idleProbes: 1, confirmMs: 50, dwellMs: 400 };

export interface Zones {
  /** The one-way delay between two zones. */
  readonly distanceMs: number;
  readonly isHasty: boolean;
}

export function drawZones(random: Random): Zones | undefined {
  return random.chance(ZONES_SHARE) ? { distanceMs: DISTANCE_MS, isHasty: random.chance(0.5) } : undefined;
}

export function drawZone(random: Random): number {
  return random.integer(0, ZONE_COUNT - 1);
}

export function zoneOf({ place }: Machine): number {
  return place % ZONE_COUNT;
}

export function paceOf(zones: Zones | undefined): ChoicePace {
  return zones?.isHasty === true ? HASTY_PACE : CHOICE_PACE;
}

/** Checks that a gateway moves to a follower only when its last change of mind is a dwell time ago. */
export class FlapChecker {
  readonly #name: string;
  readonly #dwellMs: number;
  readonly #changedAtMs = new Map<number, number>();

  constructor(name: string, { dwellMs }: ChoicePace) {
    this.#name = name;
    this.#dwellMs = dwellMs;
  }

  observe(event: GatewayEvent, nowMs: number): void {
    if (event.kind !== 'nearest' && event.kind !== 'left') return;
    const calmMs = Math.round(nowMs - (this.#changedAtMs.get(event.shard) ?? Number.NEGATIVE_INFINITY));
    this.#changedAtMs.set(event.shard, nowMs);
    if (event.kind === 'nearest' && !event.hasLed && calmMs < this.#dwellMs)
      throw new Violation(
        `ChoiceIsCalm: ${this.#name} moves to ${event.address} only ${calmMs} ms after its last change`,
      );
  }
}
