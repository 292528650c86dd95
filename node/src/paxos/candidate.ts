/**
 * Runs phase 1, from the pre-vote to the quorum of promises. Votes are kept as a set of senders, so a
 * repeated reply counts once. Only replies to this exact ballot count.
 */
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots, type ReplicaId, type Slot } from './ballot.ts';
import type { CatchUp } from './catch-up.ts';
import type { ConfigurationHistory } from './configuration-history.ts';
import { type Entry, NOOP, type Value } from './entry.ts';
import type { Prepare, PromiseMessage } from './message.ts';
import { isUnanimous } from './quarantine.ts';
import type { StepBuilder } from './step.ts';
import type { Timing } from './timing.ts';

/** The pre-vote, which checks whether a quorum would promise `ballot`. Nothing is promised yet. */
export interface PreVoting {
  readonly kind: 'preVoting';
  readonly ballot: Ballot;
  /** True for an election of all voters. */
  readonly needsAll: boolean;
  readonly granted: Set<ReplicaId>;
}

/** Phase 1 itself, for all slots from `first` on. */
export interface Preparing {
  readonly kind: 'preparing';
  readonly ballot: Ballot;
  readonly first: Slot;
  /** See `Prepare.transferredFrom`. */
  readonly transferredFrom: Ballot;
  readonly promises: Map<ReplicaId, Promised>;
  readonly complete: Set<ReplicaId>;
  /** The peers that were sent a prepare. */
  readonly asked: Set<ReplicaId>;
  repeatAtMs: number;
}

export function beginPreparing(ballot: Ballot, first: Slot, transferredFrom: Ballot): Preparing {
  return {
    kind: 'preparing',
    ballot,
    first,
    transferredFrom,
    promises: new Map(),
    complete: new Set(),
    asked: new Set(),
    repeatAtMs: 0,
  };
}

/** The parts of one acceptor's promise that have arrived so far. */
interface Promised {
  readonly chosen: Slot;
  readonly parts: number;
  readonly received: Map<number, readonly Entry[]>;
}

/**
 * Returns the configurations whose quorums must promise: those that apply to a slot above `chosen`, and those
 * that will apply once the reported values are proposed again. An acceptor of such a configuration may have
 * accepted a value that no quorum of the older configurations reports, from a leader that knew the
 * configuration to be chosen (invariant ExtendedToRecovered).
 */
function configurationsAhead(
  preparing: Preparing,
  configurations: ConfigurationHistory,
  chosen: Slot,
): ConfigurationHistory {
  return configurations.withValues(chosen, recoveredValues(preparing, chosen));
}

export function addPromise(preparing: Preparing, from: ReplicaId, message: PromiseMessage): void {
  let promised = preparing.promises.get(from);
  if (promised === undefined || promised.chosen !== message.chosen || promised.parts !== message.parts) {
    if (preparing.complete.has(from)) return;
    promised = { chosen: message.chosen, parts: message.parts, received: new Map() };
    preparing.promises.set(from, promised);
  }
  promised.received.set(message.part, message.entries);
  if (promised.received.size === promised.parts) preparing.complete.add(from);
}

/** The highest chosen mark among complete promises, and the replica that reported it. */
export function highestChosen(preparing: Preparing): { readonly chosen: Slot; readonly holder: ReplicaId } {
  let chosen = 0;
  let holder = 0;
  for (const id of preparing.complete) {
    const mark = preparing.promises.get(id)?.chosen ?? 0;
    if (mark > chosen) {
      chosen = mark;
      holder = id;
    }
  }
  return { chosen, holder };
}

/**
 * Returns the values to propose again. Each slot above `chosen` gets the value of the highest ballot that any
 * complete promise reports, or a no-op if none reports one (invariants HighestBallotWins, HolesFilled).
 */
export function recoveredValues(preparing: Preparing, chosen: Slot): Value[] {
  const best = new Map<Slot, Entry>();
  let last = chosen;
  for (const id of preparing.complete) {
    for (const entries of preparing.promises.get(id)?.received.values() ?? []) {
      for (const entry of entries) {
        if (entry.slot <= chosen) continue;
        const known = best.get(entry.slot);
        if (known === undefined || compareBallots(entry.ballot, known.ballot) > 0)
          best.set(entry.slot, entry);
        if (entry.slot > last) last = entry.slot;
      }
    }
  }
  const values: Value[] = [];
  for (let slot = chosen + 1; slot <= last; slot += 1) values.push(best.get(slot)?.value ?? NOOP);
  return values;
}

/** Sends the messages of a candidate, and evaluates the replies. */
export class Campaign {
  readonly #self: ReplicaId;
  readonly #acceptor: Acceptor;
  readonly #catchUp: CatchUp;
  readonly #timing: Timing;
  readonly #linked: ReadonlySet<ReplicaId>;

