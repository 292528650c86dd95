/**
 * Checks that a quorum holds every slot that any replica has applied. The quorum is that of the configuration
 * of the last applied slot, because a replica that voted for that slot also holds all earlier ones.
 *
 * The check runs whenever a replica starts, because the others must hold whatever it lost in a power failure.
 * To avoid false alarms, replicas that are down count as holders, and a lost disk counts for the slots that
 * were chosen or voted for before the loss.
 */
import type { ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { type ChosenLog, valueOf } from './agreement-checker.ts';
import { isMajority } from './configurations.ts';
import { Violation } from '../violation.ts';

/** The parts of a machine that this checker needs. */
export interface Holder {
  /** The replica id on its disk, if known. */
  readonly id: ReplicaId | undefined;
  /** Undefined while it is down. */
  readonly replica:
    | {
        readonly core: {
          readonly chosen: Slot;
          readonly window: { get(slot: Slot): Entry | undefined };
        };
      }
    | undefined;
}

/** `lostAt` has, for each replica whose disk was lost, the last slot that it may have held. */
export function checkHeldByQuorum(
  machines: readonly Holder[],
  lostAt: ReadonlyMap<ReplicaId, Slot>,
  from: Slot,
  chosen: ChosenLog,
): void {
  const configuration = chosen.configurations.at(chosen.last);
  if (configuration === undefined) return;
  for (let slot = from; slot <= chosen.last; slot += 1) {
    const holders = new Set<ReplicaId>();
    for (const [id, lost] of lostAt) if (slot <= lost) holders.add(id);
    for (const machine of machines) {
      const { id } = machine;
      if (id !== undefined && !lostAt.has(id) && mayHold(machine, slot, chosen)) holders.add(id);
    }
    if (isMajority(configuration, holders)) continue;
    const voters = configuration.members.filter(({ voter }) => voter);
    const held = voters.filter(({ id }) => holders.has(id)).length;
    throw new Violation(
      `ChosenIsHeld: slot ${slot} is chosen, but only ${held} of ${voters.length} voters hold its value`,
    );
  }
}

function mayHold(machine: Holder, slot: Slot, chosen: ChosenLog): boolean {
  const core = machine.replica?.core;
  if (core === undefined || core.chosen >= slot) return true;
  const entry = core.window.get(slot);
  const value = chosen.value(slot);
  return entry !== undefined && value !== undefined && Buffer.compare(valueOf(entry), value) === 0;
}
