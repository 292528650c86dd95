/** The transport of a client that is connected through a gateway. */
import type { Checkpoint, Opening, Reentry } from '../../../../lib/gateway-protocol/frames.ts';
import type { Topic, TopicChange } from '../../../../lib/gateway-protocol/topics.ts';
import type { ClientTransport } from '../../resp/output/client-transport.ts';

export interface StreamOpening extends Opening {
  /** The id of the gateway, which is a hash of its key. */
  readonly gateway: string;
  /** How long the gateway waits for a quorum. */
  readonly timeoutMs: number;
}

/**
 * Why a stream is over. After `closed` (by the gateway) and `ended` (by the replica), the connection is over
 * too. In the other cases it may resume, so its session must remain.
 */
export type StreamEnding = 'closed' | 'ended' | 'abandoned' | 'detached' | 'link-lost';

export function mayResume(ending: StreamEnding | undefined): boolean {
  return ending !== 'closed' && ending !== 'ended';
}

/**
 * The input begins at the offset `opening.replayFrom`. The gateway discards the output after the last
 * checkpoint when the stream is over. `endOutput` and `closeAfterOutput` act like `end`. `destroy` also ends
 * the connection, but discards the output that waits for credit.
 */
export interface GatewayStream extends ClientTransport {
  /** Its `state` is released, and is empty, once the stream is attached or closed. */
  readonly opening: StreamOpening;
  /** Undefined while the stream is open. It is set before the listener's `closed` is called. */
  readonly ending: StreamEnding | undefined;
  /** The number of checkpoints that the gateway has adopted. */
  readonly confirmed: number;
  /** The position before the last request that the gateway takes to all shards, or −1. */
  readonly visitAfter: number;
  /** Whether the gateway has sent input without knowing of the shards. */
  readonly isUnrouted: boolean;
  /** The listener is called when the connection returns from other shards, before its further input. */
  onEntered(listener: (reentry: Reentry) => void): void;
  /** The listener gets the invalidations of other shards, for the client's `REDIRECT` target. */
  onInvalidated(listener: (keys: readonly string[] | null) => void): void;
  /** See `ReplicaFrames` for these three. After `redirect`, the stream counts as detached. */
  redirect(slot: number): void;
  covered(lastSlot: number): void;
  invalidate(keys: readonly string[] | null): void;
  /** Asks for the next topics of a resumed connection. */
  fetchTopics(receive: (topics: readonly Topic[]) => void): void;
  /** Reports the changes of the subscriptions that take effect with the next checkpoint. */
  changeTopics(changes: readonly TopicChange[]): void;
  /** Adds a checkpoint after all output so far. Returns its number, which starts at 1. */
  checkpoint(checkpoint: Checkpoint): number;
  /** The listener is called when `confirmed` grows, before any input that came with the confirmation. */
  onConfirmed(listener: (confirmed: number) => void): void;
  /** Tells the gateway that the stream has been accepted. */
  attached(): void;
  /** Lets the connection resume elsewhere. Output and checkpoints that wait for credit are discarded. */
  detach(reason: string): void;
  /** Ends the connection once all checkpoints are confirmed. Later output and checkpoints are ignored. */
  end(reason: string): void;
}