  /**
   * `linked` is the caller's set of connected peers. An election of all voters includes them, because a peer
   * may have become a voter in slots that the known voters have forgotten.
   */
  constructor(
    self: ReplicaId,
    acceptor: Acceptor,
    catchUp: CatchUp,
    timing: Timing,
    linked: ReadonlySet<ReplicaId>,
  ) {
    this.#linked = linked;
    this.#self = self;
    this.#acceptor = acceptor;
    this.#catchUp = catchUp;
    this.#timing = timing;
  }

  /** Asks the other participants whether they would promise `ballot`. */
  preVote(ballot: Ballot, needsAll: boolean, out: StepBuilder): PreVoting {
    for (const id of this.#others(this.#acceptor.configurations, needsAll))
      out.send(id, { kind: 'preVote', ballot });
    return { kind: 'preVoting', ballot, needsAll, granted: new Set([this.#self]) };
  }

  isGranted({ needsAll, granted }: PreVoting): boolean {
    if (needsAll && !this.#hasAll(this.#acceptor.configurations, granted)) return false;
    return this.#acceptor.configurations.isQuorumFrom(this.#acceptor.chosen + 1, granted);
  }

  /** Begins phase 1 with this replica's own promise, which the caller has already made. */
  prepare(ballot: Ballot, transferredFrom: Ballot, nowMs: number, out: StepBuilder): Preparing {
    const preparing = beginPreparing(ballot, this.#acceptor.chosen + 1, transferredFrom);
    for (const part of this.#acceptor.promiseParts(preparing.first)) out.sendAfterSync(this.#self, part);
    this.repeat(preparing, nowMs, out);
    return preparing;
  }

  /** Resends the prepare to every participant that has not replied. */
  repeat(preparing: Preparing, nowMs: number, out: StepBuilder): void {
    preparing.repeatAtMs = nowMs + this.#timing.repeatMs;
    preparing.asked.clear();
    this.#sendPrepares(preparing, this.#configurationsAhead(preparing), out);
    const { chosen, holder } = highestChosen(preparing);
    if (chosen > this.#acceptor.chosen) this.#catchUp.fetch(holder, nowMs, this.#acceptor, out);
  }

  /**
   * Returns the values to propose again for the slots after the chosen mark. Returns undefined while this
   * replica lacks chosen slots, or while promises are missing, possibly from a configuration that a promise
   * has just revealed.
   */
  outcome(preparing: Preparing, nowMs: number, out: StepBuilder): readonly Value[] | undefined {
    const configurations = this.#configurationsAhead(preparing);
    if (!configurations.isQuorumFrom(this.#acceptor.chosen + 1, preparing.complete)) {
      this.#sendPrepares(preparing, configurations, out);
      return undefined;
    }
    if (isUnanimous(preparing) && !this.#hasAll(configurations, preparing.complete)) {
      this.#sendPrepares(preparing, configurations, out);
      return undefined;
    }
    const { chosen, holder } = highestChosen(preparing);
    if (chosen > this.#acceptor.chosen) {
      // A promise omits the slots up to its chosen mark. They must be fetched before anything is proposed, or
      // this leader could overwrite a chosen value.
      this.#catchUp.fetch(holder, nowMs, this.#acceptor, out);
      return undefined;
    }
    return recoveredValues(preparing, this.#acceptor.chosen);
  }

  /** Sends a prepare to every participant that has neither replied nor been asked. */
  #sendPrepares(preparing: Preparing, configurations: ConfigurationHistory, out: StepBuilder): void {
    const { ballot, first, transferredFrom, complete, asked } = preparing;
    const message: Prepare = { kind: 'prepare', ballot, first, transferredFrom };
    for (const id of this.#others(configurations, isUnanimous(preparing))) {
      if (complete.has(id) || asked.has(id)) continue;
      asked.add(id);
      out.sendAfterSync(id, message);
    }
  }

  #configurationsAhead(preparing: Preparing): ConfigurationHistory {
    return configurationsAhead(preparing, this.#acceptor.configurations, this.#acceptor.chosen);
  }

  #hasAll(configurations: ConfigurationHistory, answered: ReadonlySet<ReplicaId>): boolean {
    return answered.has(this.#self) && this.#others(configurations, true).every((id) => answered.has(id));
  }

  /** The participants of an election, apart from this replica. */
  #others(configurations: ConfigurationHistory, needsAll: boolean): ReplicaId[] {
    const voters = configurations.otherVotersFrom(this.#acceptor.chosen + 1, this.#self);
    return needsAll ? [...new Set([...voters, ...this.#linked])] : voters;
  }
}
