/** The messages that replicas exchange. `message.ts` encodes and decodes them. */
import type { Ballot, Slot } from '../paxos/ballot.ts';
import type { Message } from '../paxos/message.ts';
import type { PubSubMessage } from './pubsub-message.ts';
import type { QueryMessage } from './query-message.ts';
import type { SnapshotMessage } from './snapshot-message.ts';
import type { UsageMessage } from './usage-message.ts';

/**
 * A follower forwards commands to the leader of `ballot`. Within a ballot, the leader accepts the requests of
 * each process exactly once and in order, starting at `firstOfBallot`.
 */
export interface Forward {
  readonly kind: 'forward';
  readonly ballot: Ballot;
  readonly firstOfBallot: number;
  readonly bundle: Uint8Array;
}

/**
 * The sender's disk has no space for another log segment. Commands that enlarge the data should not use up
 * the remaining space.
 */
export interface Full {
  readonly kind: 'full';
}

/** The leader reports the time of the log: see `replica/time/time-keeper.ts`. */
export interface LogTimeMessage {
  readonly kind: 'logTime';
  readonly timeMs: number;
}

/** A follower that lags reports its progress to the leader: see `flow/pacing.ts`. */
export interface Behind {
  readonly kind: 'behind';
  readonly applied: Slot;
}

export type PeerMessage =
  | Message
  | Forward
  | SnapshotMessage
  | Full
  | Behind
  | LogTimeMessage
  | PubSubMessage
  | QueryMessage
  | UsageMessage;
