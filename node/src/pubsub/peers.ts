/** The other replicas, as far as messages between clients need them. */
import type { PubSubMessage } from '../codec/pubsub-message.ts';
import type { ReplicaId } from '../paxos/ballot.ts';

export interface Peers {
  /** False when the frame has certainly not left: the link is down or full, or a member runs an older release. */
  send(peer: ReplicaId, message: PubSubMessage): boolean;
  /** Monotonic. */
  nowMs(): number;
  /** Asks for a turn of the replica's loop. */
  wake(): void;
}
