/**
 * The memory of one replica: what it has promised, accepted, and knows to be chosen.
 *
 * `acceptedThrough` is cumulative within the promised ballot: every slot up to it has been accepted here in
 * this ballot, or was known chosen before. A new ballot puts it back to the chosen mark, whatever
 * older acceptances the disk holds: those may have lost (invariant MarkPerBallot).
 */
import assert from 'node:assert/strict';
import { type Ballot, ballotText, compareBallots, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import type { ActiveConfiguration } from './configuration.ts';
import { type Entry, valueBytes } from './entry.ts';
import type { PromiseMessage } from './message.ts';
import { ConfigurationHistory } from './configuration-history.ts';
import type { StepBuilder } from './step.ts';
import { Window } from './window.ts';

/** Bytes of values in one part of a promise: a frame that leaves room for heartbeats between parts. */
const PROMISE_PART_BYTES = 1024 * 1024;

/** What the log on disk remembers. `entries` are those above `chosen`, ascending, one per slot. */
export interface Restored {
  readonly promised: Ballot;
  readonly chosen: Slot;
  readonly entries: readonly Entry[];
  readonly configurations: readonly ActiveConfiguration[];
}

export class Acceptor {
  readonly window: Window;
  readonly configurations: ConfigurationHistory;
  /** What the disk held at the start: the promise that was given, and every slot up to which it had an entry, in some ballot. */
  readonly diskAtStart: { readonly promised: Ballot; readonly held: Slot };
  #promised: Ballot;
  #chosen: Slot;
  #acceptedThrough: Slot;
  #durableThrough: Slot;
  /** The promised ballot is on disk: others may hear of it. */
  #isPromiseDurable: boolean;

  /** `retainedBytes`: see `Window`. */
  constructor(restored: Restored, retainedBytes?: number) {
    this.window = new Window(restored.chosen, retainedBytes);
    this.configurations = new ConfigurationHistory(restored.configurations);
    this.#promised = highestBallot(restored);
    this.#chosen = restored.chosen;
    for (const entry of restored.entries) this.window.put(entry);
    let accepted = restored.chosen;
    for (;;) {
      const next = this.window.get(accepted + 1);
      if (next === undefined || !sameBallot(next.ballot, this.#promised)) break;
      accepted += 1;
    }
    this.#acceptedThrough = accepted;
    this.#durableThrough = accepted;
    let held = restored.chosen;
    while (this.window.get(held + 1) !== undefined) held += 1;
    this.diskAtStart = { promised: restored.promised, held };
    this.#isPromiseDurable = sameBallot(this.#promised, restored.promised);
  }

  get promised(): Ballot {
    return this.#promised;
  }

  /** Every slot up to here is known chosen, and its value is held here. */
  get chosen(): Slot {
    return this.#chosen;
  }

  get isPromiseDurable(): boolean {
    return this.#isPromiseDurable;
  }

  get acceptedThrough(): Slot {
    return this.#acceptedThrough;
  }

  /**
   * As `acceptedThrough`, but counts an entry of this ballot only when it is on disk: what may be reported to
   * others.
   */
  get durableThrough(): Slot {
    return this.#durableThrough;
  }

  /**
   * True if this replica may promise something to `candidate`: not while it is unjoined, and not if the
   * candidate is known to be removed. An unknown candidate may lead: a replica that is behind does not
   * know yet which members were promoted.
   */
  mayPromiseTo(candidate: ReplicaId): boolean {
    return this.configurations.known && !this.isRemovalComplete(candidate);
  }

  /**
   * Every slot up to here is known to be chosen by a quorum of the present voters, whichever of them restart.
   * No replica accepts a slot before the one alpha below it is chosen, so the content of a disk proves it (see
   * `provenChosen`). Configurations that applied only up to here are no longer needed (invariant
   * QuorumTakesOver).
   */
  get settled(): Slot {
    return Math.max(0, this.#chosen - this.configurations.alpha);
  }

  /** The removal of `replica` is complete: the cluster does not need it any more. */
  isRemovalComplete(replica: ReplicaId): boolean {
    return this.configurations.removedAt(this.settled + 1).includes(replica);
  }

  /** Raises the promise. The caller answers only after the write is durable. */
  promise(ballot: Ballot, out: StepBuilder): void {
    assert(compareBallots(ballot, this.#promised) > 0, 'PromiseGrows: a promise is never lowered');
    this.#promised = ballot;
    this.#isPromiseDurable = false;
    this.#acceptedThrough = this.#chosen;
    this.#durableThrough = this.#chosen;
    out.writes.push({ kind: 'promise', ballot });
  }

  /**
   * At a start: writes the promise that an entry implies, because the entry no longer counts once its slot is
   * known to be chosen. False when there is nothing to write.
   */
  confirmPromise(out: StepBuilder): boolean {
    if (this.#isPromiseDurable) return false;
    out.writes.push({ kind: 'promise', ballot: this.#promised });
    return true;
  }

  /** Accepts in the promised ballot and in slot order; anything else changes nothing. */
  accept(entry: Entry, out: StepBuilder): 'accepted' | 'known' | 'gap' {
    if (!sameBallot(entry.ballot, this.#promised)) {
      assert.fail(
        `AcceptAsPromised: ${ballotText(entry.ballot)} while ${ballotText(this.#promised)} is promised`,
      );
    }
    if (entry.slot <= this.#acceptedThrough) return 'known';
    if (entry.slot !== this.#acceptedThrough + 1) return 'gap';
    const before = this.window.get(entry.slot);
    assert(
      before === undefined || compareBallots(before.ballot, entry.ballot) <= 0,
      'AcceptedGrows: a slot is never accepted again in a lower ballot',
    );
    this.window.put(entry);
    this.#acceptedThrough = entry.slot;
    out.writes.push({ kind: 'entry', entry });
    return 'accepted';
  }

  /** The promise of `ballot`, and everything accepted in it up to `slot`, is on disk. */
  noteDurable(ballot: Ballot, slot: Slot): void {
    if (!sameBallot(ballot, this.#promised)) return;
    this.#isPromiseDurable = true;
    if (slot > this.#durableThrough) this.#durableThrough = slot;
  }

  /**
   * The leader of the promised ballot says that slots up to `through` are chosen. That is known here
   * only as far as this replica's own mark in the same ballot (invariant ChosenWithinMark).
   */
  learnChosenMark(through: Slot, out: StepBuilder): void {
    this.#advanceChosen(Math.min(through, this.#acceptedThrough), out);
  }

  /** Catch-up: a peer says that this entry, in this very form, is chosen. Skips what is not next. */
  learnChosenEntry(entry: Entry, out: StepBuilder): void {
    if (entry.slot !== this.#chosen + 1) return;
    this.window.put(entry);
    out.writes.push({ kind: 'entry', entry });
    if (this.#acceptedThrough < entry.slot) this.#acceptedThrough = entry.slot;
    this.#advanceChosen(entry.slot, out);
  }

  /**
   * A snapshot on disk holds everything up to `slot`, which is above the chosen mark. The promise and the votes
   * above the snapshot stay (invariant InstallKeepsVotes): a snapshot says what is chosen, not what this
   * replica has promised.
   */
  install(slot: Slot, configurations: readonly ActiveConfiguration[], out: StepBuilder): void {
    assert(slot > this.#chosen, 'InstallGoesForward: a snapshot is installed only above the chosen mark');
    this.window.skipTo(slot);
    this.configurations.replace(configurations);
    this.#chosen = slot;
    if (this.#acceptedThrough < slot) this.#acceptedThrough = slot;
    if (this.#durableThrough < slot) this.#durableThrough = slot;
    out.writes.push({ kind: 'chosen', slot });
  }

  /** The answer to a prepare: everything accepted above the chosen mark, from `first` on, in parts. */
  promiseParts(first: Slot): PromiseMessage[] {
    const groups: Entry[][] = [[]];
    let bytes = 0;
    for (const entry of this.window.from(Math.max(first, this.#chosen + 1))) {
      if (bytes > 0 && bytes + valueBytes(entry.value) > PROMISE_PART_BYTES) {
        groups.push([]);
        bytes = 0;
      }
      groups.at(-1)?.push(entry);
      bytes += valueBytes(entry.value);
    }
    return groups.map((entries, part) => ({
      kind: 'promise',
      ballot: this.#promised,
      chosen: this.#chosen,
      part,
      parts: groups.length,
      entries,
    }));
  }

  #advanceChosen(through: Slot, out: StepBuilder): void {
    if (through <= this.#chosen) return;
    for (let slot = this.#chosen + 1; slot <= through; slot += 1) {
      const entry = this.window.get(slot);
      assert(entry !== undefined, 'ChosenIsHeld: a slot is known chosen only where its value is held');
      if (entry.value.kind === 'configuration') this.configurations.learn(slot, entry.value.configuration);
    }
    this.#chosen = through;
    if (this.#durableThrough < through) this.#durableThrough = Math.min(through, this.#acceptedThrough);
    out.writes.push({ kind: 'chosen', slot: through });
  }
}

/**
 * The last slot that a disk proves to be chosen, beyond the chosen mark that it stores. A leader proposes a
 * slot only when it knows the one alpha below to be chosen, and streams in slot order. So a replica that holds
 * a slot holds the chosen values up to alpha below it. `entries` are those above `chosen`, ascending.
 */
export function provenChosen(chosen: Slot, entries: readonly Entry[], alpha: number): Slot {
  let held = chosen;
  for (const { slot } of entries) {
    if (slot !== held + 1) break;
    held = slot;
  }
  return alpha === 0 ? chosen : Math.max(chosen, held - alpha);
}

/**
 * Catch-up stores entries in the ballots in which their senders held them, and a crash may lose the mark that
 * says that they are chosen. Then the disk holds an entry above the promise, which counts as a promise.
 */
function highestBallot(restored: Restored): Ballot {
  let highest = restored.promised;
  for (const { ballot } of restored.entries) if (compareBallots(ballot, highest) > 0) highest = ballot;
  return highest;
}
