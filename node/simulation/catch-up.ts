/**
 * Checks that the entries that a log would serve to a peer are the chosen ones. At the end of a run, it reads
 * the log of every member in the same way as `CatchUpServer`, because peers rarely ask for exactly the slots
 * that are wrong.
 */
import type { Slot } from '../src/paxos/ballot.ts';
import { NotHeld } from '../src/storage/failures.ts';
import { type ChosenLog, valueOf } from './checkers/agreement-checker.ts';
import type { Machine } from './machine/machine.ts';
import { Violation } from './violation.ts';

const CHUNK_BYTES = 64 * 1024;

export class CatchUpChecker {
  readonly #chosen: ChosenLog;
  #reading = 0;

  constructor(machines: readonly Machine[], chosen: ChosenLog) {
    this.#chosen = chosen;
    for (const machine of machines) {
      const { log, replica } = machine;
      if (log === undefined || replica === undefined)
        throw new Error(`replica ${machine.place} is not running`);
      const { chosen: known, durableThrough } = replica.core;
      this.#read(machine, log.firstSlot, Math.min(known, durableThrough));
    }
  }

  /** Undefined once all logs have been read and are correct. */
  get fault(): string | undefined {
    return this.#reading === 0 ? undefined : `Liveness: ${this.#reading} logs have not been read completely`;
  }

  #read(machine: Machine, from: Slot, through: Slot): void {
    if (from > through) return;
    this.#reading += 1;
    machine.log?.read(from, through, CHUNK_BYTES, (error, entries) => {
      this.#reading -= 1;
      // A snapshot, possibly taken just now, has replaced this part of the log.
      if (error instanceof NotHeld) return;
      if (error !== undefined) throw error;
      for (const entry of entries) {
        const value = this.#chosen.value(entry.slot);
        if (value === undefined || Buffer.compare(value, valueOf(entry)) !== 0) {
          throw new Violation(
            `ServedIsChosen: replica ${machine.place} serves a value that was not chosen at slot ${entry.slot}`,
          );
        }
      }
      this.#read(machine, (entries.at(-1)?.slot ?? through) + 1, through);
    });
  }
}
