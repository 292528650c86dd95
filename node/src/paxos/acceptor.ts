/**
 * The acceptor state of one replica: what it has promised, what it has accepted, and what it knows to be
 * chosen.
 *
 * `acceptedThrough` is cumulative within the promised ballot: every slot up to it has been accepted here in
 * this ballot, or was already known to be chosen. A new ballot resets it to the chosen mark, even if the disk
 * holds older acceptances, because those values may not have been chosen (invariant MarkPerBallot).
 */
import assert from 'node:assert/strict';
import { type Ballot, ballotText, compareBallots, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import type { ActiveConfiguration } from './configuration.ts';
import { type Entry, valueBytes } from './entry.ts';
import type { PromiseMessage } from './message.ts';
import { ConfigurationHistory } from './configuration-history.ts';
import type { StepBuilder } from './step.ts';
import { Window } from './window.ts';

/** The value bytes in one part of a promise. Parts of this size leave room for heartbeats between them. */
const PROMISE_PART_BYTES = 1024 * 1024;

/** The state recovered from the log. `entries` are those above `chosen`, in ascending order, one per slot. */
export interface Restored {
  readonly promised: Ballot;
  readonly chosen: Slot;
  readonly entries: readonly Entry[];
  readonly configurations: readonly ActiveConfiguration[];
}

export class Acceptor {
  readonly window: Window;
  readonly configurations: ConfigurationHistory;
  /**
   * What the disk held at startup: the promised ballot, and the slot up to which it had an entry for every
   * slot, in any ballot.
   */
  readonly diskAtStart: { readonly promised: Ballot; readonly held: Slot };
  #promised: Ballot;
  #chosen: Slot;
  #acceptedThrough: Slot;
  #durableThrough: Slot;
  /** True once the promised ballot is on disk, so that it may be reported to other replicas. */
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

  /** Every slot up to this one is known to be chosen, and this replica holds its value. */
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
   * Like `acceptedThrough`, but counts a slot only once it is on this replica's disk, even if it is chosen.
   */
  get durableThrough(): Slot {
    return this.#durableThrough;
  }

  /**
   * The highest mark that may be reported without waiting for the disk. A slot that the leader already knows
   * to be chosen needs no further vote, so it counts even if it is only in memory. Any other slot might
   * complete a quorum, and so must be on disk, even if catch-up has delivered it (invariant ChosenIsFinal).
   */
  votedThrough(leaderChosen: Slot): Slot {
    return Math.max(this.#durableThrough, Math.min(this.#chosen, leaderChosen));
  }

  /**
   * Whether this replica may make a promise to `candidate`. It may not while it is unjoined, or once the
   * removal of the candidate has taken effect. A quorum knows this before the removal is complete, so a copy
   * need not recover its promises to that candidate (invariant RemovedIsNotElected). An unknown candidate may
   * lead, because a lagging replica does not know yet which members have been promoted.
   */
  mayPromiseTo(candidate: ReplicaId): boolean {
    return this.configurations.known && !this.configurations.removedAt(this.#chosen + 1).includes(candidate);
  }

  /**
   * A quorum of the current voters knows that every slot up to this one is chosen, even if any of them
   * restart. No replica accepts a slot before the slot alpha below it is chosen, so the contents of a disk
   * prove this (see `provenChosen`). Configurations that applied only up to this slot are no longer needed
   * (invariant QuorumTakesOver).
   */
  get settled(): Slot {
    return Math.max(0, this.#chosen - this.configurations.alpha);
  }

  /** Whether the removal of `replica` is complete, so that the cluster no longer needs it. */
  isRemovalComplete(replica: ReplicaId): boolean {
    return this.configurations.removedAt(this.settled + 1).includes(replica);
  }

  /** Raises the promise. The caller must reply only after the write is durable. */
  promise(ballot: Ballot, out: StepBuilder): void {
    assert(compareBallots(ballot, this.#promised) > 0, 'PromiseGrows: a promise is never lowered');
    this.#promised = ballot;
    this.#isPromiseDurable = false;
    this.#acceptedThrough = this.#chosen;
    this.#durableThrough = Math.min(this.#durableThrough, this.#chosen);
    out.writes.push({ kind: 'promise', ballot });
  }

  /**
   * Called at startup to write the promise that an entry implies, because the entry no longer counts once its
   * slot is known to be chosen. Returns false if there is nothing to write.
   */
  confirmPromise(out: StepBuilder): boolean {
    if (this.#isPromiseDurable) return false;
    out.writes.push({ kind: 'promise', ballot: this.#promised });
    return true;
  }

  /** Accepts an entry of the promised ballot. An entry that is not for the next slot changes nothing. */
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

  /** Records that the promise of `ballot`, and everything accepted in it up to `slot`, is on disk. */
  noteDurable(ballot: Ballot, slot: Slot): void {
    if (!sameBallot(ballot, this.#promised)) return;
    this.#isPromiseDurable = true;
    if (slot > this.#durableThrough) this.#durableThrough = slot;
  }

  /**
   * Called when the leader of the promised ballot reports that slots up to `through` are chosen. This replica
   * knows the chosen values only up to its own mark in the same ballot (invariant ChosenWithinMark).
   */
  learnChosenMark(through: Slot, out: StepBuilder): void {
    this.#advanceChosen(Math.min(through, this.#acceptedThrough), out);
  }

  /**
   * Stores an entry that a peer has sent as chosen during catch-up. Ignores it unless it is for the next
   * slot.
   */
  learnChosenEntry(entry: Entry, out: StepBuilder): void {
    if (entry.slot !== this.#chosen + 1) return;
    this.window.put(entry);
    out.writes.push({ kind: 'entry', entry });
    if (this.#acceptedThrough < entry.slot) this.#acceptedThrough = entry.slot;
    this.#advanceChosen(entry.slot, out);
  }

  /**
   * Installs a durable snapshot through `slot`, which is above the chosen mark. The promise and the votes
   * above the snapshot are kept (invariant InstallKeepsVotes), because a snapshot records what is chosen, not
   * what this replica has promised.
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

  /** Builds the reply to a prepare, in parts: everything accepted above the chosen mark, from `first` on. */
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
    out.writes.push({ kind: 'chosen', slot: through });
  }
}

/**
 * Returns the last slot that the entries on disk prove to be chosen, which may be beyond the stored chosen
 * mark. A leader proposes slot s only when it knows that slot s − alpha is chosen, and it streams in slot
 * order. So a replica that holds slot s holds the chosen values up to s − alpha. `entries` are those above
 * `chosen`, in ascending order.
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
 * Returns the highest ballot on disk. Catch-up stores entries with the ballots in which their senders held
 * them, and a crash may lose the mark that says that they are chosen. The disk then holds an entry above the
 * promise, and that entry counts as a promise.
 */
function highestBallot(restored: Restored): Ballot {
  let highest = restored.promised;
  for (const { ballot } of restored.entries) if (compareBallots(ballot, highest) > 0) highest = ballot;
  return highest;
}
