/** What a leader knows about one member within its ballot. */
import type { ReplicaId, Slot } from './ballot.ts';

export interface Progress {
  readonly id: ReplicaId;
  /**
   * The highest mark that the member has reported in this ballot. It is a vote for every slot up to that
   * mark.
   */
  mark: Slot;
  /**
   * The last reported mark. It is lower than `mark` only after a restart that lost the chosen mark. The
   * stream resumes here.
   */
  reported: Slot;
  /**
   * The mark of the member's last `accepted` message, and the number of those messages. Every release sends
   * them only after a sync, whereas the mark of a heartbeat reply may include slots that are only in memory.
   */
  durable: Slot;
  confirmations: number;
  /** The next slot to send; meaningful while `streaming`. */
  next: Slot;
  /** False until the member has reported its mark, and while it is further behind than the window reaches. */
  streaming: boolean;
  /** The proposals from `next` on that are deferred, to be sent together: see `ReplicationStream`. */
  deferredSlots: number;
  deferredBytes: number;
  /** The time of the member's last reply of any kind. */
  heardAtMs: number;
  /**
   * When the member last answered, and when it last sent a pulse, for timeouts. Each pause of the leader
   * moves both times forward by its duration.
   */
  responsiveAtMs: number;
  busyAtMs: number;
  /** When `reported` last increased, or the stream was last rewound. */
  advancedAtMs: number;
  /**
   * How long the stream's last entry may go unacknowledged before it is resent, and when that last happened.
   */
  repeatMs: number;
  repeatedAtMs: number;
  /** The newest heartbeat round that the member has acknowledged. */
  round: number;
  /** The member's wall clock, and the monotonic time when it was reported. */
  clockMs: number;
  clockAtMs: number;
  /** The send time of the newest heartbeat for which the member granted a lease. */
  leaseSentAtMs: number;
}

export function newProgress(id: ReplicaId, nowMs: number, repeatMs: number): Progress {
  return {
    id,
    mark: 0,
    reported: 0,
    durable: 0,
    confirmations: 0,
    next: 0,
    streaming: false,
    deferredSlots: 0,
    deferredBytes: 0,
    heardAtMs: nowMs,
    responsiveAtMs: nowMs,
    busyAtMs: Number.NEGATIVE_INFINITY,
    advancedAtMs: nowMs,
    repeatMs,
    repeatedAtMs: nowMs,
    round: 0,
    clockMs: 0,
    clockAtMs: 0,
    leaseSentAtMs: Number.NEGATIVE_INFINITY,
  };
}
