/**
 * The vocabulary of consensus, in the paper's words: what goes into `Paxos.step` (events), what
 * comes out of it (a step: writes, messages, reads) and what replicas say to each other.
 */
import type { Ballot, ReplicaId, Slot } from './ballot.ts';
import type { Configuration, ActiveConfiguration } from './configuration.ts';
import type { Entry, Value } from './entry.ts';

/**
 * Sent by a replica that wants to become a candidate, before it raises any ballot: would you promise this one?
 */
export interface PreVote {
  readonly kind: 'preVote';
  readonly ballot: Ballot;
}

/** Answer to `preVote`. Promises nothing. `promised` lets a candidate that is behind catch up in rounds. */
export interface PreVoteReply {
  readonly kind: 'preVoteReply';
  readonly ballot: Ballot;
  readonly granted: boolean;
  readonly promised: Ballot;
}

/** Phase 1a, once per leadership, for every slot from `first` (the candidate's first not known chosen) on. */
export interface Prepare {
  readonly kind: 'prepare';
  readonly ballot: Ballot;
  readonly first: Slot;
  /**
   * The ballot of the leader that told the sender to campaign (`campaignNow`), else `BALLOT_NONE`. Acceptors
   * ignore the lease of that ballot for this prepare. A lease of a later leader still binds them.
   *
   * If it equals `ballot`, the sender is quarantined and leads only with the promises of all voters. Earlier
   * releases treat this as an ordinary prepare.
   */
  readonly handedOver: Ballot;
}

/**
 * Phase 1b. The acceptor accepts nothing below `ballot` any more, every slot up to `chosen` is known
 * chosen to it, and `entries` are what it has accepted above that mark and from the prepare's first
 * slot on. Long promises come in `parts`; a part with another mark or number of parts begins anew.
 */
export interface PromiseMessage {
  readonly kind: 'promise';
  readonly ballot: Ballot;
  readonly chosen: Slot;
  readonly part: number;
  readonly parts: number;
  readonly entries: readonly Entry[];
}

/** Answer to a prepare, accept or heartbeat of a ballot below the promised one. */
export interface Refuse {
  readonly kind: 'refuse';
  readonly refused: Ballot;
  readonly promised: Ballot;
}

/**
 * Phase 2a, streamed in slot order. Every entry is of `ballot`. `chosen` is the leader's chosen
 * mark; slots below `from` come by catch-up, as chosen, and not on this stream.
 */
export interface Accept {
  readonly kind: 'accept';
  readonly ballot: Ballot;
  readonly from: Slot;
  readonly chosen: Slot;
  readonly entries: readonly Entry[];
}

/**
 * Phase 2b, cumulative within `ballot`: every slot up to `mark` is durable here as accepted in this
 * ballot, or was known chosen here before. `gap` asks the leader to resume the stream at mark + 1.
 */
export interface Accepted {
  readonly kind: 'accepted';
  readonly ballot: Ballot;
  readonly mark: Slot;
  readonly gap: boolean;
  /** The acceptor's wall clock, ms since 1970: a leader stamps no later than a quorum's clocks. */
  readonly clockMs: number;
}

/** The leader is alive, and asks whether it still leads. `round` numbers the question, for reads. */
export interface Heartbeat {
  readonly kind: 'heartbeat';
  readonly ballot: Ballot;
  readonly from: Slot;
  readonly chosen: Slot;
  readonly round: number;
  /** For so long after receiving this, promise nothing to other replicas; 0 when no lease is requested. */
  readonly leaseMs: number;
}

/**
 * Answer to `heartbeat`: this replica has promised nothing above the ballot. It also carries the durable mark.
 */
export interface HeartbeatReply {
  readonly kind: 'heartbeatReply';
  readonly ballot: Ballot;
  readonly round: number;
  readonly mark: Slot;
  readonly clockMs: number;
  /** The lease that the heartbeat asked for is granted. */
  readonly leaseGranted: boolean;
}

/** The leader of `ballot` has stopped proposing, and the receiver has caught up with it: campaign at once. */
export interface CampaignNow {
  readonly kind: 'campaignNow';
  readonly ballot: Ballot;
}

/** A follower's reads wait: up to where must I apply before I may answer them? */
export interface ReadIndexRequest {
  readonly kind: 'readIndexRequest';
  readonly id: number;
  /** What the follower had promised after its reads came; `BALLOT_NONE` where the leader may not know this field. */
  readonly promised: Ballot;
}

