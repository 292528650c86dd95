/**
 * The channels of keyspace notifications and invalidations. Their messages are not in the log, but are
 * derived from the effects of commands.
 */
import type { TopicKind } from '../kv/keyspace/channel-message.ts';

/** In RESP2, invalidations are sent as messages on this channel. */
export const INVALIDATIONS = '__redis__:invalidate';

export const NOTIFICATION_PREFIXES: readonly string[] = ['__keyspace@', '__keyevent@'];
export const UNLOGGED_PREFIXES: readonly string[] = [...NOTIFICATION_PREFIXES, INVALIDATIONS];

export function isUnloggedChannel(channel: string): boolean {
  return UNLOGGED_PREFIXES.some((prefix) => channel.startsWith(prefix));
}

/**
 * Whether a subscription may match a channel that has one of the prefixes. Only the text before the first
 * special character of a pattern is examined, so a result of true may be wrong.
 */
export function mayMatchPrefix(kind: TopicKind, name: string, prefixes: readonly string[]): boolean {
  if (kind !== 'pattern') return prefixes.some((prefix) => name.startsWith(prefix));
  const [literal = ''] = name.split(/[*?[\\]/, 1);
  return prefixes.some((prefix) => literal.startsWith(prefix) || prefix.startsWith(literal));
}
