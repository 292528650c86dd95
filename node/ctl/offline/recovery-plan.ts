/**
 * Plans what can be saved when a quorum is permanently lost. This is phase 1 without a quorum. Everything up
 * to the highest chosen mark of any survivor is certain. Above it, the value with the highest ballot that a
 * survivor has accepted is only a best guess, because a lost replica may have had a higher one. A slot that
 * no survivor holds becomes a no-op.
 */
import {
  type Ballot,
  BALLOT_NONE,
  compareBallots,
  type ReplicaId,
  type Slot,
} from '../../src/paxos/ballot.ts';
import { type Configuration, isQuorum } from '../../src/paxos/configuration.ts';
import { type Entry, NOOP } from '../../src/paxos/entry.ts';

/** What the plan needs to know about a surviving replica. */
export interface Survivor {
  readonly name: string;
  readonly replica: ReplicaId;
  /** Every slot up to this one is known to be chosen. */
  readonly chosen: Slot;
  /** The last entry written for each slot above `chosen`, in slot order. */
  readonly accepted: readonly Entry[];
  /** Descriptions of the unreadable parts of its directory. Normally empty. */
  readonly damage: readonly string[];
}

export interface RecoveryPlan<Source extends Survivor> {
  /** The survivor with the highest chosen mark. The recovery starts from its state. */
  readonly base: Source;
  /** Slots up to here are certain. */
  readonly certain: Slot;
  /** Slots up to here are kept. */
  readonly through: Slot;
  /** One entry for each slot above `certain`, in order. */
  readonly entries: readonly Entry[];
  /** Slots that no survivor has. */
  readonly holes: readonly Slot[];
}

/** `survivors` lists every remaining replica exactly once. */
export function planRecovery<Source extends Survivor>(
  survivors: readonly [Source, ...Source[]],
): RecoveryPlan<Source> {
  const base = survivors.reduce((best, each) => (each.chosen > best.chosen ? each : best));
  const certain = base.chosen;
  const best = new Map<Slot, Entry>();
  for (const { accepted } of survivors) {
    for (const entry of accepted) {
      if (entry.slot <= certain) continue;
      const other = best.get(entry.slot);
      if (other === undefined || compareBallots(entry.ballot, other.ballot) > 0) best.set(entry.slot, entry);
    }
  }
  const through = Math.max(certain, ...best.keys());
  const entries: Entry[] = [];
  const holes: Slot[] = [];
  for (let slot = certain + 1; slot <= through; slot += 1) {
    const entry = best.get(slot);
    if (entry === undefined) holes.push(slot);
    entries.push(entry ?? { slot, ballot: BALLOT_NONE, value: NOOP });
  }
  return { base, certain, through, entries, holes };
}

const NEW_CLUSTER =
  'The result is a new cluster with one replica and a new id. The old replicas cannot join it: do not start them again.';

/**
 * Returns the paragraphs that the user must read before confirming. `omissions` describes the commands that
 * the recovery drops.
 */
export function consequencesOf(
  plan: RecoveryPlan<Survivor>,
  survivors: readonly Survivor[],
  configuration: Configuration,
  idText: (id: ReplicaId) => string,
  omissions: readonly string[] = [],
): string[] {
  const { base, certain, through, holes } = plan;
  const here = new Set(survivors.map(({ replica }) => replica));
  // A damaged directory does not count for the quorum, since it may have lost slots.
  const undamaged = new Set(
    survivors.filter(({ damage }) => damage.length === 0).map(({ replica }) => replica),
  );
  const voters = configuration.members.filter(({ voter }) => voter);
  const missing = configuration.members.filter(({ id }) => !here.has(id));
  const present = voters.filter(({ id }) => here.has(id));
  const list = (members: readonly { readonly id: ReplicaId }[]) =>
    members.map(({ id }) => idText(id)).join(', ');
  const texts = [
    `The cluster had ${voters.length} voters. You named the directories of ${present.length} of them (${list(present) || 'none'}).` +
      (missing.length === 0
        ? ''
        : ` Missing: ${list(missing)}. If you can still read one of their directories, name it, too.`),
    `Certainly kept: ${slotsText(1, certain)}, which ${base.name} knows to be chosen${omissions.length === 0 ? '' : ', except for what is dropped below'}.`,
  ];
  for (const { name, damage, chosen, accepted } of survivors) {
    if (damage.length === 0) continue;
    const last = accepted.at(-1)?.slot ?? chosen;
    texts.push(
      `${name} is damaged (${damage.join('; ')}). Its intact part is used, up to slot ${last}; later slots are not. ` +
        'Keep this directory: it may contain the last copy of some data.',
    );
  }
  const hasQuorum = isQuorum(configuration, undamaged);
  if (hasQuorum && omissions.length > 0) return [...texts, ...omissions, NEW_CLUSTER];
  if (hasQuorum) {
    texts.push(
      'These directories are a quorum: no acknowledged write is lost, and no recovery is needed. Start these replicas instead, ' +
        'unless they are copies from which you want to make an independent cluster.',
    );
    return texts;
  }
  if (through > certain) {
    texts.push(
      `Probably kept: ${slotsText(certain + 1, through)}, with the latest values that the survivors accepted. This may include writes whose ` +
        'clients received no reply. If a lost replica had a newer value for one of these slots, that value is lost, even if it was acknowledged.',
    );
  }
  if (holes.length > 0) texts.push(`Slots that no survivor has become no-ops: ${holes.join(', ')}.`);
  texts.push(
    `Lost: all acknowledged writes in slots after ${through}. Their number is unknown.`,
    ...omissions,
    NEW_CLUSTER,
  );
  return texts;
}

function slotsText(first: Slot, last: Slot): string {
  return first === last ? `slot ${first}` : `slots ${first} to ${last}`;
}

/** The ballots of the new replica begin above this round. */
export function highestRound(ballots: readonly Ballot[]): number {
  return Math.max(0, ...ballots.map(({ round }) => round));
}
