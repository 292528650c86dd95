/**
 * The channels of keyspace notifications and invalidations. A replica derives their messages only while one
 * of its own clients listens, so no other replica has a history of them.
 */

/** In RESP2, invalidations are sent as messages on this channel. */
export const INVALIDATIONS = '__redis__:invalidate';

const PREFIXES = ['__keyspace@', '__keyevent@', INVALIDATIONS];

export function isUnloggedChannel(channel: string): boolean {
  return PREFIXES.some((prefix) => channel.startsWith(prefix));
}

/** Only the text before the first special character is examined, so a result of true may be wrong. */
export function mayMatchUnloggedChannel(pattern: string): boolean {
  const [literal = ''] = pattern.split(/[*?[\\]/, 1);
  return isUnloggedChannel(literal) || PREFIXES.some((prefix) => prefix.startsWith(literal));
}
