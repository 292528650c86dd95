/** The subscriptions of a client and its position among the messages, as the state of a connection has them. */
import { LISTED_TOPICS_BYTES_MAX, TOPIC_NAME_BYTES_MAX } from '../../lib/gateway-protocol/limits.ts';
import type { CountedTopics, ListedTopics } from '../../lib/gateway-protocol/shard-rules.ts';
import { encodedBytes, type Topic } from '../../lib/gateway-protocol/topics.ts';
import { TOPIC_KINDS, type TopicKind } from '../kv/keyspace/channel-message.ts';
import { PATTERN_BYTES_MAX } from '../kv/limits.ts';
import type { MessagePosition } from './message-history.ts';
import { INVALIDATIONS } from './unlogged-channels.ts';

export type SavedSubscriptions = MessagePosition & (CountedTopics | ListedTopics);

/** Whether a subscription can continue at another replica. */
export function isResumableTopic(kind: TopicKind, name: string): boolean {
  return name.length <= TOPIC_NAME_BYTES_MAX && !(kind === 'channel' && name === INVALIDATIONS);
}

/** Checks a value that has come from a gateway, which is not trusted. */
export function isSavedSubscriptions(value: unknown): value is SavedSubscriptions {
  if (typeof value !== 'object' || value === null) return false;
  const { slot, count, topics, topicCount, shardChannels } = value as Record<string, unknown>;
  if (!Number.isSafeInteger(slot) || !Number.isSafeInteger(count)) return false;
  if (topics === undefined)
    return (
      Number.isSafeInteger(topicCount) && (topicCount as number) > 0 && Number.isSafeInteger(shardChannels)
    );
  if (!Array.isArray(topics) || topics.length === 0 || !topics.every(isTopic)) return false;
  return encodedBytes(topics) <= LISTED_TOPICS_BYTES_MAX;
}

function isTopic(value: unknown): value is Topic {
  if (!Array.isArray(value)) return false;
  const [given, name] = value as unknown[];
  const kind = TOPIC_KINDS.find((each) => each === given);
  if (kind === undefined || typeof name !== 'string' || !isResumableTopic(kind, name)) return false;
  const isLatin1 = !/[\u0100-\uffff]/.test(name);
  return isLatin1 && (kind !== 'pattern' || name.length <= PATTERN_BYTES_MAX);
}
