/**
 * Assigns client ids that are unique in the cluster, without asking another replica.
 *
 * The low 6 bits of an id are the position of the replica among the members, so two members never assign the
 * same id. The rest is a number that increases with each client and keeps up with the wall clock. This
 * separates the ids from those that were assigned before a restart, or by the previous holder of the
 * position. It also keeps up with the log time, which remembers if the clocks were once ahead.
 * An id has 48 bits, which JavaScript represents exactly and the message `invalidate` carries.
 */
import type { ReplicaId } from '../../../paxos/ballot.ts';

const POSITIONS = 2 ** 6;
const NUMBERS = 2 ** 42;
/** At this rate, the numbers repeat after 34 years. */
const NUMBERS_PER_MS = 4;
const EPOCH_MS = Date.UTC(2026, 0, 1);

interface Membership {
  readonly id: ReplicaId;
  readonly members: readonly { readonly id: ReplicaId }[];
  readonly replication?: { readonly timeMs: number } | undefined;
}

export class ClientIds {
  /** Earlier releases begin below 2^30. Our ids stay above theirs even if the clock is before the epoch. */
  #number = 2 ** 32 / POSITIONS;

  next({ id, members, replication }: Membership, clockMs: number): number {
    const timeMs = Math.max(clockMs, replication?.timeMs ?? 0);
    this.#number = Math.max(this.#number + 1, Math.floor((timeMs - EPOCH_MS) * NUMBERS_PER_MS));
    const position = members.findIndex((member) => member.id === id);
    // A replica that has not joined yet has no position, but its id is random.
    return (this.#number % NUMBERS) * POSITIONS + (position >= 0 ? position : id % POSITIONS);
  }
}
