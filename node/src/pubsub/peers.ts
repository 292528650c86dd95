/** The interface through which pub/sub reaches the other replicas. */
import type { PubSubMessage } from '../codec/pubsub-message.ts';
import type { ReplicaId } from '../paxos/ballot.ts';

export interface Peers {
  /** Returns false if the frame was definitely not sent, because the link is down or full. */
  send(peer: ReplicaId, message: PubSubMessage): boolean;
  /** Returns the monotonic time. */
  nowMs(): number;
  /** Schedules a turn of the replica's loop. */
  wake(): void;
}
