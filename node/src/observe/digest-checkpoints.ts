/**
 * Exposes digests that a monitoring system can compare by scraping alone. Two replicas are never scraped at
 * the same slot, so each replica also keeps its digest at the last slot that is a multiple of an interval. If
 * two replicas report the same slot, their digests must be equal. There are several intervals: a quiet
 * cluster reaches a short one soon, and on a busy cluster a long one stays the same between scrapes.
 *
 * The newest content check is one more checkpoint, with `interval="contents"`, so the same alert rule
 * compares it.
 */
import { Gauge, type Registry } from 'prom-client';
import type { Digest } from '../kv/state/digest.ts';
import { DigestHistory } from '../kv/state/digest-history.ts';

/**
 * The intervals in slots, which are powers of two. With a scrape every 30 s, they cover rates of up to about
 * 1, 70 and 4,400 slots per second. The last is more than a cluster can choose.
 */
const CHECKPOINT_INTERVALS: readonly number[] = [64, 4_096, 262_144];

/** The shortest interval divides all others, so it is the only one that is checked for every slot. */
const SHORTEST = CHECKPOINT_INTERVALS[0] as number;

/** A gauge represents 53 bits exactly, so it holds the first 53 of the digest's 64 bits. */
const SECOND_BITS = 21;

interface Checkpoint {
  readonly slot: number;
  readonly digest: number;
}

/** The newest content check of the replica, with its digest in hexadecimal. */
type LatestCheck = () => { readonly slot: number; readonly digest: string } | undefined;

export class DigestCheckpoints extends DigestHistory {
  readonly #checkpoints = new Map<number, Checkpoint>();
  readonly #falsifies: boolean;
  readonly #latestCheck: LatestCheck;

  /**
   * With `falsify`, every reported digest is wrong, so that alerts can be tested. The state, its own digest
   * and the digests that peers compare remain correct.
   */
  constructor(falsify = false, latestCheck: LatestCheck = () => undefined) {
    super();
    this.#latestCheck = latestCheck;
    this.#falsifies = falsify;
  }

  override note(slot: number, digest: Digest): void {
    super.note(slot, digest);
    if (slot % SHORTEST === 0) this.#keep(slot, digest);
  }

  override told(value: string): string {
    if (!this.#falsifies) return value;
    return value.replaceAll(/./g, (digit) => (15 - Number.parseInt(digit, 16)).toString(16));
  }

  /** Registers gauges for the checkpoints passed since startup. They are read at each scrape. */
  register(registry: Registry): void {
    const gauge = (name: string, help: string, valueOf: (checkpoint: Checkpoint) => number): void => {
      const made: Gauge = new Gauge({
        name,
        help,
        labelNames: ['interval'],
        registers: [registry],
        collect: () => {
          made.reset();
          for (const [interval, checkpoint] of this.#all()) made.set({ interval }, valueOf(checkpoint));
        },
      });
    };
    gauge(
      'paxoskv_digest_checkpoint_slot',
      'Last applied slot whose number is a multiple of the value of the interval label; for interval="contents", the slot of the last content check',
      ({ slot }) => slot,
    );
    gauge(
      'paxoskv_digest_checkpoint',
      'First 53 bits of the digest at paxoskv_digest_checkpoint_slot; equal on all replicas that report the same slot',
      ({ digest }) => digest,
    );
  }

  *#all(): Generator<readonly [interval: number | string, Checkpoint]> {
    yield* this.#checkpoints;
    const check = this.#latestCheck();
    if (check === undefined) return;
    const word = (at: number): number => Number.parseInt(check.digest.slice(at, at + 8), 16);
    yield ['contents', { slot: check.slot, digest: gaugeValue(word(0), word(8)) }];
  }

  #keep(slot: number, { first, second }: Digest): void {
    const digest = this.#falsifies ? gaugeValue(~first, ~second) : gaugeValue(first, second);
    for (const interval of CHECKPOINT_INTERVALS) {
      if (slot % interval === 0) this.#checkpoints.set(interval, { slot, digest });
    }
  }
}

function gaugeValue(first: number, second: number): number {
  return (first >>> 0) * 2 ** SECOND_BITS + (second >>> (32 - SECOND_BITS));
}
