/**
 * The types of consensus, named as in Lamport's papers: the events that `Paxos.step` takes, the step that it
 * returns (writes, messages and reads), and the messages that replicas exchange.
 */
import type { Ballot, ReplicaId, Slot } from './ballot.ts';
import type { Configuration, ActiveConfiguration } from './configuration.ts';
import type { Entry, Value } from './entry.ts';

/** Asks whether the receiver would promise a ballot. A replica sends it before it raises its own ballot. */
export interface PreVote {
  readonly kind: 'preVote';
  readonly ballot: Ballot;
}

/** The reply to `preVote`. It promises nothing. `promised` lets a lagging candidate catch up in rounds. */
export interface PreVoteReply {
  readonly kind: 'preVoteReply';
  readonly ballot: Ballot;
  readonly granted: boolean;
  readonly promised: Ballot;
}

/**
 * Phase 1a, sent once per leadership. It covers every slot from `first` on, which is the first slot that the
 * candidate does not know to be chosen.
 */
export interface Prepare {
  readonly kind: 'prepare';
  readonly ballot: Ballot;
  readonly first: Slot;
  /**
   * The ballot of the leader that told the sender to campaign (`campaignNow`), else `BALLOT_NONE`. Acceptors
   * ignore the lease of that ballot for this prepare. A lease of a later leader still binds them.
   *
   * If it equals `ballot`, the sender leads only with the promises of all voters and connected peers, because
   * it or a peer is quarantined.
   */
  readonly transferredFrom: Ballot;
}

/**
 * Phase 1b. The acceptor no longer accepts anything below `ballot`, and knows every slot up to `chosen` to be
 * chosen. `entries` are what it has accepted above that mark, from the prepare's first slot on. A long
 * promise is sent in `parts`. A part with a different mark or part count starts the promise over.
 */
export interface PromiseMessage {
  readonly kind: 'promise';
  readonly ballot: Ballot;
  readonly chosen: Slot;
  readonly part: number;
  readonly parts: number;
  readonly entries: readonly Entry[];
}

/** The reply to a prepare, accept or heartbeat whose ballot is lower than the promised one. */
export interface Refuse {
  readonly kind: 'refuse';
  readonly refused: Ballot;
  readonly promised: Ballot;
}

/**
 * Phase 2a, streamed in slot order. Every entry has `ballot`. `chosen` is the leader's chosen mark. Slots
 * below `from` are not on this stream, and must be fetched as chosen entries. Without entries, the
 * message only asks the receiver to confirm what is on its disk.
 */
export interface Accept {
  readonly kind: 'accept';
  readonly ballot: Ballot;
  readonly from: Slot;
  readonly chosen: Slot;
  readonly entries: readonly Entry[];
}

/**
 * Phase 2b, cumulative within `ballot`: every slot up to `mark` is either durably accepted by this replica in
 * this ballot, or was already known to be chosen. `gap` asks the leader to resume the stream at mark + 1.
 * A leader also sends its own vote to followers: see `votes.ts`.
 */
export interface Accepted {
  readonly kind: 'accepted';
  readonly ballot: Ballot;
  readonly mark: Slot;
  readonly gap: boolean;
  /**
   * The acceptor's wall clock, in ms since 1970. A leader's timestamps never run ahead of a quorum's clocks.
   */
  readonly clockMs: number;
}

/**
 * Shows that the leader is alive, and asks whether it still leads. `round` matches replies to waiting reads.
 */
export interface Heartbeat {
  readonly kind: 'heartbeat';
  readonly ballot: Ballot;
  readonly from: Slot;
  readonly chosen: Slot;
  readonly round: number;
  /**
   * The receiver makes no promise to other replicas for this long after receipt. It is 0 if no lease is
   * requested.
   */
  readonly leaseMs: number;
}

/**
 * The reply to `heartbeat`. It confirms that this replica has promised no higher ballot, and carries the
 * mark `Acceptor.votedThrough`.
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

/**
 * Tells the receiver to campaign at once. The leader of `ballot` has stopped proposing, and the receiver has
 * caught up with it.
 */
export interface CampaignNow {
  readonly kind: 'campaignNow';
  readonly ballot: Ballot;
}

/** Asks the leader up to which slot a follower must apply before it may answer its waiting reads. */
export interface ReadIndexRequest {
  readonly kind: 'readIndexRequest';
  readonly id: number;
  /**
   * The follower's promised ballot after its reads arrived, or `BALLOT_NONE` if the leader may not know this
   * field.
   */
  readonly promised: Ballot;
}

