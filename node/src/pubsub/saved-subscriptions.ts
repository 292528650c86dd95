/** The subscriptions of a client and its position among the messages, as a gateway keeps them. */
import { TOPIC_KINDS, type TopicKind } from '../kv/keyspace/channel-message.ts';
import { PATTERN_BYTES_MAX } from '../kv/limits.ts';
import { SAVED_NAMES_BYTES_MAX } from './limits.ts';
import type { MessagePosition } from './message-history.ts';
import { INVALIDATIONS } from './unlogged-channels.ts';

export type Topic = readonly [kind: TopicKind, name: string];

export interface SavedSubscriptions extends MessagePosition {
  readonly topics: readonly Topic[];
}

/** The approximate size of an encoded topic, without its name. */
const TOPIC_BYTES = 16;

/**
 * Returns what a subscription counts towards `SAVED_NAMES_BYTES_MAX`. One that cannot be resumed exceeds it.
 */
export function savedBytes(kind: TopicKind, name: string): number {
  return TOPIC_BYTES + (kind === 'channel' && name === INVALIDATIONS ? SAVED_NAMES_BYTES_MAX : name.length);
}

/** Checks a value that has come from a gateway, which is not trusted. */
export function isSavedSubscriptions(value: unknown): value is SavedSubscriptions {
  if (typeof value !== 'object' || value === null) return false;
  const { slot, count, topics } = value as Record<string, unknown>;
  if (!Number.isSafeInteger(slot) || !Number.isSafeInteger(count)) return false;
  if (!Array.isArray(topics) || topics.length === 0 || !topics.every(isTopic)) return false;
  return topics.reduce((sum, [kind, name]) => sum + savedBytes(kind, name), 0) <= SAVED_NAMES_BYTES_MAX;
}

function isTopic(value: unknown): value is Topic {
  if (!Array.isArray(value)) return false;
  const [kind, name] = value as unknown[];
  if (!TOPIC_KINDS.some((each) => each === kind) || typeof name !== 'string') return false;
  const isLatin1 = !/[\u0100-\uffff]/.test(name);
  return isLatin1 && (kind !== 'pattern' || name.length <= PATTERN_BYTES_MAX);
}
