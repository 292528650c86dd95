/** What a replica offers to operators, through its admin port. Each answer comes by a callback. */
import type { ReplicaId } from '../paxos/ballot.ts';
import type { Addresses, Member } from '../paxos/configuration.ts';
import type { RefusalCode } from './members/membership.ts';

export interface AdminDone {
  readonly kind: 'done';
  /** True if it was done before the request. */
  readonly already: boolean;
  readonly text: string;
}

export interface AdminRefusal {
  readonly kind: 'refused';
  readonly code:
    | RefusalCode
    /** Certainly not done, and may succeed a moment later. */
    | 'not-done'
    /** It may have been done: repeating the request is safe. */
    | 'unknown-outcome'
    /** `leader` is set: it must be asked. */
    | 'not-leader'
    | 'other-cluster'
    | 'other-replica'
    | 'transfer-under-way';
  readonly reason: string;
  readonly leader?: Member;
}

export type AdminAnswer = AdminDone | AdminRefusal;

export interface BootstrapRequest {
  /** 32 hexadecimal digits. */
  readonly cluster: string;
  /** The replica that is meant; undefined: whichever this is. */
  readonly replica: ReplicaId | undefined;
  /** The first voters, all of them unjoined, this replica among them; empty: this one alone. */
  readonly members: readonly Pick<Member, 'id' | 'addresses'>[];
}

export interface ReplicaAdmin {
  /** A new member that receives everything and does not vote. */
  addLearner(id: ReplicaId, addresses: Addresses, done: (answer: AdminAnswer) => void): void;
  /** A learner becomes a voter. */
  promote(id: ReplicaId, done: (answer: AdminAnswer) => void): void;
  /** Voter or learner, the leader itself too: it leaves for good, its id is never used again. */
  remove(id: ReplicaId, done: (answer: AdminAnswer) => void): void;
  /** Transfers leadership to `to`, or to the most advanced voter that has caught up. */
  transfer(to: ReplicaId | undefined, done: (answer: AdminAnswer) => void): void;
  /** Ends the quarantine of this replica, which must be `id`, although it may lack acknowledged writes. */
  trust(id: ReplicaId, done: (answer: AdminAnswer) => void): void;
  /** Bootstraps a cluster at this unjoined replica. */
  bootstrap(founding: BootstrapRequest, done: (answer: AdminAnswer) => void): void;
}
