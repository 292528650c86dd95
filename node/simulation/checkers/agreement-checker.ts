/**
 * Checks that each slot has only one value. Every slot that any replica applies, before or after a restart,
 * is compared with what was applied at that slot earlier.
 */
import type { Entry } from '../../src/paxos/entry.ts';
import { type Ballot, BALLOT_NONE, type Slot } from '../../src/paxos/ballot.ts';
import type { Configuration } from '../../src/paxos/configuration.ts';
import { Configurations } from './configurations.ts';
import { Violation } from '../violation.ts';

export class ChosenLog {
  readonly #values: Uint8Array[] = [];
  readonly #batches = new Set<Slot>();
  readonly #digests = new Map<Slot, string>();
  readonly #contents = new Map<Slot, string>();
  readonly #ballots = new Map<Configuration, Ballot>();
  readonly configurations = new Configurations();

  get last(): Slot {
    return this.#values.length;
  }

  /** The value of a slot, as `valueOf` gives it. */
  value(slot: Slot): Uint8Array | undefined {
    return this.#values[slot - 1];
  }

  /** Like `value`, but undefined unless the slot holds a batch of commands. */
  batch(slot: Slot): Uint8Array | undefined {
    return this.#batches.has(slot) ? this.value(slot) : undefined;
  }

  /** The digest of the state after this slot. Undefined if no replica was observed at exactly this slot. */
  digest(slot: Slot): string | undefined {
    return this.#digests.get(slot);
  }

  /** The ballot in which one of `configurations` was first seen to be chosen. */
  ballotOf(configuration: Configuration): Ballot {
    return this.#ballots.get(configuration) ?? BALLOT_NONE;
  }

  /** True when no replica had applied the slot before. */
  note(place: number, entry: Entry): boolean {
    const bytes = valueOf(entry);
    const known = this.#values[entry.slot - 1];
    if (known === undefined) {
      if (entry.slot !== this.#values.length + 1) {
        throw new Violation(
          `Agreement: replica ${place} applied slot ${entry.slot} before slot ${this.last + 1}`,
        );
      }
      // Store a copy, so that later changes to the buffer do not affect it.
      this.#values.push(new Uint8Array(bytes));
      if (entry.value.kind === 'commands') this.#batches.add(entry.slot);
      else if (entry.value.kind === 'configuration') {
        this.configurations.note(entry.slot, entry.value.configuration);
        this.#ballots.set(entry.value.configuration, entry.ballot);
      }
      return true;
    }
    if (Buffer.compare(known, bytes) !== 0) {
      throw new Violation(`Agreement: replica ${place} applied a different value at slot ${entry.slot}`);
    }
    return false;
  }

  /** Replicas that have applied a slot have the same state. */
  noteDigest(place: number, slot: Slot, digest: string): void {
    const known = this.#digests.get(slot);
    if (known === undefined) this.#digests.set(slot, digest);
    else if (known !== digest) {
      throw new Violation(
        `SameState: replica ${place} has digest ${digest} at slot ${slot}, but another replica has ${known}`,
      );
    }
  }

  /** Replicas that have applied a slot store the same data, whether or not a command has read it. */
  noteContents(place: number, slot: Slot, digest: string): void {
    const known = this.#contents.get(slot);
    if (known === undefined) this.#contents.set(slot, digest);
    else if (known !== digest) {
      throw new Violation(
        `SameContents: replica ${place} has content digest ${digest} at slot ${slot}, but another replica has ${known}`,
      );
    }
  }
}

/**
 * A value in the form that the checkers compare: the bytes of a batch, the JSON of a configuration, or the
 * kind of a no-op.
 */
export function valueOf({ value }: Entry): Uint8Array {
  if (value.kind === 'commands') return value.bytes;
  return Buffer.from(value.kind === 'noop' ? value.kind : JSON.stringify(value.configuration));
}
