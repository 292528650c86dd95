/** The choice for a `SUBSCRIBE` says where among the messages of which shard it has begun. */
import type { MessagePosition } from '../../../pubsub/message-history.ts';
import type { Choice } from './connection-state.ts';

export interface SubscriptionStart {
  /** The position of the request. */
  readonly position: number;
  readonly from: MessagePosition;
  readonly shard: number;
}

export function choiceOf({ position, from, shard }: SubscriptionStart): Choice {
  return [position, [from.slot, from.count, shard].map(String)];
}

/** Returns undefined for the choice of another command, which is a session ID or has a stream ID. */
export function startOf([position, words]: Choice): SubscriptionStart | undefined {
  if (words.length !== 3 || !words.every((word) => /^\d+$/.test(word))) return undefined;
  const [slot, count, shard] = words.map(Number) as [number, number, number];
  return { position, from: { slot, count }, shard };
}