/** The reply to `readIndexRequest`, sent once a quorum has confirmed the leader after the request. */
export interface ReadIndexReply {
  readonly kind: 'readIndexReply';
  readonly id: number;
  /** 0 if the sender does not lead. The follower must then ask again elsewhere. */
  readonly index: Slot;
}

/** Requests the chosen entries from this slot on, for catch-up. The driver answers it from the log. */
export interface Fetch {
  readonly kind: 'fetch';
  readonly from: Slot;
}

/** The reply to `fetch`: consecutive entries that the sender knows to be chosen. It uses the bulk link. */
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

/** A record to write to disk. Writes become durable in the order in which they were issued. */
export type LogWrite =
  | { readonly kind: 'joined'; readonly cluster: string }
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  | { readonly kind: 'entry'; readonly entry: Entry }
  /** A hint that saves work after a restart. It is included in the next write, and does not force one. */
  | { readonly kind: 'chosen'; readonly slot: Slot };

/** An address that the configuration may lack, but which an administrator or a supervisor has named. */
export interface NamedPeer {
  readonly address: string;
  /** Undefined while the address has not answered. */
  readonly replica: ReplicaId | undefined;
}

export type Event =
  /** A timer tick, with the monotonic time and the wall-clock time in milliseconds. */
  | { readonly kind: 'tick'; readonly nowMs: number; readonly clockMs: number }
  /**
   * The current time, given before the messages that have arrived. Leases must be checked and granted at this
   * time rather than that of the last tick, because the process may have been paused since.
   */
  | { readonly kind: 'time'; readonly nowMs: number }
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: Message }
  /**
   * Allowed only while `leading` and `roomToPropose`. With `urgent`, followers learn as soon as possible that
   * the value is chosen.
   */
  | { readonly kind: 'propose'; readonly value: Value; readonly urgent: boolean }
  /**
   * A snapshot through `slot` is durable here, and the driver has loaded it in place of the entries. Allowed
   * only above the chosen mark, and not while leading, because a leader proposes again what it lacks.
   */
  | {
      readonly kind: 'installed';
      readonly slot: Slot;
      readonly configurations: readonly ActiveConfiguration[];
    }
  /** Changes the members. Allowed only while `leading` and `mayConfigure`. */
  | { readonly kind: 'configure'; readonly configuration: Configuration }
  /**
   * Only while `leading` and `mayTransfer`: transfers leadership to a voter, if it catches up within a
   * second.
   */
  | { readonly kind: 'transfer'; readonly to: ReplicaId }
  /** Only while `leading`: asks a member, which may be this replica, to confirm what is on its disk. */
  | { readonly kind: 'confirmDurable'; readonly member: ReplicaId }
  /** Registers a batch of reads that had all arrived by `nowMs`. `id` comes back in `Step.reads`. */
  | { readonly kind: 'read'; readonly id: number; readonly nowMs: number }
  /** Notifies the followers of the chosen mark now, instead of with the next tick. */
  | { readonly kind: 'announce' }
  /** This replica has applied a slot that was proposed after its start: see `Quarantine`. */
  | { readonly kind: 'newSlotApplied' }
  /** The named addresses at which a replica of this cluster runs or may run: see `Quarantine`. */
  | { readonly kind: 'namedPeers'; readonly peers: readonly NamedPeer[] }
  /** An operator ends the quarantine. */
  | { readonly kind: 'trust' }
  /**
   * The peer cannot answer now, because it is busy, but it is making progress. `leader` is its
   * `Paxos.supportedLeader`. A pulse only postpones timeouts: it grants no lease and confirms no read.
   */
  | { readonly kind: 'pulse'; readonly from: ReplicaId; readonly leader: ReplicaId | undefined }
  | { readonly kind: 'linkUp'; readonly peer: ReplicaId }
  | { readonly kind: 'linkDown'; readonly peer: ReplicaId };

/**
 * The reads registered as `id` are safe once everything up to `index` is applied. Index 0 means "ask again".
 */
export interface ReadReady {
  readonly id: number;
  readonly index: Slot;
}

/**
 * What the driver must do, in this order:
 * 1. send `messages` at once: they promise nothing;
 * 2. make `writes` durable, after all earlier writes;
 * 3. send `messagesAfterSync`, which vouch for these writes (a message to this replica itself, such as the
 *    leader's own vote, comes back as an event);
 * 4. apply what is chosen (`Paxos.chosen`), in slot order; then let `reads` run.
 */
export interface Step {
  readonly messages: readonly Envelope[];
  readonly writes: readonly LogWrite[];
  readonly messagesAfterSync: readonly Envelope[];
  readonly reads: readonly ReadReady[];
}