/** Answer to `readIndexRequest`, once a quorum has confirmed the leader since it was sent. */
export interface ReadIndexReply {
  readonly kind: 'readIndexReply';
  readonly id: number;
  /** 0 when this replica can't say (it does not lead): ask again elsewhere. */
  readonly index: Slot;
}

/** Catch-up: send me what was chosen, from this slot on. Answered by the driver, from the log. */
export interface Fetch {
  readonly kind: 'fetch';
  readonly from: Slot;
}

/** Answer to `fetch`: consecutive entries, each known chosen to the sender. Bulk link. */
export interface Chosen {
  readonly kind: 'chosen';
  readonly entries: readonly Entry[];
}

export type Message =
  | PreVote
  | PreVoteReply
  | Prepare
  | PromiseMessage
  | Refuse
  | Accept
  | Accepted
  | Heartbeat
  | HeartbeatReply
  | ReadIndexRequest
  | ReadIndexReply
  | Fetch
  | Chosen
  | CampaignNow;

export interface Envelope {
  readonly to: ReplicaId;
  readonly message: Message;
}

/** What must be on disk. Writes are durable in the order in which they were given. */
export type LogWrite =
  | { readonly kind: 'joined'; readonly cluster: string }
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  | { readonly kind: 'entry'; readonly entry: Entry }
  /** A hint that saves work after a restart: it rides along with the next write and forces none. */
  | { readonly kind: 'chosen'; readonly slot: Slot };

export type Event =
  /** Time passes: monotonic milliseconds, and the wall clock's. */
  | { readonly kind: 'tick'; readonly nowMs: number; readonly clockMs: number }
  /**
   * The present time, given before the messages that have arrived: leases must be judged and granted by it, not
   * by the time of the last tick, because the process may have been paused since.
   */
  | { readonly kind: 'time'; readonly nowMs: number }
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: Message }
  /** Only while `leading` and `roomToPropose`; `urgent` announces the choice at once to followers. */
  | { readonly kind: 'propose'; readonly value: Value; readonly urgent: boolean }
  /**
   * A snapshot of everything up to `slot` is on disk here for good, and the driver has taken it over: it stands for
   * the entries. Only above the chosen mark, and not while leading: a leader proposes again what it lacks.
   */
  | {
      readonly kind: 'installed';
      readonly slot: Slot;
      readonly configurations: readonly ActiveConfiguration[];
    }
  /** Only while `leading` and `mayConfigure`: the members are changed. */
  | { readonly kind: 'configure'; readonly configuration: Configuration }
  /**
   * Only while `leading` and `mayTransfer`: transfers leadership to a voter, if it catches up within a second.
   */
  | { readonly kind: 'transfer'; readonly to: ReplicaId }
  /** A batch of reads, all of which had come by `nowMs`, waits to be safe; `id` comes back in `Step.reads`. */
  | { readonly kind: 'read'; readonly id: number; readonly nowMs: number }
  /** Followers shall hear now what is chosen, not with the next tick. */
  | { readonly kind: 'announce' }
  /** This replica has applied a slot that was proposed after its start: see `Quarantine`. */
  | { readonly kind: 'newSlotApplied' }
  /** An operator ends the quarantine. */
  | { readonly kind: 'trust' }
  | { readonly kind: 'linkUp'; readonly peer: ReplicaId }
  | { readonly kind: 'linkDown'; readonly peer: ReplicaId };

/** Reads registered as `id` are safe once everything up to `index` is applied; index 0: ask again. */
export interface ReadReady {
  readonly id: number;
  readonly index: Slot;
}

/**
 * What the driver must do, in this order:
 * 1. send `messages` at once: they promise nothing;
 * 2. make `writes` durable, after all earlier writes;
 * 3. send `messagesAfterSync`, which speak for these writes (a message to this replica itself comes back
 *    as an event: the leader's own vote is one);
 * 4. apply what is chosen (`Paxos.chosen`), in slot order; then let `reads` run.
 */
export interface Step {
  readonly messages: readonly Envelope[];
  readonly writes: readonly LogWrite[];
  readonly messagesAfterSync: readonly Envelope[];
  readonly reads: readonly ReadReady[];
}
